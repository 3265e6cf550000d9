"""The scenario of a day's use."""

import re

from playwright.sync_api import expect

from browser import NOTIFICATIONS, VIEWS, Visitor, panel, show
from nodes import CLASS


def daily(stage):
    """The book's orders have details, ids lead to each other, lists are searched, and news is told."""
    def place(node, side, micros, **more):
        return node.post("orders", {
            "side": side, "gpu_classes": [CLASS], "gpus": 1, "price_micros": micros,
            "duration_ms": 7_200_000 if side == "offer" else 600_000, **more})["id"]

    offer = place(stage.provider, "offer", 1_071_500, attributes={"region": "EU-FI"})
    for micros in 11, 12:
        place(stage.renter, "bid", micros, requirements={"regions": ["EU-FI"]})
    visitor = Visitor(stage.browser, 1280, 720)
    visitor.context.add_init_script(NOTIFICATIONS)
    page = visitor.page(stage.renter.market_link)
    name, dialog = stage.renter.get("status")["node"][:8], page.get_by_role("dialog").last
    expect(page).to_have_title(re.compile(f"^{name} "))
    for width in 390, 1280:
        page.set_viewport_size({"width": width, "height": 720})
        for part in "[name=price]", ".primary":
            expect(page.locator(f".ticket-form {part}")).to_be_in_viewport(ratio=0.9)
    expect(panel(page, "Classes").get_by_text("1.071500")).to_be_in_viewport()
    expect(panel(page, "Order book")).to_contain_text("1.071500")
    panel(page, "Order book").get_by_role("button", name="order").press("Enter")
    expect(dialog.get_by_role("row").filter(has_text=offer[:8])).to_contain_text(re.compile("EU-FI.*settled"))
    page.keyboard.press("Escape")

    show(page, "orders")
    orders = panel(page, "My orders")
    orders.get_by_label("Search").fill("eu-fi")
    orders.get_by_label("Sort").select_option("Cheapest first")
    expect(orders.locator("tbody tr")).to_contain_text(["0.000011", "0.000012"])
    orders.get_by_role("button", name="Why").first.click()
    # How many offers there are depends on the scenarios before.
    expect(orders).to_contain_text(re.compile(r"asks? more than your limit: raise it to 1\.0715"))
    orders.get_by_role("button", name="Cancel matching").click()
    page.keyboard.press("Enter")
    expect(orders).to_contain_text("No orders match your search.")

    place(stage.renter, "bid", 1_071_500)
    expect(page).to_have_title(re.compile(rf"^\(1\) {name}"))
    assert page.evaluate("notifications.at(-1).title") == f"Bought 1 × {CLASS}"
    # The title changes before the list is drawn, when the first row is still an earlier scenario's trade.
    expect(panel(page, "My trades").locator("tbody tr").first).to_contain_text("1.0715")
    panel(page, "My trades").get_by_role("button").first.press("Enter")
    dialog.get_by_role("button", name=offer[:8]).press("Enter")
    expect(dialog.get_by_role("button", name=f"Copy {offer}")).to_be_visible()
    dialog.get_by_title("this node").press("Enter")
    expect(dialog).to_contain_text("GPU-hours")
    for _ in range(2):
        dialog.get_by_role("button", name="Close").click()
    expect(page.locator(".badge")).to_have_text("1 new")
    dialog.get_by_role("link", name="lease-").click()
    expect(page.locator(".badge")).to_be_hidden()
    for view in VIEWS:
        show(page, view)
        tree = page.locator("body").aria_snapshot()
        assert not re.search(r"- (button|link|textbox|searchbox|combobox|slider|columnheader)(:|$)", tree, re.M), tree
    visitor.close()
