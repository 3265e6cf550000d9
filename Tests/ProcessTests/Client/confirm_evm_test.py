"""Tests of Packaging/p2pnode-confirm-evm against a mock RPC server."""

import json
import subprocess
import sys
import tempfile
import threading
import unittest
from pathlib import Path

from mock_chain import CHAIN_ID, MockChain

PROGRAM = Path(__file__).resolve().parents[3] / "Packaging/p2pnode-confirm-evm"
ALICE = "a" * 64
MALLORY = "b" * 64
ESCROW = 0x4020074E9DF2CE1DEE5A9C1B5C3F541D02A10003
NOW = 1_800_000_000
DAY = 86_400


def payment(name, amount, payer=ALICE, credited="0", credited_before=NOW):
    return {
        "id": name,
        "payer": payer,
        "amount": amount,
        "way": "token",
        "address": "0x" + "1" * 40,
        "contract": "0x" + "2" * 40,
        "chain": CHAIN_ID,
        "decimals": 6,
        "time_ms": NOW * 1000,
        "earlier": 0,
        "credited": credited,
        "credited_before_ms": credited_before * 1000,
    }


class ProgramTest(unittest.TestCase):
    def setUp(self):
        self.directory = self.enterContext(tempfile.TemporaryDirectory())
        self.chain = self.enterContext(MockChain())
        threading.Thread(target=self.chain.serve_forever, args=[0.01]).start()
        self.addCleanup(self.chain.shutdown)

    def send(self, units, sender=1, timestamp=NOW):
        self.chain.send(units, sender, timestamp)

    def launch(self, payments, options=()):
        command = [sys.executable, PROGRAM, "--rpc", self.chain.url, "--from-block", "0", "--confirmations", "1"]
        return subprocess.run(
            [*command, *options], input=json.dumps(payments), cwd=self.directory, capture_output=True, text=True
        )

    def confirmed(self, *payments, options=()):
        """The ids that the program confirms. Its notes are left in `self.notes`."""
        result = self.launch(payments, options)
        self.assertEqual(result.returncode, 0, result.stderr)
        lines = result.stdout.splitlines()
        self.notes = dict(line.split(" note ", 1) for line in lines if " " in line)
        return [line for line in lines if " " not in line]


class ServerTest(ProgramTest):
    def test_a_transfer_that_a_lagging_server_hid_is_found_in_the_next_run(self):
        self.send(20_000_001)
        self.chain.lags = True
        self.assertEqual(self.confirmed(payment("p", "20.000001")), [])
        self.chain.lags = False
        self.assertEqual(self.confirmed(payment("p", "20.000001")), ["p"])

    def test_a_hidden_transfer_is_found_however_far_back_it_is_with_few_requests_per_run(self):
        self.send(20_000_001)
        self.chain.mine(58)
        self.chain.lags = True
        self.confirmed(payment("p", "20.000001"), options=["--step", "10"])
        self.chain.lags = False
        self.chain.log_requests = 0
        runs = [self.confirmed(payment("p", "20.000001"), options=["--step", "10"]) for _ in range(3)]
        self.assertEqual(runs[-1], ["p"])
        self.assertLessEqual(self.chain.log_requests, 9)

    def test_a_transfer_that_is_read_twice_counts_once(self):
        self.send(20_000_001)
        for _ in range(2):
            self.assertEqual(self.confirmed(payment("p", "20.000001"), payment("q", "20.000001")), ["p"])

    def test_a_transfer_waits_for_its_confirmations(self):
        self.send(20_000_001)
        self.assertEqual(self.confirmed(payment("p", "20.000001"), options=["--confirmations", "3"]), [])
        self.chain.mine(2)
        self.assertEqual(self.confirmed(payment("p", "20.000001"), options=["--confirmations", "3"]), ["p"])

    def test_a_range_limit_shortens_the_requests(self):
        self.chain.range_limit = 10
        for number, status in enumerate([200, 400, 413], start=1):
            self.chain.refusal_status = status
            self.chain.mine(100)
            self.send(20_000_000 + number)
            self.assertEqual(self.confirmed(payment("p", f"20.00000{number}")), ["p"])

    def test_a_failure_shows_the_reason_of_the_server_on_one_line(self):
        self.chain.range_limit = 0
        for status in 200, 400, 413, 429:
            self.chain.refusal_status = status
            result = self.launch([payment("p", "20.000001")])
            self.assertEqual(result.returncode, 1)
            self.assertRegex(result.stderr, r"\A[^\n]*eth_getLogs was refused.*: your plan allows 0 blocks\n\Z")

    def test_a_rate_limit_is_not_answered_with_more_requests(self):
        self.chain.mine(100)
        self.chain.range_limit = 0
        self.chain.refusal_status = 429
        self.assertIn("HTTP 429", self.launch([payment("p", "20.000001")]).stderr)
        self.assertEqual(self.chain.log_requests, 1)

    def test_a_damaged_cache_is_rebuilt(self):
        self.send(20_000_001)
        self.confirmed(payment("p", "20.000001"))
        (cache,) = Path(self.directory).iterdir()
        cache.write_text('[5, 0, 1, [["x"]]]')
        self.assertEqual(self.confirmed(payment("p", "20.000001")), ["p"])

    def test_another_chain_is_refused(self):
        self.assertIn("serves chain 1337", self.launch([payment("p", "20.000001") | {"chain": 1}]).stderr)


