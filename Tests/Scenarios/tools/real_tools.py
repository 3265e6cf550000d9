"""Runs real Ollama from its template, rented and served, and uses a real Gradio app and the page in Chromium.

real_tools.py P2PNODE INSTALLED_FOLDER [MINUTES_OF_SLEEP]
"""

import hashlib
import json
import os
import re
import shutil
import socket
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import openai
from market import HIDDEN, REPOSITORY, Market, Node, Provider, wait_for
from playwright.sync_api import expect, sync_playwright
from terminal import Terminal

IMAGE = "localhost/p2pnode-tools"
MODEL = "localhost:5443/library/smol"
# As in the Containerfile.
MODEL_BYTES = 200_000_000
UPLOAD_BYTES = 10_000_000
KEY = "a-key-that-only-friends-of-the-service-know"
URL = r"ready at:\s+(http://localhost:\d+)"
# Caddy signs its own certificate for this name, and Ollama by itself would refuse it.
DOMAIN = "chat.home.arpa"
CHROMIUM = os.environ.get("P2PNODE_CHROMIUM", "/usr/bin/chromium-headless-shell")


def ask(address, key="none", model=MODEL):
    with openai.OpenAI(base_url=f"{address}/v1", api_key=key, max_retries=0, timeout=600) as client:
        messages = [{"role": "user", "content": "What is the capital of France?"}]
        stream = client.chat.completions.create(
            model=model, messages=messages, max_tokens=10, temperature=0, stream=True
        )
        answer = "".join(chunk.choices[0].delta.content or "" for chunk in stream)
    assert "Paris" in answer, answer


def answers(address):
    try:
        ask(address)
    except openai.APIConnectionError:
        return False
    return True


def seconds_of(work):
    start = time.monotonic()
    work()
    return time.monotonic() - start


def rent(*words):
    terminal = Terminal([renter.market.program, "rent", "--data", renter.directory, "h100", "--yes", *words])
    return terminal, terminal.expect(r"You have rented lease (\w+)")[1]


def rent_ollama():
    """Returns the time from starting the server on its machine to an answer."""
    terminal, lease = rent("--template", "ollama", "--env", f"MODEL={MODEL}", "--workspace", "llm")
    address = terminal.expect(URL)[1]
    ask(address)
    renter.run("lease", lease, "restart")
    seconds = seconds_of(lambda: wait_for("Ollama answers again", lambda: answers(address)))
    terminal.close()
    recipe = f"FROM {MODEL}\\nSYSTEM Be brief."
    renter.run("ssh", lease, f"printf '{recipe}' > /tmp/Modelfile && ollama create mine -f /tmp/Modelfile")
    renter.run("workspace", "llm", "stop", "--yes")
    workspace = renter.document("workspace", "llm")
    assert workspace["bytes"] < 1e6 < workspace["left_out"][0]["bytes"], workspace

    renter.run("lease", lease, "erase")
    terminal, lease = rent("--workspace", "llm", "--env", "MODEL=")
    address = terminal.expect(URL)[1]
    for model in (MODEL, "mine"):
        ask(address, model=model)
    terminal.close()
    renter.run("workspace", "llm", "stop", "--yes")
    return seconds


def bytes_on_the_line():
    """All that the renter's node has read, from sockets and from its disk."""
    return int(Path(f"/proc/{renter.process.pid}/io").read_text().split()[1])


