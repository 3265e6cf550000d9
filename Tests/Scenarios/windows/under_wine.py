"""A member uses a team's node behind nginx from Windows' Python, under Wine.

under_wine.py P2PNODE INSTALLED_FOLDER
"""

import codecs
import json
import os
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from market import HIDDEN, REPOSITORY, Market, Node, Provider, wait_for
from nginx import Nginx
from socks_proxy import SocksProxy

SETTINGS_KEY = r"HKCU\Software\Microsoft\Windows\CurrentVersion\Internet Settings"
NOBODY = "127.0.0.1:9"


def wine(*words, status=0, **variables):
    """Returns both streams. A program that writes anything but UTF-8 fails here."""
    options = {"cwd": project, "env": environment | variables, "stdin": subprocess.DEVNULL, "timeout": 300}
    done = subprocess.run(["wine", *words], capture_output=True, check=False, **options)
    output, errors = (stream.decode().replace("\r\n", "\n") for stream in (done.stdout, done.stderr))
    assert done.returncode == status and "Traceback" not in errors, (words, done.returncode, output, errors)
    return output, errors


def p2pnode(*words, **options):
    return wine("p2pnode.exe", *words, **options)


def refusal(*words, **variables):
    return p2pnode(*words, status=1, **variables)[1]


def log_in():
    assert "not a link" in wine("cmd", "/c", "p2pnode login < NUL", status=1)[1]
    create = ["token", "create", "--data", lab.directory, "--name", "vision", "--spend", "20", "--link"]
    link = subprocess.check_output([market.program, *create], text=True).strip()
    p2pnode("login", link.replace("https://localhost/", f"https://localhost:{nginx.port}/"))
    assert "vision" in p2pnode("token")[0]
    assert "ssh is not installed" in refusal("rent", "--yes") and not lab.document("leases", "all")


def close_the_pipe():
    options = {"cwd": project, "env": environment, "stdin": subprocess.DEVNULL}
    with subprocess.Popen(
        ["wine", "p2pnode.exe", "classes"],
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        **options,
    ) as run:
        run.stdout.close()
        assert (run.stderr.read(), run.wait()) == (b"", 1)


def launch():
    (project / ".git").mkdir()
    (project / ".git/config").write_text("[core]\n\tignorecase = true\n")
    (project / ".gitignore").write_bytes(b"secret/\r\n")
    (project / "Secret").mkdir()
    (project / "Secret/key.txt").write_text("hunter2")
    (project / ".env").write_text("WORD=模型\n", encoding="utf-16")
    shutil.copy(REPOSITORY / "Tests/Support/odd_names.py", project)
    names = "odd_names.fill('outputs', 1, 80)"
    fill = f"import odd_names; print(*(name.hex() for name in {names}), file=open('outputs/all', 'w'))"
    script = f'#!/bin/bash\nset -eu\ntest ! -e Secret\necho "$WORD"\npython3 -c "{fill}"\n'
    (project / "run.sh").write_bytes(script.replace("\n", "\r\n").encode())

    assert "write run.sh instead" in refusal("launch", "--yes", "--", "bash", ".\\run.sh")
    assert not lab.document("leases", "all")
    output, errors = p2pnode("launch", "--yes", "--for", "5m", "--name", "模型", "--env-file", ".env", "--", "./run.sh")
    assert "模型" in output and "other names on this computer" in errors, (output, errors)
    [job] = json.loads(p2pnode("jobs", "--json")[0])
    assert "模型" in json.dumps(job, ensure_ascii=False), job
    outputs = project / "p2pnode-results" / job["id"] / "outputs"
    contents = [path.read_bytes().hex() for path in outputs.rglob("*") if path.is_file() and path != outputs / "all"]
    assert sorted(contents) == sorted((outputs / "all").read_text().split())
    p2pnode("job", job["id"], "stop")


def use_the_library():
    (project / "tools").mkdir()
    (project / "tools/count.py").write_text("open('outputs/loss curve.txt', 'w').write('42')")
    script = (
        "import p2pnode, pathlib;"
        "job = p2pnode.Node().launch(['python3', pathlib.Path('tools', 'count.py')], duration='5m');"
        "print(job.wait()['state'], *(path.read_text() for path in job.results())); job.stop()"
    )
    assert wine("python", "-c", script)[0] == "succeeded 42\n"


def set_system_proxy(server, exceptions=""):
    values = [("ProxyServer", "REG_SZ", server), ("ProxyOverride", "REG_SZ", exceptions)]
    for name, kind, value in [*values, ("ProxyEnable", "REG_DWORD", "1" if server else "0")]:
        wine("reg", "add", SETTINGS_KEY, "/v", name, "/t", kind, "/d", value, "/f")


