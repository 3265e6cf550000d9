// What a renter can do with a lease besides extending it: resell it, report a problem, and end it.

import { get, post } from "../core/api.js";
import { h } from "../core/dom.js";
import { now } from "../core/state.js";
import { refresh } from "../core/sync.js";
import { hasFreeHours } from "../lib/claims.js";
import { whatEnds } from "../lib/leases.js";
import { centsText, micros } from "../lib/money.js";
import { span } from "../lib/time.js";
import { resell } from "../portfolio/granting.js";
import { ask, explainQuestion, facts } from "../ticket/dialog.js";
import { field, word } from "../ticket/fields.js";

/** The longest note to the provider, in characters. */
const NOTE_LENGTH = 256;

/**
 * @param {object} lease
 * @returns {Promise<void>}
 */
export async function resellLease(lease) {
  const refuse = (text) => ask({ title: `Cannot resell ${lease.host}`, body: [h("p", { text })] });
  let holding;
  try {
    holding = (await get("holdings")).find((one) => one.lease === lease.id);
  } catch (error) {
    return refuse(explainQuestion(error));
  }
  if (holding && holding.fee_basis_points === undefined) return refuse("This provider does not resell hours.");
  if (!holding || !hasFreeHours(holding)) return refuse("It has no remaining hours that are not already on sale or pledged.");
  return resell(holding);
}

/**
 * @param {object} lease
 * @returns {Promise<?object>}
 */
export function reportProblem(lease) {
  const note = word({ maxlength: NOTE_LENGTH, required: true });
  return ask({
    title: `Report a problem with ${lease.host}`, action: "Report",
    body: [field("Message to the provider", note, "The lease keeps running.")],
    run: () => post(`leases/${lease.id}/report`, { note: note.value.trim() }),
  });
}

/**
 * @param {object} lease
 * @returns {string}
 */
function costOfLease(lease) {
  if (lease.problem) return "You reported a problem, so your node does not sign for the remaining time.";
  if (lease.owes_rest === false) return "You pay only for the time used.";
  return `You still pay the full ${centsText(lease.total_micros)} ${lease.currency}.`;
}

/**
 * @param {import("../lib/extensions.js").Rental} rental
 * @returns {string} What it costs to end the lease, which ends its extensions too.
 */
export function costOfEnding({ lease, extensions }) {
  if (extensions.length === 0) return costOfLease(lease);
  const owedMicros = extensions.reduce((total, one) => total + micros(one.cost_micros ?? one.total_micros), 0n);
  const cost = owedMicros === 0n ? "at no cost" : `and you still owe ${centsText(owedMicros)} ${lease.currency} for it`;
  return `${costOfLease(lease)} The extension (${span(lease.end_ms, extensions.at(-1).end_ms, now())}) ends too, ${cost}.`;
}

/**
 * @param {import("../lib/extensions.js").Rental} rental
 * @returns {Promise<?object>}
 */
export function endLease(rental) {
  const { lease } = rental;
  const note = word({ maxlength: NOTE_LENGTH });
  return ask({
    title: `End ${lease.host}?`, action: "End lease", kind: "danger", startsOnBack: true,
    body: [
      facts([["You give up", whatEnds(lease, now())], ["Cost", costOfEnding(rental), "strong"]]),
      h("p", { text: "Your programs stop and the container is deleted. You can download /workspace for another hour." }),
      field("Message to the provider (optional)", note),
    ],
    run: async () => {
      const answer = await post(`leases/${lease.id}/end`, { note: note.value.trim() || undefined });
      refresh("leases");
      return answer;
    },
  });
}
