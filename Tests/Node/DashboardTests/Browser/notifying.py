"""The scenario of the notifications about a rental's end."""

import re

from browser import NOTIFICATIONS, Visitor
from nodes import eventually
from playwright.sync_api import Page, expect
from renting import CANNED_EVENTS, HOUR_MS, canned_rental, condition

# A browser without a screen never hides a tab.
HIDING = """
window.setHidden = (isHidden) => {
  Object.defineProperty(document, "hidden", { value: isHidden, configurable: true });
  document.dispatchEvent(new Event("visibilitychange"));
};
"""
EXTENSION = "e1" * 32


def titles(page: Page) -> list[str]:
    return page.evaluate("notifications.map(({ title }) => title)")


def is_connected(page: Page) -> bool:
    return page.evaluate("Boolean(window.send)")


def notifications(stage) -> None:
    """A hidden tab whose timers stand still announces each end once, and its notification leads to Extend."""
    rental = canned_rental()
    visitor = Visitor(stage.browser)
    visitor.context.add_init_script(NOTIFICATIONS + HIDING + CANNED_EVENTS)
    visitor.context.route(re.compile(r"/v1/rentals\?"), lambda route: route.fulfill(json=[rental]))
    visitor.context.route(re.compile("/v1/leases/.*/load"), lambda route: route.fulfill(json=[]))
    clock = visitor.context.clock
    clock.install()

    def open_hidden_tab() -> Page:
        tab = visitor.page(f"{stage.renter.link}#/leases")
        expect(tab.get_by_role("article")).to_have_count(1)
        tab.evaluate("setHidden(true)")
        return tab

    def send(tab: Page, **changes) -> None:
        rental.update(changes)
        tab.evaluate("(rental) => send('rentals', rental)", rental)

    first, second = open_hidden_tab(), open_hidden_tab()
    clock.pause_at(first.evaluate("Date.now()") / 1000 + 120)

    def has_reconnected() -> bool:
        clock.run_for(250)
        return is_connected(first)

    eventually("one hidden tab stays connected", has_reconnected)
    assert not is_connected(second), "every hidden tab takes one of the browser's six connections"

    # From here on no timer fires and no frame is drawn.
    ends_soon = condition("ends_soon", "It ends {}.", rental["end_ms"], advice="To extend it: p2pnode extend 52c1")
    send(first, conditions=[ends_soon])
    send(first, billed_micros=800_000)
    send(first, conditions=[], upcoming=[EXTENSION], leases=[rental["id"], EXTENSION], extensions=1)
    for state in "preparing", "ready":
        send(first, state=state, upcoming=[], current={**rental["current"], "id": EXTENSION, "state": state})
    for delay_ms in 0, 15_000:
        send(first, conditions=[condition("idle", "It is idle, and ends {}.", rental["end_ms"] + delay_ms)])
    later_end = {**ends_soon, **condition("ends_soon", "It now ends {}.", rental["end_ms"] + HOUR_MS)}
    send(first, conditions=[later_end])
    eventually("the later end is announced", lambda: any("now ends" in title for title in titles(first)))
    beginnings = [re.sub(r" (\w+ \d+ \w+ )?\d\d:\d\d\.$", "", title) for title in titles(first)]
    assert beginnings == [f"lease-52c1: It {text}" for text in ("ends", "is idle, and ends", "now ends")], beginnings

    first.close()
    eventually("the other tab takes over", lambda: is_connected(second))
    send(second)
    send(second, conditions=[later_end, condition("idle", "It is idle until {}.", rental["end_ms"] - HOUR_MS)])
    eventually("the other tab announces an end", lambda: titles(second))
    assert ["idle" in title for title in titles(second)] == [True], titles(second)

    clock.resume()
    second.evaluate("location.hash = '#/machines'; setHidden(false)")
    second.route("**/v1/purchases/plan", lambda route: route.fulfill(json={"plans": [], "skipped": [], "reason": "no"}))
    with second.expect_request("**/v1/purchases/plan") as planned:
        second.evaluate("notifications[0].onclick()")
    assert planned.value.post_data_json["extends"] == EXTENSION, planned.value.post_data
    expect(second.get_by_role("dialog")).to_contain_text("Extend lease-52c1")
    second.keyboard.press("Escape")
    expect(second.get_by_role("article")).to_contain_text("It now ends")
    expect(second.get_by_role("article")).not_to_contain_text("p2pnode extend")
    second.unroute_all(behavior="wait")
    visitor.context.unroute_all(behavior="wait")
    visitor.close()
