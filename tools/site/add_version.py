"""add_version.py SITE VERSION DIRECTORY: moves the site of one version into the directory with all versions.

It also writes the list for the version selector, and redirects the site root to the latest release.
"""
import json
import re
import shutil
import sys
from pathlib import Path

VERSION = re.compile(r"(\d+)\.(\d+)\.(\d+)(-.+)?")


def age(version):
    """Sorts 0.9.0 before 0.10.0-rc2, that before 0.10.0-rc10, and that before 0.10.0."""
    *numbers, suffix = VERSION.fullmatch(version).groups()
    return [int(number) for number in numbers], not suffix, re.sub(r"\d+", lambda n: n[0].zfill(9), suffix or "")


site, version, directory = sys.argv[1], sys.argv[2], Path(sys.argv[3])
directory.mkdir(parents=True, exist_ok=True)
if (directory / version).exists():
    shutil.rmtree(directory / version)
shutil.move(site, directory / version)

versions = sorted((each.name for each in directory.iterdir() if VERSION.fullmatch(each.name)), key=age, reverse=True)
newest = next((each for each in versions if "-" not in each), versions[0])
menu = [{"version": each, "title": each, "aliases": ["latest"] if each == newest else []} for each in versions]
(directory / "versions.json").write_text(json.dumps(menu, indent=2) + "\n")
(directory / "index.html").write_text(
    f'<!doctype html>\n<meta charset="utf-8">\n<meta http-equiv="refresh" content="0; url={newest}/">\n'
    f'<title>Baton</title>\n<a href="{newest}/">Documentation of Baton {newest}</a>\n')
(directory / ".nojekyll").touch()  # GitHub Pages serves the files unchanged.