class MatchingTest(ProgramTest):
    def test_a_transfer_that_was_credited_under_other_amounts_is_not_credited_again(self):
        self.send(50_000_001)
        for credited in "50.000001", "50.00", "49.00", "0.01":
            self.assertEqual(self.confirmed(payment("p", "50.000001", credited=credited)), [])
            self.assertIn("may already have used it", self.notes["p"])

    def test_money_that_came_another_way_does_not_block_a_later_transfer(self):
        self.send(50_000_001)
        self.assertEqual(self.confirmed(payment("p", "50.000001", credited="50.00", credited_before=NOW - DAY)), ["p"])

    def test_an_overpayment_is_matched_and_reported_and_its_rest_counts_once(self):
        self.send(25_000_001)
        self.assertEqual(self.confirmed(payment("p", "20.000001")), ["p"])
        self.assertIn("5.00 more arrived", self.notes["p"])
        rest = [payment(name, "4.990001", credited="20.000001") for name in "qr"]
        self.assertEqual(self.confirmed(*rest), ["q"])

    def test_a_payment_that_was_never_sent_does_not_take_the_transfer_of_another(self):
        self.send(50_000_001)
        self.assertEqual(self.confirmed(payment("unsent", "20.000001"), payment("sent", "50.000001")), ["sent"])

    def test_an_underpayment_is_reported_until_the_rest_arrives(self):
        self.send(15_000_001)
        self.assertEqual(self.confirmed(payment("p", "20.000001")), [])
        self.assertEqual(self.notes["p"], "Only 15.000001 of 20.000001 has arrived.")
        self.send(5_000_001)
        self.assertEqual(self.confirmed(payment("p", "20.000001")), ["p"])

    def test_a_stranger_cannot_claim_the_transfer_of_another_account(self):
        self.send(25_000_001)
        self.assertEqual(self.confirmed(payment("m", "20.000002", MALLORY)), [])
        self.assertEqual(self.notes, {})

    def test_a_stranger_that_got_an_old_account_number_after_a_restore_cannot_claim_its_transfers(self):
        self.send(25_000_001, timestamp=NOW - DAY)
        self.send(3_000_001)
        claims = [payment("old", "25.000001", MALLORY), payment("new", "3.000001", MALLORY)]
        self.assertEqual(self.confirmed(*[claim | {"restored_ms": (NOW - 60) * 1000} for claim in claims]), ["new"])

    def test_a_rounded_amount_is_reported_and_credited_to_nobody(self):
        self.send(20_000_000, sender=7)
        self.send(90_000_000, sender=8)
        self.assertEqual(self.confirmed(payment("p", "20.000001"), payment("m", "20.000002", MALLORY)), [])
        for name in "pm":
            self.assertIn(f"20.00 arrived from 0x{7:040x} in transaction 0x{1:064x}", self.notes[name])

    def test_an_old_rounded_transfer_is_not_suggested(self):
        self.send(20_000_000, timestamp=NOW - 30 * DAY)
        self.assertEqual(self.confirmed(payment("p", "20.000001")), [])
        self.assertEqual(self.notes, {})

    def test_a_rounded_amount_from_a_listed_sender_is_credited_to_its_node_once(self):
        self.send(20_000_000, sender=7)
        options = ["--sender", f"0x{7:040x}={ALICE}"]
        claims = [payment("m", "20.000002", MALLORY), payment("p", "20.000001"), payment("q", "0.000001")]
        self.assertEqual(self.confirmed(*claims, options=options), ["p"])
        self.assertNotIn("m", self.notes)
        self.assertEqual(self.confirmed(payment("r", "20.000001", credited="20.000001"), options=options), [])

    def test_a_payout_from_the_escrow_is_neither_credited_nor_suggested(self):
        self.send(20_000_001, sender=ESCROW)
        self.send(20_000_000, sender=ESCROW)
        for options in [], ["--sender", f"0x{ESCROW:040x}={ALICE}"]:
            self.assertEqual(self.confirmed(payment("p", "20.000001"), options=options), [])
            self.assertEqual(self.notes, {})
        self.send(20_000_001)
        self.assertEqual(self.confirmed(payment("p", "20.000001"), payment("q", "20.000001")), ["p"])

    def test_the_input_of_an_older_node_is_refused(self):
        self.send(20_000_001)
        item = {key: value for key, value in payment("p", "20.000001").items() if not key.startswith("credited")}
        self.assertIn("the node is older than this program", self.launch([item]).stderr)


if __name__ == "__main__":
    unittest.main(testRunner=unittest.TextTestRunner(stream=sys.stdout))
