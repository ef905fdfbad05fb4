"""The colors and shapes that all images share. Each image has its own background, so it suits light and dark pages."""
from html import escape

WIDTH = 860
INK, MUTED, RULE, GRAY = "#1f2328", "#57606a", "#d0d7de", "#8c959f"
GREEN, RED, BLUE = "#1a7f37", "#cf222e", "#0969da"
SANS = "system-ui, -apple-system, Segoe UI, Helvetica, Arial, sans-serif"
MONO = "ui-monospace, SFMono-Regular, Menlo, Consolas, DejaVu Sans Mono, monospace"

GOOD = {"fill": "#dafbe1", "stroke": GREEN}
BAD = {"fill": "#ffebe9", "stroke": RED}
PLAIN = {"fill": "#f6f8fa", "stroke": GRAY}
ABSENT = {"fill": "#eaeef2", "stroke": GRAY, "stroke_dasharray": "5 4"}


def element(name, content="", **attributes):
    """Returns an element. An underscore in the name of an attribute stands for a hyphen."""
    pairs = "".join(f' {key.rstrip("_").replace("_", "-")}="{value}"' for key, value in attributes.items())
    return f"<{name}{pairs}>{content}</{name}>" if content else f"<{name}{pairs}/>"


def text(x, y, words, fill=INK, **attributes):
    return element("text", escape(words, quote=False), x=x, y=y, fill=fill, **attributes)


def box(x, y, width, words, style):
    label = text(x + width // 2, y + 23, words, text_anchor="middle") if words else ""
    return element("rect", x=x, y=y, width=width, height=36, rx=5, **style) + label


def line(path, stroke=RULE, **attributes):
    return element("path", d=path, stroke=stroke, fill="none", **attributes)


def arrow(path, color):
    return line(path, color, stroke_width=2, marker_end=f"url(#head-{color[1:]})")


def picture(title, height, parts, background="#ffffff"):
    """Returns a complete SVG document. The title is the image's text alternative."""
    heads = [element("marker", element("path", d="M0 0L10 5L0 10z", fill=color), id=f"head-{color[1:]}",
                     viewBox="0 0 10 10", refX=9, refY=5, markerWidth=7, markerHeight=7, orient="auto")
             for color in (GREEN, RED, BLUE) if any(f"#head-{color[1:]}" in part for part in parts)]
    frame = element("rect", x=0.5, y=0.5, width=WIDTH - 1, height=height - 1, rx=8, fill=background, stroke=RULE)
    content = [element("title", escape(title, quote=False), id="title"), *heads, frame, *parts]
    return element("svg", "\n  " + "\n  ".join(content) + "\n", xmlns="http://www.w3.org/2000/svg",
                   viewBox=f"0 0 {WIDTH} {height}", font_family=SANS, font_size=14, role="img", aria_labelledby="title") + "\n"
