"""Every view that the page's navigation declares, in Chromium."""

import contextlib
import json
import os
from collections.abc import Callable, Iterator
from typing import Any

from subject import Case, Subject, Use

CHROMIUM = os.environ.get("P2PNODE_CHROMIUM", "/usr/bin/chromium-headless-shell")
# A view is complete when no request has been under way for so long.
QUIET_MS = 300
# The page fetches what a trade has changed within this time.
AFTERMATH_MS = 3500


class Tab:
    def __init__(self, page: Any) -> None:
        self.page = page
        self.begun = self.ended = 0
        self.devtools = page.context.new_cdp_session(page)
        self.devtools.send("Performance.enable", {"timeDomain": "threadTicks"})
        page.on("request", lambda request: self.count(request, begun=1))
        for event in ("requestfinished", "requestfailed"):
            page.on(event, lambda request: self.count(request, ended=1))

    def count(self, request: Any, begun: int = 0, ended: int = 0) -> None:
        if "/v1/events" not in request.url:
            self.begun += begun
            self.ended += ended

    def wait_until_quiet(self) -> None:
        seen = -1
        while not seen == self.begun == self.ended:
            seen = self.begun
            self.page.wait_for_timeout(QUIET_MS)

    def processor_seconds(self) -> float:
        metrics = self.devtools.send("Performance.getMetrics")["metrics"]
        return next(float(metric["value"]) for metric in metrics if metric["name"] == "TaskDuration")


@contextlib.contextmanager
def opened(browser: Any, subject: Subject, view: str) -> Iterator[Tab]:
    link = json.loads(subject.output("dashboard", "--json"))["url"]
    with browser.new_context() as context:
        tab = Tab(context.new_page())
        tab.page.goto(f"{link}#/{view}")
        tab.wait_until_quiet()
        yield tab


def view_case(browser: Any, view: str) -> Case:
    def run(subject: Subject) -> Use:
        with opened(browser, subject, view) as tab:
            return Use(len(tab.page.inner_text("main")), tab.processor_seconds())

    return run


def cases(browser: Any, subject: Subject) -> Iterator[tuple[str, Case]]:
    with opened(browser, subject, "") as tab:
        views = tab.page.evaluate("import('/js/core/router.js').then(({ views }) => views.map(([id]) => id))")
    for view in views:
        yield f"page {view}", view_case(browser, view)


def watching(tab: Tab, trade: Callable[[], object]) -> Case:
    """A trade while a view is open."""

    def run(_: Subject) -> Use:
        before = tab.processor_seconds()
        trade()
        tab.page.wait_for_timeout(AFTERMATH_MS)
        tab.wait_until_quiet()
        return Use(0, tab.processor_seconds() - before)

    return run
