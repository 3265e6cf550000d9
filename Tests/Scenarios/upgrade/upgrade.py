"""Creates a market with a released program, and upgrades it by the changelog's steps while a lease is running.

upgrade.py RELEASED NEW
"""

import os
import secrets
import subprocess
import sys
import tempfile
from pathlib import Path

from market import Market, Node, Provider, print_ends, wait_for

SERVER_ADDRESS = "127.0.0.1:47100"
ORDER_FIELDS = ("id", "state", "gpus", "price_micros")


class Server(Node):
    def __init__(self, market):
        self.market = market
        self.name = "server"
        self.directory = market.folder / self.name
        create = ["network", "create", "Upgrade", "--at", SERVER_ADDRESS, "--slot-seconds", "10"]
        subprocess.run([market.program, *create, "--data", self.directory], check=True, stdout=subprocess.DEVNULL)
        market.network = self.directory / "network.json"
        self.process = market.start(self.name, "run", "--data", self.directory, "--listen", market.next_address())
        wait_until_running(self)


def wait_until_running(node):
    wait_for(f"{node.name} runs", lambda: '"running"' in node.attempt("status", "--json").stdout)


def records(node):
    """What the upgrade must leave as it is."""
    status = node.document("status")
    return {
        "identity": (status["node"], status["network"]),
        "orders": sorted(tuple(order[field] for field in ORDER_FIELDS) for order in node.document("orders")),
        "receipts": sorted(receipt["decoded"]["trade"] for receipt in node.document("receipts")),
    }


def debt_micros(renter, provider):
    """Zero until both nodes agree on it."""
    owed, earned = (
        sum(account["agreed"]["net_micros"] for account in node.document("accounts")) for node in (renter, provider)
    )
    return earned if earned == -owed else 0


def rent(renter, *options):
    lease = renter.document("rent", "H100", "--for", "30m", "--yes", *options)["id"]
    renter.wait_for_shell(lease)
    return lease


def write(renter, lease, name):
    text = secrets.token_hex()
    renter.run("ssh", lease, f"printf {text} > /workspace/{name}")
    return text


def upgrade(node, program):
    """Backs up a node with the released program, and starts it and its worker again with the new one."""
    market = node.market
    node.run("backup", market.folder / f"{node.name}.tar", "--workspaces")
    released, market.program = market.program, program
    worker = getattr(node, "worker", None)
    processes = [process for process in market.processes if worker and process.args[1 : len(worker) + 1] == worker]
    for process in [node.process, *processes]:
        process.terminate()
        process.wait()
    for process in processes:
        market.start(f"{node.name}-worker-upgraded", *process.args[1:])
    node.process = market.start(f"{node.name}-upgraded", *node.process.args[1:])
    wait_until_running(node)
    market.program = released


def play(market, new_program):
    server = Server(market)
    provider = Provider(market, "provider", ["pay: {other: cash}"])
    seller, renter = Node(market, "seller", []), Node(market, "renter", [])
    nodes = [server, provider, seller, renter]

    seller.run("offer", "8 a100-sxm-80g at 1.50 for 24h")
    renter.run("bid", "4 a100-sxm-80g at 1.10 for 2h within 20h")
    wait_for("the renter sees every order", lambda: renter.document("status")["orders"] == 3)
    stopped_text = write(renter, rent(renter, "--workspace", "stopped"), "result")
    renter.run("workspace", "stopped", "stop")
    lease = rent(renter, "--workspace", "running")
    saved_text = write(renter, lease, "saved")
    renter.run("workspace", "running", "save")
    unsaved_text = write(renter, lease, "unsaved")
    process = renter.run("ssh", lease, "nohup sleep 3600 > /dev/null 2>&1 & echo $!").strip()
    debt = wait_for("the renter is in debt", lambda: debt_micros(renter, provider))
    before = [records(node) for node in nodes]
    print(f"The released market has a debt of {debt} micros, and lease {lease[:8]} is running.")

    upgrade(server, new_program)
    status = [new_program, "status", "--data", server.directory]
    wait_for("the server names an outdated node", lambda: b"must be upgraded" in subprocess.check_output(status))
    for node in nodes[1:]:
        upgrade(node, new_program)
    market.program = new_program
    for node, expected in zip(nodes, before, strict=True):
        assert records(node) == expected, f"{node.name} had {expected}, and now has {records(node)}"
    assert wait_for("both nodes agree on the debt", lambda: debt_micros(renter, provider)) >= debt

    renter.wait_for_shell(lease)
    renter.run("ssh", lease, f"kill -0 {process}")
    renter.run("workspace", "running", "stop")
    files = renter.directory / "workspaces/running/files"
    assert [(files / name).read_text() for name in ("saved", "unsaved")] == [saved_text, unsaved_text]
    resumed = rent(renter, "--workspace", "stopped")
    assert renter.run("ssh", resumed, "cat /workspace/result") == stopped_text
    renter.run("workspace", "stopped", "stop")
    print("Its orders, receipts, running process and workspaces have survived.")

    [offer] = seller.document("orders")
    seller.run("amend", offer["id"], "at 1.10")
    wait_for("the old bid buys from the old offer", lambda: seller.document("receipts"))
    debt = wait_for("both nodes agree on the debt", lambda: debt_micros(renter, provider))
    payment = renter.document("paid", provider.id, "5", "by", "other", "reference", "envelope")["id"]
    wait_for("the provider confirms the payment", lambda: provider.attempt("confirm", payment).returncode == 0)
    wait_for("the debt is paid", lambda: debt_micros(renter, provider) < 0)
    wait_for("all books are equal", lambda: len({node.document("status")["book_digest"] for node in nodes}) == 1)
    assert all(node.document("status")["frozen_feeds"] == 0 for node in nodes)
    print(f"Its orders trade, and its debt of {debt} micros is paid.")


def main(released, new_program):
    with tempfile.TemporaryDirectory(prefix="p2pnode-") as folder:
        # The released program writes to ~/.ssh.
        os.environ["HOME"] = folder
        market = Market(released, Path(folder))
        try:
            play(market, new_program)
        except Exception:
            print_ends(market.folder.glob("*.log"))
            raise
        finally:
            market.close()


if __name__ == "__main__":
    main(*(Path(word).resolve() for word in sys.argv[1:]))
