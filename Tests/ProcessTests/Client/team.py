"""Two members use a team's node behind nginx, from computers that have only Python and ssh.

usage: team.py P2PNODE DATA SCRATCH
"""

import contextlib
import csv
import json
import os
import shutil
import socket
import subprocess
import sys
from pathlib import Path

import httpx
from market import wait_for
from nginx import Nginx

program, data = sys.argv[1:3]
scratch = Path(sys.argv[3])
packaging = Path(__file__).resolve().parents[3] / "Packaging"


def finished(words, succeeds=True, **options):
    """What a program writes to standard output, or to standard error if it is meant to fail."""
    done = subprocess.run(words, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=240, **options)
    assert (done.returncode == 0) == succeeds and "Traceback" not in done.stderr, done
    return done.stdout.strip() if succeeds else done.stderr


def owner(*words, succeeds=True, token=None):
    variables = {"P2PNODE_DATA": data} | ({"P2PNODE_TOKEN": token} if token else {})
    return finished([program, *words], succeeds, env=os.environ | variables)


def plain_client():
    return httpx.Client(trust_env=False, verify=False, timeout=60)


class Member:
    """Its programs see neither the node's directory nor the program."""

    def __init__(self, name, budget):
        self.home = scratch / name
        self.project = self.home / "project"
        self.project.mkdir(parents=True)
        self.content = os.urandom(3_000_000)
        (self.project / "data.bin").write_bytes(self.content)
        (self.project / ".gitignore").write_text(".env\n")
        (self.project / ".env").write_text(f"WHO={name}\n")
        self.log_in(owner("token", "create", "--name", name, "--spend", budget, "--link"))

    def log_in(self, link):
        self.link = link.replace("https://localhost/", f"https://localhost:{proxy.port}/")
        self.secret = link.split("=")[1]
        self("login", self.link)

    def line(self, *words):
        hide = 'mount -t tmpfs none "$0" && mount --bind /dev/null "$1" && shift && exec env -i "$@"'
        variables = {"PATH": tools, "HOME": self.home, "SSL_CERT_FILE": proxy.authority, "RATE": "0.1"}
        variables["PYTHONPATH"] = packaging / "python"
        assignments = [f"{name}={value}" for name, value in variables.items()]
        return ["unshare", "--mount", "sh", "-c", hide, data, program, *assignments, *words]

    def run(self, *words, succeeds=True):
        return finished(self.line(*words), succeeds, cwd=self.project)

    def __call__(self, *words, succeeds=True):
        return self.run(sys.executable, "-m", "p2pnode", *words, succeeds=succeeds)

    def start(self, *words):
        line = self.line(sys.executable, "-m", "p2pnode", *words)
        return subprocess.Popen(line, cwd=self.project, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)

    def ask(self, method, path, client=None, **options):
        """Goes to the node directly."""
        address = Path(data, "api.cookie").read_text().split()[0]
        headers = {"Authorization": f"Bearer {self.secret}"} | options.pop("headers", {})
        with contextlib.nullcontext(client) if client else plain_client() as used:
            return used.request(method, f"{address}/v1/{path}", headers=headers, **options)


def read_until(process, text):
    assert any(text in line for line in process.stdout), f"{process.args} has not written {text}"


