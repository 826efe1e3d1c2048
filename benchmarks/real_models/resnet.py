"""The pretrained ResNet-18 of timm, and the images that it is fine-tuned on."""

import functools
from collections import OrderedDict

import numpy as np
import torch
from huggingface_hub import hf_hub_download
from safetensors.torch import load_file
from torch import Tensor, nn

import dqlab as dq

from .photographs import load_photographs

CLASSES = 12


class Block(nn.Module):
    """A residual block, with the parameter names of timm."""

    def __init__(self, inputs: int, outputs: int) -> None:
        super().__init__()
        stride = outputs // inputs
        self.conv1 = nn.Conv2d(inputs, outputs, 3, stride, 1, bias=False)
        self.bn1 = nn.BatchNorm2d(outputs)
        self.conv2 = nn.Conv2d(outputs, outputs, 3, 1, 1, bias=False)
        self.bn2 = nn.BatchNorm2d(outputs)
        self.downsample = nn.Sequential()
        if stride > 1:
            self.downsample.extend([nn.Conv2d(inputs, outputs, 1, stride, bias=False), nn.BatchNorm2d(outputs)])

    def forward(self, x: Tensor) -> Tensor:
        hidden = torch.relu(self.bn1(self.conv1(x)))
        return torch.relu(self.bn2(self.conv2(hidden)) + self.downsample(x))


def load_model() -> nn.Sequential:
    """The pretrained network with a new, random output layer."""
    layers: OrderedDict[str, nn.Module] = OrderedDict()
    layers["conv1"] = nn.Conv2d(3, 64, 7, 2, 3, bias=False)
    layers["bn1"] = nn.BatchNorm2d(64)
    layers["pool"] = nn.Sequential(nn.ReLU(), nn.MaxPool2d(3, 2, 1))
    for stage, (inputs, outputs) in enumerate([(64, 64), (64, 128), (128, 256), (256, 512)], 1):
        layers[f"layer{stage}"] = nn.Sequential(Block(inputs, outputs), Block(outputs, outputs))
    layers["average"] = nn.Sequential(nn.AdaptiveAvgPool2d(1), nn.Flatten())
    layers["fc"] = nn.Linear(512, 1000)
    model = nn.Sequential(layers)
    model.load_state_dict(load_file(hf_hub_download("timm/resnet18.a1_in1k", "model.safetensors")))
    model.fc = nn.Linear(512, CLASSES)
    return model


@functools.cache
def load_examples(side: int) -> tuple[Tensor, Tensor]:
    """Ten classes of MNIST and two of CIFAR-10, shuffled, at `side` x `side` pixels."""
    digits = dq.data.load("digits")
    pixels, kinds = load_photographs()
    grey = torch.tensor(digits.X).reshape(-1, 1, 28, 28).expand(-1, 3, -1, -1)
    colour = torch.tensor(pixels).reshape(-1, 32, 32, 3).permute(0, 3, 1, 2)
    resized = [nn.functional.interpolate(part.float() / 255, side, mode="bilinear") for part in (grey, colour)]
    images = (torch.cat(resized) - 0.45) / 0.225  # the mean and standard deviation of ImageNet
    labels = np.concatenate([digits.y, 10 + (kinds > 0)])
    order = dq.stream(0, "images").permutation(len(labels))
    return images[order], torch.tensor(labels[order]).long()


def sample_loss(model: nn.Module, rng: np.random.Generator) -> Tensor:
    """The loss on 32 random images."""
    images, labels = load_examples(64)
    rows = rng.choice(len(labels), 32, replace=False)
    return nn.functional.cross_entropy(model(images[rows]), labels[rows])
