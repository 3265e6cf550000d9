// Transactions on the chain: the wallet's latest ones, and the claims of an account's voucher line.

import { h } from "../core/dom.js";
import { now } from "../core/state.js";
import { formatMicros } from "../lib/money.js";
import { moment } from "../lib/time.js";
import { linkWithProtocol, shortHash, transactionAmountText, transactionKindText } from "../lib/wallet.js";
import { emptyLine, list, panel } from "../panels/ui.js";

/** A transaction's hash, which links to the chain's explorer if the link uses HTTPS. */
export function transactionLink({ hash, link }) {
  const attributes = { class: "id", text: shortHash(hash), title: hash };
  const href = linkWithProtocol(link, "https:");
  return href ? h("a", { ...attributes, href, target: "_blank", rel: "noreferrer" }) : h("span", attributes);
}

/** The claims of a line in an account; null without any. */
export function claimList({ claims = [] }) {
  if (claims.length === 0) return null;
  return h("ul", { class: "claims" }, claims.map((claim) => {
    const text = `Collection of ${formatMicros(claim.amount_micros)}, ${claim.state}: `;
    return h("li", {}, text, transactionLink(claim));
  }));
}

/** The panel of the latest transactions, with `update(wallet)`. */
export function transactionsPanel() {
  const rows = list("Transactions", ({ hash }) => hash, [
    ["When", "", (transaction) => moment(transaction.time_ms, now())],
    ["Kind", "", transactionKindText],
    ["Amount", "number", transactionAmountText],
    ["State", "strong", (transaction) => transaction.state],
    ["Transaction", "", () => "", transactionLink],
  ]);
  const empty = emptyLine("wallet", "No transactions yet.");
  const element = panel("Transactions", {}, rows, empty);
  element.update = ({ transactions }) => {
    rows.show(transactions);
    empty.update(transactions.length === 0);
  };
  return element;
}
