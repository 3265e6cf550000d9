// Issuing, cancelling and downloading invoices.

import { post } from "../core/api.js";
import { h } from "../core/dom.js";
import { mark } from "../core/frames.js";
import { currency } from "../core/state.js";
import { formatMicros, micros, roundMicros } from "../lib/money.js";
import { shortID } from "../lib/text.js";
import { ask, facts } from "./dialog.js";
import { field, monthInput, select } from "./fields.js";

const MICROS_PER_CENT = 10000n;

/** The total with its currency. A credit note's is negative. */
export function totalText({ kind, amounts }) {
  const sign = kind === "invoice" ? 1n : -1n;
  return `${formatMicros(sign * micros(amounts.total_cents) * MICROS_PER_CENT)} ${amounts.currency}`;
}

/** Saves an invoice as `html` or `xml`. */
export function downloadInvoice({ id, number }, format) {
  h("a", { href: `/v1/sales-invoices/${id}?format=${format}`, download: `${number}.${format}` }).click();
}

/** Asks for a month, and issues the customer's invoice for it. */
export function issueInvoice(node) {
  const today = new Date();
  const lastMonth = new Date(Date.UTC(today.getUTCFullYear(), today.getUTCMonth() - 1));
  const month = monthInput({}, lastMonth);
  const changes = select([["", "Leave changes for a later invoice"], ["supplement", "Bill changes now"]]);
  return ask({
    title: `Invoice ${shortID(node)}`, action: "Issue",
    body: [
      field("Month", month, "In UTC."), field("If the month is already invoiced", changes),
      h("p", { text: "The invoice is sent to the customer's node and cannot be changed afterwards." }),
    ],
    run: () => submit(`accounts/${node}/invoices`, { month: month.value, supplement: changes.value === "supplement" }),
    done: resultBody,
  });
}

/** Asks before reversing an invoice or credit note. */
export function cancelInvoice(invoice) {
  return ask({
    title: `Cancel ${invoice.number}?`, action: "Cancel the invoice", kind: "danger",
    body: [
      facts([["Customer", invoice.name], ["Month", invoice.month], ["Total", totalText(invoice), "strong"]]),
      h("p", { text: "A new document reverses it in full. You can then issue the month again." }),
    ],
    run: () => submit(`sales-invoices/${invoice.id}/cancel`, {}),
    done: resultBody,
  });
}

async function submit(path, body) {
  const result = await post(path, body);
  mark("accounts");
  return result;
}

function resultBody(result) {
  const issued = result.invoices.filter(({ id }) => result.new_ids.includes(id));
  const unbilled = micros(result.unbilled_micros);
  return h("div", {},
    h("p", { text: issued.length > 0 ? "Issued:" : "Nothing new was issued." }),
    facts(issued.map((invoice) => [invoice.number, totalText(invoice)])),
    unbilled === 0n ? null : h("p", { text: `${roundMicros(unbilled)} ${currency()} from this month has not been invoiced.` }));
}
