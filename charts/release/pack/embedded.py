"""Finds the JavaScript modules of others that the page of `postern ui` embeds."""

import base64
from dataclasses import dataclass
from pathlib import Path

from linked import ROOT

FOLDER = ROOT / "operator/page/vendor"


@dataclass
class Module:
    """An npm package, of which the program `postern` contains some files."""

    name: str
    version: str
    license: str
    sha512: str
    license_file: Path


def modules() -> list[Module]:
    """Return the packages that modules.txt lists."""
    rows = [line.split() for line in (FOLDER / "modules.txt").read_text().splitlines() if not line.startswith("#")]
    return [
        Module(name, version, expression, base64.b64decode(integrity.removeprefix("sha512-")).hex(), FOLDER / name / "LICENSE")
        for name, version, expression, integrity, *_ in rows
    ]