def use_the_page(browser, providers):
    """Adds a model by its link and uploads a file. Both are there when the workspace resumes at another provider."""
    template = market.folder / "art.yaml"
    template.write_text("tool: {title: Art, folders: [art/checkpoints, art/loras]}\nresources: {ports: 8188}\n")
    with template.open("a") as file:
        file.write("run: ls -R art > seen; python3 -m http.server -b 127.0.0.1 8188\n")
    picture = os.urandom(UPLOAD_BYTES)
    before = bytes_on_the_line()
    page = browser.new_page()
    page.set_default_timeout(120_000)
    expect.set_options(timeout=120_000)
    page.goto(renter.document("dashboard")["url"])
    dialog = page.get_by_role("dialog")
    card = page.get_by_role("article").first

    page.get_by_role("button", name="Rent 1 × H100").first.click()
    dialog.get_by_label("Template", exact=True).select_option("file")
    dialog.get_by_label("Template file").set_input_files(template)
    dialog.get_by_label("Workspace").fill("art")
    dialog.get_by_role("button", name="Rent", exact=True).click()
    expect(page.get_by_role("row").filter(has_text="Stop").filter(has_text="art")).to_contain_text("running")
    card.get_by_role("button", name="Add model").click()
    dialog.get_by_label("Link").fill("https://civitai.com/models/7/style?modelVersionId=1")
    dialog.get_by_label("Folder").select_option("art/loras/")
    dialog.get_by_role("button", name="Download").click()
    expect(dialog).to_contain_text("Downloaded /workspace/art/loras/style_v1.safetensors.")
    page.keyboard.press("Escape")
    card.get_by_role("button", name="Files").click()
    expect(dialog).to_contain_text("seen")
    dialog.get_by_label("Upload").set_input_files({"name": "cat.png", "mimeType": "image/png", "buffer": picture})
    expect(dialog.get_by_role("link", name="Download cat.png")).to_be_visible()
    page.keyboard.press("Escape")
    first = renter.document("lease", "art")["counterparty"]

    page.get_by_role("button", name="Stop art").click()
    dialog.get_by_role("button", name="Save and stop").click()
    expect(page.get_by_role("button", name="Resume art")).to_be_visible()
    next(provider for provider in providers if provider.id == first).drain()
    wait_for("its offer is gone", lambda: first[:8] not in renter.attempt("rent", "--dry-run", "--json").stdout)
    page.get_by_role("button", name="Resume art").click()
    dialog.get_by_role("button", name="Rent", exact=True).click()
    expect(dialog).to_have_count(0)
    card.get_by_role("button", name="Art", exact=True).click()
    address = dialog.get_by_role("link", name="Open Art").get_attribute("href")
    page.keyboard.press("Escape")
    assert renter.document("lease", "art")["counterparty"] != first
    assert "style_v1.safetensors" in page.request.get(f"{address}seen").text(), "the tool has started without its model"
    assert renter.run("ssh", "art", "stat -c %s /workspace/art/loras/*") == f"{MODEL_BYTES}\n"
    assert renter.run("ssh", "art", "sha256sum < /workspace/cat.png")[:64] == hashlib.sha256(picture).hexdigest()
    # The upload is read twice on its way up, once for the save, and once for the restore.
    assert 3 * UPLOAD_BYTES < bytes_on_the_line() - before < MODEL_BYTES / 2, bytes_on_the_line() - before

    renter.run("workspace", "art", "stop", "--yes")
    page.get_by_role("button", name="Delete art").click()
    dialog.get_by_role("button", name="Delete").click()
    expect(page.get_by_role("button", name="Resume art")).to_have_count(0)
    assert not (renter.directory / "workspaces/art").exists()


def start_tls_proxy(folder):
    """Runs the guide's command, and returns the file of Caddy's authority."""
    line = re.search("(?m)^caddy .*", (REPOSITORY / "docs/guides/SERVICES.md").read_text())[0]
    words = line.replace("chat.example.com", DOMAIN).split()[1:]
    environment = {"HOME": str(folder), "PATH": ""}
    # Caddy would add its authority to this computer's, so it gets a private copy of those folders.
    hide = 'for folder in /usr/local/share /etc/ssl; do /usr/bin/mount -t tmpfs none $folder; done; exec "$@"'
    command = [shutil.which("unshare"), "--mount", "/bin/sh", "-c", hide, "sh", installed / "caddy/bin/caddy", *words]
    with (folder / "caddy.log").open("w") as log:
        renter.market.processes.append(subprocess.Popen(command, env=environment, stdout=log, stderr=log))
    wait_for("Caddy has a certificate", lambda: list(folder.glob(".local/share/caddy/certificates/*/*/*.crt")))
    return folder / ".local/share/caddy/pki/authorities/local/root.crt"


def spending():
    leases = renter.document("leases", "all")
    return len(leases), [(account["agreed"], account["claimed"]) for account in renter.document("accounts")]


