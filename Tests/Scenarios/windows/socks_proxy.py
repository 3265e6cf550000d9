"""A SOCKS5 proxy on loopback that leads every connection to loopback, and counts them."""

import select
import socket
import socketserver
import threading

ADDRESS_LENGTHS = {1: 4, 4: 16}


class Handler(socketserver.BaseRequestHandler):
    def read(self, count):
        return self.request.recv(count, socket.MSG_WAITALL)

    def handle(self):
        self.read(self.read(2)[1])
        self.request.sendall(b"\x05\x00")
        kind = self.read(4)[3]
        self.read(ADDRESS_LENGTHS.get(kind) or self.read(1)[0])
        port = int.from_bytes(self.read(2), "big")
        with socket.create_connection(("127.0.0.1", port)) as target:
            self.server.connections += 1
            self.request.sendall(b"\x05\x00\x00\x01" + bytes(6))
            other = {self.request: target, target: self.request}
            while True:
                [source, *_] = select.select(list(other), [], [])[0]
                if not (data := source.recv(65536)):
                    return
                other[source].sendall(data)


class SocksProxy(socketserver.ThreadingTCPServer):
    daemon_threads = True

    def __init__(self):
        super().__init__(("127.0.0.1", 0), Handler)
        self.address = f"127.0.0.1:{self.server_address[1]}"
        self.connections = 0
        threading.Thread(target=self.serve_forever, daemon=True).start()
