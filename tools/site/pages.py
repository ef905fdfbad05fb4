"""Gives MkDocs the Markdown pages of the repository, which are written for GitHub.

Each page keeps its path, so the links between pages work in both places. docs/README.md defines the navigation.
Links to source files point to the repository or, as long as it has no public URL, to a page that shows the file.
"""
import itertools
import os
import posixpath
import re
from pathlib import Path
from xml.etree import ElementTree

from mkdocs.exceptions import PluginError
from mkdocs.structure.files import File, InclusionLevel

ROOT = Path(__file__).resolve().parents[2]
VERSION = os.environ["BATON_VERSION"]
SNAPSHOT = ElementTree.parse(ROOT / "pom.xml").find("{*}parent/{*}version").text
REPOSITORY = ElementTree.parse(ROOT / "tools/release/pom.xml").find("{*}properties/{*}baton.repository.url").text
REVISION = "HEAD" if VERSION.endswith("-SNAPSHOT") else "v" + VERSION
CONTENTS = "docs/README.md"
ICON = "reference-server/src/main/resources/dev/baton/server/console/icon.svg"
INTERNALS = ("docs/decisions/", "docs/design/", "docs/protocol/", "verification/")

# Also matches code, so that text inside code is not mistaken for a link. Only links set the group "target".
CODE_OR_LINK = re.compile(r"(?ms)^ *```.*?^ *```|`[^`\n]*`|\]\((?![a-z]+:|#)(?P<target>[^)\s#]+)(?P<anchor>#[^)\s]*)?\)")
LIST_ITEM = re.compile(r"([-*]|\d+\.) +")


def read(path):
    """Substitutes the site's version into a page. Only the changelog keeps its references to the snapshot."""
    text = (ROOT / path).read_text(encoding="utf-8")
    return text if path == "CHANGELOG.md" else text.replace(SNAPSHOT, VERSION)


def files_below(folder):
    """Returns the paths of all files under a folder, excluding build output."""
    found = []
    for parent, folders, names in os.walk(ROOT / folder):
        folders[:] = [name for name in folders if name != "target" and not name.startswith(".")]
        found += [(Path(parent) / name).relative_to(ROOT).as_posix() for name in names]
    return sorted(found)


def resolve(page, target):
    """Resolves a link to a path in the repository. A folder with a README resolves to that page."""
    path = posixpath.normpath(posixpath.join(posixpath.dirname(page), target))
    if path.startswith("..") or not (ROOT / path).exists():
        raise PluginError(f"dead link in {page}: {target}")
    return posixpath.normpath(f"{path}/README.md") if (ROOT / path / "README.md").exists() else path


def links(page, text):
    return [resolve(page, link["target"]) for link in CODE_OR_LINK.finditer(text) if link["target"]]


def is_page(path):
    return path.endswith(".md") and not path.startswith(".")


def is_picture(path):
    return path.endswith((".svg", ".png"))


def find_files():
    """Returns the pages in the root and in docs, and everything reachable from them through links."""
    found = sorted(page.name for page in ROOT.glob("*.md")) + [path for path in files_below("docs") if is_page(path)]
    for path in found:
        if is_page(path):
            found += [target for target in dict.fromkeys(links(path, read(path))) if target not in found]
    return found


def navigation(pages):
    """Turns each heading in docs/README.md into a tab, and each line that ends with a colon into a group."""
    left = [page for page in pages if page not in ("README.md", CONTENTS)]
    listed = links(CONTENTS, read(CONTENTS))

    def take(page):
        left.remove(page)
        folder = posixpath.dirname(page)
        if not (page.startswith("docs/") and page.endswith("/README.md")):
            return page
        children = [child for child in dict.fromkeys(links(page, read(page)) + left)
                    if posixpath.dirname(child) == folder and child in left and child not in listed]
        return {posixpath.basename(folder).capitalize(): [page] + [take(child) for child in children]}

    tabs = [{"Home": ["README.md", {"All pages": CONTENTS}]}]
    for section in read(CONTENTS).split("\n## ")[1:]:
        heading, *lines = section.splitlines()
        group = tab = []
        tabs.append({heading: tab})
        for line in lines:
            if re.fullmatch(r"\w[\w ]*:", line):
                group = []
                tab.append({line[:-1]: group})
            group += [take(page) for page in links(CONTENTS, line) if page in left]
    return tabs + [{"More": left}, {"Javadoc": "javadoc/index.html"}]


def source_page(path):
    """Returns the name of the page that shows a source file or a folder. Web servers hide names with a leading dot."""
    return re.sub(r"/\.", "/_", f"source/{path}") + ("/index.md" if (ROOT / path).is_dir() else ".md")


