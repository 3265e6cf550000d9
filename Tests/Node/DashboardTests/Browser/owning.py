"""The scenario of the view Standing."""

import subprocess

from playwright.sync_api import expect

from browser import Visitor, panel, show


def standing(stage):
    """An owner sets a machine up, reads why an hour has its price, and sheds load."""
    visitor = Visitor(stage.browser, 1280, 720)
    page = visitor.page(stage.provider.link)

    def press(*names):
        for name in names:
            page.get_by_role("button", name=name).click()

    show(page, "standing")
    press("Power and idle work")
    page.get_by_label("USD per kWh").fill("0.50")
    press("Save", "New standing offer")
    dialog = page.get_by_role("dialog")
    dialog.get_by_label("GPUs").fill("2 a100-sxm-80g")
    dialog.get_by_label("Price", exact=True).fill("cost + 15%")
    press("Preview")
    expect(dialog).to_contain_text("2 × a100-sxm-80g at 0.23")
    press("Save")
    week = panel(page, "Next 7 days")
    expect(week).to_contain_text("at 0.23 USD (cost + 15%: 400 W rated at 0.50 per kWh)")
    press("Take back all", "Take back now")
    expect(week).to_contain_text("0 on sale (withdrawn for the power event)")
    press("Sell again", "Sell now")
    expect(week).to_contain_text("2 on sale")
    with page.expect_download() as download:
        press("Signed report")
    subprocess.run([stage.provider.binary, "verify", download.value.path()], check=True, capture_output=True)
    visitor.close()
