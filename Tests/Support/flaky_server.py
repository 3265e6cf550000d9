"""Serves one file in the ways that downloads go wrong. It prints its port, and ends with its standard input.

The path chooses the way, and /requests lists the ranges that were asked for.
"""

import sys
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

CONTENT = b"0123456789" * 10_000
PIECE = 40_000
requests = []


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        way = self.path.split("/")[1]
        if way == "requests":
            return self.answer(200, " ".join(requests).encode())
        start = int(self.headers.get("Range", "bytes=0-")[6:-1])
        is_first = not requests
        requests.append(f"{way}:{start}")
        if way == "missing":
            return self.answer(404, b"not found")
        if way == "busy" and is_first:
            return self.answer(503, b"try later")

        is_other = way == "corrupt" or (way == "changing" and is_first)
        content = CONTENT[::-1] if is_other else CONTENT
        tag = f'"{content[0]}"'
        if way == "without-ranges" or self.headers.get("If-Range", tag) != tag:
            start = 0
        is_cut = way == "breaking" or (way in ("changing", "without-ranges") and is_first)
        headers = {"ETag": tag, "Content-Range": f"bytes {start}-{len(content) - 1}/{len(content)}"}
        if not start:
            del headers["Content-Range"]
        return self.answer(206 if start else 200, content[start:], headers, PIECE if is_cut else None)

    def answer(self, status, body, headers=None, limit=None):
        self.send_response(status)
        for name, value in {"Content-Length": len(body), **(headers or {})}.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(body[:limit])

    def log_message(self, *_):
        pass


server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
server.handle_error = lambda *_: None
threading.Thread(target=server.serve_forever, daemon=True).start()
print(server.server_port, flush=True)
sys.stdin.read()
