"""The parts of the Python package that need no node."""

import contextlib
import io
import json
import os
import shutil
import socket
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path
from unittest import mock

from p2pnode import Refused, project, proxies, secret_files, ssh
from p2pnode.commands import RemoteCommand
from p2pnode.front import Front
from p2pnode.local import LocalNode
from p2pnode.login import Login
from p2pnode.names import FileSystem, local_paths

TOKEN = "p2pt_" + "0" * 64
FIXTURES = Path(__file__).resolve().parents[2] / "Fixtures"


class PackageTests(unittest.TestCase):
    def setUp(self):
        self.home = Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        os.environ["HOME"] = str(self.home)
        (self.home / "repository" / "project").mkdir(parents=True)
        self.enterContext(contextlib.chdir(self.home / "repository" / "project"))

    def write(self, files):
        for name, text in files.items():
            Path(name).parent.mkdir(parents=True, exist_ok=True)
            Path(name).write_text(text)

    def sent(self, typed="."):
        source = project.resolve_source(typed)
        with contextlib.redirect_stderr(io.StringIO()):
            return [str(path.relative_to(source)) for path in project.entries(source) if path.is_file()]

    def test_ignore_files(self):
        self.write(
            {"../.git/HEAD": "", "../.gitignore": "\ufeff.env\r\n*.log\r\ndata/\r\n", "sub/.gitignore": "!keep.log"}
        )
        self.write(dict.fromkeys([".env", "a.py", "a.log", "sub/keep.log", "data/x", "p2pnode-results/x"], ""))
        self.assertEqual(self.sent(), ["a.py", "sub/.gitignore", "sub/keep.log"])
        self.assertEqual(self.sent("data"), ["x"])
        self.write({".skyignore": "sub\n.*\n!a.log\n!.env\n"})
        self.assertEqual(self.sent(), ["a.log", "a.py"])

    def test_secrets_are_sent_only_by_name(self):
        examples = json.loads((FIXTURES / "secrets.json").read_text())
        self.write({example["name"]: example["content"] for example in examples})
        for example in examples:
            self.assertEqual(secret_files.is_secret(Path(example["name"]), Path()), example["isSecret"], example)
        Path("link").symlink_to(".env")
        secrets = {"link", *(example["name"] for example in examples if example["isSecret"])}
        self.assertEqual(secrets.intersection(self.sent()), set())
        self.assertEqual(self.sent(".env"), ["."])

    def connect_through_front(self):
        """The client's and the server's end."""
        server, inner = socket.socketpair()
        client = socket.create_connection(("127.0.0.1", Front(0, lambda: inner).port))
        return self.enterContext(client), self.enterContext(server)

    def test_front_passes_requests_unchanged_or_not_at_all(self):
        first = b"POST / HTTP/1.1\r\nhost: localhost\r\ntransfer-encoding: chunked\r\n\r\n2\r\nhi\r\n0\r\n\r\n"
        for example in json.loads((FIXTURES / "front-requests.json").read_text()):
            for earlier in (b"", first):
                client, server = self.connect_through_front()
                if earlier:
                    client.sendall(earlier)
                    self.assertEqual(server.recv(len(earlier), socket.MSG_WAITALL), earlier)
                head = example["head"].encode()
                client.sendall(head)
                passed = server.recv(len(head), socket.MSG_WAITALL)
                self.assertEqual(passed, head if example["outcome"] == "passed" else b"", example)
                if not passed:
                    status = b"HTTP/1.1 20" if example["outcome"] == "reloaded" else b"HTTP/1.1 40"
                    self.assertEqual(client.recv(len(status)), status, example)

    def test_front_passes_other_protocols(self):
        client, server = self.connect_through_front()
        server.sendall(b"RFB")
        self.assertEqual(client.recv(9), b"RFB")
        client.sendall(b"PING")
        client.shutdown(socket.SHUT_WR)
        self.assertEqual(server.recv(9, socket.MSG_WAITALL), b"PING")
        server.sendall(b"PONG")
        self.assertEqual(client.recv(9), b"PONG")

    @unittest.skipUnless(os.geteuid() == 0, "only root can be another user")
    def test_front_refuses_other_users(self):
        script = f"cat < /dev/tcp/127.0.0.1/{Front(0, self.fail).port}"
        answer = subprocess.check_output(["setpriv", "--reuid", "65534", "bash", "-pc", script], cwd="/")
        self.assertIn(b"only the user who has opened it", answer)

    def test_nothing_outside_the_project_is_sent(self):
        self.write({"../secret": "", "a.py": ""})
        for name, target in {"out": "../secret", "up": "..", "in": "a.py"}.items():
            Path(name).symlink_to(target)
        self.assertEqual(self.sent(), ["a.py", "in"])
        for source in ("..", "out", "~", "/etc"):
            self.assertRaises(Refused, self.sent, source)
        os.chdir(self.home)
        self.assertRaises(Refused, self.sent)

    def test_the_node_gets_only_what_was_typed(self):
        self.write({"task.yaml": "run: ls", "other": ""})
        command = RemoteCommand(None, ["rent", "task.yaml", "--env", "HOME"], io.StringIO(), io.StringIO())
        self.assertEqual(command._answer("", {"kind": "file", "names": ["task.yaml"]}), "run: ls")
        self.assertEqual(command._answer("", {"kind": "variable", "names": ["HOME"]}), str(self.home))
        for kind, name in (("file", "other"), ("variable", "PATH"), ("upload", "."), ("line", "")):
            self.assertRaises(Refused, command._answer, "", {"kind": kind, "names": [name]})
        self.assertRaises(Refused, ssh.checked_host, "-oProxyCommand=true")

    def test_ignore_files_follow_the_case_setting_of_git(self):
        self.write({".gitignore": "secret/\n", "Secret/key": "", ".git/config": "[core]\n"})
        self.assertIn("Secret/key", self.sent())
        self.write({".git/config": "[core]\n\tignorecase = true\n"})
        self.assertEqual(self.sent(), [".gitignore"])

    def test_names_of_results(self):
        def local(name, is_windows):
            return "/".join(local_paths([name], FileSystem(is_windows, is_windows))[name])

        for name, safe in {b"../x": "___/x", b"/etc/x": "_/etc/x", b"caf\xe9": "caf%E9", b"a:b": "a:b"}.items():
            self.assertEqual(local(name, False), safe)
        for name, safe in {b"..\\x": ".._x", b"10:00/C:x": "10_00/C_x", b"NUL.txt": "_NUL.txt", b"x. ": "x._"}.items():
            self.assertEqual(local(name, True), safe)
        for name in (b"console.log", b"comp.csv", b"comm/a"):
            self.assertEqual(local(name, True), name.decode())

    def test_proxies(self):
        def chosen(address="https://gpus.example.org", **variables):
            with mock.patch.dict(os.environ, variables, clear=True):
                return proxies.proxy_for(Login(address, TOKEN))

        self.assertEqual(chosen(HTTPS_PROXY="proxy:3128", ALL_PROXY="socks5://other"), "http://proxy:3128")
        self.assertEqual(chosen(ALL_PROXY="socks5://proxy:1080"), "socks5://proxy:1080")
        self.assertIsNone(chosen(ALL_PROXY="socks4://proxy", NO_PROXY="example.org"))
        self.assertIsNone(chosen("http://localhost:8080", HTTP_PROXY="proxy"))
        self.assertRaisesRegex(Refused, "socks4://proxy is not", chosen, ALL_PROXY="socks4://ana:secret@proxy")

    def test_ordinary_mistakes_get_one_line(self):
        with socket.socket() as unused:
            unused.bind(("127.0.0.1", 0))
            nobody = f"127.0.0.1:{unused.getsockname()[1]}"
            mistakes = [
                ([b"caf\xe9"], {}, "not UTF-8"),
                ([], {"SSL_CERT_FILE": "missing.pem"}, "SSL_CERT_FILE names missing.pem"),
                ([], {"ALL_PROXY": f"socks5://{nobody}"}, "through the proxy socks5://"),
                ([], {"HTTPS_PROXY": "http://127.0.0.1:port"}, "through the proxy"),
            ]
            for words, variables, cause in mistakes:
                own = {name: os.environ[name] for name in ("HOME", "PYTHONPATH")}
                environment = own | variables | {"P2PNODE_LINK": f"https://{nobody}/#token={TOKEN}", "PATH": ""}
                done = subprocess.run(
                    [sys.executable, "-m", "p2pnode", "book", *words],
                    env=environment,
                    capture_output=True,
                )
                self.assertRegex(done.stderr.decode(), f"^error: .*{cause}.*\n$")

    def test_a_configuration_that_ssh_refuses_is_undone(self):
        self.write({"../../.ssh/config": "Host mine\n", "bin/ssh": '#!/bin/sh\n! grep Include ~/.ssh/config >&2\n'})
        Path("bin/ssh").chmod(0o755)
        with mock.patch.dict(os.environ, PATH=f"{Path.cwd()}/bin:{os.environ['PATH']}"):
            self.assertRaisesRegex(Refused, "undone", ssh.install_hosts, Login("https://example.org", TOKEN))
        self.assertEqual((self.home / ".ssh/config").read_text(), "Host mine\n")

    def test_a_token_is_not_sent_unencrypted(self):
        for address in ("https://example.org", "http://localhost:8080", "http://[::1]:8080"):
            self.assertNotIn(TOKEN, repr(Login.from_link(f"{address}/#token={TOKEN}")))
        for address in ("http://example.org", "http://localhost.example.org", "http://localhost@example.org"):
            self.assertRaises(Refused, Login.from_link, f"{address}/#token={TOKEN}")
            Login.from_link(f"{address}/#token={TOKEN}", allows_unencrypted=True)

    def test_logging_out_removes_the_hosts(self):
        configuration = ssh.install_hosts(Login("https://example.org", TOKEN))
        resolve = ["ssh", "-G", "-T", "-F", configuration, "lease-52c1"]
        self.assertIn(b"proxycommand", subprocess.check_output(resolve))
        subprocess.run([sys.executable, "-m", "p2pnode", "logout"], check=True)
        self.assertNotIn(b"proxycommand", subprocess.check_output(resolve))

    def test_a_released_login_is_read(self):
        released = Path(__file__).resolve().parents[2] / "Fixtures/d9244673/client"
        shutil.copytree(released, self.home / ".p2pnode-client")
        self.assertRegex(Login.find().link, r"^http://127\.0\.0\.1:8080/#token=p2pt_315d0b50")

    def test_an_empty_token_is_passed_on(self):
        program = self.home / "program"
        program.write_text('#!/bin/sh\necho "[\\"${P2PNODE_TOKEN-unset}\\"]"\n')
        program.chmod(0o755)
        self.assertEqual(LocalNode("", self.home, str(program)).run("status", []), [""])
        self.assertEqual(LocalNode(None, self.home, str(program)).run("status", []), ["unset"])

    def test_the_version_needs_no_login(self):
        line = [sys.executable, "-m", "p2pnode", "--version"]
        self.assertIn(b"(client for", subprocess.check_output(line, env=os.environ | {"PATH": str(self.home)}))

    def test_the_program_is_not_hidden(self):
        shutil.copy(shutil.which("echo"), self.home / "p2pnode")
        line = [sys.executable, "-m", "p2pnode", "mcp"]
        self.assertEqual(subprocess.check_output(line, env=os.environ | {"PATH": str(self.home)}), b"mcp\n")


unittest.main()
