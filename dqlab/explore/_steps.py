"""Buttons that step through the values of one slider: in a page, and with ipywidgets."""

from __future__ import annotations

from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from ipywidgets import HBox, SelectionSlider

MILLISECONDS = 1800  # per step: long enough to read its sentence

# It only moves the slider, so the control's own script shows the frames. A printed page has the frame of the start.
SCRIPT = """
(function(){
document.querySelectorAll(".dq-steps:not([data-ready])").forEach(function(bar){
bar.dataset.ready="1";
var slider=bar.parentNode.querySelectorAll(".dq-sliders>*")[bar.dataset.dial].querySelector("input"),
last=+slider.max,play=bar.lastChild,timer=0,touched=false,chosen=null;
function show(at){slider.value=at;slider.dispatchEvent(new Event("change",{bubbles:true}))}
function pause(){clearInterval(timer);timer=0;play.textContent="Play"}
function advance(){show(+slider.value+1);if(+slider.value===last)pause()}
function mark(){
bar.children[0].ariaDisabled=bar.children[1].ariaDisabled=+slider.value===0;
bar.children[2].ariaDisabled=+slider.value===last}
bar.addEventListener("click",function(event){
var action=event.target.dataset.action,wasPlaying=timer;
if(!action)return;
pause();
if(action==="first")show(0);
if(action==="back")show(slider.value-1);
if(action==="next")advance();
if(action==="play"&&!wasPlaying){
if(!touched||+slider.value===last)show(0);
play.textContent="Pause";timer=setInterval(advance,bar.dataset.milliseconds)}
touched=true});
slider.addEventListener("input",function(){touched=true;pause()});
slider.addEventListener("change",mark);
addEventListener("beforeprint",function(){pause();if(chosen===null)chosen=slider.value;show(slider.defaultValue)});
addEventListener("afterprint",function(){if(chosen!==null)show(chosen);chosen=null});
mark()});
})();
"""
ACTIONS = {"first": "First", "back": "Back", "next": "Next", "play": "Play"}


def format_buttons(dial: int) -> str:
    """The buttons of the slider that is number `dial` among a control's choices."""
    buttons = "".join(f'<button type="button" data-action="{name}">{text}</button>' for name, text in ACTIONS.items())
    return f'<div class="dq-steps" data-dial="{dial}" data-milliseconds="{MILLISECONDS}">{buttons}</div>'


def build_buttons(slider: SelectionSlider) -> HBox:
    """The same buttons at a kernel, where `ipywidgets.Play` keeps the time in the browser."""
    import ipywidgets

    last = len(slider.options) - 1
    player = ipywidgets.Play(value=slider.index, min=0, max=last, interval=MILLISECONDS, show_repeat=False)
    playing = "playing" if player.has_trait("playing") else "_playing"  # version 7 has only the private name
    is_interrupted = False

    def follow_player(_: object) -> None:
        nonlocal is_interrupted
        if getattr(player, playing):
            is_interrupted = False
        # The browser plays on until a busy kernel answers a button. Those steps must not undo the button's move.
        if is_interrupted and player.value != 0:  # 0 comes from the player's own Stop
            player.value = slider.index
        else:
            slider.index = player.value

    ipywidgets.dlink((slider, "index"), (player, "value"))
    player.observe(follow_player, ["value", playing])

    def build_button(text: str, distance: int) -> ipywidgets.Button:
        def move(_: ipywidgets.Button) -> None:
            nonlocal is_interrupted
            is_interrupted = True
            player.set_trait(playing, False)
            slider.index = min(max(slider.index + distance, 0), last)

        button = ipywidgets.Button(description=text, layout=ipywidgets.Layout(width="auto"))
        button.on_click(move)
        return button

    return ipywidgets.HBox([build_button("First", -last), build_button("Back", -1), build_button("Next", 1), player])
