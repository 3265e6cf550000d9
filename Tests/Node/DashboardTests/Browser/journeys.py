"""A provider's and a renter's way through the page, on a market of their own with a real worker and containers."""

import contextlib
import json
import os
import re
import shlex
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path

from browser import NOTIFICATIONS, Visitor, panel
from nodes import GENESIS, Node, eventually, market
from playwright.sync_api import Page, expect

ROOT = Path(__file__).resolve().parents[4]
IBAN = "DE89370400440532013000"
# A provider syncs before it answers, and creating or removing a lease's disk can hold up a sync for seconds.
NETWORK = {**GENESIS, "limits": {**GENESIS["limits"], "proposal_ms": 10_000}}


@contextlib.contextmanager
def worker(binary: str, directory: Path, image: str) -> Iterator[Path]:
    """Runs a worker with two stand-in GPUs, and yields its socket."""
    socket = directory / "worker.sock"
    gpus = directory / "gpus.json"
    gpus.write_text(json.dumps(json.loads((ROOT / "Testnet/stand-ins.json").read_text())[:2]))
    command = [binary, "worker", "--runtime", "runc", "--storage", directory / "storage", "--socket", socket]
    options = ["--engine", "podman", "--network", "none", "--image", image, "--disk", "1", "--stand-in", gpus]
    try:
        with subprocess.Popen([*command, *options, "--stop-with-stdin"], stdin=subprocess.PIPE, stdout=sys.stderr):
            eventually("the worker listens", socket.exists)
            yield socket
    finally:
        # Leases outlive their worker.
        subprocess.run([*command, "--clear"], check=True, capture_output=True)


def journeys(stage) -> None:
    """A provider starts selling and sees the sale. A renter rents, connects, extends, stops, and resumes with a
    budget."""
    binary = stage.provider.binary
    image = subprocess.check_output([ROOT / "scripts/testnet-image"], text=True).strip()
    with contextlib.ExitStack() as cleanup:
        # The space has to survive in the ssh command.
        directory = Path(cleanup.enter_context(tempfile.TemporaryDirectory(prefix="p2p page ")))
        storage = Path(cleanup.enter_context(tempfile.TemporaryDirectory(prefix="p2p-page-")))
        socket = cleanup.enter_context(worker(binary, storage, image))
        config = f"worker: {socket}\ncredit: {{early_end: used}}"
        provider, renter = market(binary, directory, provider_config=config, network=NETWORK)
        cleanup.callback(provider.kill)
        cleanup.callback(renter.kill)
        visitors = [Visitor(stage.browser, 1280, 720), Visitor(stage.browser, 375, 720)]
        visitors[1].context.add_init_script(NOTIFICATIONS)
        selling = visitors[0].page(provider.link)
        renting = visitors[1].page(renter.link)
        # One IBAN is wrong on purpose, and a load may be asked for just as the container restarts or ends.
        for visitor in visitors:
            visitor.expected += ["400", "409", "503"]

        expect(renting.get_by_text("No machines are for rent right now")).to_be_visible()
        start_selling(selling)
        rent(renting, image)
        connect(renting, directory)
        expect(panel(selling, "Rented out").locator("tbody tr")).to_contain_text("ready")
        expect(selling.locator(".tiles")).to_contain_text("1 of 2")
        open_jupyter(renting, renter)
        move_files(renting, directory)
        extend_and_stop(renting, renter, directory)
        expect(selling.locator(".tile", has_text="Owed to you")).not_to_contain_text("0.00 USD")
        for visitor in visitors:
            visitor.close()


