import { accountDepositText, depositNotes, depositProblems, depositSummary } from "/js/lib/deposits.js";
import { quoteDetails } from "/js/ticket/quote.js";
import { equal, holds, test } from "./harness.js";

const deposit = { amount_micros: 5_000_000, gas_micros: 1234, notice_ms: 86_400_000 };
const needsDeposit = { provider: "ab".repeat(32), deposit };
const covered = { provider: "cd".repeat(32), deposit: { ...deposit, amount_micros: 0, gas_micros: 0 } };
const blocked = { provider: "ef".repeat(32), deposit: { ...covered.deposit, problem: "<b>No</b> gas." } };
const account = {
  node: needsDeposit.provider, currency: "USD", agreed: { net_micros: 0 }, claimed: { received_micros: 0 },
  sells: true, buys: true, leases_kept: 0, leases_broken: 0,
  credit: { limit_micros: 0, pause_after_ms: 60_000, end_after_ms: 60_000 },
};

test("a provider's deposit counts once, however many pieces it has", () => {
  const another = { provider: "12".repeat(32), deposit };
  equal(depositSummary([needsDeposit, needsDeposit, another, covered], "USD"),
    "Locks 10.00 USD with 2 providers, for about 0.0025 USD in gas.");
  equal(depositNotes([needsDeposit, needsDeposit], "USD"), [
    "Your wallet first locks 5.00 USD with abababab, for about 0.0013 USD in gas. This can take up to 20 seconds. "
      + "Withdrawing the unspent part takes at most 1 d.",
  ]);
});

test("a deposit with a problem is not mistaken for one that is large enough", () => {
  const problem = "Your wallet cannot make the deposit for efefefef: <b>No</b> gas.";
  equal(depositNotes([covered, blocked], "USD"), ["Your deposit with cdcdcdcd already covers this purchase."]);
  equal(depositProblems([covered, blocked]), [problem]);
  equal(depositSummary([covered, blocked], "USD"), problem);
});

test("a purchase without a deposit says nothing about one", () => {
  const pieces = [{ provider: needsDeposit.provider, account }];
  equal([depositSummary(pieces, "USD"), depositNotes(pieces, "USD"), depositProblems(pieces)], ["", [], []]);
});

test("a quote shows deposits and their problems as text", () => {
  const lease = { gpus: 1, start_ms: 0, end_ms: 1, price_micros: 1, total_micros: 1 };
  const pieces = [needsDeposit, blocked].map((piece) => ({ ...lease, ...piece }));
  const element = document.createElement("div");
  element.append(...quoteDetails({ available: "all", gpus: 2, currency: "USD", cheapest: { ...lease, pieces } }));
  holds(element.textContent.includes("first locks 5.00 USD"), element.textContent);
  holds(element.querySelector(".problem").textContent.endsWith("<b>No</b> gas."), element.textContent);
});

test("an account shows its deposit and vouchers", () => {
  const paid = { ...account, deposit_micros: 3_000_000, voucher_micros: 1_250_000 };
  equal(accountDepositText(paid), "3.00 unspent, 1.25 paid by vouchers");
  equal(accountDepositText(account), "");
});
