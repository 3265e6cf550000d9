// How renters pay this node: a summary, and the dialog that changes it.

import { put } from "../core/api.js";
import { h } from "../core/dom.js";
import { currency, state } from "../core/state.js";
import { refresh } from "../core/sync.js";
import { button, onView, panel } from "../panels/ui.js";
import { ask, facts } from "../ticket/dialog.js";
import { field, word } from "../ticket/fields.js";
import { section } from "../wallet/section.js";

const rateHint = (unit) => `What ${unit} is worth in ${currency()}. Your bills use this rate.`;

/** @returns {Array<{key: string, title: string, required: string[], parts: string[][]}>} A part is a key, a label and a hint. */
const methods = () => [
  {
    key: "bank",
    title: "Bank transfer in euros",
    required: ["iban", "holder", "rate"],
    parts: [
      ["iban", "IBAN"],
      ["holder", "Account holder"],
      ...(currency() === "EUR" ? [] : [["rate", "Euro rate", rateHint("one euro")]]),
    ],
  },
  {
    key: "transfer",
    title: "Bank account in any currency",
    required: ["account", "holder"],
    parts: [
      ["account", "Account details", "An account number with its bank code, in the form that your bank publishes."],
      ["holder", "Name on the account"],
      ["currency", "Currency", `A code such as GBP. Leave it empty for ${currency()}.`],
      ["rate", "Exchange rate", rateHint("one unit of that currency")],
    ],
  },
  {
    key: "bitcoin",
    title: "Bitcoin",
    required: ["rate"],
    parts: [["address", "Bitcoin address"], ["lightning", "Lightning address"], ["rate", "Bitcoin rate", rateHint("one bitcoin")]],
  },
  {
    key: "token",
    title: "USDC or another token",
    required: ["address", "contract", "chain"],
    parts: [
      ["address", "Your wallet address"],
      ["contract", "Token contract"],
      ["chain", "Chain ID", "1 for Ethereum, 8453 for Base."],
      ["rate", "Token rate", rateHint("one token")],
    ],
  },
];

/**
 * @param {HTMLInputElement[]} inputs Those of one method.
 * @param {string[]} required The keys that the method needs.
 * @returns {object|undefined} Undefined if all are empty.
 */
function readMethod(inputs, required) {
  const filled = inputs.map(({ name, value }) => [name, value.trim()]).filter(([, text]) => text !== "");
  if (filled.length === 0) return undefined;
  const method = Object.fromEntries(filled);
  const missing = inputs.find(({ name }) => required.includes(name) && method[name] === undefined);
  if (missing) throw new Error(`${missing.labels[0].textContent} is required.`);
  if (method.chain === undefined) return method;
  if (!/^\d{1,15}$/.test(method.chain)) throw new Error("Enter the chain ID as a number, such as 8453.");
  return { ...method, chain: Number(method.chain) };
}

/** @returns {Promise<void>} */
function editPaymentMethods() {
  const present = state.provider.paymentMethods;
  const groups = methods().map(({ key, title, required, parts }) => {
    const inputs = parts.map(([name]) => word({ name, value: present[key]?.[name] }));
    const element = h("details", { open: Boolean(present[key]) }, h("summary", { text: title }),
      h("div", { class: "stack" }, parts.map(([, label, hint], index) => field(label, inputs[index], hint))));
    return { key, inputs, required, element };
  });
  const other = word({ value: present.other, maxlength: 200 });
  return ask({
    title: "Payment methods", action: "Save",
    body: [
      h("p", { text: "Renters pay you directly. Any node in the market can see these details, including names." }),
      groups.map(({ element }) => element),
      field("Other instructions", other, "For example: ask accounting for an invoice."),
    ],
    run: async () => {
      const chosen = Object.fromEntries(groups.map(({ key, inputs, required }) => [key, readMethod(inputs, required)]));
      await put("payment-methods", { ...chosen, other: other.value.trim() || undefined });
      await refresh("provider");
    },
  });
}

/**
 * @param {{paymentMethods: object, depositChain?: string, takesLightning?: boolean}} settings
 * @returns {HTMLElement}
 */
function summaryOf({ paymentMethods: { bank, transfer, bitcoin, token, other }, depositChain, takesLightning }) {
  const isSameAccount = bank && transfer?.account.replaceAll(" ", "").includes(bank.iban.replaceAll(" ", ""));
  const rows = [
    depositChain && ["Wallet", `Deposits on ${depositChain}, collected automatically`],
    takesLightning && ["Lightning wallet", "Bitcoin, collected automatically"],
    bank && ["Bank transfer", `${bank.iban}, ${bank.holder}`],
    transfer && !isSameAccount && ["Bank account", `${transfer.account}, ${transfer.holder}`],
    bitcoin?.address && ["Bitcoin", bitcoin.address],
    bitcoin?.lightning && ["Lightning", bitcoin.lightning],
    token && ["Token", `${token.address} on chain ${token.chain}`],
    other && ["Other", other],
  ].filter(Boolean);
  return rows.length > 0 ? facts(rows) : h("p", { class: "note", text: "You have not added a payment method yet." });
}

/** @returns {HTMLElement} */
export function paymentMethodsPanel() {
  const summary = section({ class: "panel-body" }, summaryOf);
  onView("overview", ["provider"], () => {
    if (!state.provider) return;
    const { paymentMethods, wallet } = state.provider;
    const depositChain = wallet.settings?.takes_deposits ? wallet.chain.name : undefined;
    summary.show({ paymentMethods, depositChain, takesLightning: wallet.lightning?.can_receive });
  });
  return panel("How you get paid", { tools: [button("Edit", "Edit payment methods", editPaymentMethods)] }, summary);
}
