"""Every output arrives from a job's folder on the node, whatever its name and the member's system.

usage: result_names.py LINK JOB RESULTS SCRATCH
"""

import contextlib
import io
import os
import re
import shutil
import sys
from pathlib import Path

import odd_names
from p2pnode import IncompleteResults
from p2pnode.connection import Connection
from p2pnode.login import Login
from p2pnode.names import FileSystem
from p2pnode.results import download_results

link, job, results, scratch = sys.argv[1:]
connection = Connection(Login.from_link(link))
os.chdir(scratch)
folder = Path.cwd() / "p2pnode-results" / job


def download(system):
    with contextlib.redirect_stderr(io.StringIO()):
        return download_results(connection, job, system)


def empty(*paths):
    for path in paths:
        shutil.rmtree(path, ignore_errors=True)
        os.makedirs(path)


for seed in range(5):
    empty(results)
    contents = odd_names.fill(results, seed, 60)
    for system in (FileSystem(False, False), FileSystem(False, True), FileSystem(True, True)):
        empty(folder)
        paths = download(system)
        assert sorted(path.read_bytes() for path in paths) == sorted(contents), (seed, system)
        assert {path for path in folder.rglob("*") if path.is_file()} == set(paths), (seed, system)
        names = [str(path.relative_to(folder)) for path in folder.rglob("*")]
        if system.ignores_case:
            assert len({name.lower() for name in names}) == len(names), (seed, system)
        if system.is_windows:
            assert not [
                name
                for name in names
                if re.search(r'(?i)[<>:"\\|?*\0-\x1f]|[ .]\Z|(^|/)nul(\.|\Z)', name)
            ], seed

empty(results, folder)
for name in ("a b", "a+b", "blocked", "z"):
    Path(results, name).write_text(name)
# A query may have a plus sign for a space.
for query, content in {"a+b": b"a b", "a%2Bb": b"a+b", "a%20b": b"a b"}.items():
    assert connection.send("GET", f"jobs/{job}/result?name={query}") == content, query
(folder / "blocked").symlink_to("..")
try:
    download(None)
except IncompleteResults as error:
    assert "'blocked'" in str(error) and [path.name for path in error.paths] == ["a b", "a+b", "z"], error
else:
    raise AssertionError("a file was written through a link")