def rent_and_copy():
    for member in members:
        member.lease = member("rent", "h100", "--for", "10m", "--yes", "--detach")
    for member, other in (members, reversed(members)):
        member("ssh-config")
        host = f"lease-{member.lease}"
        member.run("scp", "-F", member.home / ".ssh/config", "data.bin", f"{host}:/workspace/")
        member.run("scp", "-F", member.home / ".ssh/config", f"{host}:/workspace/data.bin", member.home)
        assert (member.home / "data.bin").read_bytes() == member.content
        assert other.lease not in member("leases")
        member("ssh", other.lease, "true", succeeds=False)
        member("end", other.lease, succeeds=False)
        assert member.ask("GET", f"leases/{other.lease}/ssh").status_code == 404
    keys = [(member.home / ".p2pnode-client/key/id_ed25519.pub").read_text().split()[1] for member in members]
    assert keys[1] not in vision("lease", vision.lease, "--json")
    assert keys[0] not in Path(data, "ssh/authorized_keys").read_text()

    # As from a second computer.
    shutil.rmtree(vision.home / ".p2pnode-client/key")
    assert vision("ssh", vision.lease, "echo $((6 * 7))") == "42"
    for member, other in (members, reversed(members)):
        member("ssh", member.lease, f"echo {member.home.name} > /workspace/made")
        member("end", member.lease)
        assert other.ask("GET", f"rentals/{member.lease}/results").status_code == 404
        folder = member("lease", member.lease, "results")
        assert (member.project / folder / "made").read_text() == f"{member.home.name}\n"
        member("lease", member.lease, "discard")
        member("lease", member.lease, "results", succeeds=False)


def launch_and_return():
    task = "echo started $WHO $RATE; test ! -e .env; until [ -e /tmp/go ]; do sleep 0.2; done; cp data.bin outputs/"
    words = ["launch", "--yes", "--for", "5m", "--env-file", ".env", "--env", "RATE", "--", f"set -e; {task}"]
    followers = [member.start(*words) for member in members]
    for member, follower in zip(members, followers, strict=True):
        read_until(follower, f"started {member.home.name} 0.1")
        [member.job] = json.loads(member("jobs", "--json"))

    # One closes the laptop and later loses its secret. The other's connection breaks.
    followers[0].kill()
    vision.log_in(owner("token", "rotate", "vision", "--link"))
    proxy.stop()
    proxy.start()
    for member in members:
        member("ssh", member.job["host"], "touch /tmp/go")
    assert followers[1].wait(240) == 0
    vision("job", vision.job["id"], "logs", "--follow")
    assert vision("job", vision.job["id"], "results") == f"p2pnode-results/{vision.job['id']}"

    for member, other in (members, reversed(members)):
        job = member.job["id"]
        assert (member.project / f"p2pnode-results/{job}/outputs/data.bin").read_bytes() == member.content
        other("job", job, "logs", succeeds=False)
        other("launch", "--dry-run", "--resume", job, "--", "true", succeeds=False)
        assert other.ask("GET", f"jobs/{job}/result", params={"name": "outputs/data.bin"}).status_code == 404
        assert member.ask("GET", f"jobs/{job}/result", params={"name": "../../keys"}).status_code == 404
    speech("job", speech.job["id"], "stop")


def outputs_beyond_the_limit():
    """The limit is 41 MB. One checkpoint is rewritten within it, and then a file exceeds it."""
    (speech.project / "run.sh").write_bytes(
        b"#!/bin/sh\r\ncd outputs; wait_for() { until [ -e /tmp/$1 ]; do sleep 0.2; done; }\r\n"
        b"head -c 22000000 /dev/zero > last; wait_for a; yes | head -c 22000001 > last; wait_for b\r\n"
        b"head -c 50000000 /dev/zero > large; echo 1 > 'loss curve'; wait_for c\r\n"
    )
    (speech.project / "drive").mkdir()
    launch = f"mount -t tmpfs none drive && touch drive/taxes && {sys.executable} -m p2pnode launch --json"
    line = speech.line("/bin/sh", "-c", f"PATH=$PATH:/usr/bin; {launch} --yes --detach --for 5m -- sh run.sh")
    done = subprocess.run(line, cwd=speech.project, capture_output=True, text=True, check=True)
    assert "'drive' is not sent" in done.stderr and "line ends: run.sh" in done.stderr, done
    job = json.loads(done.stdout)["id"]

    def sizes():
        return {file["name"]: file["bytes"] for file in speech.ask("GET", f"jobs/{job}/results").json()}

    def status():
        return json.loads(speech("job", job, "--json"))

    wait_for("the first checkpoint arrives", lambda: sizes() == {"outputs/last": 22_000_000})
    speech("ssh", status()["host"], "test ! -e sky_workdir/drive && touch /tmp/a")
    wait_for("the second checkpoint arrives", lambda: sizes() == {"outputs/last": 22_000_001})
    speech("ssh", status()["host"], "touch /tmp/b")
    wait_for("the job says what is missing", lambda: "missing_outputs" in status())
    assert "incomplete: there is no room for outputs/large" in speech("job", job, "results", succeeds=False)
    assert {
        path.name
        for path in (speech.project / f"p2pnode-results/{job}/outputs").iterdir()
    } == {"last", "loss curve"}

    speech("ssh", status()["host"], "touch /tmp/c")
    wait_for("the finished job has ended its lease", lambda: "and still trying" in speech("job", job, "logs"))
    assert "ready" not in [lease["state"] for lease in json.loads(speech("leases", "--json"))]

    settings = Path(data, "config.yaml")
    former = settings.read_text()
    settings.write_text(former.replace("disk: 40m", "disk: 100m"))
    owner("reload")
    wait_for("the higher limit applies", lambda: "outputs/large" in sizes() and status()["state"] == "succeeded")
    assert "missing_outputs" not in status()
    speech("job", job, "stop")
    speech("job", job, "discard")
    settings.write_text(former)
    owner("reload")


