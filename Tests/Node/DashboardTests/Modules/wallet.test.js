import {
  addressProblem, balanceFacts, gasText, providerSettings, renterLimits, returnText, transactionAmountText,
} from "/js/lib/wallet.js";
import { depositSummary } from "/js/lib/deposits.js";
import { lightningFacts } from "/js/lib/lightning.js";
import { claimList, transactionLink } from "/js/wallet/transactions.js";
import { equal, holds, test } from "./harness.js";

const chain = { name: "base", id: 8453, token_symbol: "USDC", gas_symbol: "ETH" };
const hash = `0x${"ab".repeat(32)}`;
const settings = {
  takes_deposits: false, notice_ms: 86_400_000, stranger_credit_micros: 0, min_deposit_micros: 1_000_000,
  max_per_provider_micros: 2_000_000, max_locked_micros: 3_000_000, max_gas_micros: 40_000,
  gas_per_day_micros: 500_000, idle_ms: 3_600_000,
};

test("a balance that has not been read is not shown as zero", () => {
  const wallet = { state: "connecting", chain, locked_micros: 0, former_addresses: [] };
  const unread = Object.fromEntries(balanceFacts(wallet, 0));
  equal([unread.Available, unread.Gas, unread["Chain last read"]], ["not known yet", "not known yet", "not yet"]);
  const empty = Object.fromEntries(balanceFacts({ ...wallet, balance_micros: 0 }, 0));
  equal(empty.Available, "0.00 USDC");
});

test("the gas balance says how many transactions it pays for", () => {
  equal(gasText({ chain, gas: "0.002" }), "0.002 ETH");
  equal(gasText({ chain, gas: "0.002", gas_transactions: 1200 }), "0.002 ETH, enough for about 1,200 transactions");
  equal(gasText({ chain, gas: "0", gas_transactions: 0 }), "0 ETH, not enough for a transaction");
});

test("a channel has a return time only while its notice matters", () => {
  equal(returnText({ state: "open" }, 0), "");
  equal(returnText({ state: "closed", returns_ms: 5 }, 9), "");
  equal(returnText({ state: "closing", returns_ms: 5 }, 9), "due now");
  holds(returnText({ state: "closing", returns_ms: 9 }, 5).startsWith("by "), "a future return has no time");
});

test("a transaction that moves no tokens has no amount", () => {
  equal([0, 1_250_001].map((amount) => transactionAmountText({ amount_micros: amount })), ["", "1.250001"]);
});

test("only an HTTPS link to a transaction can be opened, and it sends no referrer", () => {
  const anchor = transactionLink({ hash, link: "https://explorer.example/tx/1" });
  equal([anchor.href, anchor.rel, anchor.title], ["https://explorer.example/tx/1", "noreferrer", hash]);
  for (const link of [undefined, "", "http://explorer.example/", "data:text/html,x", "//explorer.example", "/v1/key"]) {
    equal(transactionLink({ hash, link }).tagName, "SPAN", `the element for ${link}`);
  }
});

test("a voucher line lists its claims as text and links", () => {
  equal(claimList({ kind: "voucher" }), null);
  const claim = { hash, state: "confirmed", amount_micros: 2_000_000, link: "https://explorer.example/tx/1" };
  const element = claimList({ claims: [claim, { ...claim, hash: "<img src=x>", link: undefined }] });
  equal([...element.children].map((item) => item.textContent),
    ["Collection of 2.00, confirmed: 0xabababab…abab", "Collection of 2.00, confirmed: <img src=x>"]);
  equal(element.querySelectorAll("a, img").length, 1, "the number of links and images");
});

test("a withdrawal needs a whole address that is not the wallet's own", () => {
  const own = `0x${"aB".repeat(20)}`;
  equal(addressProblem(`0x${"12".repeat(20)}`, own), "");
  holds(addressProblem(own.toLowerCase(), own).includes("own address"), "the wallet's own address is accepted");
  for (const address of ["", "0x12", "12".repeat(21), `0x${"1g".repeat(20)}`, `0x${"12".repeat(21)}`]) {
    holds(addressProblem(address, own).includes("40 hexadecimal digits"), `"${address}" is accepted`);
  }
});

test("each setting is shown with its name in config.yaml", () => {
  const rows = [...providerSettings(settings, "USD"), ...renterLimits(settings, "USD")];
  equal(rows.map(([, name, value]) => `${name}: ${value}`), [
    ": no, it needs a payout address", "wallet.payout: not set", "wallet.notice: 1 d", "credit.stranger: 0.00 USD",
    "wallet.min_deposit: 1.00 USD", "wallet.max_per_provider: 2.00 USD", "wallet.max_locked: 3.00 USD",
    "wallet.max_gas: 0.04 USD", "wallet.gas_per_day: 0.50 USD", "wallet.idle: 1 h",
  ]);
});

test("a Lightning wallet shows what it can do, and no balance that it has not reported", () => {
  const wallet = {
    state: "ready", can_receive: true, prepaid_micros: 0, ahead_ms: 600_000, spent_satoshis: 5, max_per_day_satoshis: 9,
  };
  const rows = Object.fromEntries(lightningFacts(wallet, "USD"));
  equal([rows.Available, rows.Status], [undefined, "Receives, and cannot pay or refund"]);
});

test("a Lightning prepayment is described as trust, not as a deposit", () => {
  const deposit = { amount_micros: 300_000, maximum_micros: 330_000, lightning: { ahead_ms: 600_000 } };
  const text = depositSummary([{ provider: "ab".repeat(32), deposit }], "USD");
  equal([text.includes("0.33 USD rests on trust"), text.includes("Locks")], [true, false]);
});
