"""The parts of the Python package that need no node."""

import contextlib
import io
import os
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from p2pnode import Refused, project, ssh
from p2pnode.commands import RemoteCommand
from p2pnode.login import Login
from p2pnode.results import Result

TOKEN = "p2pt_" + "0" * 64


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
        self.write({".skyignore": "sub\n.*\n"})
        self.assertEqual(self.sent(), ["a.log", "a.py", "data/x"])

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

    def test_names_of_results(self):
        def is_safe(name, is_windows):
            return Result(name, 0, 0).path_in(Path.cwd(), is_windows) is not None

        Path("link").symlink_to("..")
        for name in ("../x", "/etc/x", "a/../../x", "link/x", ""):
            self.assertFalse(is_safe(name, False), name)
        for name in ("..\\x", "C:x", "outputs/NUL.txt", "x. "):
            self.assertEqual((is_safe(name, False), is_safe(name, True)), (True, False), name)
        self.assertTrue(is_safe("outputs/console.log", True))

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

    def test_the_version_needs_no_login(self):
        line = [sys.executable, "-m", "p2pnode", "--version"]
        self.assertIn(b"(client for", subprocess.check_output(line, env=os.environ | {"PATH": str(self.home)}))

    def test_the_program_is_not_hidden(self):
        shutil.copy(shutil.which("echo"), self.home / "p2pnode")
        line = [sys.executable, "-m", "p2pnode", "mcp"]
        self.assertEqual(subprocess.check_output(line, env=os.environ | {"PATH": str(self.home)}), b"mcp\n")


unittest.main()
