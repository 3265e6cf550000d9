"""The scenario of the Wallet view. The node's own wallet is off, so a wallet that is on is a canned answer."""

import json
import re
from pathlib import Path

from browser import Visitor, panel, show
from playwright.sync_api import expect

DESTINATION = "0xfB6916095ca1df60bB79Ce92cE3Ea74c37c5d359"


def wallet(stage):
    """A wallet that is off can be set up, and one that is on withdraws after a confirmation."""
    visitor = Visitor(stage.browser, width=390, height=844)
    page = visitor.page(stage.renter.link)
    show(page, "wallet")
    dialog = page.get_by_role("dialog")
    page.get_by_role("button", name="Set up the wallet").click()
    visitor.expected.append("400")
    dialog.get_by_label("Payout address").fill("0x1234")
    dialog.get_by_role("button", name="Save").click()
    expect(dialog.get_by_role("alert")).to_contain_text("wallet.payout")

    # The real node would now contact the chain's public server.
    canned = CannedWallet()
    page.route(re.compile("/v1/wallet"), canned.answer)
    dialog.get_by_label("Payout address").fill(DESTINATION)
    with page.expect_request(lambda request: request.method == "PUT") as saved:
        dialog.get_by_role("button", name="Save").click()
    assert saved.value.post_data_json == {"chain": "base", "payout": DESTINATION}
    expect(panel(page, "Balance")).to_contain_text("42.50 USDC")
    expect(page.get_by_text("<b>Low</b> on gas.")).to_be_visible()
    expect(panel(page, "Limits as a renter")).to_contain_text("wallet.max_locked")
    width = page.evaluate("document.documentElement.scrollWidth")
    assert width <= 390, f"the wallet is {width} pixels wide"

    withdraw(page, canned)
    visitor.close()


def withdraw(page, canned):
    address = page.get_by_label("Send all tokens and gas to")
    address.fill("0x1234")
    address.press("Enter")
    expect(panel(page, "Withdraw")).to_contain_text("40 hexadecimal digits")

    dialog = page.get_by_role("dialog")
    address.fill(DESTINATION)
    address.press("Enter")
    expect(dialog).to_contain_text(DESTINATION)
    page.keyboard.press("Enter")
    expect(dialog).to_have_count(0)
    assert canned.bodies == [], "pressing Enter twice has confirmed the withdrawal"

    page.get_by_role("button", name="Review withdrawal").click()
    dialog.get_by_role("button", name="Withdraw").click()
    page.get_by_role("button", name="Cancel withdrawal").click()
    dialog.get_by_role("button", name="Cancel the withdrawal").click()
    expect(address).to_be_visible()
    assert canned.bodies == [{"address": DESTINATION}, {}], canned.bodies


class CannedWallet:
    """Answers the wallet's routes, and records the bodies that were posted."""

    def __init__(self):
        self.document = json.loads(Path(__file__).with_name("wallet.json").read_text())
        self.bodies = []

    def answer(self, route):
        request = route.request
        if request.method == "POST":
            self.bodies.append(request.post_data_json)
        if request.url.endswith("/withdraw"):
            self.document.update(state="withdrawing", withdrawal_address=request.post_data_json["address"])
        elif request.url.endswith("/cancel"):
            self.document["state"] = "ready"
            del self.document["withdrawal_address"]
        route.fulfill(json=self.document)
