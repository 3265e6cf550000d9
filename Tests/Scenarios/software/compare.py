#!/usr/bin/env python3
"""Compares the table of images and versions with what PyPI and the registries have today. Fails if it is out of date.

Usage: p2pnode config --software | compare.py UV
"""

import json
import re
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any

Version = tuple[int, ...]

# Those of SkyPilot's tasks and of the default image.
PYTHONS = ["3.10", "3.12"]
TEMPLATES = Path(__file__).resolve().parents[3] / "Sources/Machines/TaskFiles/Templates"
# How many later releases a pin may be behind. Those of the servers add models, and Ollama's registry refuses new models
# to old versions. Jupyter's tags are dates, so its releases are months.
TOLERATED_RELEASES = {"ollama": 2, "jupyter": 12}
USUALLY_TOLERATED_RELEASES = 4


def version(text: str) -> Version:
    """The major and minor number."""
    return tuple(int(number) for number in re.findall(r"\d+", text)[:2])


def resolve(packages: list[str], python: str, constraints: list[str]) -> dict[str, str]:
    """The version of each package that a lease would install."""
    command = [sys.argv[1], "pip", "compile", "-", "--quiet", "--no-python-downloads", "--only-binary", ":all:"]
    command += ["--python-version", python, "--python-platform", "x86_64-manylinux_2_36"]
    with tempfile.NamedTemporaryFile("w") as file:
        print(*constraints, sep="\n", file=file, flush=True)
        pins = subprocess.check_output([*command, "--constraint", file.name], input="\n".join(packages), text=True)
    return dict(re.findall(r"^(\S+)==(\S+)", pins, re.MULTILINE))


def report(is_current: bool, text: str) -> bool:
    print("ok      " if is_current else "outdated", text)
    return is_current


def check_build(build: dict[str, Any], python: str) -> bool:
    pins = resolve(["torch", "torchvision", "torchaudio"], python, build["constraints"])
    cuda = next((pin for name, pin in pins.items() if name.startswith("nvidia-cuda-runtime")), "none")
    expected = version(build["needs"]["cuda"])
    has_cuda = version(cuda)[: len(expected)] == expected
    has_audio = version(build["since"]) <= version(pins["torchaudio"]) <= version(pins["torch"])
    found = f"torch {pins['torch']}, torchaudio {pins['torchaudio']}, CUDA {cuda}"
    return report(has_cuda and has_audio, f"the build for CUDA {build['needs']['cuda']}, Python {python}: {found}")


def check_pin(template: str, name: str, pin: str, tags: list[str]) -> bool:
    """Only tags that differ in the version count, so an image keeps its variant, such as its CUDA."""
    prefix, suffix = re.split(r"\d+(?:[.-]\d+){2}", pin, maxsplit=1)
    pattern = re.compile(re.escape(prefix) + r"(\d+(?:[.-]\d+){2})" + re.escape(suffix))
    releases = {version(found[1]) for tag in tags if (found := pattern.fullmatch(tag))}
    later = [release for release in releases if release > version(pin.removeprefix(prefix))]
    if pin not in tags:
        return report(False, f"{template}: {name} has no tag {pin}")
    is_current = len(later) <= TOLERATED_RELEASES.get(template, USUALLY_TOLERATED_RELEASES)
    return report(is_current, f"{template}: {name} {pin} is {len(later)} releases behind")


def check_template(file: Path, table: dict[str, Any]) -> list[bool]:
    """Checks its image, and the tag that it fetches with git."""
    image, _, pin = table[file.stem]["name"].rpartition(":")
    listing = ["podman", "search", "--list-tags", "--limit", "1000000", "--format", "{{.Tag}}", image]
    results = [check_pin(file.stem, image, pin, subprocess.check_output(listing, text=True).split())]
    for repository, tag in re.findall(r"(?s)origin\.url (\S+).* origin tag (\S+)", file.read_text()):
        references = subprocess.check_output(["git", "ls-remote", "--tags", repository], text=True)
        results.append(check_pin(file.stem, repository, tag, re.findall(r"refs/tags/(\S+)", references)))
    return results


def main() -> int:
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    table = json.load(sys.stdin)
    results = [result for file in sorted(TEMPLATES.glob("*.yaml")) for result in check_template(file, table)]
    results += [check_build(build, python) for build in table["torch_builds"] for python in PYTHONS]
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
