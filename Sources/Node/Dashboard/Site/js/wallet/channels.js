// The wallet's payment channels.

import { h } from "../core/dom.js";
import { now } from "../core/state.js";
import { formatMicros } from "../lib/money.js";
import { shortID } from "../lib/text.js";
import { returnText } from "../lib/wallet.js";
import { emptyLine, idButton, list, panel } from "../panels/ui.js";

const NODE_ID_DIGITS = 64;

/** The other node. After a restore only the start of its id may be known, and then there are no details to open. */
function counterparty({ node }) {
  if (node.length === NODE_ID_DIGITS) return idButton("node", node);
  return h("span", { class: "id", text: shortID(node), title: node });
}

/** The panel of channels, with `update(wallet)`. */
export function channelsPanel() {
  // A row's button is made once, so the key changes when the whole id becomes known.
  const rows = list("Channels", ({ id, node }) => id + node, [
    ["With", "", () => "", counterparty],
    ["Direction", "", ({ role }) => (role === "renter" ? "you pay" : "pays you")],
    ["State", "strong", (channel) => channel.state],
    ["Deposit", "number", (channel) => formatMicros(channel.deposit_micros)],
    ["Spent", "number", (channel) => formatMicros(channel.spent_micros)],
    ["Collected", "number", (channel) => formatMicros(channel.claimed_micros)],
    ["Unspent part returns", "", (channel) => returnText(channel, now())],
  ]);
  const note = h("p", {
    class: "note lead-note",
    text: "A renter locks a deposit and pays from it with signed vouchers while leases run. The provider redeems them on the chain.",
  });
  const empty = emptyLine("wallet", "No channels yet. One opens with the first purchase that needs a deposit.");
  const element = panel("Channels", {}, note, rows, empty);
  element.update = ({ channels }) => {
    rows.show(channels);
    empty.update(channels.length === 0);
  };
  return element;
}
