// The dialog for the business details that appear on invoices.

import { get, put } from "../core/api.js";
import { h } from "../core/dom.js";
import { currency } from "../core/state.js";
import { ask, explainQuestion } from "./dialog.js";
import { field, word } from "./fields.js";

const TITLE = "Invoice details";

/** Each has a key, a label and a hint. */
const FIELDS = [
  ["name", "Name", "Any node in the market can see it."],
  ["address", "Address", ""],
  ["country", "Country", "A code such as DE or US."],
  ["tax_id", "VAT or tax number", ""],
  ["tax_percent", "Tax rate in percent", "For sellers. Your prices include it."],
  ["tax_exemption", "Reason for charging no tax", "For sellers whose rate is 0."],
];

/** @returns {Promise<?object>} The saved details; null if nothing was saved. */
export async function editBusinessDetails() {
  let present;
  try {
    present = await get("invoice-settings");
  } catch (error) {
    return ask({ title: TITLE, body: [h("p", { class: "problem", text: explainQuestion(error) })] });
  }
  const inputs = FIELDS.map(([name]) => word({ name, value: present[name] }));
  const rates = h("textarea", { rows: 2, spellcheck: "false", text: (present.exchange_rates ?? []).join("\n") });
  const ratesHint = `For sellers in the EU who do not pay tax in ${currency()}. One line a month: 2026-12 0.92 EUR from ECB`;
  return ask({
    title: TITLE, action: "Save",
    body: [
      h("p", { text: "These appear on the invoices that you issue and receive." }),
      FIELDS.map(([, label, hint], index) => field(label, inputs[index], hint)),
      field("Exchange rates", rates, ratesHint),
    ],
    run: () => put("invoice-settings", {
      ...Object.fromEntries(inputs.map(({ name, value }) => [name, value.trim()])),
      exchange_rates: rates.value.split("\n").map((line) => line.trim()).filter(Boolean),
    }),
  });
}
