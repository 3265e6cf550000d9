// Paying a node: the bill as a link and a QR code, and noting that it is paid.

import { post } from "../core/api.js";
import { h } from "../core/dom.js";
import { formatMicros, parseMicros } from "../lib/money.js";
import { shortID } from "../lib/text.js";
import { qrCode } from "../panels/qr.js";
import { ask, facts } from "./dialog.js";
import { field, number, select, word } from "./fields.js";

function typed(input, name) {
  if (!input.value.trim()) return undefined;
  const value = parseMicros(input.value.trim());
  if (!value) throw new Error(`The ${name} is "${input.value}"; allowed: more than 0, such as 12.50.`);
  return value;
}

/** Asks how much to pay and by which way, then shows the bill. */
export async function pay({ node, currency, ways = [] }) {
  const [amount, rate, source] = [number(), number(), word({ maxlength: 80 })];
  const way = select([["", "as usual"], ...ways.map((name) => [name, name])]);
  const title = `Pay ${shortID(node)}`;
  const path = `accounts/${node}/bill`;
  let bill = await ask({
    title, action: "Show the bill",
    body: [
      field(`Amount in ${currency}`, amount, "Empty: what you owe. More pays ahead."), field("Way", way),
      h("details", {}, h("summary", { text: "Another rate than the payee's" }),
        field(`Rate in ${currency}`, rate), field("Source of the rate", source)),
    ],
    run: () => post(path, {
      amount_micros: typed(amount, "amount"), way: way.value || undefined, rate_micros: typed(rate, "rate"),
      rate_source: source.value.trim() || undefined,
    }),
  });
  if (bill?.former_destination) {
    bill = await ask({
      title: "You have not paid to this address before", action: "It is right", kind: "danger",
      body: [h("div", { class: "bill" }, facts([["Before", bill.former_destination], ["Now", bill.destination]])),
        h("p", { text: "Ask the node's owner: whoever steals a node's key can change its address." })],
      run: () => post(path, bill.payment),
    });
  }
  if (!bill) return;
  await ask({
    title, action: "I have paid",
    body: [...(bill.warnings ?? []).map((text) => h("p", { class: "problem", text })), billBody(bill, currency)],
    run: () => post(`accounts/${node}/payments`, bill.payment),
    done: () => h("p", { text: "The payment is noted. It is final when the payee confirms it." }),
  });
}

function billBody({ payment, code, link, sent, destination, amount_micros: amount }, currency) {
  const worth = `${formatMicros(amount)} ${currency}`;
  return h("div", { class: "bill" }, code && qrCode(code), facts([
    ["Send", sent ?? worth, "strong"], ["To", destination ?? "The node names no way: ask its owner."],
    ["Reference", payment.reference],
    payment.rate_micros && ["Worth", `${worth} at ${formatMicros(payment.rate_micros)}, from ${payment.rate_source}`],
    link && ["Link", h("a", { href: link, text: "Open in a wallet or banking app" })],
  ]));
}