def local_library():
    script = f"""
import p2pnode
node = p2pnode.Node({vision.secret!r}, {data!r}, {program!r})
lease = node.rent("h100", at_most=0.5)
lease.upload(".gitignore")
assert lease.run("cat /workspace/.gitignore").stdout == b".env\\n"
assert lease.id in [other.id for other in node.leases()] and lease.rental()["token"] == "vision"
lease.end()
assert node.jobs()
"""
    finished(
        [sys.executable, "-c", script],
        cwd=vision.project,
        env=os.environ | {"PYTHONPATH": str(packaging / "python")},
    )


def own_template():
    with socket.create_server(("127.0.0.1", 0)) as taken:
        port = taken.getsockname()[1]
        text = f"resources: {{ports: {port}}}\nsetup: echo mine > note\nrun: python3 -m http.server {port}\n"
        (vision.project / "mine.yaml").write_text(text)
        tunnel = vision.start("rent", "h100", "--at-most", "0.5", "--yes", "--template=./mine.yaml")
        url = tunnel.stdout.readline().strip()
        assert url != f"http://localhost:{port}" and httpx.get(f"{url}/note", trust_env=False).text == "mine\n"
    [lease] = [lease for lease in json.loads(vision("leases", "--json")) if "tool" in lease]
    assert "started again" in vision("lease", lease["id"], "restart")
    vision("end", lease["id"])
    assert tunnel.wait(120) == 0
    assert "h100" in vision("rent", "--dry-run", "--port", "80", "--", "python3", "app.py")
    assert "no such file" in vision("rent", "--dry-run", "--template", f"{data}/config.yaml", succeeds=False)


def library():
    script = f"""
import datetime, p2pnode
node = p2pnode.Node()
job = node.launch(task="workdir: .\\nrun: wc -c < data.bin > outputs/size; exit 3", duration="5m")
assert job.wait()["status"] == 3 and [path.read_text() for path in job.results()] == ["3000000\\n"], job.logs()
assert "outputs: p2pnode-results/" in job.logs(), job.logs()
job.stop()
try:
    p2pnode.Node({speech.link!r}).rent(duration="2h")
except p2pnode.Refused as refusal:
    assert "left" in str(refusal), refusal
else:
    raise AssertionError("speech has exceeded its budget")
lease = node.rent("h100", duration="10m")
assert lease.run(["echo", "a b"]).stdout == b"a b\\n"
lease.extend(datetime.timedelta(minutes=5))
print(lease.id[:8])
"""
    return vision.run(sys.executable, "-c", script)


