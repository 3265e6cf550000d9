"""The scenarios of the views Machines, Leases and Jobs that need no containers."""

import re
import time
from datetime import UTC, datetime

from browser import Visitor, panel, show
from financing import HOLDING
from nodes import CLASS, eventually
from playwright.sync_api import Route, expect

HOUR_MS = 3_600_000
# Replaces the node's events with those given to `send`. Its own rentals would otherwise join the canned ones.
CANNED_EVENTS = """
const realFetch = fetch;
window.fetch = async (url, options) => {
  if (url !== "/v1/events") return realFetch(url, options);
  return new Response(new ReadableStream({ start(stream) {
    const send = (type, data) => stream.enqueue(
      new TextEncoder().encode(`id: 1\\nevent: ${type}\\ndata: ${JSON.stringify(data)}\\n\\n`));
    window.send = send;
    options.signal.addEventListener("abort", () => {
      if (window.send === send) window.send = null;
      stream.error(options.signal.reason);
    });
    if (!options.headers["Last-Event-ID"]) send("reset", {});
  } }));
};
"""


def machines(stage) -> None:
    """An offer appears in the list, is found by its region, and is rented once although an answer is lost."""
    visitor = Visitor(stage.browser, 1280, 720)
    visitor.expected += ["net::ERR_FAILED", "400"]
    page = visitor.page(stage.renter.link)
    expect(page.locator(".phase")).to_have_text("Live")
    stage.provider.post("orders", {
        "side": "offer", "gpu_classes": ["a100-sxm-80g"], "gpus": 4, "price_micros": 1_234_567,
        "duration_ms": 5 * HOUR_MS, "attributes": {"region": "OC-NZ"}})
    page.get_by_label("Region").select_option("OC")
    page.get_by_label("GPU count").select_option("8")
    page.get_by_role("button", name="Clear filters").click()
    page.get_by_label("Region").select_option("OC-NZ")
    page.get_by_label("GPU count").select_option("2")
    row = panel(page, "Machines for rent").locator("tbody tr")
    expect(row).to_have_text([re.compile("2 × A100 SXM 80 GB.*OC-NZ.*Now.*2.469 USD")])

    dialog = page.get_by_role("dialog")
    confirm = dialog.get_by_role("button", name="Rent", exact=True)
    row.get_by_role("button", name="Rent").click()
    dialog.get_by_label("Duration").fill("6")
    expect(dialog).to_contain_text("No such machine is free for 6h")
    expect(confirm).to_be_disabled()
    dialog.get_by_label("Duration").fill("2")
    expect(dialog.locator(".total")).to_have_text("4.94 USD")
    expect(dialog).to_contain_text("sets up access manually")
    dialog.get_by_label("Template", exact=True).select_option("vllm")
    expect(dialog).to_contain_text("Enter the model")
    expect(confirm).to_be_disabled()

    dialog.get_by_label("Template", exact=True).select_option("file")
    for text, answer in [("rn: a", 'a field is "rn"'), ("envs: {KEY: null}\r\nrun: a", "needs the variable KEY")]:
        file = {"name": "mine.yaml", "mimeType": "text/yaml", "buffer": text.encode("utf-16")}
        dialog.get_by_label("Template file").set_input_files(file)
        expect(dialog).to_contain_text(answer)

    lost = []

    def lose_first_answer(route: Route) -> None:
        if route.request.method != "POST" or lost:
            route.continue_()
            return
        lost.append(route.fetch())
        route.abort()

    page.route("**/v1/purchases", lose_first_answer)
    dialog.get_by_label("Template", exact=True).select_option("default")
    confirm.click()
    expect(page.get_by_role("article").filter(has_text="2 × A100")).to_contain_text("of at most 4.94 USD")
    bought = eventually("the lease exists", lambda: [
        lease for lease in stage.renter.get("leases") if lease["price_micros"] == 1_234_567])
    assert lost and len(bought) == 1, bought
    visitor.close()