def relative(page, path):
    return posixpath.relpath(path, posixpath.dirname(page) or ".")


def show_source(path):
    """Returns the Markdown that shows a source file, or the list of files in a folder."""
    if (ROOT / path).is_dir():
        body = "\n".join(f"- [`{posixpath.relpath(file, path)}`]({relative(source_page(path), source_page(file))})"
                         for file in files_below(path))
    else:
        text = (ROOT / path).read_text(encoding="utf-8", errors="replace")
        body = f"`{path}`\n\n~~~~~~{Path(path).suffix[1:]}\n{text.rstrip()}\n~~~~~~"
    return f"---\nsearch: {{exclude: true}}\nhide: [navigation, toc]\n---\n# {posixpath.basename(path)}\n\n{body}\n"


def with_site_links(page, text):
    def replace(link):
        if not link["target"]:
            return link[0]
        path, anchor = resolve(page, link["target"]), link["anchor"] or ""
        if is_page(path) or is_picture(path):
            return f"]({relative(page, path)}{anchor})"
        if REPOSITORY:
            return f"]({REPOSITORY}/{'tree' if (ROOT / path).is_dir() else 'blob'}/{REVISION}/{path}{anchor})"
        return f"]({relative(page, source_page(path))})"

    return CODE_OR_LINK.sub(replace, text)


def in_python_markdown(text):
    """Translates GitHub's Markdown. MkDocs needs four spaces for each level of a list, and blank lines around blocks."""
    lines = []
    margins = []  # the column at which the text of each open list item begins
    in_code = after_block = False
    for line in text.splitlines():
        content = line.lstrip(" ")
        indent = len(line) - len(content)
        is_fence = content.startswith("```")
        if in_code or not content:
            lines.append("    " * len(margins) + line[margins[-1]:] if margins and content else line)
            after_block = True
            in_code = in_code and not is_fence
            continue
        was_in_list = bool(margins)
        margins = [margin for margin in margins if margin <= indent]
        item = LIST_ITEM.match(content)
        if item and not was_in_list and item[1] not in ("-", "*", "1.") and lines and lines[-1]:
            item = None  # Not a list item, just a continuation line that starts with a number.
        if is_fence or (item and (after_block or not was_in_list)):
            lines.append("")
        if content.startswith("|"):
            content = re.sub(r"`[^`]*`", lambda code: code[0].replace("\\|", "|"), content)
        lines.append(("    " * len(margins) if was_in_list or item else " " * indent) + content)
        if item:
            margins.append(indent + item.end())
            after_block = False
        in_code = is_fence
    return "\n".join(lines) + "\n"


def on_files(files, config):
    def add(name, **source):
        files.append(File.generated(config, name, inclusion=InclusionLevel.NOT_IN_NAV, **source))

    found = find_files()
    sources = set()
    for path in found:
        if is_page(path):
            # Most searches come from users, so pages for contributors rank last.
            rank = "---\nsearch: {boost: 0.1}\n---\n" if path.startswith(INTERNALS) else ""
            add(path, content=rank + in_python_markdown(with_site_links(path, read(path))))
        elif is_picture(path):
            add(path, abs_src_path=str(ROOT / path))
        elif not REPOSITORY:
            sources.update([path], files_below(path))
    for path in sorted(sources):
        add(source_page(path), content=show_source(path))
    add("assets/icon.svg", abs_src_path=str(ROOT / ICON))
    add("javadoc/index.html", content="")  # .ci/site replaces it.
    config.nav = navigation([path for path in found if is_page(path)])
    config.repo_url = REPOSITORY
    config.repo_name = "Source code"


def readable_table(table):
    """Keeps a table within the page.

    Four columns with long names leave no room for a description, so site.css shows each row of such a table as a block.
    In other tables, long names may wrap after a dot or a slash.
    """
    titles = re.findall(r"<th\b[^>]*>([^<]*)</th>", table)
    if len(titles) < 4 or titles[-1] != "Description":
        return re.sub(r"(?<=<code>)[^<]{40,}", lambda code: re.sub(r"(?<=\w[./])(?=\w)", "<wbr>", code[0]), table)
    labels = itertools.cycle(titles)
    labeled = re.sub(r"<td\b", lambda cell: f'<td data-label="{next(labels)}"', table)
    return labeled.replace("<table>", '<table class="records">')


def on_page_content(html, page, **_):
    """Adapts wide tables, and loads Mermaid only on the pages that have a diagram."""
    html = re.sub(r"(?s)<table>.*?</table>", lambda table: readable_table(table[0]), html)
    if 'class="mermaid"' not in html:
        return html
    return html + f'<script src="{posixpath.relpath("assets/mermaid.js", page.url or ".")}"></script>'
