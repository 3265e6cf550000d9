"""Runs real Ollama from its template, rented and served, and opens a real Gradio app in Chromium.

real_tools.py P2PNODE INSTALLED_FOLDER [MINUTES_OF_SLEEP]
"""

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
KEY = "a-key-that-only-friends-of-the-service-know"
URL = r"ready at:\s+(http://localhost:\d+)"
# Caddy signs its own certificate for this name, and Ollama by itself would refuse it.
DOMAIN = "chat.home.arpa"
CHROMIUM = os.environ.get("P2PNODE_CHROMIUM", "/usr/bin/chromium-headless-shell")


def ask(address, key="none"):
    with openai.OpenAI(base_url=f"{address}/v1", api_key=key, max_retries=0, timeout=600) as client:
        messages = [{"role": "user", "content": "What is the capital of France?"}]
        stream = client.chat.completions.create(
            model=MODEL, messages=messages, max_tokens=10, temperature=0, stream=True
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
    renter.run("workspace", "llm", "stop", "--yes")
    [workspace] = renter.document("workspaces")
    assert workspace["bytes"] < 1e6 < workspace["left_out"][0]["bytes"], workspace
    return seconds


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
    [account] = renter.document("accounts")
    return len(leases), account["agreed"], account["claimed"]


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
    Provider(market, "provider", ["credit: {early_end: used}"])
    renter = Node(market, "renter", [HIDDEN])
    wait_for("a machine is on offer", lambda: renter.attempt("rent", "--dry-run").returncode == 0)
    with sync_playwright() as playwright:
        flags = ["--no-sandbox", f"--host-resolver-rules=MAP {DOMAIN} 127.0.0.1"]
        chromium = playwright.chromium.launch(executable_path=CHROMIUM, args=flags)
        open_gradio(chromium)
        start_seconds = rent_ollama()
        wake_seconds = serve_ollama(chromium, float(sys.argv[3]) if len(sys.argv) > 3 else 60)
    print(f"To an answer from sleep: {wake_seconds:.1f} s. From starting the server there: {start_seconds:.1f} s.")
finally:
    if renter:
        renter.attempt("service", "ollama", "stop")
    market.close()
shutil.rmtree(market.folder)
