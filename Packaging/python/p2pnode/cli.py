"""The `p2pnode` command. It has words of its own only for logging in and for ssh, and the node runs all others."""

from __future__ import annotations

import argparse
import getpass
import os
import sys

from . import console, native, ssh
from .errors import Refused
from .login import LINK_VARIABLE, Login, login_file

HELP = """\
Rent GPUs and run tasks through your team's node.

USAGE: p2pnode <command>

  login       Use the node and the token in a link. logout forgets them.
  rent        Rent a machine with GPUs, and open a shell on it.
  launch      Run a task on rented GPUs and download its outputs.
  leases      List your leases. See also lease, extend and end.
  jobs        List your jobs. See also job.
  ssh         Open a shell in a lease. See also open and templates.
  ssh-config  Let ssh, scp and editors reach your leases.
  book        Show what is on offer. See also curve, quote and classes.
  token       Show your budget.

p2pnode help COMMAND explains a command."""
OWN_COMMANDS = ("login", "logout", "ssh-config", "connect")
NO_SHELL_OPTIONS = {"--detach", "-d", "-yd", "-dy", "--json", "--dry-run", "--help", "-h"}
INTERRUPTED_STATUS = 130


def main() -> int:
    console.prepare()
    try:
        status = run(sys.argv[1:])
        sys.stdout.flush()
        return status
    except (Refused, OSError) as error:
        if isinstance(error, OSError) and console.is_closed_pipe(error):
            # A reader such as `head` has all that it wants. Python would complain about the stream as it exits.
            os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stdout.fileno())
        else:
            print(f"error: {error}", file=sys.stderr)
        return 1
    except KeyboardInterrupt:
        print(file=sys.stderr)
        return INTERRUPTED_STATUS


def run(words: list[str]) -> int:
    if len(words) == 2 and words[0] == "help" and words[1] in OWN_COMMANDS:
        words = [words[1], "--help"]
    name = words[0] if words else "help"
    if name == "login":
        return log_in(words[1:])
    if name == "logout":
        return log_out(words[1:])

    login = None if name == "mcp" else Login.find(allows_unencrypted=words[:2] == ["connect", "--allow-unencrypted"])
    if login is None and (program := native.find_program()):
        native.execute(program, words)
    if words in ([], ["help"], ["help", "all"], ["-h"], ["--help"]):
        print(HELP)
        return 0
    if name == "mcp":
        raise Refused("mcp needs the program p2pnode, with a node on this computer")
    if words == ["--version"]:
        print(f"{own_version()} (client for a team's node)")
        return 0
    if login is None:
        raise Refused(
            "you are not logged in. Ask the owner of your team's node for a link, and run `p2pnode login`. "
            "A node of your own needs the wheel for Linux"
        )
    if name == "ssh-config":
        return configure_ssh(login, words[1:])
    opens_shell = name == "rent" and NO_SHELL_OPTIONS.isdisjoint(words[: words.index("--")] if "--" in words else words)
    if opens_shell:
        # Afterwards the machine would be bought already.
        ssh.require()
    return run_on_node(login, words)


def log_in(words: list[str]) -> int:
    parser = argparse.ArgumentParser("p2pnode login", description="Use a team's node from this computer.")
    parser.add_argument("link", nargs="?", help="from `p2pnode token create`; without it, you are asked")
    parser.add_argument("--allow-unencrypted", action="store_true", help="send the token over plain HTTP")
    arguments = parser.parse_args(words)
    try:
        link = arguments.link or (getpass.getpass("Link: ") if console.is_terminal(sys.stdin) else sys.stdin.readline())
    except (EOFError, UnicodeError):
        link = ""
    login = Login.from_link(link, arguments.allow_unencrypted)
    status = run_on_node(login, ["token", "list"])
    if status == 0:
        login.save()
        print(f"You are logged in to {login.address}. To rent a machine: p2pnode rent", file=sys.stderr)
        for variable in (LINK_VARIABLE, "P2PNODE_TOKEN"):
            if login.token not in os.environ.get(variable, login.token):
                print(f"warning: commands use the token in {variable} until you unset it", file=sys.stderr)
    return status


def log_out(words: list[str]) -> int:
    argparse.ArgumentParser("p2pnode logout", description="Forget the node and the token.").parse_args(words)
    login_file().unlink(missing_ok=True)
    # Its hosts would hide those of a node on this computer.
    ssh.hosts_file().unlink(missing_ok=True)
    print("You are logged out.", file=sys.stderr)
    return 0


def own_version() -> str:
    # This takes long to import.
    from importlib import metadata

    try:
        return metadata.version("p2pnode")
    except metadata.PackageNotFoundError:
        return "development"


def configure_ssh(login: Login, words: list[str]) -> int:
    description = "Let ssh, scp and editors reach your leases, as hosts such as lease-52c1."
    parser = argparse.ArgumentParser("p2pnode ssh-config", description=description)
    parser.add_argument("--print", action="store_true", help="only print the configuration")
    if parser.parse_args(words).print:
        print(ssh.hosts_text(login), end="")
    else:
        print(f"{ssh.install_hosts(login)} now includes your leases. Try: ssh lease-NAME")
    return 0


def run_on_node(login: Login, words: list[str]) -> int:
    # These take long to import, which would delay every command that goes to the compiled program.
    from . import shells
    from .commands import RemoteCommand
    from .connection import Connection
    from .results import download_results
    from .tunnels import Tunnel

    connection = Connection(login)
    if words[0] == "connect":
        return shells.connect(connection, words[-1])
    # What follows the lease is for ssh on this computer.
    node_words, ssh_words = (words[:2], words[2:]) if words[0] == "ssh" else (words, [])
    is_interactive = console.is_terminal(sys.stdin) and console.is_terminal(sys.stdout)
    tunnels: list[Tunnel] = []

    def open_tunnel(host: str, ports: list[int]) -> list[int]:
        tunnels.append(Tunnel(Connection(login), ssh.checked_host(host), ports))
        return tunnels[0].local_ports

    command = RemoteCommand(connection, node_words, sys.stdout, sys.stderr, is_interactive, open_tunnel=open_tunnel)
    try:
        outcome = command.run()
    except Refused:
        # The command only reports on the tool by now. The tunnel outlives a restart of the node, and a sleeping laptop.
        if not tunnels:
            raise
    if tunnels:
        return tunnels[0].wait()
    if outcome.follow_up is None:
        return outcome.status
    if outcome.follow_up["kind"] == "download":
        name, source = outcome.follow_up["names"]
        download_results(connection, name, source=source)
        return outcome.status
    return shells.log_in(connection, outcome.follow_up, ssh_words)
