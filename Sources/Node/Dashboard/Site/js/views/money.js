// Money: what is owed and paid with each node, the history with one, what the GPUs have earned, and invoices.

import { get, post } from "../core/api.js";
import { h, setAttribute, setText } from "../core/dom.js";
import { mark } from "../core/frames.js";
import { currency, now, state } from "../core/state.js";
import { RECENT_ROWS } from "../core/sync.js";
import { accountDepositText } from "../lib/deposits.js";
import { micros, roundMicros } from "../lib/money.js";
import { gpuHours, shortID } from "../lib/text.js";
import { moment, utc } from "../lib/time.js";
import { teamPanel } from "../panels/team.js";
import { button, emptyLine, idButton, list, onView, panel } from "../panels/ui.js";
import { editBusinessDetails } from "../ticket/business.js";
import { ask, explainQuestion, facts } from "../ticket/dialog.js";
import { monthInput } from "../ticket/fields.js";
import { cancelInvoice, downloadInvoice, issueInvoice, totalText } from "../ticket/invoice.js";
import { pay } from "../ticket/pay.js";
import { claimList } from "../wallet/transactions.js";

/** The node whose history is shown. */
let chosen = null;

export const moneyView = () => h("div", { class: "stack" },
  accountsPanel(), teamPanel(), historyPanel(), invoicesPanel(), earningsPanel());

function accountsPanel() {
  const rows = list("Accounts", ({ node }) => node, [
    ["Node", "what", ({ name = "" }) => ` ${name}`, ({ node }) => idButton("node", node)],
    ["Balance", "strong", ({ text }) => text.balance],
    ["Unconfirmed", "number", ({ claimed }) => roundMicros(claimed.net_micros)],
    ["Booked", "number", ({ open_sales_micros: sold = 0, open_purchases_micros: bought = 0 }) => roundMicros(micros(sold) - micros(bought))],
    ["Received", "number", ({ agreed }) => roundMicros(agreed.received_micros)],
    ["Paid", "number", ({ agreed }) => roundMicros(agreed.paid_micros)],
    ["Deposit", "what", accountDepositText],
    ["Leases", "", ({ text }) => text.conduct], ["To do", "what", ({ text }) => text.tasks.join(" ")],
  ], ({ node }) => [
    button("History", `History with ${shortID(node)}`, () => {
      chosen = node;
      mark("accounts");
    }),
    button("Pay", `Pay ${shortID(node)}`, () => pay(state.accounts.get(node))),
    button("Invoice", `Invoice ${shortID(node)}`, () => issueInvoice(node)),
  ]);
  const empty = emptyLine("accounts", "No accounts yet. Your first trade with another node opens one.");
  onView("money", ["accounts"], () => {
    rows.show([...state.accounts.values()]);
    empty.update(state.accounts.size === 0);
  });
  return panel("Accounts", { tools: statementTools(() => ({})) }, h("p", {
    class: "note lead-note", text: "A balance includes what both nodes have signed, rounded up to a cent. Amounts that only one has signed are unconfirmed.",
  }), rows, empty);
}

/** Keeps `rows` filled with what `load` gives, and returns the line that tells of a failure. */
function follow(rows, load) {
  const problem = h("p", { class: "empty-line", hidden: true });
  let latest = 0;
  onView("money", ["accounts"], async () => {
    const turn = (latest += 1);
    const [items, text] = await load().then((found) => [found, "No entries yet."], (error) => [[], explainQuestion(error)]);
    if (turn !== latest) return;
    rows.show(items);
    setText(problem, text);
    setAttribute(problem, "hidden", items.length > 0);
  });
  return problem;
}

/** A row's buttons and claims are made once, so its key changes with them. A channel has one voucher line a month. */
function lineKey({ id, kind, state: lineState, time_ms: time, claims = [] }) {
  const month = kind === "voucher" ? utc(time).slice(0, 7) : "";
  return [id, lineState, month, ...claims.map((claim) => claim.hash + claim.state)].join();
}

/** A balance is rounded up to a cent, so its entries show their fractions. */
const entryText = (amount) => roundMicros(amount, micros(amount) % 10_000n === 0n ? 2 : 4);

function historyPanel() {
  const rows = list("History", lineKey, [
    ["When", "", (line) => moment(line.time_ms, now())],
    ["Kind", "", ({ kind }) => ` ${kind}`, ({ kind, id }) => (kind === "lease" ? idButton("trade", id) : shortID(id))],
    ["Amount", "number", (line) => entryText(line.amount_micros)],
    ["State", "strong", (line) => (line.state === "claimed" ? "unconfirmed" : line.state)],
    ["Details", "what", ({ text, warnings = [] }) => [text, ...warnings].join(" — ")],
  ], (line) => [answers(line), deliveryAnswer(line), claimList(line)]);
  let isWhole = false;
  const more = h("button", { type: "button", class: "more-rows", text: "Show all", hidden: true, onclick: () => {
    isWhole = true;
    mark("accounts");
  } });
  const element = panel("History", { tools: statementTools(() => ({ node: chosen })) }, rows, follow(rows, async () => {
    chosen ??= state.accounts.keys().next().value;
    setAttribute(element, "hidden", !chosen);
    if (!chosen) return [];
    setText(element.heading, `History with ${shortID(chosen)}`);
    const { lines } = await get(`accounts/${chosen}`, isWhole ? {} : { limit: RECENT_ROWS });
    setAttribute(more, "hidden", isWhole || lines.length < RECENT_ROWS);
    return lines;
  }), more);
  return element;
}

