"""Rents machines for their tools, as a person at a terminal does.

usage: tools.py P2PNODE DATA SCRATCH IMAGE
       tools.py --make-image BASE IMAGE
"""

import json
import os
import re
import socket
import subprocess
import sys
import threading
import time
from functools import partial
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import httpx
from playwright.sync_api import expect, sync_playwright

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "Support"))
from terminal import Terminal

URL = r"http://localhost:\d+\S*"
CHROMIUM = os.environ.get("P2PNODE_CHROMIUM", "/usr/bin/chromium-headless-shell")
# It logs each path, and like ComfyUI refuses what a browser marks as coming from another site.
STRICT_TOOL = """
from http.server import *
class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        print(self.path, file=open("/workspace/paths", "a"), flush=True)
        self.send_response(403 if self.headers["Sec-Fetch-Site"] == "cross-site" else 200)
        self.end_headers()
        self.wfile.write(b"refused" if self.headers["Sec-Fetch-Site"] == "cross-site" else b"my pictures")
    do_POST = do_GET
ThreadingHTTPServer(("127.0.0.1", 8188), Handler).serve_forever()
"""
FOREIGN_REQUESTS = """async (origin) => {
  const settled = (element) => new Promise((done) => { element.onload = element.onerror = done; });
  await Promise.allSettled([
    fetch(`${origin}/foreign-get`, { mode: "no-cors" }),
    fetch(`${origin}/foreign-post`, { mode: "no-cors", method: "POST", body: "{}" }),
    settled(Object.assign(new Image(), { src: `${origin}/foreign-image` })),
    settled(new WebSocket(`${origin.replace("http", "ws")}/foreign-socket`)),
    settled(document.body.appendChild(
      Object.assign(document.createElement("iframe"), { src: `${origin}/foreign-frame` }))),
  ]);
}"""


def make_image(base, name):
    container = subprocess.check_output(["podman", "create", base], text=True).strip()
    changes = ['ENTRYPOINT ["python3", "-m"]', 'CMD ["http.server", "80"]', "EXPOSE 80", "WORKDIR /etc"]
    options = [f"--change={change}" for change in changes]
    subprocess.run(["podman", "commit", "--quiet", *options, container, name], check=True)
    subprocess.run(["podman", "rm", container], check=True)


def run(*words):
    done = subprocess.run([program, *words], stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=240)
    assert done.returncode == 0, done
    return done.stdout


def rent(*words):
    terminal = Terminal([program, "rent", "h100", "--for", "10m", "--yes", *words])
    return terminal, terminal.expect(r"You have rented lease (\w+)")[1]


def get(url):
    deadline = time.monotonic() + 120
    while True:
        try:
            return httpx.get(url, trust_env=False).text
        except httpx.TransportError:
            assert time.monotonic() < deadline, f"{url} does not answer"
            time.sleep(0.2)


def image_offers_its_command():
    terminal, lease = rent("--image", image, "--workspace", "app")
    terminal.expect(r"own command is: python3 -m http.server 80\s+Run it, and open port 80\? \[Y/n\]")
    terminal.type("")
    assert "root:" in get(terminal.expect(URL)[0] + "/passwd")
    terminal.close()
    run("workspace", "app", "stop", "--yes")

    terminal, lease = rent("--workspace", "app")
    assert "root:" in get(terminal.expect(URL)[0] + "/passwd")
    terminal.close()
    run("workspace", "app", "stop", "--yes")

    lease = run("rent", "h100", "--for", "10m", "--yes", "--detach", "--image", image, "--entrypoint").strip()
    terminal = Terminal([program, "open", lease])
    assert "root:" in get(terminal.expect(URL)[0] + "/passwd")
    terminal.close()
    run("end", lease)