def start_selling(page: Page) -> None:
    dialog = page.get_by_role("dialog")
    page.get_by_role("button", name="Start selling").click()
    expect(dialog.get_by_label("per GPU-hour")).to_have_value(re.compile(r"\d\.\d\d"))
    dialog.get_by_label("Region").fill("eu-fr")
    dialog.get_by_role("button", name="Start selling").click()
    expect(panel(page, "Your GPUs")).to_contain_text("Selling")
    expect(panel(page, "What renters see")).to_contain_text("New")
    for name in ("Take back GPU 0", "Take back now"):
        page.get_by_role("button", name=name).click()
    expect(panel(page, "Right now")).to_contain_text("Yours")
    for name in ("Sell again", "Sell now"):
        page.get_by_role("button", name=name).click()
    expect(panel(page, "Right now")).not_to_contain_text("Yours")

    expect(panel(page, "Needs attention")).to_contain_text("Renters have no way to pay you.")
    page.get_by_role("button", name="Edit payment methods").click()
    dialog.get_by_text("Bank transfer").click()
    dialog.get_by_label("IBAN").fill(IBAN[:-1] + "1")
    dialog.get_by_role("button", name="Save").click()
    expect(dialog.get_by_role("alert")).to_have_text("Account holder is required.")
    dialog.get_by_label("Account holder").fill("<b>Example</b>")
    dialog.get_by_label("Euro rate").fill("1.08")
    dialog.get_by_role("button", name="Save").click()
    expect(dialog.get_by_role("alert")).to_contain_text("iban")
    dialog.get_by_label("IBAN").fill(IBAN)
    dialog.get_by_role("button", name="Save").click()
    expect(panel(page, "How you get paid")).to_contain_text(f"{IBAN}, <b>Example</b>")
    expect(panel(page, "Needs attention")).to_contain_text("Nothing needs your attention.")


def rent(page: Page, image: str) -> None:
    dialog = page.get_by_role("dialog")
    page.get_by_role("row").filter(has_text="EU-FR").get_by_role("button", name="Rent 1 × H100 SXM 80 GB").click()
    dialog.get_by_label("Duration").fill("48")
    expect(dialog).to_contain_text("will pause the lease once it has cost 20.00 USD")
    dialog.get_by_label("Duration").fill("1")
    expect(dialog).to_contain_text("(1 h)")
    dialog.get_by_label("Template", exact=True).select_option("Custom image")
    dialog.get_by_label("Image name").fill(image)
    dialog.get_by_text("Start command and environment variables").click()
    dialog.get_by_label("Start command").fill('echo "$GREETING"')
    dialog.get_by_label("Environment variables").fill("GREETING=hello from the page")
    dialog.get_by_label("Workspace").fill("thesis")
    dialog.get_by_role("button", name="Rent", exact=True).click()
    expect(page.get_by_role("article").locator(".pill")).to_have_text("ready")
    expect(panel(page, "Workspaces")).to_contain_text("running")


def shell(page: Page, home: Path, line: str) -> str:
    """Runs a line with the command that the page shows, in a shell that knows nothing about the node."""
    command = page.get_by_role("article").first.locator("code").first.inner_text()
    return subprocess.run(
        f"{command} {shlex.quote(line)}", shell=True, env={"HOME": home, "PATH": "/usr/bin:/bin"},
        capture_output=True, text=True, stdin=subprocess.DEVNULL, timeout=60).stdout


def connect(page: Page, home: Path) -> None:
    card = page.get_by_role("article")
    assert shell(page, home, "printenv GREETING | tee /workspace/note") == "hello from the page\n"
    card.get_by_role("button", name="Log").click()
    expect(page.get_by_role("dialog")).to_contain_text("hello from the page")
    page.keyboard.press("Escape")


def open_jupyter(page: Page, node: Node) -> None:
    """The template's image cannot be fetched here, so the lease keeps its own, in which `jupyter` is a web server."""
    template = next(one for one in node.get("templates")["templates"] if one["name"] == "jupyter")
    [lease] = node.get("leases")
    setup = {**lease["setup"], "command": template["command"]}
    setup["environment"] = {"JUPYTER_TOKEN": "secret", "PATH": "/workspace/bin:/usr/bin:/bin"}
    install = (
        "cd /workspace; mkdir bin; echo notebooks > lab; "
        "echo 'cd /workspace; exec python3 -m http.server 8888' > bin/jupyter; chmod +x bin/jupyter")
    subprocess.run([node.binary, "ssh", "--data", node.directory, lease["host"], install], check=True)
    node.call("PUT", f"leases/{lease['id']}/setup", setup)

    page.get_by_role("article").get_by_role("button", name="JupyterLab").click()
    address = page.get_by_role("link", name="Open JupyterLab").get_attribute("href")
    assert re.fullmatch(r"http://localhost:\d+/lab\?token=secret", address), address
    assert page.request.get(address).text() == "notebooks\n"
    page.keyboard.press("Escape")