def budget(stage) -> None:
    """A rental without an end needs a budget, gets an idle limit, and is refused by a provider that bills all hours."""
    visitor = Visitor(stage.browser, 375, 720)
    page = visitor.page(stage.renter.link)
    stage.provider.post("orders", {
        "side": "offer", "gpu_classes": ["rtx4090-24g"], "gpus": 1, "price_micros": 400_000,
        "duration_ms": 24 * HOUR_MS})
    page.get_by_role("button", name="Rent 1 × RTX 4090").click()
    dialog = page.get_by_role("dialog")
    confirm = dialog.get_by_role("button", name="Rent", exact=True)
    open_ended = dialog.get_by_label("Until I stop it")
    idle = dialog.get_by_label("Stop when idle")

    open_ended.check()
    expect(dialog).to_contain_text("Enter the most that you want to spend.")
    expect(confirm).to_be_disabled()
    expect(idle).to_have_value(str(HOUR_MS // 2))
    open_ended.uncheck()
    expect(idle).to_have_value("0")
    idle.select_option("After 4 h")
    open_ended.check()
    with page.expect_request(lambda request: "at_most_micros" in (request.post_data or "")) as planned:
        dialog.get_by_label("Most to spend").fill("1.20")
    expect(dialog).to_contain_text("charges for all booked hours")
    expect(confirm).to_be_disabled()
    request = planned.value.post_data_json
    limits = [request[name] for name in ("at_most_micros", "duration_ms", "stop_idle_ms")]
    assert limits == [1_200_000, 365 * 24 * HOUR_MS, 4 * HOUR_MS], request
    visitor.close()


def canned_rental(name: str = "52c1", **fields) -> dict:
    """A rental of one lease, which has these fields and has run for ten minutes."""
    start = time.time_ns() // 1_000_000 - 600_000
    devices = [{"id": f"GPU-{number}", "name": "NVIDIA H100 80GB HBM3", "memory_mib": 81559} for number in (1, 2)]
    lease = {
        "id": name * 16, "host": f"lease-{name}", "role": "renter", "counterparty": "ab" * 32, "state": "ready",
        "gpu_class": CLASS, "gpus": 2, "start_ms": start, "end_ms": start + 2 * HOUR_MS, "price_micros": 2_100_000,
        "total_micros": 8_400_000, "ready_ms": start, "currency": "USD", "devices": devices,
        "setup": {"keys": ["ssh-ed25519 AAAA"], "unattended": True}, **fields}
    return {
        **{key: lease[key] for key in ("id", "host", "state", "start_ms", "end_ms")},
        "current": lease, "leases": [lease["id"]], "upcoming": [], "extensions": 0, "conditions": [],
        "billed_micros": 690_001, "claimed_micros": 1, "cost_micros": 690_001, "maximum_micros": 8_400_000}


def condition(kind: str, text: str, time_ms: int = 0, **fields) -> dict:
    """A warning whose text has its moment in the place of `{}`."""
    moment = datetime.fromtimestamp(time_ms // 1000, UTC).strftime("%Y-%m-%dT%H:%M:%SZ")
    return {"kind": kind, "severity": "warning", "text": text.format(moment), "time_ms": time_ms, **fields}


def leases(stage) -> None:
    """A lease shows its cost and command, gets a template, and is ended. The node's answers are replaced."""
    visitor = Visitor(stage.browser)
    visitor.context.grant_permissions(["clipboard-read", "clipboard-write"])
    rental = canned_rental()
    lease = rental["current"]
    rented_out = canned_rental("7c7c", role="provider", counterparty="cd" * 32)
    rented_out["conditions"] = [condition("reported", "Its renter reports: <b>slow</b>.")]
    log = ""
    ended = []

    def answer(route: Route) -> None:
        request = route.request
        if request.method == "PUT":
            lease["setup"] = request.post_data_json
            lease["tool"] = {"title": "JupyterLab", "ports": [8888], "path": "/lab?token=secret"}
            route.fulfill(json=rental)
        elif request.method == "POST":
            ended.append((request.url.rsplit("/v1/", 1)[1], request.post_data_json))
            lease.update(state="ended")
            fetching = condition("files", "Your files stay until {}.", lease["end_ms"], advice="To fetch them: tar")
            rental.update(state="ended", is_cost_final=True, conditions=[fetching])
            route.fulfill(json=rental)
        elif request.url.endswith("/end"):
            route.fulfill(json={"warnings": ["You still pay the full 8.40 USD."], "notes": []})
        elif request.url.endswith("/load"):
            route.fulfill(json=[{"id": "GPU-1", "load_percent": 87}, {"id": "GPU-2", "load_percent": 0}])
        elif request.url.endswith("/log"):
            route.fulfill(body=log, content_type="text/plain")
        else:
            route.fulfill(json=[rental, rented_out])

    visitor.context.add_init_script(CANNED_EVENTS)
    visitor.context.route(re.compile("/v1/(rentals|leases/.*/lo)"), answer)
    page = visitor.page(stage.renter.link)
    page.keyboard.press("3")
    card = page.get_by_role("article", name="lease-52c1")
    dialog = page.get_by_role("dialog")
    for text in "1 h 49 min left", "2 × NVIDIA H100 80GB HBM3, 80 GiB", "GPU load 87%, 0%", "0.69 USD so far":
        expect(card).to_contain_text(text)
    expect(panel(page, "Rented out")).to_contain_text(re.compile("<b>slow</b>.*0.69 USD.*8.40 USD.*cdcdcdcd"))
    card.get_by_role("button", name="Log").click()
    expect(dialog).to_contain_text("Nothing was started.")
    log = "<b>epoch 1</b>"
    expect(dialog).to_contain_text("<b>epoch 1</b>")
    page.keyboard.press("Escape")
    card.get_by_role("button", name="Copy").first.click()
    expect(card.get_by_role("status").first).to_contain_text("Copied")
    command = page.evaluate("navigator.clipboard.readText()")
    assert command.endswith(f" ssh --data {stage.renter.directory} lease-52c1"), command

    card.get_by_role("button", name="Change image").click()
    dialog.get_by_label("Template", exact=True).select_option("jupyter")
    dialog.get_by_role("button", name="Apply").click()
    expect(dialog).to_contain_text("The provider does not state its driver.")
    dialog.get_by_role("button", name="Apply anyway").click()
    expect(card).to_contain_text(f" open --data {stage.renter.directory} 52c1 --port 8888")
    expect(card.get_by_role("button", name="JupyterLab")).to_be_visible()
    setup = lease["setup"]
    assert "JUPYTER_TOKEN" in setup["environment"]["P2PNODE_TOOL"], setup
    assert setup["keys"] and setup["unattended"] and "jupyter lab" in setup["command"], setup
    log = ""
    card.get_by_role("button", name="Log").click()
    expect(dialog).to_contain_text("The start command has no output yet.")
    page.keyboard.press("Escape")

    card.get_by_role("button", name="End", exact=True).click()
    expect(dialog).to_contain_text("You still pay the full 8.40 USD.")
    dialog.get_by_role("button", name="Back").click()
    assert not ended, "the lease was ended without a confirmation"
    card.get_by_role("button", name="End", exact=True).click()
    dialog.get_by_label("Message").fill("done early")
    dialog.get_by_role("button", name="End lease").click()
    expect(card).to_contain_text(re.compile(r"Your files stay until [^Z]*\d\d:\d\d\. To fetch them: tar.*0\.70 USD"))
    expect(card.locator(".rental-actions").get_by_role("button")).to_have_text(["Log"])
    assert ended == [(f"rentals/{lease['id']}/end", {"note": "done early"})], ended
    visitor.context.unroute_all(behavior="wait")
    visitor.close()


def extended(stage) -> None:
    """An extended rental is one card with one bill, and ended ones are folded. The node's answers are replaced."""
    first, current, last = "52c1" * 16, "e1" * 32, "e2" * 32
    rental = canned_rental(id=current, host="lease-e1e1")
    rental.update(
        id=first, host="lease-52c1", leases=[first, current, last], upcoming=[last], extensions=2,
        end_ms=rental["end_ms"] + 3 * HOUR_MS, billed_micros=9_110_001, claimed_micros=20_000,
        maximum_micros=29_400_001)
    # They were booked for longer, and have all ended within the last hour.
    over = [canned_rental(f"{number:04x}", state="ended") for number in range(23)]
    for number, one in enumerate(over):
        one["end_ms"] = one["start_ms"] + number
    answers = {
        r"rentals\?": [*over, rental],
        f"rentals/{first}/end": {"warnings": [], "notes": [], "resalable": [current, last]},
        f"leases/{current}/load": [],
        "holdings": [{**HOLDING, "lease": lease} for lease in (last, "ff" * 32, current)],
        "workspaces": [{"name": "thesis", "state": "running", "lease": current, "path": "/thesis"}],
        "purchases/plan": {"plans": [], "skipped": [], "reason": "sold out"},
    }
    visitor = Visitor(stage.browser, 375, 720)
    visitor.context.add_init_script(CANNED_EVENTS)
    for path, document in answers.items():
        visitor.context.route(re.compile(f"/v1/{path}"), lambda route, _, json=document: route.fulfill(json=json))
    page = visitor.page(f"{stage.renter.link}#/leases")
    card = page.get_by_role("article", name="lease-52c1")
    dialog = page.get_by_role("dialog")

    expect(page.get_by_role("heading", level=2)).to_contain_text(["Your leases", "Workspaces", "Ended leases"])
    expect(page.get_by_role("article")).to_contain_text(["lease-52c1", "lease-0016"])
    expect(page.get_by_role("article")).to_have_count(2)
    for text in "extended", "9.10 USD so far", "of at most 29.41 USD", "0.02 USD more", "Workspace thesis":
        expect(card).to_contain_text(text)
    expect(card).not_to_contain_text("lease-e1e1")
    page.get_by_role("button", name="Show 22 earlier leases").click()
    expect(page.get_by_role("article")).to_have_count(24)

    card.get_by_role("button", name="End", exact=True).click()
    expect(dialog).to_contain_text(re.compile("You give up2 GPUs for 4 h.*only before you end the lease"))
    page.keyboard.press("Escape")
    with page.expect_request("**/v1/purchases/plan") as planned:
        card.get_by_role("button", name="Extend").click()
    assert planned.value.post_data_json["extends"] == last, planned.value.post_data
    page.keyboard.press("Escape")
    card.get_by_role("button", name="Resell").click()
    expect(dialog.get_by_role("option")).to_have_count(2)
    dialog.get_by_label("Hours").select_option(index=1)
    dialog.get_by_role("button", name="Continue").click()
    expect(dialog).to_contain_text(f"Resell lease {last[:8]}")
    visitor.context.unroute_all(behavior="wait")
    visitor.close()


def jobs(stage) -> None:
    """Without jobs the view says how to start one. A job, which is a canned answer, shows its cost and its log, and
    is stopped."""
    visitor = Visitor(stage.browser, 375, 720)
    page = visitor.page(stage.renter.link)
    show(page, "jobs")
    expect(panel(page, "Jobs")).to_contain_text("p2pnode launch")
    job = {
        "id": "3fa2", "name": "<b>train</b>", "state": "failed", "status": 3, "note": "", "currency": "USD",
        "results": "/results", "created_ms": 0, "spent_micros": 1_230_001, "budget_micros": 5_000_000}
    page.route("**/v1/jobs", lambda route: route.fulfill(json={"jobs": [job]}))
    page.route("**/v1/jobs/3fa2/log", lambda route: route.fulfill(body="10%\r\x1b[32m100%\x1b[0m\r\ndone"))
    expect(panel(page, "Jobs").locator("tbody")).to_contain_text(re.compile("<b>train</b>.*exit status 3.*1.24 USD"))
    page.get_by_role("button", name="Log of job 3fa2").click()
    expect(page.get_by_role("region", name="Log")).to_have_text("100%\ndone")
    page.keyboard.press("Escape")

    def stop(route: Route) -> None:
        job["state"] = "stopped"
        route.fulfill(json=job)

    job["state"] = "running"
    page.route("**/v1/jobs/3fa2/stop", stop)
    page.get_by_role("button", name="Stop job 3fa2").click()
    page.get_by_role("dialog").get_by_role("button", name="Stop job").click()
    expect(panel(page, "Jobs").locator(".pill")).to_have_text("stopped")
    expect(page.get_by_role("button", name="Stop job 3fa2")).to_have_count(0)

    expect(panel(page, "Services")).to_be_hidden()
    replica = {"state": "ready", "latency_ms": 42, "hourly_micros": 710_000}
    service = {
        "name": "chat", "state": "degraded", "url": "http://127.0.0.1:8000", "wanted_replicas": 2, "requests": 9,
        "replicas": [replica], "errors": 1, "spent_micros": 3_000_000, "currency": "USD", "warnings": ["<b>late</b>"]}
    page.route("**/v1/services", lambda route: route.fulfill(json={"services": [service]}))
    expect(panel(page, "Services").locator("tbody")).to_contain_text(re.compile("1 of 2.*42 ms.*0.71.*<b>late</b>"))
    page.unroute_all(behavior="wait")
    visitor.close()


def crowd(stage) -> None:
    """With 1,000 offers and 4,000 leases, which are canned answers, lists stay short and are searched in full."""
    rentals = [
        canned_rental(f"{number:04x}", state="paused", role="renter" if number % 2 else "provider")
        for number in range(4000)]
    template = rentals[0]
    offers = [{
        "id": f"{number:04x}" * 16, "owner": f"{number:04x}" * 16, "side": "offer", "state": "open", "own": False,
        "gpu_classes": [CLASS], "gpus": 8, "gpus_left": 8, "minimum_gpus": 1, "price_micros": 3_000_000 - number * 1000,
        "start_ms": template["start_ms"], "end_ms": template["end_ms"], "expiry_ms": template["end_ms"],
        "machine": {"gpus": 1, "memory_mib": 300_000 if number == 0 else 1000, "images": [], "measured": []},
        "owner_record": {"settled": number, "expiries": 0, "proofs": 0}} for number in range(1000)]
    answers = {
        r"/v1/rentals\?": rentals,
        r"/v1/book$": [{"gpu_class": CLASS, "offers": 1000, "gpus_offered": 8000, "bids": 0, "gpus_wanted": 0}],
        r"/v1/book\?": {"gpu_class": CLASS, "offers": offers, "bids": []},
    }
    visitor = Visitor(stage.browser)
    visitor.context.add_init_script(CANNED_EVENTS)
    for pattern, document in answers.items():
        visitor.context.route(re.compile(pattern), lambda route, _, json=document: route.fulfill(json=json))
    page = visitor.page(stage.renter.link)

    rows = page.locator(".listings tbody tr")
    expect(rows).to_have_count(50)
    expect(rows.filter(has_text="2.001 USD")).to_have_count(1)
    page.get_by_role("button", name="Show more").click()
    expect(rows).to_have_count(100)
    page.get_by_label("RAM", exact=True).select_option("256")
    expect(rows).to_have_text([re.compile("3.00 USD")])

    show(page, "leases")
    expect(page.get_by_role("article")).to_have_count(100)
    page.get_by_label("Search your leases").fill("lease-0f9f")
    expect(page.get_by_role("article")).to_have_text([re.compile("lease-0f9f")])
    show(page, "overview")
    expect(panel(page, "Needs attention")).to_contain_text("2,000 leases paused")
    expect(page.locator("main > :not([hidden])").get_by_role("row").filter(has_text="lease-")).to_have_count(100)
    visitor.context.unroute_all(behavior="wait")
    visitor.close()
