"""The scenario of the Portfolio view."""

import re
import subprocess

from browser import Visitor, panel, show
from playwright.sync_api import expect

# These nodes have no worker, and so no lease that could be resold.
HOLDING = {
    "lease": "52c1" * 16, "provider": "7f3a" * 16, "gpu_class": "<b>h100</b>", "price_micros": 2_000_000,
    "block": {"gpus": 2, "start_ms": 4_000_000_000_000, "end_ms": 4_000_003_600_000}, "fee_basis_points": 500,
    "held_gpu_seconds": 7200, "on_sale_gpu_seconds": 0, "pledged_gpu_seconds": 0, "cost_micros": 4_000_000,
    "bid_micros": 0, "value_micros": 4_940_000, "gain_micros": 940_000, "sold_gpu_seconds": 0, "sold_gain_micros": 0,
}


def portfolio(stage):
    """A share is offered in one page and accepted in the other, its evidence verifies, and hours can be resold."""
    visitors = [Visitor(stage.browser), Visitor(stage.browser, width=390, height=844)]
    provider = visitors[0].page(stage.provider.link)
    investor = visitors[1].page(stage.renter.link)
    show(provider, "portfolio")
    show(investor, "portfolio")
    offer_share(provider, stage.renter.get("status")["node"])

    claims = panel(investor, "Resales, shares and pledges")
    expect(claims).to_contain_text("12.5% of")
    investor.get_by_role("button", name="Accept").click()
    investor.get_by_role("dialog").get_by_role("button", name="Accept").click()
    investor.get_by_role("button", name="Close").click()
    expect(panel(provider, "Resales, shares and pledges")).to_contain_text("active")
    with investor.expect_download() as download:
        claims.locator("tbody").get_by_role("button", name="Evidence").click()
    verdict = subprocess.check_output([stage.renter.binary, "verify", download.value.path()], text=True)
    assert "gets 12.5% of all earnings" in verdict, verdict

    visitors[1].expected.append("404")
    resell(investor)
    for visitor in visitors:
        visitor.close()


def offer_share(page, investor):
    page.get_by_role("button", name="Offer a share").click()
    dialog = page.get_by_role("dialog")
    dialog.get_by_label("Share in percent").fill("12,5")
    dialog.get_by_label("Investor or co-owner").fill(investor)
    dialog.get_by_role("button", name="Review").click()
    expect(dialog).to_contain_text('The share is "12,5"')
    dialog.get_by_label("Share in percent").fill("12.5")
    dialog.get_by_role("button", name="Review").click()
    expect(dialog).to_contain_text("12.5% of what all its GPUs earn")
    dialog.get_by_role("button", name="Offer the share").click()
    dialog.get_by_role("button", name="Close").click()


def resell(page):
    page.route(re.compile("/v1/holdings"), lambda route: route.fulfill(json=[HOLDING]))
    show(page, "leases")
    show(page, "portfolio")
    expect(panel(page, "Holdings")).to_contain_text(re.compile(r"<b>h100</b>.*\+0\.94"))
    width = page.evaluate("document.documentElement.scrollWidth")
    assert width <= 390, f"the portfolio is {width} pixels wide"
    page.get_by_role("button", name="Resell 52c152c1").click()
    dialog = page.get_by_role("dialog")
    dialog.get_by_label("per GPU-hour").fill("2.60")
    dialog.get_by_label("GPUs").fill("1")
    with page.expect_request(lambda request: request.method == "POST") as sent:
        dialog.get_by_role("button", name="Review").click()
    expected = {"kind": "resale", "lease": HOLDING["lease"], "ask_micros": 2_600_000, "gpus": 1, "dry_run": True}
    assert sent.value.post_data_json == expected, sent.value.post_data
    expect(dialog.get_by_role("alert")).to_contain_text("lease")