/** The buttons for a payment that another node says it has made. */
function answers(line) {
  if (line.state === "agreed" || line.amount_micros > 0 || !["payment", "refund"].includes(line.kind)) return [];
  const answer = (action, text) => button(action, `${action} ${line.reference}`, () => ask({
    title: `${action} ${line.reference}?`, action,
    body: [facts([["Amount", `${roundMicros(-micros(line.amount_micros))} ${currency()}`, "strong"], ["Details", line.text]]),
      ...(line.warnings ?? []).map((warning) => h("p", { class: "problem", text: warning })), h("p", { text })],
    run: () => post(`payments/${line.id}/${action.toLowerCase()}`, {}),
  }));
  return [answer("Confirm", "Check your wallet or bank account first. A confirmation cannot be undone."),
    line.state === "claimed" ? answer("Decline", "If the payment arrives later, you can still confirm it.") : null];
}

/** The button for hours that a provider without a worker has billed. */
function deliveryAnswer(line) {
  if (!line.by_hand || line.state !== "claimed" || line.amount_micros >= 0) return null;
  return button("Confirm", `Confirm the hours of ${shortID(line.id)}`, () => ask({
    title: "Did you get these hours?", action: "Confirm",
    body: [facts([["Amount", `${roundMicros(-micros(line.amount_micros))} ${currency()}`, "strong"], ["Details", line.text]]),
      h("p", { text: "You owe their price once you have confirmed them. That cannot be undone." })],
    run: () => post(`trades/${line.id}/confirm`, {}),
  }));
}

function invoicesPanel() {
  // A row's buttons are made once, so a cancellation has to change its key.
  const rows = list("Invoices", (invoice) => invoice.id + invoice.is_cancelled, [
    ["Number", "", (invoice) => invoice.number], ["Date", "", (invoice) => invoice.issue_date],
    ["Month", "", (invoice) => invoice.month],
    ["Party", "what", ({ direction, name }) => `${direction === "issued" ? "to" : "from"} ${name}`],
    ["Total", "number", totalText], ["Note", "what", invoiceRemark],
  ], invoiceActions);
  const tools = [button("Your details", null, editBusinessDetails)];
  return panel("Invoices", { tools }, rows, follow(rows, async () => (await get("sales-invoices")).reverse()));
}

function invoiceRemark({ is_cancelled: isCancelled, cancels, corrects }) {
  if (isCancelled) return "cancelled";
  if (cancels) return `cancels ${cancels}`;
  return corrects ? `corrects ${corrects}` : "";
}

function invoiceActions(invoice) {
  const downloads = ["html", "xml"].map((format) => button(format.toUpperCase(), `${invoice.number} as ${format}`,
    () => downloadInvoice(invoice, format)));
  const canCancel = invoice.direction === "issued" && !invoice.is_cancelled && !invoice.cancels;
  return [...downloads, canCancel ? button("Cancel", `Cancel ${invoice.number}`, () => cancelInvoice(invoice)) : null];
}

function earningsPanel() {
  const rows = list("Earnings", (row) => [row.month, row.source, row.gpu_class, row.machine].join(), [
    ["Month", "", (row) => row.month], ["Class", "", (row) => row.gpu_class || row.source],
    ["Machine", "", (row) => row.machine],
    ["GPU-hours sold", "number", (row) => gpuHours(row.sold_gpu_seconds)],
    ["GPU-hours idle", "number", (row) => gpuHours(row.idle_gpu_seconds)],
    ["Net", "number", (row) => roundMicros(micros(row.agreed_micros) - micros(row.tax_micros))],
    ["Tax", "number", (row) => roundMicros(row.tax_micros)],
    ["Total", "number", (row) => roundMicros(row.agreed_micros)],
    ["Unconfirmed", "number", (row) => roundMicros(row.claimed_micros)],
    ["Booked", "number", (row) => roundMicros(row.booked_micros ?? 0)],
    ["Per kWh", "number", (row) => (row.joules ? roundMicros(row.per_kwh_micros) : "not measured")],
  ]);
  return panel("Earnings", {}, rows, follow(rows, () => get("earnings")));
}

/** A month, and buttons that download its statement of account. */
function statementTools(parameters) {
  const month = monthInput({ "aria-label": "Month of the statement" });
  const save = (format) => month.reportValidity() && h("a", {
    href: `/v1/invoices/${month.value}?${new URLSearchParams({ format, ...parameters() })}`,
    download: `statement-${month.value}.${format.replace("-de", "")}`,
  }).click();
  return [h("span", { class: "note", text: "Statement" }), month,
    ["csv", "csv-de", "html", "json"].map((format) => button(format.toUpperCase(), `Statement as ${format}`, () => save(format)))];
}
