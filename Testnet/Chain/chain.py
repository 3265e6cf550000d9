"""A local EVM chain for the testnet, tests and benchmarks, with stand-ins for USDC and x402's channel contracts.

It serves JSON-RPC on the loopback address, prints one line of JSON when it is ready, and exits when its standard input
closes. It keeps nothing. scripts/setup --chain installs what it needs.
"""

import argparse
import json
import sys
import threading
import time

from blockchain import Blockchain
from contracts import TOKEN, genesis_code
from control_methods import ControlMethods
from eth_methods import EthMethods
from faults import Faults
from mempool import Mempool
from server import RPCServer
from wire import to_hex

PUBLIC_REQUESTS_PER_SECOND = 5


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--chain-id", type=int, default=31337, help="the chain's id (31337)")
    parser.add_argument("--block-seconds", type=float, default=1, help="the time between empty blocks; 0: none (1)")
    parser.add_argument("--host", default="127.0.0.1", help="the address to listen on (127.0.0.1)")
    parser.add_argument("--port", type=int, default=0, help="the port to listen on; 0: any free one (0)")
    parser.add_argument(
        "--private",
        action="store_true",
        help=f"answer eth_getLogs, and more than {PUBLIC_REQUESTS_PER_SECOND} requests a second",
    )
    options = parser.parse_args()
    for name, minimum, maximum in ("chain_id", 1, 2**63 - 1), ("block_seconds", 0, 86_400), ("port", 0, 65_535):
        value = getattr(options, name)
        if not minimum <= value <= maximum:
            parser.error(f"--{name.replace('_', '-')} is {value}; allowed: {minimum} to {maximum}")
    return options


def mine_periodically(chain: Blockchain, server: RPCServer, interval_seconds: float) -> None:
    while True:
        time.sleep(interval_seconds)
        with server.lock:
            chain.mine_empty()


def main() -> None:
    options = parse_options()
    chain = Blockchain(options.chain_id, genesis_code())
    faults = Faults()
    mempool = Mempool(chain, faults)
    methods = EthMethods(chain, mempool, faults).by_name() | ControlMethods(chain, mempool, faults).by_name()
    if not options.private:
        del methods["eth_getLogs"]
    requests_per_second = 0 if options.private else PUBLIC_REQUESTS_PER_SECOND
    try:
        server = RPCServer(options.host, options.port, methods, faults, requests_per_second)
    except OSError as error:
        sys.exit(f"chain.py: cannot listen on port {options.port}: {error.strerror}")

    threading.Thread(target=server.serve_forever, daemon=True).start()
    if options.block_seconds > 0:
        threading.Thread(target=mine_periodically, args=(chain, server, options.block_seconds), daemon=True).start()
    url = f"http://{options.host}:{server.server_port}"
    print(json.dumps({"url": url, "chain_id": chain.chain_id, "token": to_hex(TOKEN)}), flush=True)
    # The pipe closes however the parent ends, so the chain never outlives it.
    sys.stdin.buffer.read()


if __name__ == "__main__":
    main()
