"""Times what a user can ask of a provider and its renter, after a tenth of a busy year and after all of it.

usage: year.py P2PNODE PROVIDER RENTER BUSY-PROVIDER BUSY-RENTER [WORD]

The four are the folders of running nodes. With WORD, it times only what has that in its name.
Prints a line of JSON for each row, with the processor time of the node and its client at both sizes.
"""

import itertools
import json
import sys
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import commands
import page
import programs
import routes
from playwright.sync_api import sync_playwright
from subject import GPU_CLASS, Case, Subject, Use

# A case is repeated until it has taken so long. The cheapest time counts.
CASE_SECONDS = 0.15
FEWEST_RUNS = 2
MOST_RUNS = 8
DAY_MS = 86_400_000
# So cheap that all trades fit into a stranger's credit.
TRADE_MICROS = 3600


def cost(case: Case, subject: Subject) -> tuple[float, int]:
    """Milliseconds, and the bytes that are shown."""
    subject.connect()
    milliseconds: list[float] = []
    end = time.monotonic() + CASE_SECONDS
    while len(milliseconds) < FEWEST_RUNS or (time.monotonic() < end and len(milliseconds) < MOST_RUNS):
        before = subject.processor_seconds()
        use = case(subject)
        subject.wait_until_idle()
        milliseconds.append(1000 * (subject.processor_seconds() - before + use.client_seconds))
    return min(milliseconds), use.shown_bytes


def report(name: str, costs: list[tuple[float, int]]) -> None:
    milliseconds, shown_bytes = zip(*costs, strict=True)
    print(json.dumps({"name": name, "milliseconds": milliseconds, "shownBytes": shown_bytes}), flush=True)


def terms(side: str, gpus: int, hours: int) -> dict[str, Any]:
    return {
        "side": side,
        "gpu_classes": [GPU_CLASS],
        "gpus": gpus,
        "price_micros": TRADE_MICROS,
        "start_ms": int(time.time() * 1000) // DAY_MS * DAY_MS + 80 * DAY_MS,
        "duration_ms": hours * DAY_MS // 24,
    }


def buy(renter: Subject) -> Use:
    bid = renter.call("POST", "orders", terms("bid", 1, 1))
    if renter.call("GET", f"orders/{bid['id']}?wait_ms=10000")["state"] != "filled":
        raise RuntimeError("a bid has not traded")
    return Use(0)


def trades(browser: Any, subject: Subject, renter: Subject) -> Iterator[tuple[str, tuple[float, int]]]:
    yield "trade", cost(lambda _: buy(renter), subject)
    for view in ("market", "money"):
        with page.opened(browser, subject, view) as tab:
            yield f"trade beside page {view}", cost(page.watching(tab, lambda: buy(renter)), subject)


def main(program: str, folders: list[str], word: str) -> None:
    subjects = [Subject(program, Path(folder)) for folder in folders]
    roles = {"provider": subjects[0::2], "renter": subjects[1::2]}
    with sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path=page.CHROMIUM, args=["--no-sandbox"])
        for role, sizes in roles.items():
            for subject in sizes:
                # Before the cases add orders of their own.
                _ = subject.names
            small = sizes[0]
            sources = (routes.cases(), commands.cases(small), programs.cases(small), page.cases(browser, small))
            for name, case in itertools.chain(*sources):
                if word in f"{role}/{name}":
                    report(f"{role}/{name}", [cost(case, subject) for subject in sizes])
        if word and "trade" not in word:
            return
        for provider in roles["provider"]:
            provider.call("POST", "orders", terms("offer", 60, 1))
        for role, sizes in roles.items():
            small_rows, large_rows = (
                dict(trades(browser, subject, renter)) for subject, renter in zip(sizes, roles["renter"], strict=True)
            )
            for name, small_cost in small_rows.items():
                report(f"{role}/{name}", [small_cost, large_rows[name]])


if __name__ == "__main__":
    main(sys.argv[1], sys.argv[2:6], "".join(sys.argv[6:]))
