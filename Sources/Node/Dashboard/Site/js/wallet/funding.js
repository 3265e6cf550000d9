// The wallet's address, and how to fund it.

import { h } from "../core/dom.js";
import { linkWithProtocol, shortHash } from "../lib/wallet.js";
import { copyLine } from "../panels/copy.js";
import { qrCode } from "../panels/qr.js";
import { panel } from "../panels/ui.js";
import { facts } from "../ticket/dialog.js";
import { section } from "./section.js";

function fundingDetails({ address, link, code, chain, awaitsBackup }) {
  if (awaitsBackup) {
    const advice = "Only your node's key can move this wallet's money, so its address appears after a backup to another disk:";
    return [h("div", { class: "stack" }, h("p", { text: advice }), copyLine("p2pnode backup FILE"))];
  }
  const appLink = linkWithProtocol(link, "ethereum:");
  const instructions = `Send ${chain.token_symbol} for deposits to this address, on ${chain.name} only. You need a `
    + `little ${chain.gas_symbol} for gas to sell, to send money elsewhere, and to take a deposit back from a provider `
    + "that has disappeared.";
  return [
    code && qrCode(code),
    h("div", { class: "stack" },
      h("p", { text: instructions }),
      copyLine(address),
      appLink && h("a", { href: appLink, text: "Open in a wallet app" }),
      // Shortened, so that nobody copies the contract's address and sends money to it.
      facts([["Chain ID", String(chain.id)], ["Token contract", shortHash(chain.token)]])),
  ];
}

/** The panel with the address and its QR code, with `update(wallet)`. */
export function fundingPanel() {
  const details = section({ class: "wallet-body funding" }, fundingDetails);
  const element = panel("Add funds", {}, details);
  element.update = ({ address, link, code, chain, awaits_backup: awaitsBackup }) => {
    // The time of the last reading changes with every poll, and is not shown here.
    details.show({ address, link, code, awaitsBackup, chain: { ...chain, observed_ms: undefined } });
  };
  return element;
}
