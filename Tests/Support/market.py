"""Real nodes and workers on loopback: a renter, a relay, and providers with stand-in GPUs."""

import json
import os
import signal
import subprocess
import sys
import time
from pathlib import Path

REPOSITORY = Path(__file__).resolve().parents[2]
GPUS_PER_PROVIDER = 2
# Nothing listens there, so a node with this setting cannot be dialled.
HIDDEN = "advertise: 127.0.0.2"


def wait_for(what, find, seconds=120):
    deadline = time.monotonic() + seconds
    while not (found := find()):
        assert time.monotonic() < deadline, f"it has not happened within {seconds} s: {what}"
        time.sleep(0.2)
    return found


def print_ends(logs):
    for log in sorted(logs):
        print(f"The end of {log.name}:", *log.read_text().splitlines()[-10:], sep="\n", file=sys.stderr)


class Node:
    def __init__(self, market, name, settings):
        self.market = market
        self.name = name
        self.directory = market.folder / name
        self.run("init", "--network", market.network)
        (self.directory / "config.yaml").write_text("\n".join(settings) + "\n")
        self.process = market.start(name, "run", "--data", self.directory, "--listen", market.next_address())
        wait_for(f"{name} answers", lambda: self.attempt("status").returncode == 0)
        self.id = self.document("status")["node"]

    def attempt(self, command, *words, folder=None):
        arguments = [self.market.program, command, "--data", self.directory, *words]
        return subprocess.run(arguments, cwd=folder, capture_output=True, text=True, timeout=600, check=False)

    def run(self, *words, folder=None):
        finished = self.attempt(*words, folder=folder)
        assert finished.returncode == 0, f"{self.name}: {words}: {finished.stdout}{finished.stderr}"
        return finished.stdout

    def document(self, *words):
        return json.loads(self.run(*words, "--json"))

    def wait_for_shell(self, lease):
        wait_for("the shell opens", lambda: self.attempt("ssh", lease, "true").returncode == 0)


class Provider(Node):
    def __init__(self, market, name, settings):
        socket = market.folder / f"{name}.sock"
        gpus = market.folder / f"{name}-gpus.json"
        stand_ins = json.loads((REPOSITORY / "Testnet/stand-ins.json").read_text())
        gpus.write_text(json.dumps(stand_ins[len(market.workers) * GPUS_PER_PROVIDER :][:GPUS_PER_PROVIDER]))
        self.worker = ["worker", "--engine", "podman", "--runtime", "runc", "--network", "none", "--socket", socket]
        self.worker += ["--storage", market.folder / f"{name}-storage"]
        market.workers.append(self.worker)
        market.start(f"{name}-worker", *self.worker, "--image", market.image, "--disk", "3", "--stand-in", gpus)
        wait_for(f"the worker of {name} listens", socket.exists)
        super().__init__(market, name, [f"worker: {socket}", *settings])
        offer = f"offer {GPUS_PER_PROVIDER} h100-sxm-80g at 1.20 for 6h".split()
        wait_for(f"{name} sells", lambda: self.attempt(*offer).returncode == 0)

    def drain(self):
        subprocess.run([self.market.program, *self.worker, "--drain", "new fans"], check=True)


class Market:
    def __init__(self, program, folder):
        self.program = program
        self.folder = folder
        self.workers = []
        self.processes = []
        self.network = REPOSITORY / "Testnet/network-v3.json"
        # That file names this port as the first node's.
        self.next_port = 47100
        self.image = subprocess.check_output([REPOSITORY / "scripts/testnet-image"], text=True).split()[-1]
        os.environ["P2PNODE_PASSPHRASE"] = "correct horse battery staple"

    def next_address(self):
        self.next_port += 1
        return f"127.0.0.1:{self.next_port - 1}"

    def start(self, name, *words):
        with (self.folder / f"{name}.log").open("w") as log:
            # Ctrl-C must not reach it, because stopping the service needs the nodes.
            process = subprocess.Popen([self.program, *words], stdout=log, stderr=log, start_new_session=True)
        self.processes.append(process)
        return process

    def close(self):
        for process in self.processes:
            process.send_signal(signal.SIGCONT)
            process.terminate()
        for process in self.processes:
            process.wait()
        for worker in self.workers:
            subprocess.run([self.program, *worker, "--clear"], check=False, stdout=subprocess.DEVNULL)
