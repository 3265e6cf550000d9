// Portfolio: the hours that this node holds and their value, and its resales, revenue shares and pledges.

import { h } from "../core/dom.js";
import { currency, now, state } from "../core/state.js";
import {
  blockText, claimRole, claimState, claimTerms, claimWarnings, gainText, hasFreeHours, holdingNote,
} from "../lib/claims.js";
import { roundMicros } from "../lib/money.js";
import { gpuHours, shortID } from "../lib/text.js";
import { button, emptyLine, idButton, list, onView, panel } from "../panels/ui.js";
import { ACTIONS, instruct, showClaim } from "../portfolio/details.js";
import { offerShare, pledge, resell, sublet } from "../portfolio/granting.js";
import { newsPanel, positionPanel } from "../portfolio/position.js";
import { monthInput } from "../ticket/fields.js";

export const portfolioView = () => h("div", { class: "stack" }, newsPanel(), positionPanel(), holdingsPanel(), claimsPanel());

function downloadEvidence(subject, name) {
  const query = new URLSearchParams({ ...subject, format: "html" });
  h("a", { href: `/v1/evidence?${query}`, download: `evidence-${name}.html` }).click();
}

const evidenceButton = (id) => button("Evidence", `Evidence for ${shortID(id)}`, () => downloadEvidence({ id }, shortID(id)));

function holdingActions(holding) {
  const name = shortID(holding.lease);
  const offers = holding.subletting ? [button("Resell", `Resell ${name}`, () => sublet(holding))] : [
    button("Resell", `Resell ${name}`, () => resell(holding)),
    button("Pledge", `Pledge ${name}`, () => pledge(holding)),
  ];
  return [hasFreeHours(holding) ? offers : null, evidenceButton(holding.lease)];
}

function holdingsPanel() {
  // A row's buttons are made once, so its key changes with them.
  const rows = list("Holdings", (holding) => holding.lease + hasFreeHours(holding), [
    ["Lease", "what", (holding) => ` ${holding.gpu_class}, ${blockText(holding.block, now())}`,
      (holding) => idButton("trade", holding.lease)],
    ["GPU-hours", "number", (holding) => gpuHours(holding.held_gpu_seconds)],
    ["Cost", "number", (holding) => roundMicros(holding.cost_micros)],
    ["Value at bids", "number", (holding) => roundMicros(holding.bid_micros)],
    ["Value", "number", ({ value_micros: value }) => (value === undefined ? "no price" : roundMicros(value))],
    ["Gain", "number", ({ gain_micros: gain }) => (gain === undefined ? "" : gainText(gain))],
    ["Note", "what", holdingNote],
  ], holdingActions);
  const empty = emptyLine("portfolio", "You hold no GPU hours. Hours that you buy appear here.");
  onView("portfolio", ["portfolio", "holdings"], () => {
    rows.show(state.holdings);
    empty.update(state.holdings.length === 0);
  });
  const note = "Values are after the provider's fee. Hours that no bid would buy are valued at the lowest price that others ask.";
  return panel("Holdings", {}, h("p", { class: "note lead-note", text: note }), rows, empty);
}

function claimActions({ id, actions }) {
  const latest = () => state.claims.find((claim) => claim.id === id);
  return [
    actions.map((action) => button(ACTIONS[action], `${ACTIONS[action]} ${shortID(id)}`, () => instruct(latest(), action))),
    button("Details", `Details of ${shortID(id)}`, () => showClaim(latest())),
    evidenceButton(id),
  ];
}

/** A month, and a button that downloads the evidence of this node's business in it. */
function periodTools() {
  const month = monthInput({ "aria-label": "Month of the evidence" });
  const save = () => {
    if (!month.reportValidity()) return;
    const [year, number] = month.value.split("-").map(Number);
    downloadEvidence({ start_ms: Date.UTC(year, number - 1), end_ms: Date.UTC(year, number) }, month.value);
  };
  return [month, button("Evidence", "Evidence for the month", save)];
}

function claimsPanel() {
  const rows = list("Claims", (claim) => claim.id + claim.actions.join(), [
    ["Claim", "", (claim) => `${claim.kind} ${shortID(claim.id)}`],
    ["State", "strong", claimState],
    ["Your role", "", claimRole],
    ["Terms", "what", (claim) => claimTerms(claim, now())],
    ["Proceeds", "number", (claim) => roundMicros(claim.proceeds_micros)],
    ["Attention", "what", (claim) => claimWarnings(claim, currency()).join(" ")],
  ], claimActions);
  const empty = emptyLine("portfolio", "You have no resales, shares or pledges.");
  onView("portfolio", ["portfolio"], () => {
    rows.show(state.claims.toReversed());
    empty.update(state.claims.length === 0);
  });
  const tools = [button("Offer a share", "Offer a share", offerShare), periodTools()];
  return panel("Resales, shares and pledges", { tools }, rows, empty);
}