def move_files(page: Page, home: Path) -> None:
    """A file of two pieces goes up and comes down again, and the machine fetches it from its own web server."""
    card = page.get_by_role("article")
    dialog = page.get_by_role("dialog")
    name = "a+b 'é' $(x).bin"
    content = os.urandom(17 << 20)
    card.get_by_role("button", name="Files").click()
    dialog.get_by_role("button", name="Open bin").click()
    expect(dialog).to_contain_text("jupyter")
    dialog.get_by_label("Upload").set_input_files({"name": name, "mimeType": "text/html", "buffer": content})
    with page.expect_download() as saving:
        dialog.get_by_role("link", name=f"Download {name}").click()
    assert saving.value.suggested_filename == name and Path(saving.value.path()).read_bytes() == content
    page.keyboard.press("Escape")

    card.get_by_role("button", name="Add model").click()
    dialog.get_by_label("Link").fill("http://127.0.0.1:8888/bin/")
    dialog.get_by_role("button", name="Download").click()
    expect(dialog).to_contain_text("leads to a web page")
    dialog.get_by_label("Link").fill("http://127.0.0.1:8888/lab")
    dialog.get_by_role("button", name="Download").click()
    expect(dialog).to_contain_text("Downloaded /workspace/models/lab. Workspace thesis remembers the link")
    page.keyboard.press("Escape")

    shell(page, home, "cd /workspace; rm -r models bin/a+b*; fallocate -l $(df -B1 --output=avail . | tail -n 1) full")
    expect(card).to_contain_text(re.compile("Its disk is almost full.*In use: disk .* RAM"), timeout=60_000)
    shell(page, home, "rm /workspace/full")
    card.get_by_role("button", name="Restart").click()
    dialog.get_by_role("button", name="Restart").click()
    expect(dialog).to_have_text([])
    card.get_by_role("button", name="Log").click()
    expect(dialog).to_contain_text("the start command is being restarted")
    page.keyboard.press("Escape")


def extend_and_stop(page: Page, node: Node, home: Path) -> None:
    card = page.get_by_role("article").first
    dialog = page.get_by_role("dialog")
    card.get_by_role("button", name="Extend").click()
    dialog.get_by_role("button", name="Extend").click()
    expect(card).to_contain_text("extended")
    expect(page.get_by_role("article")).to_have_count(1)
    first, extension = sorted(node.get("leases"), key=lambda lease: lease["start_ms"])
    assert first["extended_by"] == extension["id"], first
    assert extension["end_ms"] == first["end_ms"] + 3_600_000, extension

    card.get_by_role("button", name="Resell").click()
    expect(dialog.get_by_role("option")).to_have_count(2)
    dialog.get_by_role("button", name="Continue").click()
    dialog.get_by_role("button", name="Review").click()
    expect(dialog.get_by_role("button", name="Put on sale")).to_be_visible()
    page.keyboard.press("Escape")

    news = page.evaluate("notifications.map(({ title }) => title)")
    assert news == [f"Bought 1 × {first['gpu_class']}", f"{first['host']} is ready"], news

    page.get_by_role("button", name="Stop thesis").click()
    expect(dialog).to_contain_text("The hours that extend it end too")
    dialog.get_by_role("button", name="Save and stop").click()
    page.get_by_role("button", name="Resume thesis").click()
    assert all("ending" in lease for lease in node.get("leases")), "the extension has not ended"
    dialog.get_by_label("Until I stop it").check()
    dialog.get_by_label("Most to spend").fill("8")
    expect(dialog).to_contain_text(re.compile(r"Until you stop it, or .* at the latest.*At most[78]\.\d\d USD"))
    dialog.get_by_role("button", name="Rent", exact=True).click()
    # Unlike a check of its visibility, this shows the dialog's error when it fails.
    expect(dialog).to_have_text([])
    expect(panel(page, "Workspaces")).to_contain_text("running")
    expect(card.locator(".pill")).to_have_text("ready")
    assert shell(page, home, "cat /workspace/note") == "hello from the page\n"
    expect(card).to_contain_text(re.compile(r"Ends if idle for 30 min.*of at most [78]\.\d\d USD"))

    def agrees_with_command() -> bool:
        printed = subprocess.check_output([node.binary, "lease", first["host"], "--data", node.directory], text=True)
        cost = re.search(r"This rental has cost (.+ USD)", printed)[1]
        return cost in page.get_by_role("article", name=first["host"]).inner_text()

    eventually("the page and `p2pnode lease` state the same cost", agrees_with_command)
