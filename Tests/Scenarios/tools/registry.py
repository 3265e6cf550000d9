"""Lets Ollama pull localhost:5443/library/smol, and notes each request in /workspace/registry.log."""

import hashlib
import json
import os
import re
import ssl
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

FOLDER = Path(__file__).parent
CONFIGURATION = {"model_format": "gguf", "model_family": "llama", "architecture": "amd64", "os": "linux"}
PROMPT = "{{ range .Messages }}<|im_start|>{{ .Role }}\n{{ .Content }}<|im_end|>\n{{ end }}<|im_start|>assistant\n"
contents = {}


def describe(kind, content):
    digest = "sha256:" + hashlib.sha256(content).hexdigest()
    contents[digest] = content
    return {"mediaType": f"application/vnd.{kind}", "digest": digest, "size": len(content)}


def make_manifest():
    layers = [
        describe("ollama.image.model", (FOLDER / "model.gguf").read_bytes()),
        describe("ollama.image.template", PROMPT.encode()),
        # The lease has one processor. Ollama's threads spin while they wait for each other, and use up its share.
        describe("ollama.image.params", json.dumps({"num_thread": 1}).encode()),
    ]
    configuration = describe("docker.container.image.v1+json", json.dumps(CONFIGURATION).encode())
    contents["latest"] = json.dumps({"schemaVersion": 2, "config": configuration, "layers": layers}).encode()


class Handler(BaseHTTPRequestHandler):
    def do_HEAD(self):
        if not contents:
            make_manifest()
        content = contents[self.path.rsplit("/", 1)[1]]
        part = re.fullmatch(r"bytes=(\d+)-(\d+)", self.headers.get("Range", ""))
        content = content[int(part[1]) : int(part[2]) + 1] if part else content
        self.send_response(206 if part else 200)
        self.send_header("Content-Length", len(content))
        # Ollama asks where a blob is before it fetches the parts.
        self.send_header("Location", f"https://localhost:5443{self.path}")
        self.end_headers()
        return content

    def do_GET(self):
        self.wfile.write(self.do_HEAD())

    def log_message(self, *_):
        with Path("/workspace/registry.log").open("a") as log:
            print(self.requestline, file=log)


server = ThreadingHTTPServer(("127.0.0.1", 5443), Handler)
tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
tls.load_cert_chain(FOLDER / "server.pem", FOLDER / "server.key")
server.socket = tls.wrap_socket(server.socket, server_side=True)
# Its caller continues once it listens.
if os.fork() == 0:
    server.serve_forever()
