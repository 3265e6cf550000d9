// Holdings and claims in words.

import { centsText, formatMicros, micros, parseMicros, roundMicros } from "./money.js";
import { gpuHours, plural, shortID } from "./text.js";
import { moment, span, utc } from "./time.js";

const WHOLE = 10_000;

/** Hundredths of a percent as text: 250 is "2.5%". */
export const percent = (basisPoints) => `${basisPoints / 100}%`;

/** The hundredths of a percent in a typed number such as "2.5" or "2.5%"; null when it is invalid. */
export function parsePercent(text) {
  const value = parseMicros(text.trim().replace(/%$/, ""));
  return value === null || value % 10_000n !== 0n ? null : Number(value / 10_000n);
}

/** An amount with its sign, rounded to cents. */
export const gainText = (value) => `${micros(value) > 0n ? "+" : ""}${roundMicros(value)}`;

/** Some GPUs and their time. */
export const blockText = (block, now) => `${plural(block.gpus, "GPU")}, ${span(block.start_ms, block.end_ms, now)}`;

/** Which of a holding's hours are on sale, pledged or sold. */
export function holdingNote(holding) {
  return [
    holding.on_sale_gpu_seconds > 0 && `${gpuHours(holding.on_sale_gpu_seconds)} on sale`,
    holding.pledged_gpu_seconds > 0 && `${gpuHours(holding.pledged_gpu_seconds)} pledged`,
    holding.sold_gpu_seconds > 0 && `${gpuHours(holding.sold_gpu_seconds)} sold, ${gainText(holding.sold_gain_micros)}`,
    holding.fee_basis_points === undefined && !holding.subletting && "the provider does not resell hours",
  ].filter(Boolean).join("; ");
}

/** Whether a holding has hours that can still be resold or pledged. */
export function hasFreeHours(holding) {
  if (holding.subletting) return holding.subletting.free.length > 0;
  const committed = Math.max(holding.on_sale_gpu_seconds, holding.pledged_gpu_seconds);
  return holding.fee_basis_points !== undefined && holding.held_gpu_seconds > committed;
}

/** A claim's state as people say it. */
export function claimState({ kind, state, outcome, hours }) {
  if (state === "closed") return outcome;
  if (kind !== "resale" || state !== "active") return state;
  if (hours.offers.length > 0) return "on sale";
  return hours.sold_gpu_seconds > 0 ? "sold" : "not listed";
}

const ROLES = {
  resale: { grantor: "seller" },
  pledge: { grantor: "borrower", beneficiary: "lender" },
  share: { beneficiary: "holder", former_beneficiary: "former holder" },
};

/** This node's part in a claim. */
export const claimRole = ({ kind, role }) => ROLES[kind][role] ?? "provider";

/** What was agreed, in one line. */
export function claimTerms(claim, now) {
  const { hours } = claim;
  if (claim.kind === "share") {
    const cap = claim.cap_micros === undefined ? "" : `, up to ${formatMicros(claim.cap_micros)}`;
    const price = micros(claim.price_micros) > 0n ? `, for ${formatMicros(claim.price_micros)}` : "";
    const earnings = `${shortID(claim.provider)}'s ${claim.gpu_class ? `${claim.gpu_class} ` : ""}earnings`;
    return `${percent(claim.basis_points)} of ${earnings} until ${moment(claim.end_ms, now)}${cap}${price}`;
  }
  const what = `${gpuHours(hours.gpu_seconds)} GPU-hours of lease ${shortID(hours.lease)}`;
  if (claim.kind === "resale") return `${what} at ${formatMicros(hours.ask_micros)}, ${gpuHours(hours.sold_gpu_seconds)} sold`;
  const value = hours.value_micros === undefined ? "" : `, worth ${roundMicros(hours.value_micros)}`;
  const debt = `${formatMicros(claim.cap_micros)} due ${moment(claim.due_ms, now)}`;
  return `${formatMicros(claim.price_micros)} against ${what}${value}; ${debt}`;
}

/** What needs the owner's attention, a sentence each. */
export function claimWarnings(claim, currency) {
  const { payable_micros: payable } = claim;
  return [
    ...claim.warnings,
    claim.note && `The provider says: ${claim.note}`,
    claim.state === "pending" && "The provider has not answered yet.",
    payable !== undefined && `You need to pay ${centsText(payable)} ${currency}. A funded wallet pays `
      + `automatically. Otherwise, pay ${shortID(claim.provider)} under Money.`,
  ].filter(Boolean);
}

/** A claim's terms and figures, as rows of a name and a value. */
export function claimFacts(claim, currency, now) {
  const money = (value) => `${roundMicros(value)} ${currency}`;
  const rows = claim.kind === "share" ? shareFacts(claim, money) : hoursFacts(claim, money, now);
  return [
    ["Provider", shortID(claim.provider)],
    ...rows,
    claim.deadline_ms && ["Expires", moment(claim.deadline_ms, now)],
    micros(claim.proceeds_micros) > 0n && ["Proceeds", money(claim.proceeds_micros)],
  ].filter(Boolean);
}

function shareFacts(claim, money) {
  return [
    ["Holder", shortID(claim.beneficiary)],
    claim.transferee && ["Offered to", shortID(claim.transferee)],
    ["Share", `${percent(claim.basis_points)} of what ${claim.gpu_class ? `its ${claim.gpu_class}` : "all its"} GPUs earn`],
    ["Period", `${utc(claim.start_ms)} to ${utc(claim.end_ms)}`],
    claim.cap_micros !== undefined && ["Cap", `${money(claim.cap_micros)}, with ${money(claim.outstanding_micros)} remaining`],
    ["Price", money(claim.price_micros)],
    ["Others hold", `${percent(claim.promised_basis_points ?? 0)}, according to the provider`],
  ];
}

function hoursFacts(claim, money, now) {
  const { hours } = claim;
  const isPledge = claim.kind === "pledge";
  const isSelling = !isPledge || claim.state === "foreclosed";
  const value = hours.value_micros === undefined ? "These hours have no market price" : money(hours.value_micros);
  const loan = [
    ["Borrower", shortID(claim.grantor)],
    ["Lender", shortID(claim.beneficiary)],
    ["Loan", money(claim.price_micros)],
    ["Debt", `${money(claim.outstanding_micros ?? 0)}, due ${moment(claim.due_ms, now)}`],
    claim.state !== "closed" && ["Value", `${value}; you are warned below ${percent(claim.warning_basis_points)} of the debt`],
    hours.priced_gpu_seconds !== undefined && ["Based on", `Other nodes' orders for ${gpuHours(hours.priced_gpu_seconds)} GPU-hours`],
    hours.cost_micros !== undefined
      && ["Cost", `${money(hours.cost_micros)}; no hour is valued above its cost or far above the reference price`],
  ];
  return [
    ["Lease", `${shortID(hours.lease)}, ${claim.gpu_class}`],
    ...hours.blocks.map((block) => ["Hours", blockText(block, now)]),
    ...(isPledge ? loan : []),
    [isSelling ? "Price" : "Sale opens at", `${formatMicros(hours.ask_micros)} per GPU-hour`],
    ["Provider's fee", percent(WHOLE - claim.basis_points)],
    micros(hours.expected_micros) > 0n && ["Expected", `${money(hours.expected_micros)}, after the leases have ended and are paid`],
  ];
}
