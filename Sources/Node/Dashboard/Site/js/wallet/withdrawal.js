// Withdrawing everything from the wallet, and cancelling that, each after a confirmation.

import { post } from "../core/api.js";
import { h, setAttribute, setText } from "../core/dom.js";
import { state } from "../core/state.js";
import { refresh } from "../core/sync.js";
import { addressProblem, availableText, gasText, lockedText } from "../lib/wallet.js";
import { button, panel } from "../panels/ui.js";
import { ask, facts } from "../ticket/dialog.js";
import { field, word } from "../ticket/fields.js";

const WHAT_FOLLOWS = "Unspent deposits are sent too, as they are returned. Leases that you have already bought stay covered.";

async function submit(path, body) {
  const wallet = await post(path, body);
  await refresh("wallet");
  return wallet;
}

function confirmWithdrawal(wallet, address) {
  const warning = `Check that the address can receive funds on ${wallet.chain.name}. A transfer cannot be reversed.`;
  return ask({
    title: "Withdraw everything?",
    action: "Withdraw",
    kind: "danger",
    // Holding Enter in the address field must not also confirm the withdrawal.
    startsOnBack: true,
    body: [
      facts([
        ["To", h("code", { text: address })],
        ["Available", availableText(wallet), "strong"],
        ["Locked in deposits", lockedText(wallet)],
        ["Gas", gasText(wallet)],
      ]),
      h("p", { text: WHAT_FOLLOWS }),
      h("p", { class: "doubts", text: warning }),
    ],
    run: () => submit("wallet/withdraw", { address }),
  });
}

function confirmCancellation() {
  return ask({
    title: "Cancel the withdrawal?",
    action: "Cancel the withdrawal",
    body: [h("p", { text: "The wallet keeps what it has not sent yet. Transfers already sent are not reversed." })],
    run: () => submit("wallet/withdraw/cancel", {}),
  });
}

function withdrawalForm() {
  const input = word({ placeholder: "0x…" });
  const row = field("Send all tokens and gas to", input, WHAT_FOLLOWS);
  const review = async (event) => {
    event.preventDefault();
    const address = input.value.trim();
    const problem = addressProblem(address, state.wallet.address);
    row.error(problem);
    if (problem) return;
    const result = await confirmWithdrawal(state.wallet, address);
    if (result) input.value = "";
  };
  return h("form", { class: "wallet-body stack", onsubmit: review, oninput: () => row.error("") },
    row,
    h("div", {}, h("button", { type: "submit", text: "Review withdrawal" })));
}

/** The panel that starts a withdrawal, or shows the one in progress, with `update(wallet)`. */
export function withdrawalPanel() {
  const form = withdrawalForm();
  const destination = h("code");
  const progress = h("div", { class: "wallet-body stack" },
    h("p", {}, "Sending all tokens and gas to ", destination),
    h("p", { class: "note", text: WHAT_FOLLOWS }),
    h("div", {}, button("Cancel withdrawal", null, confirmCancellation)));
  const element = panel("Withdraw", {}, form, progress);
  element.update = ({ withdrawal_address: address }) => {
    setText(destination, address);
    setAttribute(form, "hidden", Boolean(address));
    setAttribute(progress, "hidden", !address);
  };
  return element;
}
