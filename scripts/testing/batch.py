"""One process that runs some tests, one after another.

Within a process, Swift Testing counts a test's wait for its turn as part of its time. So tests run side by side only in
separate processes, which also limits what a crash takes with it.
"""

import enum
import json
import re
import subprocess
import tempfile
from collections import defaultdict
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from testing.catalogue import without_location

# Every process takes a moment to start, so a lane with more suites than this puts several in one batch.
MAXIMUM_BATCHES = 32

# The messages that say nothing about a failure. One that shows a test's arguments can have several lines.
ROUTINE_MESSAGE = re.compile(
    r"^\S+ +(Test case passing (?s:.*?) started|(Test|Suite) .* (started|passed after [\d.]+ seconds))\.\n",
    re.MULTILINE,
)


class Outcome(enum.Enum):
    PASSED = "passed"
    FAILED = "failed"
    SKIPPED = "skipped"


@dataclass
class Results:
    """What became of a batch's tests. A test with several arguments counts once."""

    outcomes: dict[str, Outcome] = field(default_factory=dict)
    # By test, and for each suite what it took beyond its tests, such as for starting nodes that they share.
    seconds: dict[str, float] = field(default_factory=dict)
    output: str = ""

    def having(self, wanted: Outcome) -> list[str]:
        return [test for test, outcome in self.outcomes.items() if outcome is wanted]

    @property
    def failures(self) -> list[str]:
        return self.having(Outcome.FAILED)

    @property
    def unusual_output(self) -> str:
        return ROUTINE_MESSAGE.sub("", self.output).rstrip()


def suite_of(test: str) -> str:
    """The suite whose tests may share nodes. Where suites are nested, the outermost one is only a group."""
    names = test.split("/")
    return "/".join(names[:2]) if len(names) > 2 else names[0]


def by_suite(tests: list[str]) -> dict[str, list[str]]:
    suites = defaultdict(list)
    for test in tests:
        suites[suite_of(test)].append(test)
    return suites


class Batch:
    def __init__(self) -> None:
        self.tests: list[str] = []
        self._prefixes: list[str] = []
        self._process: subprocess.Popen[bytes] | None = None

    @classmethod
    def divide(cls, tests: list[str], all_tests: list[str], may_split_suites: bool) -> list["Batch"]:
        """Deals out the suites in turn, because the slow ones tend to be neighbours."""
        whole_suites = by_suite(all_tests)
        if may_split_suites and len(tests) <= MAXIMUM_BATCHES:
            groups = [[test] for test in tests]
        else:
            groups = list(by_suite(tests).values())
        batches = [cls() for _ in range(min(len(groups), MAXIMUM_BATCHES))]
        for index, group in enumerate(groups):
            batch = batches[index % len(batches)]
            batch.tests += group
            # Swift Testing tries every prefix on every test, so a whole suite gets only one.
            suite = suite_of(group[0])
            batch._prefixes += [suite] if group == whole_suites[suite] else group
        return batches

    @property
    def name(self) -> str:
        """That of its first suite."""
        return re.split("[./]", suite_of(self.tests[0]))[-1]

    def run(self, command: list[str]) -> Results:
        selection = "^(" + "|".join(re.escape(prefix) for prefix in self._prefixes) + ")/"
        with tempfile.TemporaryDirectory() as folder:
            # Files, because a pipe would stay open for as long as any process that a test has left behind.
            events = Path(folder, "events")
            output = Path(folder, "output")
            events.touch()
            options = ["--no-parallel", "--filter", selection]
            options += ["--event-stream-version", "0", "--event-stream-output-path", str(events)]
            with output.open("wb") as file:
                self._process = subprocess.Popen(command + options, stdin=subprocess.DEVNULL, stdout=file, stderr=file)
                status = self._process.wait()
            results = self._read(events.read_text(errors="replace"))
            results.output = output.read_text(errors="replace")
        if status != 0 and not results.failures:
            results.outcomes[f"the process of {self.name}, which ended with status {status}"] = Outcome.FAILED
        return results

    def stop(self) -> None:
        if self._process:
            self._process.terminate()

    def _read(self, stream: str) -> Results:
        # A test that never ends has crashed, or followed one that did, or its suite could not start.
        outcomes = dict.fromkeys(self.tests, Outcome.FAILED)
        starts: dict[str, float] = {}
        seconds: dict[str, float] = {}
        with_issues: set[str] = set()
        for event in events_of_tests(stream):
            test = without_location(event["testID"])
            time = event["instant"]["absolute"]
            match event["kind"]:
                case "testStarted":
                    starts[test] = time
                case "issueRecorded" if not event["issue"]["isKnown"]:
                    with_issues.add(test)
                case "testSkipped" if test in outcomes:
                    outcomes[test] = Outcome.SKIPPED
                case "testEnded":
                    inner_seconds = sum(value for inner, value in seconds.items() if inner.startswith(test + "/"))
                    seconds[test] = time - starts[test] - inner_seconds
                    if test in outcomes:
                        outcomes[test] = Outcome.PASSED
        outcomes.update(dict.fromkeys(with_issues, Outcome.FAILED))
        return Results(outcomes, seconds)


def events_of_tests(stream: str) -> list[dict[str, Any]]:
    # A crash can cut off the last line.
    records = [json.loads(line) for line in stream.split("\n")[:-1]]
    return [record["payload"] for record in records if record["kind"] == "event" and "testID" in record["payload"]]
