"""Runs a shell, a workspace, a job and a service with one build of the program, and checks what they produce.

    renting.py P2PNODE

A miscompiled program can report success without doing anything. So each result has to be computed from a random
challenge on the rented machine.
"""

import hashlib
import json
import secrets
import sys
import tempfile
import urllib.request
from pathlib import Path

from market import Market, Node, Provider, print_ends, wait_for

SERVICE_ADDRESS = "127.0.0.1:8000"
# Only a rented machine has these GPUs.
SOLVE = "nvidia-smi | grep -q H100 && sha256sum < challenge"


class Challenge:
    def __init__(self):
        self.text = secrets.token_hex()

    def project(self, folder):
        folder.mkdir()
        (folder / "challenge").write_text(self.text)
        return folder

    def check(self, what, answer):
        expected = hashlib.sha256(self.text.encode()).hexdigest()
        assert answer.split()[:1] == [expected], f"{what} is {answer!r}, not {expected}"

    def check_file(self, what, path):
        assert path.exists(), f"{what} is missing: {path}"
        self.check(what, path.read_text())


def rent_with_workspace(renter):
    lease = renter.document("rent", "H100", "--for", "10m", "--workspace", "thesis", "--yes")["id"]
    renter.wait_for_shell(lease)
    return lease


def shell_and_workspace(renter):
    challenge = Challenge()
    lease = rent_with_workspace(renter)
    command = f"cd /workspace && printf {challenge.text} > challenge && {SOLVE} | tee answer"
    challenge.check("the shell's output", renter.run("ssh", lease, command))
    renter.run("workspace", "thesis", "stop")
    challenge.check_file("the saved file", renter.directory / "workspaces/thesis/files/answer")

    lease = rent_with_workspace(renter)
    challenge.check("the restored file", renter.run("ssh", lease, "cat /workspace/answer"))
    renter.run("workspace", "thesis", "stop")


def job(renter):
    challenge = Challenge()
    project = challenge.project(renter.market.folder / "job")
    launch = ["launch", "--yes", "--gpus", "H100", "--for", "10m", "--"]
    renter.run(*launch, f"mkdir -p outputs && {SOLVE} > outputs/answer", folder=project)
    [finished] = renter.document("jobs")
    assert finished["state"] == "succeeded", json.dumps(finished)
    challenge.check_file("the job's output", Path(finished["results"]) / "outputs/answer")

    failed = renter.attempt(*launch, "exit 7", folder=project)
    assert failed.returncode == 7, f"a task that exits with 7 gives {failed.returncode}: {failed.stderr}"


def service(renter):
    challenge = Challenge()
    project = challenge.project(renter.market.folder / "service")
    options = ["--yes", "--name", "web", "--gpus", "H100", "--at-most", "50/day", "--listen", SERVICE_ADDRESS]
    server = f"{SOLVE} > answer && exec python3 -m http.server 8080"
    renter.run("serve", *options, "--port", "8080", "--", server, folder=project)
    without_proxy = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    try:
        with without_proxy.open(f"http://{SERVICE_ADDRESS}/answer", timeout=120) as response:
            challenge.check("the service's answer", response.read().decode())
    finally:
        renter.run("service", "web", "stop")


def main(program):
    with tempfile.TemporaryDirectory(prefix="p2pnode-") as folder:
        market = Market(Path(program).resolve(), Path(folder))
        try:
            renter = Node(market, "renter", [])
            Provider(market, "provider", ["credit: {early_end: used}"])
            wait_for("the renter sees the offer", lambda: renter.document("status")["orders"] > 0)
            for story in (shell_and_workspace, job, service):
                story(renter)
        except Exception:
            print_ends(market.folder.glob("*.log"))
            raise
        finally:
            market.close()


if __name__ == "__main__":
    main(*sys.argv[1:])
