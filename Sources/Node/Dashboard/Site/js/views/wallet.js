// Wallet: the address and balances, payment channels, transactions, withdrawing, and the payment settings.

import { h, setAttribute } from "../core/dom.js";
import { now, state } from "../core/state.js";
import { balanceFacts, providerSettings, renterLimits } from "../lib/wallet.js";
import { button, emptyLine, onView, panel } from "../panels/ui.js";
import { facts } from "../ticket/dialog.js";
import { channelsPanel } from "../wallet/channels.js";
import { fundingPanel } from "../wallet/funding.js";
import { lightningPanel } from "../wallet/lightning.js";
import { section } from "../wallet/section.js";
import { settingsPanel } from "../wallet/settings.js";
import { offPanel, setUpWallet } from "../wallet/setup.js";
import { transactionsPanel } from "../wallet/transactions.js";
import { withdrawalPanel } from "../wallet/withdrawal.js";

function balancePanel() {
  const rows = section({ class: "wallet-body" }, facts);
  const element = panel("Balance", {}, rows);
  element.update = (wallet) => rows.show(balanceFacts(wallet, now()));
  return element;
}

/** The panels of a wallet that is on, with `update(wallet)`. */
function walletPanels() {
  const funding = fundingPanel();
  const balance = balancePanel();
  const withdrawal = withdrawalPanel();
  const channels = channelsPanel();
  const transactions = transactionsPanel();
  const provider = settingsPanel("Payment settings as a provider", providerSettings, button("Set payout address", null, setUpWallet));
  const renter = settingsPanel("Limits as a renter", renterLimits);
  const element = h("div", { class: "stack" },
    h("div", { class: "halves" }, h("div", { class: "stack" }, balance, withdrawal), funding),
    channels,
    transactions,
    h("div", { class: "halves" }, provider, renter));
  element.update = (wallet) => {
    for (const part of [funding, balance, withdrawal, channels, transactions, provider, renter]) part.update(wallet);
  };
  return element;
}

export function walletView() {
  const loading = emptyLine("wallet", "");
  const problems = section({ class: "stack wallet-problems", role: "alert" },
    (texts) => texts.map((text) => h("p", { class: "problem", text })));
  const off = offPanel();
  const panels = walletPanels();
  const lightning = lightningPanel();
  onView("wallet", ["wallet", "network"], () => {
    const { wallet } = state;
    const isOff = wallet?.state === "off";
    const isOn = wallet !== null && !isOff;
    loading.update(wallet === null);
    problems.show(wallet?.problems ?? []);
    setAttribute(off, "hidden", !isOff);
    setAttribute(panels, "hidden", !isOn);
    setAttribute(lightning, "hidden", wallet === null);
    if (isOn) panels.update(wallet);
    if (wallet) lightning.update(wallet);
  });
  setAttribute(off, "hidden", true);
  setAttribute(panels, "hidden", true);
  setAttribute(lightning, "hidden", true);
  return h("div", { class: "stack" }, loading, problems, off, panels, lightning);
}
