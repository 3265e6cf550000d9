"""The scenario of the view Money."""

import subprocess
import tempfile

from playwright.sync_api import expect

from browser import Visitor, panel, show


def money(stage):
    """A debt is paid by its QR code, confirmed in the other node's page, and is listed in a statement and invoiced."""
    payee = stage.provider.get("status")["node"]
    stage.renter.post(f"accounts/{payee}/payments", {"kind": "correction", "amount_micros": 10_000_000})
    visitors = [Visitor(stage.browser, 1280, 720, theme) for theme in ("dark", "light")]
    renter, provider = visitors[0].page(stage.renter.link), visitors[1].page(stage.provider.link)
    for page, text in (renter, f"You owe {payee[:10]} 10.00 USD"), (provider, "owes you 10.00 USD"):
        show(page, "money")
        expect(panel(page, "Accounts")).to_contain_text(text)
    renter.get_by_role("button", name=f"Pay {payee[:8]}").click()
    renter.get_by_role("button", name="Show the bill").click()
    with tempfile.NamedTemporaryFile(suffix=".png") as picture:
        renter.get_by_role("img", name="QR code").screenshot(path=picture.name)
        code = subprocess.run(["zbarimg", "--raw", picture.name], capture_output=True, text=True).stdout.split("\n")
    assert code[:8] == ["BCD", "002", "1", "SCT", "", "<b>Example</b>", "DE89370400440532013000", "EUR8.00"], code
    expect(renter.get_by_role("dialog")).to_contain_text("<b>Example</b>")
    renter.get_by_role("button", name="I have paid").click()
    renter.get_by_role("button", name="Close").click()
    provider.get_by_role("button", name=f"Confirm {code[10]}").click()
    provider.get_by_role("dialog").get_by_role("button", name="Confirm").click()
    expect(panel(renter, "Accounts")).to_contain_text("You are even with")
    with provider.expect_download() as download:
        panel(provider, "History").get_by_role("button", name="Statement as html").click()
    verdict = subprocess.check_output([stage.provider.binary, "verify", download.value.path()], text=True)
    assert "2 lines, 10.00 USD charged, 10.00 paid" in verdict, verdict
    invoice(stage, provider, renter)
    for visitor in visitors:
        visitor.close()


def invoice(stage, provider, renter):
    """The provider issues and cancels an invoice for the debt, and the renter downloads it."""
    customer = stage.renter.get("status")["node"]
    seller = stage.provider.get("status")["node"]
    number = f"{customer[:12]}{seller[:8]}-0001".upper()
    month = stage.provider.get("earnings")[0]["month"]
    provider.get_by_role("button", name="Your details").click()
    details = provider.get_by_role("dialog")
    expect(details.get_by_label("Address")).to_have_value("Hamburg")
    details.get_by_label("Address").fill("Bremen")
    details.get_by_role("button", name="Save").click()
    expect(details).to_have_count(0)

    provider.get_by_role("button", name=f"Invoice {customer[:8]}").click()
    dialog = provider.get_by_role("dialog")
    expect(dialog.get_by_label("Month", exact=True)).to_have_value(month)
    dialog.get_by_role("button", name="Issue").click()
    expect(dialog).to_contain_text(number)
    dialog.get_by_role("button", name="Close").click()

    expect(panel(renter, "Invoices")).to_contain_text("from <i>Example</i>")
    with renter.expect_download() as download:
        renter.get_by_role("button", name=f"{number} as xml").click()
    assert "<ram:GrandTotalAmount>10.00<" in download.value.path().read_text()
    assert "Bremen" in download.value.path().read_text()

    provider.get_by_role("button", name=f"Cancel {number}").click()
    dialog.get_by_role("button", name="Cancel the invoice").click()
    dialog.get_by_role("button", name="Close").click()
    expect(panel(renter, "Invoices")).to_contain_text(f"cancels {number}")
