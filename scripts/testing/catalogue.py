"""The tests of a build, and which of the Makefile's targets runs each."""

import configparser
import enum
import re
import subprocess
from dataclasses import dataclass
from pathlib import Path

TIERS_FILE = Path("Tests/tiers.ini")


class Tier(enum.Enum):
    """Every test is in exactly one. `make test` runs the first, and CI also the second."""

    QUICK = "quick"
    MORE = "more"
    LONG = "long"


@dataclass(frozen=True)
class Bundle:
    """The program that holds a build's tests."""

    folder: Path

    @property
    def command(self) -> list[str]:
        return [str(self.folder / "p2pnodePackageTests.xctest"), "--testing-library", "swift-testing"]

    def tests(self) -> list[str]:
        """The tests' ids, such as `MarketTests.PriceTests/rounding()`."""
        listing = subprocess.check_output([*self.command, "--list-tests"], text=True)
        return sorted(without_location(line) for line in listing.splitlines())


def without_location(test: str) -> str:
    """Swift Testing's events add the file, line and column to an id."""
    return re.sub(r"/[^/]+\.swift:\d+:\d+$", "", test)


class Tiers:
    """The patterns in Tests/tiers.ini."""

    def __init__(self) -> None:
        lists = configparser.ConfigParser(allow_no_value=True)
        lists.optionxform = str  # type: ignore[assignment, method-assign]
        lists.read_string(TIERS_FILE.read_text())
        self._patterns = {tier: [re.compile(pattern) for pattern in lists[tier.value]] for tier in Tier}

    def of(self, test: str) -> Tier:
        for tier in (Tier.LONG, Tier.QUICK, Tier.MORE):
            if any(pattern.search(test) for pattern in self._patterns[tier]):
                return tier
        return Tier.QUICK

    def unused_patterns(self, tests: list[str]) -> list[str]:
        """Without this check, renaming a test would silently move it to another tier."""
        patterns = [pattern for tier in Tier for pattern in self._patterns[tier]]
        return [pattern.pattern for pattern in patterns if not any(pattern.search(test) for test in tests)]
