// Paying a node: the bill as a link and a QR code, and noting that it is paid.

import { post } from "../core/api.js";
import { h } from "../core/dom.js";
import { centsText, formatMicros, micros, roundMicros, upToCents } from "../lib/money.js";
import { shortID } from "../lib/text.js";
import { qrCode } from "../panels/qr.js";
import { positiveAmountIn } from "../portfolio/inputs.js";
import { ask, facts } from "./dialog.js";
import { field, number, select, word } from "./fields.js";

/** Bank and token amounts are rounded by the node, and bitcoin has no cents. */
const isRoundedByNode = (bill) => ["bank", "token", "bitcoin", "lightning"].includes(bill.payment.way);

/** Asks for a bill. Without a stated amount it is for what is owed, rounded up to cents. */
async function fetchBill(path, request) {
  const bill = await post(path, request);
  const rounded = upToCents(bill.amount_micros);
  if (request.amount_micros || isRoundedByNode(bill) || rounded === micros(bill.amount_micros)) return bill;
  return post(path, { ...request, amount_micros: rounded });
}

/** Asks how much to pay and by which method, then shows the bill. */
export async function pay({ node, currency, methods = [] }, suggestedMicros) {
  const [amount, rate, source] = [number({ value: suggestedMicros && centsText(suggestedMicros) }), number(), word({ maxlength: 80 })];
  const way = select([["", "Default"], ...methods.map((name) => [name, name])]);
  const title = `Pay ${shortID(node)}`;
  const path = `accounts/${node}/bill`;
  let bill = await ask({
    title, action: "Show the bill",
    body: [
      field(`Amount in ${currency}`, amount, "Leave it empty to pay what you owe. Anything more is an advance payment."),
      field("Payment method", way),
      h("details", {}, h("summary", { text: "Use a different exchange rate" }),
        field(`Rate in ${currency}`, rate), field("Source of the rate", source)),
    ],
    run: () => fetchBill(path, {
      amount_micros: positiveAmountIn(amount, "amount"), way: way.value || undefined, rate_micros: positiveAmountIn(rate, "rate"),
      rate_source: source.value.trim() || undefined,
    }),
  });
  if (bill?.former_destination) {
    bill = await ask({
      title: "You have not paid to this address before", action: "Use the new address", kind: "danger",
      body: [h("div", { class: "bill" }, facts([["Before", bill.former_destination], ["Now", bill.destination]])),
        h("p", { text: "Confirm the new address with the node's owner. Anyone who steals a node's key can change it." })],
      run: () => post(path, bill.payment),
    });
  }
  if (!bill) return;
  await ask({
    title, action: "I have paid",
    body: [...(bill.warnings ?? []).map((text) => h("p", { class: "problem", text })), billBody(bill, currency)],
    run: () => post(`accounts/${node}/payments`, bill.payment),
    done: () => h("p", { text: "Your payment is recorded. It becomes final when the payee confirms it." }),
  });
}

function billBody({ payment, code, link, sent, destination, amount_micros: amount }, currency) {
  const worth = `${roundMicros(amount)} ${currency}`;
  return h("div", { class: "bill" }, code && qrCode(code), facts([
    ["Send", sent ?? `${formatMicros(amount)} ${currency}`, "strong"],
    payment.way === "token" && ["", "Send exactly this amount. Its last decimals identify your account."],
    ["To", destination ?? "This node has no payment method. Ask its owner how to pay."],
    ["Reference", payment.reference],
    payment.rate_micros && ["Worth", `${worth} at ${formatMicros(payment.rate_micros)}, from ${payment.rate_source}`],
    link && ["Link", h("a", { href: link, text: "Open in a wallet or banking app" })],
  ]));
}
