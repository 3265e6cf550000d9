// Issuing, cancelling and downloading invoices.

import { get, post } from "../core/api.js";
import { h } from "../core/dom.js";
import { mark } from "../core/frames.js";
import { currency, now } from "../core/state.js";
import { formatMicros, micros, roundMicros } from "../lib/money.js";
import { shortID } from "../lib/text.js";
import { utc } from "../lib/time.js";
import { button } from "../panels/ui.js";
import { editBusinessDetails } from "./business.js";
import { ask, facts } from "./dialog.js";
import { field, monthInput, select } from "./fields.js";

const MICROS_PER_CENT = 10000n;

/** The total with its currency. A credit note's is negative. */
export function totalText({ kind, amounts }) {
  const sign = kind === "invoice" ? 1n : -1n;
  const cents = micros(amounts.total_cents) + micros(amounts.rounding_cents ?? 0);
  return `${formatMicros(sign * cents * MICROS_PER_CENT)} ${amounts.currency}`;
}

/** Saves an invoice as `html` or `xml`. */
export function downloadInvoice({ id, number }, format) {
  h("a", { href: `/v1/sales-invoices/${id}?format=${format}`, download: `${number}.${format}` }).click();
}

/**
 * @param {string} node
 * @returns {Promise<Date>} In the earliest month with sales after the customer's last invoice, or else today.
 */
async function monthToInvoice(node) {
  const [{ lines }, invoices] = await Promise.all([get(`accounts/${node}`), get(`sales-invoices?node=${node}`)]);
  const issued = invoices.filter((one) => one.direction === "issued" && !one.is_cancelled && !one.cancels);
  const sales = lines.filter((line) => ["lease", "correction"].includes(line.kind) && line.amount_micros > 0);
  const unbilled = sales.map((line) => line.time_ms).filter((time) => issued.every(({ month }) => month < utc(time).slice(0, 7)));
  return new Date(unbilled.reduce((earliest, time) => Math.min(earliest, time), now()));
}

/** Asks for a month, and issues the customer's invoice for it. */
export async function issueInvoice(node) {
  // The month is only a suggestion. If the node does not answer, issuing says so.
  const month = monthInput({}, await monthToInvoice(node).catch(() => new Date(now())));
  const changes = select([["", "Leave changes for a later invoice"], ["supplement", "Bill changes now"]]);
  return ask({
    title: `Invoice ${shortID(node)}`, action: "Issue",
    body: [
      field("Month", month, "In UTC."), field("If the month is already invoiced", changes),
      h("p", { text: "The invoice is sent to the customer's node and cannot be changed afterwards." }),
      h("div", {}, button("Edit your details", null, editBusinessDetails)),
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
  const reasonForNone = result.invoices.length > 0
    ? "This month has already been invoiced."
    : "This customer has no signed sales in that month. A lease belongs to the month in which it ends.";
  const unbilled = micros(result.unbilled_micros);
  return h("div", {},
    h("p", { text: issued.length > 0 ? "Issued:" : reasonForNone }),
    facts(issued.map((invoice) => [invoice.number, totalText(invoice)])),
    unbilled === 0n ? null : h("p", { text: `${roundMicros(unbilled)} ${currency()} from this month has not been invoiced.` }));
}