def server_stays_private():
    def refusal(*words):
        return vision(*words, succeeds=False)

    dry_run = ["launch", "--dry-run"]
    assert "has no value" in refusal(*dry_run, "--env", "SERVER_SECRET", "--", "true")
    assert "no such file" in refusal(*dry_run, "--env-file", f"{data}/config.yaml", "--", "true")
    assert "forwards no ports" in refusal(*dry_run, "--serve", "8000", "--", "true")
    assert "--data names" in refusal("leases", "--data", data)
    for words in (["backup", "copy.tar"], ["verify", "/etc/passwd"], ["job", vision.job["id"], "run"], ["run"]):
        assert "only on the node's own computer" in refusal(*words)
    (vision.project / "large.bin").write_bytes(bytes(45_000_000))
    assert "most of it in 'large.bin' (45 MB)" in refusal(*dry_run, "--", "true")
    (vision.project / "large.bin").write_bytes(bytes(22_000_000))
    vision(*dry_run, "--", "true")
    assert "write large.bin instead" in refusal(*dry_run, "--", "cat", ".\\large.bin")
    (vision.project / "large.bin").unlink()
    wait_for("the uploads are removed", lambda: not list(Path(data, "team/vision/commands").iterdir()))
    vision("job", vision.job["id"], "discard")
    assert "no outputs" in refusal("job", vision.job["id"], "results")

    start = {"json": {"words": ["classes"]}, "headers": {"Idempotency-Key": "once"}}
    command = vision.ask("POST", "commands", **start).json()["id"]
    assert vision.ask("POST", "commands", **start).json()["id"] == command
    assert speech.ask("POST", f"commands/{command}", json={"number": 0}).status_code == 404
    first, again = (vision.ask("POST", f"commands/{command}", json={"number": 0}).json() for _ in range(2))
    assert first == again and first["output"]


def limits():
    starts = [speech.ask("POST", "commands", json={"words": ["classes"]}) for _ in range(17)]
    assert [start.status_code for start in starts] == [200] * 16 + [429]
    assert "vision" in vision("token")
    for start in starts[:16]:
        speech.ask("DELETE", f"commands/{start.json()['id']}")

    with contextlib.ExitStack() as stack:
        clients = [stack.enter_context(plain_client()) for _ in range(101)]
        assert [speech.ask("GET", "tokens", client).status_code for client in clients][-1] == 429
        assert vision.ask("GET", "tokens").status_code == 200


def owner_stays_in_control(lease):
    assert "left" in owner("rent", "--yes", "--for", "2h", token=speech.secret, succeeds=False)
    assert "cannot use backup" in owner("backup", "copy.tar", token=speech.secret, succeeds=False)
    owner("connect", lease, token=speech.secret, succeeds=False)
    assert vision.job["id"] not in owner("jobs", token=speech.secret)
    assert json.loads(owner("token", "budget", "speech", "20/week", "--json"))["left_micros"] > 19_000_000
    # On a fast machine, its earlier leases have ended as they began, and cost nothing.
    speech("rent", "h100", "--for", "10m", "--yes", "--detach", "--later")

    shell = vision.start("ssh", lease, "echo open; cat")
    read_until(shell, "open")
    assert f"p2pnode end {lease[:4]}" in owner("token", "revoke", "vision")
    assert shell.wait(60) == 255
    assert "revoked" in vision("leases", succeeds=False)

    purchases = list(csv.DictReader(owner("export", "--tokens").splitlines()))
    assert {row["token"] for row in purchases} == {"vision", "speech"}
    assert all(token["month_micros"] > 0 for token in json.loads(owner("token", "list", "--json")))
    assert "p2pt_" not in (scratch / "nginx.log").read_text()


tools = scratch / "tools"
tools.mkdir()
for tool in ("ssh", "scp", "ssh-keygen"):
    (tools / tool).symlink_to(shutil.which(tool))
wait_for("the node listens", Path(data, "api.cookie").exists)
wait_for("a machine is on offer", lambda: "h100" in owner("book"))
proxy = Nginx(data, scratch)
try:
    members = vision, speech = Member("vision", "20/day"), Member("speech", "1/day")
    rent_and_copy()
    launch_and_return()
    outputs_beyond_the_limit()
    local_library()
    own_template()
    rented = library()
    server_stays_private()
    limits()
    owner_stays_in_control(rented)
finally:
    proxy.stop()
