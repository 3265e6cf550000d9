// One claim in a dialog: its terms, its sales, and the instructions that its parties can give.

import { get, post } from "../core/api.js";
import { h } from "../core/dom.js";
import { currency, now } from "../core/state.js";
import { refresh } from "../core/sync.js";
import { blockText, claimFacts, claimState, claimWarnings } from "../lib/claims.js";
import { micros, roundMicros } from "../lib/money.js";
import { plural, shortID } from "../lib/text.js";
import { ask, explainQuestion, facts } from "../ticket/dialog.js";
import { field, number, word } from "../ticket/fields.js";
import { amountIn } from "./inputs.js";

/** How many of a claim's latest sales are listed. Its evidence file has all of them. */
const SHOWN_SALES = 10;

const money = (value) => `${roundMicros(value)} ${currency()}`;

/** The label of each instruction's button. */
export const ACTIONS = {
  accept: "Accept", decline: "Decline", withdraw: "Withdraw", reprice: "Reprice", repay: "Repay", foreclose: "Foreclose",
  transfer: "Transfer",
};

/** A claim's terms and warnings. */
export function claimBody(claim) {
  const warnings = claimWarnings(claim, currency()).map((text) => h("p", { class: "problem", text }));
  return h("div", {}, facts(claimFacts(claim, currency(), now())), warnings);
}

export async function showClaim({ id, kind }) {
  const title = `The ${kind} ${shortID(id)}`;
  let claim;
  try {
    claim = await get(`claims/${id}`);
  } catch (error) {
    return ask({ title, body: [h("p", { class: "problem", text: explainQuestion(error) })] });
  }
  const statements = claim.statements.map(({ month, sales, proceeds_micros: proceeds }) => [
    `Statement ${month}`, `${plural(sales, "sale")}, ${money(proceeds)}`,
  ]);
  const sales = claim.sales.slice(-SHOWN_SALES).map((sale) => [
    `Sale ${shortID(sale.trade)}`,
    `${blockText(sale.block, now())}; ${money(sale.paid_micros)} paid, ${money(sale.proceeds_micros)} credited`,
  ]);
  return ask({ title: `${title}: ${claimState(claim)}`, body: [claimBody(claim), facts([...statements, ...sales])] });
}

function consequence(claim, action) {
  const provider = shortID(claim.provider);
  if (action === "accept" && micros(claim.price_micros) > 0n && !claim.transferee) {
    return `You will owe ${provider} ${money(claim.price_micros)}. A funded wallet pays that automatically.`;
  }
  if (action === "repay") return `You will owe ${provider} ${money(claim.outstanding_micros)}, which it passes on to the lender.`;
  if (action === "foreclose") return "The provider sells the hours at a falling price, and credits you up to the debt.";
  return action === "transfer" ? "The share is transferred when the other node accepts. Arrange any payment for it separately." : "";
}

/** Asks for confirmation, and gives the provider an instruction. */
export function instruct(claim, action) {
  const price = number({ required: true });
  const transferee = word({ required: true });
  const inputs = { reprice: field(`New price in ${currency()} per GPU-hour`, price), transfer: field("To node", transferee) };
  return ask({
    title: `${ACTIONS[action]} the ${claim.kind} ${shortID(claim.id)}?`, action: ACTIONS[action], startsOnBack: true,
    body: [claimBody(claim), inputs[action], h("p", { text: consequence(claim, action) })],
    run: async () => {
      const request = { action, ask_micros: amountIn(price, "price"), node: transferee.value.trim() || undefined };
      const changed = await post(`claims/${claim.id}/instructions`, request);
      refresh("portfolio");
      return changed;
    },
    done: (changed, entitle) => {
      entitle(`The ${changed.kind} ${shortID(changed.id)}: ${claimState(changed)}`);
      return claimBody(changed);
    },
  });
}
