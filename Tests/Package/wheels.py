"""Installs each wheel as an ordinary user in a root without Swift, and rents from a provider outside it.

    wheels.py P2PNODE ROOT

P2PNODE runs the provider. ROOT has Python and ssh, and both wheels with their dependencies in /wheels.
"""

import json
import os
import re
import subprocess
import sys
import tempfile
from pathlib import Path

from console import use_console
from market import Market, Provider, print_ends, wait_for
from renting import SOLVE, Challenge

PASSPHRASE = "correct horse battery staple"
PROVIDER_ADDRESS = "127.0.0.1:47100"
TEAM_ADDRESS = "127.0.0.1:8080"
WRITE_ANSWER = f"mkdir -p outputs && {SOLVE} > outputs/answer"


class User:
    """An account in the root, with a virtual environment in its home."""

    def __init__(self, root: Path, name: str, number: int) -> None:
        self.root = root
        self.name = name
        self.number = number
        self.home = root / "home" / name
        self.home.mkdir(parents=True)
        os.chown(self.home, number, number)
        with (root / "etc/passwd").open("a") as accounts:
            accounts.write(f"{name}:x:{number}:{number}::/home/{name}:/bin/bash\n")

    def words(self, line: str) -> list[str]:
        home = f"/home/{self.name}"
        variables = [f"HOME={home}", f"PATH={home}/venv/bin:/usr/bin", f"P2PNODE_PASSPHRASE={PASSPHRASE}"]
        # The mount of /proc ends with the processes that use it.
        enter = ["unshare", "--mount-proc", f"--root={self.root}", f"--wd={home}"]
        enter += [f"--setuid={self.number}", f"--setgid={self.number}", "/usr/bin/env", "-i", *variables]
        return [*enter, "bash", "-ec", line]

    def attempt(self, line: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run(self.words(line), stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=300)

    def run(self, line: str) -> str:
        finished = self.attempt(line)
        assert finished.returncode == 0, f"{self.name}: {line}: {finished.stdout}{finished.stderr}"
        return finished.stdout

    def install(self, wheel: str) -> None:
        self.run(f"python3 -m venv venv && pip install --no-index --find-links /wheels /wheels/{wheel}")

    def project(self, name: str) -> Challenge:
        challenge = Challenge()
        os.chown(challenge.project(self.home / name), self.number, self.number)
        return challenge


def join(owner: User, provider: Provider) -> None:
    owner.run(f"p2pnode join {PROVIDER_ADDRESS}/{provider.document('status')['network']}")
    owner.run(f"echo 'http: {TEAM_ADDRESS}' >> .p2pnode/config.yaml")


def rent(owner: User) -> None:
    challenge = Challenge()
    lease = json.loads(owner.run("p2pnode rent H100 --for 10m --yes --json"))["id"][:8]
    wait_for("the shell opens", lambda: owner.attempt(f"p2pnode ssh {lease} true").returncode == 0)
    owner.run("p2pnode ssh-config")
    # An editor starts ssh without the virtual environment.
    answer = owner.run(f"PATH=/usr/bin ssh lease-{lease} 'printf {challenge.text} > challenge && {SOLVE}'")
    challenge.check("the shell's output", answer)
    owner.run(f"p2pnode end {lease}")


def launch(owner: User) -> None:
    challenge = owner.project("job")
    owner.run(f"cd job && p2pnode launch --yes --gpus H100 --for 10m -- '{WRITE_ANSWER}'")
    [job] = json.loads(owner.run("p2pnode jobs --json"))
    challenge.check("the job's output", owner.run(f"cat {job['results']}/outputs/answer"))


def use_library(user: User, arguments: str) -> None:
    """Like a notebook, this does not have the virtual environment on its PATH."""
    challenge = user.project("notebook")
    (user.home / "launch.py").write_text(
        "import p2pnode\n"
        f"job = p2pnode.Node({arguments}).launch({WRITE_ANSWER!r}, gpu_class='H100', duration='10m', at_most=5)\n"
        "job.wait()\n"
        "print(job.results()[0].read_text())\n"
    )
    challenge.check("the library's job", user.run("cd notebook && PATH=/usr/bin ../venv/bin/python ../launch.py"))


def use_team(owner: User, member: User) -> None:
    created = owner.run("p2pnode token create --name vision --spend 200/month")
    token = re.findall(r"p2pt_[0-9a-f]{64}", created)[0]
    use_library(owner, repr(token))
    # The node keeps running, and has to find its program for each member's command.
    owner.run("pip install --no-index --no-deps --force-reinstall /wheels/p2pnode-*-manylinux*.whl")
    for user in (owner, member):
        user.run(f"p2pnode login 'http://{TEAM_ADDRESS}/#token={token}'")
        assert "vision" in user.run("p2pnode token")
    owner.run("p2pnode logout")
    use_library(member, "")


def main(program: Path, root: Path) -> None:
    subprocess.run(["cp", "--archive", "/dev/null", "/dev/urandom", "/dev/stdin", "/dev/fd", root / "dev"], check=True)
    owner, member = User(root, "owner", 1000), User(root, "member", 1001)
    owner.install("p2pnode-*-manylinux*.whl")
    member.install("p2pnode-*-any.whl")
    with tempfile.TemporaryDirectory(prefix="p2pnode-") as folder:
        market = Market(program, Path(folder))
        try:
            join(owner, Provider(market, "provider", ["credit: {early_end: used}"]))
            use_console(owner.words("TERM=xterm p2pnode desk"))
            rent(owner)
            launch(owner)
            use_team(owner, member)
        except Exception:
            print_ends([*market.folder.glob("*.log"), *owner.home.glob(".p2pnode/*.log")])
            raise
        finally:
            owner.attempt("p2pnode logout; p2pnode stop")
            market.close()


if __name__ == "__main__":
    main(*map(Path, sys.argv[1:]))
