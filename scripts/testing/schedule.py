"""Runs the lanes' batches, each when it is its turn."""

import subprocess
import threading
import time
from concurrent.futures import ThreadPoolExecutor, wait
from dataclasses import dataclass

from testing.batch import Batch, Outcome, Results
from testing.lanes import STAGES, Lane
from testing.report import Report


@dataclass
class LanePlan:
    batches: list[Batch]
    command: list[str]
    # Builds what `command` runs, while the other lanes are already at work.
    build_command: list[str] | None = None


class Schedule:
    def __init__(self, plans: dict[Lane, LanePlan], report: Report) -> None:
        self._plans = plans
        self._report = report
        self._is_stopped = threading.Event()

    def run(self) -> None:
        for rows in STAGES:
            with ThreadPoolExecutor(len(rows)) as pool:
                futures = [pool.submit(self._run_row, row) for row in rows]
                try:
                    while wait(futures, timeout=self._report.progress_interval_seconds).not_done:
                        self._report.show_progress()
                except KeyboardInterrupt:
                    self._stop()
                    raise
                for future in futures:
                    future.result()

    def _run_row(self, lanes: list[Lane]) -> None:
        for lane in lanes:
            if lane not in self._plans:
                continue
            start = time.monotonic()
            if self._build(lane):
                with ThreadPoolExecutor(lane.width) as pool:
                    for future in [pool.submit(self._run_batch, batch, lane) for batch in self._plans[lane].batches]:
                        future.result()
            self._report.note_lane(lane, time.monotonic() - start)

    def _build(self, lane: Lane) -> bool:
        command = self._plans[lane].build_command
        if command is None:
            return True
        name = f"building the {lane.title}"
        self._report.note_start(name)
        start = time.monotonic()
        build = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, errors="replace")
        results = Results(seconds={name: time.monotonic() - start}, output=build.stdout)
        if build.returncode != 0:
            results.outcomes[name] = Outcome.FAILED
        self._note_end(name, lane, results)
        return build.returncode == 0

    def _run_batch(self, batch: Batch, lane: Lane) -> None:
        if self._is_stopped.is_set():
            return
        self._report.note_start(batch.name)
        self._note_end(batch.name, lane, batch.run(self._plans[lane].command))

    def _note_end(self, name: str, lane: Lane, results: Results) -> None:
        if self._is_stopped.is_set():
            # What was interrupted has not failed.
            results.outcomes.clear()
        self._report.note_end(name, lane, results)

    def _stop(self) -> None:
        self._is_stopped.set()
        for plan in self._plans.values():
            for batch in plan.batches:
                batch.stop()
