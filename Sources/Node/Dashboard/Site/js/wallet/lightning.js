// The Lightning wallet: connecting it, its balance, and its latest payments.

import { post, put } from "../core/api.js";
import { h, setAttribute } from "../core/dom.js";
import { currency, now } from "../core/state.js";
import { refresh } from "../core/sync.js";
import { lightningFacts } from "../lib/lightning.js";
import { formatMicros } from "../lib/money.js";
import { moment } from "../lib/time.js";
import { button, idButton, list, panel } from "../panels/ui.js";
import { ask, facts } from "../ticket/dialog.js";
import { field, word } from "../ticket/fields.js";
import { section } from "./section.js";
import { transactionLink } from "./transactions.js";

/** @returns {Promise<void>} */
function connect() {
  const connection = word({ type: "password", placeholder: "nostr+walletconnect://…" });
  const rate = word({ placeholder: "Coinbase's spot price" });
  return ask({
    title: "Connect a Lightning wallet", action: "Connect",
    body: [
      field("Nostr Wallet Connect string", connection, "Create one in your wallet app, and give it a daily budget."),
      field("Value of one bitcoin", rate, "Optional: an amount, or the URL of your own source."),
    ],
    run: async () => {
      const request = { connection: connection.value.trim(), rate: rate.value.trim() || undefined };
      const wallet = await put("wallet/lightning", request);
      await refresh("wallet");
      return wallet;
    },
    // Only this answer says what the trial of the wallet has found.
    done: ({ problems }) => ["The wallet is connected.", ...problems].map((text) => h("p", { text })),
  });
}

/** @returns {Promise<void>} */
function disconnect() {
  return ask({
    title: "Disconnect the Lightning wallet", action: "Disconnect",
    body: [h("p", { text: "Your node will stop paying and collecting by Lightning. Leases that depend on it will pause." })],
    run: async () => {
      await post("wallet/lightning/disconnect", {});
      await refresh("wallet");
    },
  });
}

/** @returns {HTMLElement} the panel, with `update(wallet)` */
export function lightningPanel() {
  const invitation = h("div", { class: "wallet-body stack" },
    h("p", { text: "Connect a Lightning wallet that you already have, and your node pays and collects in bitcoin." }),
    h("div", {}, button("Connect a wallet", null, connect)));
  const summary = section({ class: "wallet-body" }, facts);
  const payments = list("Lightning payments", ({ hash }) => hash, [
    ["When", "", (payment) => moment(payment.time_ms, now())],
    ["Kind", "", (payment) => `${payment.kind} ${payment.is_incoming ? "from" : "to"}`],
    ["Node", "", () => "", ({ node }) => idButton("node", node)],
    ["Amount", "number", (payment) => formatMicros(payment.amount_micros)],
    ["Satoshis", "number", (payment) => String(payment.satoshis)],
    ["State", "strong", (payment) => payment.state],
    ["Payment", "", () => "", transactionLink],
  ]);
  const actions = h("div", { class: "wallet-body" },
    button("Replace the connection", null, connect), " ", button("Disconnect", null, disconnect));
  const connected = h("div", {}, summary, actions, payments);
  const element = panel("Lightning", {}, invitation, connected);
  element.update = ({ lightning }) => {
    setAttribute(invitation, "hidden", Boolean(lightning));
    setAttribute(connected, "hidden", !lightning);
    if (!lightning) return;
    summary.show(lightningFacts(lightning, currency()));
    payments.show(lightning.payments);
  };
  return element;
}
