// Turning the wallet on, and setting the address that receives a provider's earnings.

import { put } from "../core/api.js";
import { h } from "../core/dom.js";
import { state } from "../core/state.js";
import { refresh } from "../core/sync.js";
import { button, panel } from "../panels/ui.js";
import { ask } from "../ticket/dialog.js";
import { field, select, word } from "../ticket/fields.js";

const CHAINS = [
  ["base", "Base"], ["arbitrum", "Arbitrum"], ["polygon", "Polygon"], ["base-sepolia", "Base Sepolia (test network)"],
];

/** @returns {Promise<void>} */
export function setUpWallet() {
  const presentChain = state.wallet.chain?.name;
  const chain = select(presentChain ? [[presentChain, presentChain]] : CHAINS);
  const payout = word({ placeholder: "0x…" });
  return ask({
    title: "Set up the wallet", action: "Save",
    body: [
      field("Chain", chain),
      field("Payout address", payout, "Only for providers: your earnings are sent there. It must accept USDC on this chain."),
    ],
    run: async () => {
      await put("wallet", { chain: chain.value, payout: payout.value.trim() || undefined });
      await refresh("wallet");
    },
  });
}

/** @returns {HTMLElement} */
export function offPanel() {
  return panel("The USDC wallet is off", {}, h("div", { class: "wallet-body stack" },
    h("p", { text: "With the wallet, your node pays providers and collects from renters automatically, in USDC." }),
    h("div", {}, button("Set up the wallet", null, setUpWallet))));
}
