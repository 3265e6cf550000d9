"""An EVM chain with one token behind a JSON-RPC address on loopback, and a wallet that pays links by EIP-681.

chain.py serve prints the settings of a node that takes the token. chain.py pay URL LINK pays; chain.py mine URL adds a block.
"""

import http.server
import json
import re
import sys
import urllib.request

TOKEN = """
event Transfer:
    sender: indexed(address)
    receiver: indexed(address)
    value: uint256

balanceOf: public(HashMap[address, uint256])

@deploy
def __init__():
    self.balanceOf[msg.sender] = 10 ** 15

@external
def transfer(receiver: address, amount: uint256) -> bool:
    self.balanceOf[msg.sender] -= amount
    self.balanceOf[receiver] += amount
    log Transfer(sender=msg.sender, receiver=receiver, value=amount)
    return True
"""


def serve():
    # They take seconds to load, and the wallet needs neither.
    import eth_tester
    import vyper

    chain = eth_tester.EthereumTester(eth_tester.PyEVMBackend())
    chain_id = chain.backend.chain.chain_id
    payer, payee = chain.get_accounts()[:2]

    def send(**fields):
        return chain.get_transaction_receipt(chain.send_transaction({"from": payer, "gas": 1_000_000, **fields}))

    def pay(link):
        token, to, amount = re.fullmatch(rf"ethereum:(\w+)@{chain_id}/transfer\?address=0x(\w+)&uint256=(\d+)", link).groups()
        assert send(to=token, data=f"0xa9059cbb{to:0>64}{int(amount):064x}")["status"] == 1

    def logs(query):
        found = chain.get_logs(int(query["fromBlock"], 16), int(query["toBlock"], 16), query["address"], query["topics"])
        return [
            {"blockNumber": hex(log["block_number"]), "transactionHash": log["transaction_hash"],
             "logIndex": hex(log["log_index"]), "topics": log["topics"], "data": log["data"]} for log in found]

    methods = {
        "eth_chainId": lambda: hex(chain_id),
        "eth_blockNumber": lambda: hex(chain.get_block_by_number("latest")["number"]),
        "eth_getBlockByNumber": lambda number, _: {"timestamp": hex(chain.get_block_by_number(int(number, 16))["timestamp"])},
        "eth_getLogs": logs,
        "pay": pay, "mine": chain.mine_block,
    }

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_POST(self):
            request = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
            answer = json.dumps({"result": methods[request["method"]](*request["params"])})
            self.send_response(200)
            self.end_headers()
            self.wfile.write(answer.encode())

    contract = send(data=vyper.compile_code(TOKEN)["bytecode"])["contract_address"]
    server = http.server.HTTPServer(("127.0.0.1", 0), Handler)
    print(f"http://127.0.0.1:{server.server_port}\n{{address: {payee}, contract: {contract}, chain: {chain_id}, rate: 1}}", flush=True)
    server.serve_forever()


if sys.argv[1] == "serve":
    serve()
else:
    urllib.request.urlopen(sys.argv[2], json.dumps({"method": sys.argv[1], "params": sys.argv[3:]}).encode()).read()