def use_proxies():
    """Leaves the system's SOCKS proxy set."""
    set_system_proxy(NOBODY)
    assert f"through the proxy http://{NOBODY}" in refusal("token")
    set_system_proxy(NOBODY, "*.example.org;localhost")
    p2pnode("token")
    set_system_proxy("")
    assert "is not supported" in refusal("token", ALL_PROXY=f"socks4://{NOBODY}")
    p2pnode("token", ALL_PROXY=f"socks5://{socks.address}")
    before = socks.connections
    set_system_proxy(f"socks={socks.address}")
    p2pnode("token")
    assert socks.connections > before > 0


def copy_with_gits_ssh():
    """Linux's OpenSSH stands in for Git's, which also passes ProxyCommand to a shell. To it, C: is a folder."""
    (home / ".p2pnode-client/key").mkdir()
    subprocess.run(
        [
            "ssh-keygen",
            "-q",
            "-t",
            "ed25519",
            "-N",
            "",
            "-f",
            home / ".p2pnode-client/key/id_ed25519",
        ],
        check=True,
    )
    (home / ".ssh").mkdir()
    (home / ".ssh/config").write_bytes(codecs.BOM_UTF8 + b"Host work\r\n  User ana\r\n")
    p2pnode("ssh-config")
    configuration = (home / ".ssh/config").read_bytes()
    assert configuration.startswith(codecs.BOM_UTF8) and configuration.count(codecs.BOM_UTF8) == 1
    (project / "config").write_bytes(configuration.removeprefix(codecs.BOM_UTF8))
    (project / "C:/py").mkdir(parents=True)
    (project / "C:/users").symlink_to(drive / "users")
    (project / "C:/py/python.exe").write_text('#!/bin/sh\nexec wine python "$@"\n')
    (project / "C:/py/python.exe").chmod(0o755)

    host = "lease-" + p2pnode("rent", "h100", "--at-most", "1", "--yes", "--detach")[0].strip()
    (project / "sent").write_bytes(os.urandom(5_000_000))
    before = socks.connections
    for paths in (["sent", f"{host}:/workspace/"], [f"{host}:/workspace/sent", "returned"]):
        subprocess.run(["scp", "-F", "config", *paths], cwd=project, env=environment | {"HOME": str(home)}, check=True)
    assert (project / "returned").read_bytes() == (project / "sent").read_bytes() and socks.connections > before
    p2pnode("end", host.removeprefix("lease-"))


prefix = Path(sys.argv[2]).resolve() / "prefix"
drive = prefix / "drive_c"
home = drive / "users/root"
project = home / "My Project"
for leftover in (project, home / ".p2pnode-client", home / ".ssh"):
    shutil.rmtree(leftover, ignore_errors=True)
project.mkdir()
market = Market(Path(sys.argv[1]).resolve(), Path(tempfile.mkdtemp(prefix="p2pnode-windows-")))
environment = {
    "PATH": os.environ["PATH"],
    "LANG": "C.UTF-8",
    "WINEPREFIX": str(prefix),
    "WINEDEBUG": "-all",
    "WINEDLLOVERRIDES": "mscoree,mshtml=",
    "WINEPATH": r"C:\py;C:\py\Library\bin;C:\py\Scripts",
}
print(f"The logs are in {market.folder}.", flush=True)
lab = nginx = None
try:
    # Wine's services would otherwise start with each command, and hold its pipes open.
    quietly = {"env": environment, "stdout": subprocess.DEVNULL, "stderr": subprocess.DEVNULL, "check": True}
    subprocess.run(["wineserver", "--persistent"], **quietly)
    subprocess.run(["wineboot"], **quietly)
    set_system_proxy("")
    Provider(market, "provider", ["credit: {early_end: used}"])
    lab = Node(market, "lab", [HIDDEN, "http: 127.0.0.1:0", "http_names: [localhost:443]"])
    wait_for("a machine is on offer", lambda: lab.attempt("rent", "--dry-run").returncode == 0)
    nginx = Nginx(lab.directory, market.folder)
    environment["SSL_CERT_FILE"] = "Z:" + nginx.authority
    socks = SocksProxy()
    for step in (log_in, close_the_pipe, launch, use_the_library, use_proxies, copy_with_gits_ssh):
        step()
        print(f"passed: {step.__name__}", flush=True)
finally:
    subprocess.run(["wineserver", "--kill"], env=environment, check=False)
    if nginx:
        nginx.stop()
    if lab:
        lab.attempt("jobs", "stop", "--yes")
    market.close()
shutil.rmtree(market.folder)