def is_asleep():
    service = renter.document("service", "ollama")
    is_settled = all(lease.get("is_cost_final") for lease in renter.document("leases", "all"))
    return service["state"] == "asleep" and not service["replicas"] and is_settled


def registry_log():
    [lease] = [lease for lease in renter.document("leases") if lease["state"] == "ready"]
    return renter.run("ssh", lease["host"], "cat /workspace/registry.log")


def serve_ollama(browser, minutes):
    """Returns the time from the request that wakes it to an answer."""
    os.environ["SSL_CERT_FILE"] = str(start_tls_proxy(renter.market.folder))
    os.environ["P2PNODE_SERVICE_KEY"] = KEY
    options = ["--env", f"MODEL={MODEL}", "--replicas", "0-1", "--sleep-after", "20s", "--at-most", "5/day"]
    renter.run("serve", "--template", "ollama", "--yes", *options)
    downloaded = registry_log()
    address = f"https://{DOMAIN}"
    ask(address, KEY)

    wait_for("the service sleeps", is_asleep, seconds=300)
    before = spending()
    try:
        ask(address, "wrong")
    except openai.AuthenticationError:
        time.sleep(minutes * 60)
    else:
        raise AssertionError("a wrong key gets an answer")
    assert spending() == before and is_asleep(), (before, spending())

    with ThreadPoolExecutor(20) as pool:
        times = list(pool.map(lambda _: seconds_of(lambda: ask(address, KEY)), range(20)))
    assert spending()[0] == before[0] + 1, "twenty requests have not bought exactly one lease"
    assert "/blobs/" in downloaded and registry_log() == downloaded, "waking has downloaded something"

    credentials = {"username": "friend", "password": KEY}
    page = browser.new_context(http_credentials=credentials, ignore_https_errors=True).new_page()
    page.goto(address)
    expect(page.locator("body")).to_have_text("Ollama is running")
    posted = "model => fetch('/api/show', {method: 'POST', body: JSON.stringify({model})}).then(r => r.status)"
    assert page.evaluate(posted, MODEL) == 200
    return min(times)


def open_gradio(browser):
    terminal, lease = rent("--port", "7860", "--", "python3", "/opt/app.py")
    page = browser.new_page()
    page.goto(terminal.expect(URL)[1])
    page.get_by_label("Name").fill("GPU")
    page.get_by_role("button", name="Submit").click()
    expect(page.get_by_label("Greeting")).to_have_value("Hello, GPU!", timeout=60_000)
    terminal.close()
    renter.run("end", lease)


resolve = socket.getaddrinfo
socket.getaddrinfo = lambda host, *rest, **named: resolve("127.0.0.1" if host == DOMAIN else host, *rest, **named)
installed = Path(sys.argv[2]).resolve()
market = Market(Path(sys.argv[1]).resolve(), Path(tempfile.mkdtemp(prefix="p2pnode-tools-")))
market.image = IMAGE
software = market.folder / "software.json"
software.write_text(
    json.dumps(
        {
            "ollama": {
                "name": IMAGE,
                "needs": {"cuda": "12", "driver": "525", "unsupported_gpus": []},
            }
        }
    )
)
os.environ["P2PNODE_SOFTWARE"] = str(software)
print(f"The logs are in {market.folder}.", flush=True)
renter = None
try:
    providers = [Provider(market, name, ["credit: {early_end: used}"]) for name in ("first", "second")]
    renter = Node(market, "renter", [HIDDEN])
    wait_for("a machine is on offer", lambda: renter.attempt("rent", "--dry-run").returncode == 0)
    with sync_playwright() as playwright:
        flags = ["--no-sandbox", f"--host-resolver-rules=MAP {DOMAIN} 127.0.0.1"]
        chromium = playwright.chromium.launch(executable_path=CHROMIUM, args=flags)
        use_the_page(chromium, providers)
        open_gradio(chromium)
        start_seconds = rent_ollama()
        wake_seconds = serve_ollama(chromium, float(sys.argv[3]) if len(sys.argv) > 3 else 60)
    print(f"To an answer from sleep: {wake_seconds:.1f} s. From starting the server there: {start_seconds:.1f} s.")
finally:
    if renter:
        renter.attempt("service", "ollama", "stop")
    market.close()
shutil.rmtree(market.folder)
