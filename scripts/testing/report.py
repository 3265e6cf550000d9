"""What a run shows: its progress, and then the slowest tests, the failures and the counts."""

import shutil
import sys
import threading
import time
from collections import Counter
from pathlib import Path

from testing.batch import Outcome, Results
from testing.lanes import Lane

SLOWEST_SHOWN = 10
CLEAR_LINE = "\r\033[K"


def minutes(seconds: float) -> str:
    return f"{int(seconds) // 60}:{int(seconds) % 60:02}"


class Report:
    """Any thread may call it."""

    def __init__(self, test_count: int, log: Path) -> None:
        self._test_count = test_count
        self._log = log
        self._start = time.monotonic()
        self._is_on_terminal = sys.stdout.isatty()
        self._lock = threading.Lock()
        self._running: list[str] = []
        self._results: dict[Lane, list[Results]] = {lane: [] for lane in Lane}
        self._lane_seconds: dict[Lane, float] = {}
        log.parent.mkdir(exist_ok=True)
        log.write_text("")
        self._print(f"Running {test_count} of the tests.")

    @property
    def progress_interval_seconds(self) -> float:
        return 1 if self._is_on_terminal else 30

    @property
    def counts(self) -> Counter[Outcome]:
        return Counter(outcome for results in self._all_results for outcome in results.outcomes.values())

    @property
    def _all_results(self) -> list[Results]:
        return [results for lane in Lane for results in self._results[lane]]

    def note_start(self, name: str) -> None:
        with self._lock:
            self._running.append(name)

    def note_end(self, name: str, lane: Lane, results: Results) -> None:
        with self._lock:
            self._running.remove(name)
            self._results[lane].append(results)
            with self._log.open("a") as log:
                log.write(f"== {lane.title}\n{results.output}\n")
            for test in results.failures:
                self._print(f"failed: {test}")

    def note_lane(self, lane: Lane, seconds: float) -> None:
        with self._lock:
            self._lane_seconds[lane] = seconds

    def show_progress(self) -> None:
        with self._lock:
            elapsed = minutes(time.monotonic() - self._start)
            names = ", ".join(self._running)
            line = f"{elapsed}  {self.counts.total()} of {self._test_count} tests; now {names}"
            if self._is_on_terminal:
                print(CLEAR_LINE + line[: shutil.get_terminal_size().columns - 1], end="", flush=True)
            else:
                self._print(line)

    def show_summary(self, remarks: list[str]) -> None:
        for lane in self._lane_seconds:
            self._show_times(lane)
        skipped = [test for results in self._all_results for test in results.having(Outcome.SKIPPED)]
        if skipped:
            self._print("\n== skipped; the log says why\n" + "\n".join(skipped))
        for results in self._all_results:
            if results.failures:
                self._print(f"\n== failed: {', '.join(results.failures)}\n{results.unusual_output}")
        self._print(f"\nThe tests took {minutes(time.monotonic() - self._start)}. Their full output is in {self._log}.")
        for remark in remarks:
            self._print(remark)
        self._print(", ".join(f"{self.counts[outcome]} {outcome.value}" for outcome in Outcome))

    def _show_times(self, lane: Lane) -> None:
        tests = {test for results in self._results[lane] for test in results.outcomes}
        seconds: Counter[str] = Counter()
        for results in self._results[lane]:
            seconds.update(results.seconds)
        self._print(f"\n== {lane.title}: {len(tests)} tests in {minutes(self._lane_seconds[lane])}")
        slowest = [(name, duration) for name, duration in seconds.most_common() if name in tests or duration >= 1]
        for name, duration in slowest[:SLOWEST_SHOWN]:
            self._print(f"{duration:7.1f} s  {name}{'' if name in tests else ' (set-up)'}")

    def _print(self, text: str) -> None:
        print(CLEAR_LINE + text if self._is_on_terminal else text, flush=True)