def crashed_tool_starts_again():
    with socket.create_server(("127.0.0.1", 0)) as taken:
        port = taken.getsockname()[1]
        command = f"sleep 9999 > /dev/null 2>&1 & cat /opt/module && python3 -m http.server {port} -d /opt"
        terminal, lease = rent("--port", str(port), "--", command)
        terminal.expect(r"(?s)/opt/module: No such file[^[]*\[.*status 1.*has exited.*restart")
        assert terminal.close(waits=True) == 1

        # What the renter installs outside of the workspace has to survive.
        run("ssh", lease, "mkdir -p /opt; echo installed > /opt/module; nohup sleep 8888 > /dev/null 2>&1 &")
        run("lease", lease, "restart")
        terminal = Terminal([program, "open", lease])
        url = terminal.expect(URL)[0]
        assert url != f"http://localhost:{port}" and get(url + "/module") == "installed\n"

    run("ssh", lease, "kill $(ps -o pid,comm | awk '$2 == \"python3\" { print $1 }')")
    terminal.expect(r"(?s)status 143.*has exited")
    run("lease", lease, "restart")
    assert get(url + "/module") == "installed\n"
    run("lease", lease, "restart")
    assert get(url + "/module") == "installed\n"
    processes = run("ssh", lease, "ps -o args")
    assert len(re.findall("(?m)^python3 -m http.server", processes)) == 1, processes
    assert "\nsleep 8888" in processes, processes
    run("end", lease)
    assert terminal.close(waits=True) == 0


def template_from_a_file():
    template = scratch / "mine.yaml"
    template.write_text(
        "tool: {title: Notes, path: /note, token_variable: TOKEN}\n"
        "resources: {ports: 8123}\n"
        "envs: {GREETING: hello}\n"
        'setup: echo "$GREETING $TOKEN" > note\n'
        "run: python3 -m http.server -b 127.0.0.1 8123\n"
    )
    terminal, lease = rent("--template", template)
    url = terminal.expect(rf"Notes is ready at:\s+({URL})")[1]
    assert get(url) == f"hello {url.split('/note?token=')[1]}\n"
    assert json.loads(run("lease", lease, "--json"))["tool"]["ports"] == [8123]
    terminal.close()
    run("end", lease)


def port_belongs_to_its_renter():
    template = scratch / "strict.yaml"
    script = f"python3 <<'END'{STRICT_TOOL}END"
    task = {"tool": {"token_variable": "TOKEN"}, "resources": {"ports": 8188}, "run": script}
    template.write_text(json.dumps(task))
    terminal, lease = rent("--template", template)
    url = terminal.expect(rf"is ready at:\s+({URL})")[1]
    port, token = re.search(r":(\d+).*token=(\w+)", url).groups()
    assert get(url) == "my pictures"
    assert token not in subprocess.check_output(["ps", "-eww", "-o", "args"], text=True)
    other_user = ["setpriv", "--reuid", "65534", "curl", "-s", "--noproxy", "*", f"http://localhost:{port}/foreign-user"]
    assert "other_user" in subprocess.check_output(other_user, text=True)

    (scratch / "index.html").write_text(f'<a href="{url}" rel="noreferrer">Open</a>')
    site = ThreadingHTTPServer(("127.0.0.1", 0), partial(SimpleHTTPRequestHandler, directory=scratch))
    threading.Thread(target=site.serve_forever, daemon=True).start()
    with sync_playwright() as playwright:
        flags = ["--no-sandbox", "--no-proxy-server", "--host-resolver-rules=MAP site.example 127.0.0.1"]
        page = playwright.chromium.launch(executable_path=CHROMIUM, args=flags).new_page()
        page.goto(f"http://site.example:{site.server_port}/")
        page.evaluate(FOREIGN_REQUESTS, f"http://localhost:{port}")
        assert page.goto(f"http://site.example:{port}/foreign-name").status == 403
        # The node's page links to the tool in the same way.
        page.goto(f"http://127.0.0.1:{site.server_port}/")
        page.get_by_role("link").click()
        expect(page.locator("body")).to_have_text("my pictures", timeout=120_000)
        assert token in page.url, page.url
    paths = run("ssh", lease, "cat /workspace/paths")
    assert token in paths and "foreign" not in paths, paths
    terminal.close()
    run("end", lease)


if sys.argv[1] == "--make-image":
    make_image(*sys.argv[2:])
else:
    program, os.environ["P2PNODE_DATA"], image = sys.argv[1], sys.argv[2], sys.argv[4]
    scratch = Path(sys.argv[3])
    image_offers_its_command()
    crashed_tool_starts_again()
    template_from_a_file()
    port_belongs_to_its_renter()
