// What a renter can do with a lease besides extending it: resell it, report a problem, and end it.

import { get, post } from "../core/api.js";
import { h } from "../core/dom.js";
import { now } from "../core/state.js";
import { refresh } from "../core/sync.js";
import { hasFreeHours } from "../lib/claims.js";
import { whatEnds } from "../lib/leases.js";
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
 * @param {string} leaseID
 * @returns {Promise<HTMLElement[]>} The node's plan for ending the lease, or why there is none.
 */
export async function endingPlan(leaseID) {
  try {
    const { warnings, notes } = await get(`leases/${leaseID}/end`);
    return [...warnings.map((text) => h("p", { class: "warning", text })), ...notes.map((text) => h("p", { text }))];
  } catch (error) {
    return [h("p", { class: "problem", text: `The cost is not known. ${explainQuestion(error)}` })];
  }
}

/**
 * @param {import("../lib/extensions.js").Rental} rental
 * @returns {Promise<?object>}
 */
export async function endLease({ lease }) {
  const plan = await endingPlan(lease.id);
  const note = word({ maxlength: NOTE_LENGTH });
  return ask({
    title: `End ${lease.host}?`, action: "End lease", kind: "danger", startsOnBack: true,
    body: [
      facts([["You give up", whatEnds(lease, now())]]),
      ...plan,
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
