"""check_links.py SITE: fails if a link in the folder's HTML files points to a missing file or anchor.

External links are not checked.
"""
import os
import sys
from html.parser import HTMLParser
from pathlib import Path
from urllib.parse import unquote, urlsplit


class Page(HTMLParser):
    """The links and anchors of one HTML file."""

    def __init__(self, file):
        super().__init__()
        self.links = set()
        self.anchors = {""}
        self.feed(file.read_text(encoding="utf-8"))

    def handle_starttag(self, tag, attributes):
        for name, value in attributes:
            if name in ("href", "src") and value:
                self.links.add(value)
            elif name == "id":
                self.anchors.add(value)


def dead_links(site):
    files = {str(file) for file in site.rglob("*") if file.is_file()}
    pages = {file: Page(Path(file)) for file in files if file.endswith(".html")}
    if str(site / "index.html") not in pages:
        sys.exit(f"{site} has no index.html")
    for file, page in sorted(pages.items()):
        for link in sorted(page.links):
            url = urlsplit(link)
            if url.scheme or url.netloc:
                continue
            target = os.path.normpath(os.path.join(os.path.dirname(file), unquote(url.path))) if url.path else file
            if target not in files:
                target = os.path.join(target, "index.html")
            if target not in files:
                yield f"dead link in {os.path.relpath(file, site)}: {link}"
            elif target in pages and unquote(url.fragment) not in pages[target].anchors:
                yield f"dead anchor in {os.path.relpath(file, site)}: {link}"


sys.exit("\n".join(dead_links(Path(sys.argv[1]).resolve())) or 0)
