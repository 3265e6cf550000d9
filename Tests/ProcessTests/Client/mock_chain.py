"""A JSON-RPC server on loopback that serves a list of token transfers, one per block, and can misbehave.

Run as a program, it prints its URL and serves until it is ended. The method `send` then adds a transfer.
"""

import http.server
import json
import time

CHAIN_ID = 1337


class MockChain(http.server.HTTPServer):
    def __init__(self):
        super().__init__(("127.0.0.1", 0), Handler)
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.blocks = [{"timestamp": 0, "logs": []}]
        # While it lags, it reports the true height but finds no logs.
        self.lags = False
        self.range_limit = None
        self.refusal_status = 200
        self.log_requests = 0

    def mine(self, count):
        self.blocks += [{"timestamp": int(time.time()), "logs": []}] * count

    def send(self, units, sender=1, timestamp=None):
        number = len(self.blocks)
        log = {
            "blockNumber": hex(number),
            "transactionHash": f"0x{number:064x}",
            "logIndex": "0x0",
            "topics": ["0x0", f"0x{sender:064x}", "0x0"],
            "data": f"0x{units:064x}",
        }
        self.blocks.append({"timestamp": timestamp or int(time.time()), "logs": [log]})

    def answer(self, method, parameters):
        """The HTTP status and the body for a request."""
        match method:
            case "eth_chainId":
                return 200, {"result": hex(CHAIN_ID)}
            case "eth_blockNumber":
                return 200, {"result": hex(len(self.blocks) - 1)}
            case "eth_getBlockByNumber":
                return 200, {"result": {"timestamp": hex(self.blocks[int(parameters[0], 16)]["timestamp"])}}
            case "eth_getLogs":
                return self.logs(int(parameters[0]["fromBlock"], 16), int(parameters[0]["toBlock"], 16))
            case "send":
                return 200, {"result": self.send(*parameters)}
        return 200, {"error": {"code": -32601, "message": "no such method"}}

    def logs(self, first, last):
        self.log_requests += 1
        if self.range_limit is not None and last - first >= self.range_limit:
            message = f"your plan allows\n{self.range_limit} blocks"
            return self.refusal_status, {"error": {"code": -32005, "message": message}}
        blocks = [] if self.lags else self.blocks[first : last + 1]
        return 200, {"result": [log for block in blocks for log in block["logs"]]}


class Handler(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        request = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        status, body = self.server.answer(request["method"], request["params"])
        self.send_response(status)
        self.end_headers()
        self.wfile.write(json.dumps(body).encode())

    def log_message(self, *arguments):
        pass


if __name__ == "__main__":
    chain = MockChain()
    print(chain.url, flush=True)
    chain.serve_forever()
