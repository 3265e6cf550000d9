"""Runs the lanes' batches, each when it is its turn."""

import threading
import time
from concurrent.futures import ThreadPoolExecutor, wait

from testing.batch import Batch
from testing.lanes import STAGES, Lane
from testing.report import Report


class Schedule:
    def __init__(self, batches: dict[Lane, list[Batch]], commands: dict[Lane, list[str]], report: Report) -> None:
        self._batches = batches
        self._commands = commands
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
            if lane not in self._batches:
                continue
            start = time.monotonic()
            with ThreadPoolExecutor(lane.width) as pool:
                for future in [pool.submit(self._run_batch, batch, lane) for batch in self._batches[lane]]:
                    future.result()
            self._report.note_lane(lane, time.monotonic() - start)

    def _run_batch(self, batch: Batch, lane: Lane) -> None:
        if self._is_stopped.is_set():
            return
        self._report.note_start(batch)
        results = batch.run(self._commands[lane])
        if self._is_stopped.is_set():
            # Its unfinished tests have not failed.
            results.outcomes.clear()
        self._report.note_end(batch, lane, results)

    def _stop(self) -> None:
        self._is_stopped.set()
        for batches in self._batches.values():
            for batch in batches:
                batch.stop()
