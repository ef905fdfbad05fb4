"""Turns a recording in asciinema's format into an animated SVG, which GitHub plays in a page."""
import json
import textwrap

from svg import GRAY, MONO, element, line, picture, text

LINE_HEIGHT = 17
SLOWDOWN = 4
SECONDS_AT_THE_END = 15
SECONDS_BEFORE_THE_REPLAY = 4

# The program's output has no colors. These are added to make the faults stand out.
COLORS = {"$ ": "#79c0ff", "leader killed": "#e3b341", "cut off": "#e3b341", "still holds": "#56d364", "REFUSED": "#ff7b72"}


def replay(file):
    header, *events = (json.loads(each) for each in file.read_text().splitlines())
    width = header["width"]
    rows = [(0, "$ " + header["command"])]
    for seconds, _, output in events:
        shown = 1 + (seconds - events[0][0]) * SLOWDOWN  # The first line comes after one second.
        rows += [(shown, words) for words in textwrap.wrap(output, width) or [""]]
    duration = rows[-1][0] + SECONDS_AT_THE_END

    # The first frame shows all rows, so that viewers that cannot animate show the full output.
    rules, parts = [], []
    for index, (seconds, words) in enumerate(rows):
        if words:
            color = next((color for mark, color in COLORS.items() if mark in words), "#e6edf3")
            parts.append(text(20, 60 + index * LINE_HEIGHT, words, color, id=f"r{index}"))
            rules.append(f"#r{index}{{animation:r{index} {duration:.2f}s step-end {SECONDS_BEFORE_THE_REPLAY - duration:.2f}s infinite}}"
                         f"@keyframes r{index}{{0%{{opacity:0}}{100 * seconds / duration:.2f}%,100%{{opacity:1}}}}")
    style = "text{white-space:pre}\n@media (prefers-reduced-motion:no-preference){\n" + "\n".join(rules) + "}"
    return picture(
        "A recording of the demo. Four workers take turns holding a lock, which survives the death of the leader."
        " The ledger rejects a late write.", 60 + len(rows) * LINE_HEIGHT, [
            element("style", style),
            text(430, 23, f"A real run from its first line, played {SLOWDOWN} times slower", GRAY, font_size=12.5, text_anchor="middle"),
            line("M1 36H859", "#30363d"),
            element("g", "\n    ".join(["", *parts]), font_family=MONO, font_size=13)], background="#0d1117")
