"""A control with `play` steps through a process, and a caption stands under any control."""

import ipywidgets
import pytest

from dqlab import explore

PLAYING = "_playing" if ipywidgets.__version__.startswith("7.") else "playing"


def build(**options):
    return explore.explore(
        lambda name, step: f"<p>{name} {step}</p>",
        lambda name, step: f"In step {step}, {name} takes a turn & moves.",
        name=["Ann", "Bo"],
        step=range(1, 5),
        **options,
    )


def test_buttons_and_player_move_the_slider_at_a_kernel():
    control = build(play="step", start={"step": 3}, caption="Look at <b>.")
    *_, bar, _, caption = control.widget.children
    first, back, forward, player = bar.children
    assert not getattr(player, PLAYING)
    steps = []
    for button in (forward, forward, back, first, back):
        button.click()
        steps.append(control.values["step"])
    assert steps == [4, 4, 3, 1, 1]
    player.set_state({PLAYING: True, "value": 1})  # what the browser sends
    assert "In step 2, Ann takes a turn &amp; moves." in control.html
    forward.click()
    assert (getattr(player, PLAYING), player.value) == (False, 2)
    assert "Look at &lt;b&gt;." in caption.value


def test_a_step_that_was_under_way_does_not_undo_first():
    control = build(play="step")
    first, *_, player = control.widget.children[-2].children
    player.set_state({PLAYING: True, "value": 1})
    first.click()
    player.set_state({"value": 2})
    assert (control.values["step"], player.value) == (1, 0)
    player.set_state({PLAYING: True, "value": 1})
    assert control.values["step"] == 2


@pytest.mark.parametrize("play", ["name", "round"])
def test_only_a_slider_can_be_played(play):
    with pytest.raises(ValueError, match="play must name a parameter whose values are numbers"):
        build(play=play)


def test_parameters_may_still_be_called_caption_and_play():
    control = explore.explore(
        lambda caption, play: f"<p>{caption} {play}</p>", "Two chosen values, printed.", caption=["a", "b"], play=[1, 2]
    )
    assert control.values == {"caption": "a", "play": 1}
