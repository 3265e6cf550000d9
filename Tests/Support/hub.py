"""A stand-in for Hugging Face, Civitai, GitHub and Ollama's registry, and for servers that go wrong.

usage: hub.py FOLDER [PORT]

It writes a certificate and a `curl` to FOLDER. That `curl` sends every https request here. With PORT, it continues
in the background. Otherwise it ends with its standard input. https://hub.test/requests lists what was asked for.

The habits are from https://huggingface.co/docs/hub/rate-limits and /models-gated, from
https://developer.civitai.com/site/reference/model-versions, and from GitHub's documentation of releases and of Git LFS.
"""

import json
import os
import shutil
import ssl
import subprocess
import sys
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from urllib.parse import quote

PIECE = 40_000
PAGE = b"\n<!DOCTYPE html><html><body>Please log in</body></html>"
POINTER = b"version https://git-lfs.github.com/spec/v1\noid sha256:aca9\nsize 100000\n"
requests = []


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        host = self.headers["Host"]
        self.parts = self.path.split("?")[0].split("/")[1:]
        if self.path == "/requests":
            return self.answer(200, " ".join(requests).encode())
        self.start = int(self.headers.get("Range", "bytes=0-")[6:-1])
        self.token = self.headers.get("Authorization", "").removeprefix("Bearer ")
        self.earlier = len(requests)
        requests.append(f"{self.parts[0] if host == 'hub.test' else host}:{self.token or self.start}")
        sites = {
            "huggingface.co": self.hugging_face,
            "civitai.com": self.civitai,
            "github.com": self.github,
            "raw.githubusercontent.com": lambda: self.answer(200, POINTER),
            "registry.ollama.ai": self.registry,
            "store.test": self.store,
        }
        return sites.get(host, self.faulty)()

    do_HEAD = do_GET

    def hugging_face(self):
        """Large files are on another host. A repository that does not exist looks like a private one."""
        _, repository, kind, *_ = self.parts
        if repository == "limited" and not self.earlier:
            return self.answer(429, b"", {"RateLimit": '"resolvers";r=0;t=1'})
        if repository == "exhausted":
            return self.answer(429, b"", {"RateLimit": '"resolvers";r=0;t=86400'})
        if repository == "gated" and self.token != "hf_good":
            return self.answer(403 if self.token else 401, b"restricted", {"X-Error-Code": "GatedRepo"})
        if kind != "resolve":
            return self.answer(200, POINTER if kind == "raw" else PAGE, {"Content-Type": "text/html"})
        return self.redirect(302, self.parts[-1])

    def civitai(self):
        """Version 2 needs a login. Only the object store tells a file's name."""
        if self.parts[:3] == ["api", "v1", "models"]:
            versions = [{"downloadUrl": f"https://civitai.com/api/download/models/{number}"} for number in (3, 1)]
            return self.answer(200, json.dumps({"description": "see models/9", "modelVersions": versions}).encode())
        if self.parts[0] != "api":
            return self.answer(200, PAGE, {"Content-Type": "text/html; charset=utf-8"})
        if self.parts[-1] == "2" and self.token != "civitai_good":
            return self.answer(307, b"", {"Location": "/login?reason=download-auth"})
        names = {"4": quote("墨心 [v1].safetensors"), "5": "../../.bashrc"}
        return self.redirect(307, names.get(self.parts[-1], f"style_v{self.parts[-1]}.safetensors"))

    def github(self):
        if self.parts[2] == "blob":
            return self.answer(200, PAGE, {"Content-Type": "text/html"})
        return self.redirect(302, self.parts[-1])

    def registry(self):
        return self.redirect(307, "data") if self.parts[2] == "public" else self.answer(404, b"")

    def redirect(self, status, name):
        self.answer(status, b"", {"Location": f"https://store.test/signed?name={name.encode().hex()}"})

    def store(self):
        """Like S3, it refuses a second way of logging in."""
        if self.token:
            return self.answer(400, b"only one auth mechanism allowed")
        name = bytes.fromhex(self.path.split("=")[1]).decode()
        return self.send_file(CONTENT, {"Content-Disposition": f'attachment; filename="{name}"', "ETag": '"0"'})

    def faulty(self):
        """The path chooses the fault. Like S3, none of them heeds If-Range."""
        way = self.parts[0]
        if way == "missing":
            return self.answer(404, b"not found")
        if way == "mislabelled":
            return self.answer(200, PAGE, {"Content-Type": "application/octet-stream"})
        if (way, self.earlier) in [("busy", 0), ("changing-while-busy", 1)]:
            return self.answer(503, b"try later")
        is_changing = way.startswith("changing") and not self.earlier
        content = CONTENT[::-1] if way == "corrupt" or is_changing else CONTENT
        if way == "without-ranges":
            self.start = 0
        is_cut = way == "breaking" or is_changing or (way == "without-ranges" and not self.earlier)
        headers = {} if way == "changing-without-tags" else {"ETag": f'"{content[0]}"'}
        return self.send_file(content, headers, PIECE if is_cut else None)

    def send_file(self, content, headers, limit=None):
        if self.start:
            headers["Content-Range"] = f"bytes {self.start}-{len(content) - 1}/{len(content)}"
        self.answer(206 if self.start else 200, content[self.start :], headers, limit)

    def answer(self, status, body, headers=None, limit=None):
        self.send_response(status)
        for name, value in {"Content-Length": len(body), **(headers or {})}.items():
            self.send_header(name, value)
        self.end_headers()
        if self.command == "GET":
            self.wfile.write(body[:limit])

    def log_message(self, *_):
        pass


folder = Path(sys.argv[1])
certificate = folder / "hub.pem"
if not certificate.exists():
    key = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout", certificate]
    command = ["openssl", "req", "-x509", "-subj", "/CN=hub.test", *key, "-out", certificate]
    subprocess.run(command, check=True, capture_output=True)
server = ThreadingHTTPServer(("127.0.0.1", int(sys.argv[2]) if len(sys.argv) > 2 else 0), Handler)
tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
tls.load_cert_chain(certificate)
server.socket = tls.wrap_socket(server.socket, server_side=True)
server.handle_error = lambda *_: None
CONTENT = b"0123456789" * (int(os.environ.get("HUB_BYTES", "100000")) // 10)
curl = shutil.which("curl", path="/usr/bin:/bin")
(folder / "curl").write_text(f'#!/bin/sh\nexec {curl} "$@" -k --connect-to :443:127.0.0.1:{server.server_port}\n')
(folder / "curl").chmod(0o755)
if len(sys.argv) == 2:
    threading.Thread(target=server.serve_forever, daemon=True).start()
    print(server.server_port, flush=True)
    sys.stdin.read()
elif os.fork() == 0:
    server.serve_forever()
