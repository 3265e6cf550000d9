"""Gives the package the program's version. Everything else is in pyproject.toml."""

import os
import re
from pathlib import Path

from setuptools import setup


def program_version() -> str:
    source = Path(__file__).resolve().parents[2] / "Sources/Node/NodeFiles/Version.swift"
    [version] = re.findall(r'static let current = "(.+)"', source.read_text(encoding="utf-8"))
    return str(version)


# scripts/package sets the variable, to mark a build that is not a tagged release.
setup(version=os.environ.get("P2PNODE_WHEEL_VERSION") or program_version())
