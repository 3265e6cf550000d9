// What a renter can do with a rental besides extending it: restart its tool, resell it, report a problem, and end it.

import { get, post } from "../core/api.js";
import { h } from "../core/dom.js";
import { now } from "../core/state.js";
import { refresh } from "../core/sync.js";
import { blockText, hasFreeHours } from "../lib/claims.js";
import { whatEnds } from "../lib/leases.js";
import { resell } from "../portfolio/granting.js";
import { ask, explainQuestion, facts } from "../ticket/dialog.js";
import { field, select, word } from "../ticket/fields.js";

/** The longest note to the provider, in characters. */
const NOTE_LENGTH = 256;

/**
 * Each lease of a rental is resold by itself, so the renter chooses one if there are several.
 *
 * @param {import("../lib/leases.js").Rental} rental
 * @returns {Promise<void>}
 */
export async function resellRental({ host, current, upcoming }) {
  const refuse = (text) => ask({ title: `Cannot resell ${host}`, body: [h("p", { text })] });
  let holdings;
  try {
    const all = await get("holdings");
    holdings = [current.id, ...upcoming].flatMap((id) => all.filter(({ lease }) => lease === id));
  } catch (error) {
    return refuse(explainQuestion(error));
  }
  const free = holdings.filter(hasFreeHours);
  if (free.length === 0) {
    const isRefused = holdings.some((holding) => holding.fee_basis_points === undefined);
    return refuse(isRefused ? "This provider does not resell hours." : "It has no remaining hours that are not already on sale or pledged.");
  }
  if (holdings.length === 1) return resell(free[0]);
  const menu = select(free.map(({ block }, index) => [index, blockText(block, now())]));
  const chosen = await ask({
    title: `Resell ${host}`, action: "Continue",
    body: [field("Hours", menu, "The lease and each extension are put on sale separately.")],
    run: () => free[menu.value],
  });
  if (chosen) await resell(chosen);
}

/**
 * @param {import("../lib/leases.js").Rental} rental
 * @returns {Promise<?object>}
 */
export function restartRental({ id, host }) {
  return ask({
    title: `Restart the start command of ${host}?`, action: "Restart", startsOnBack: true,
    body: [h("p", { text: "It stops with what it is doing, and runs again. All files and installed packages stay." })],
    run: () => post(`rentals/${id}/restart`, {}),
  });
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
 * @returns {Promise<{elements: HTMLElement[], savesFirst: function(): (boolean|undefined)}>} The node's plan for ending the
 *   lease's rental, or why there is none, and the renter's choice of when to save.
 */
export async function endingPlan(leaseID) {
  try {
    const { warnings, notes, resalable, saves_first: isAtRisk } = await get(`rentals/${leaseID}/end`);
    const resale = resalable ? ["You can resell the hours that you still owe, but only before you end the lease. To do so, go back and press Resell."] : [];
    const choice = select([["first", "Save them first"], ["later", "End at once, and risk what is not saved yet"]]);
    const elements = [
      ...warnings.map((text) => h("p", { class: "warning", text })),
      ...[...resale, ...notes].map((text) => h("p", { text })),
      ...(isAtRisk ? [field("Your files", choice)] : []),
    ];
    return { elements, savesFirst: () => (isAtRisk ? choice.value === "first" : undefined) };
  } catch (error) {
    const problem = h("p", { class: "problem", text: `The cost is not known. ${explainQuestion(error)}` });
    return { elements: [problem], savesFirst: () => undefined };
  }
}

/**
 * @param {import("../lib/leases.js").Rental} rental
 * @returns {Promise<?object>}
 */
export async function endRental(rental) {
  const plan = await endingPlan(rental.id);
  const note = word({ maxlength: NOTE_LENGTH });
  return ask({
    title: `End ${rental.host}?`, action: "End lease", kind: "danger", startsOnBack: true,
    body: [
      facts([["You give up", whatEnds(rental, now())]]),
      ...plan.elements,
      h("p", { text: "Your programs stop and the container is deleted. The ended lease shows how long your files stay." }),
      field("Message to the provider (optional)", note),
    ],
    run: async () => {
      const answer = await post(`rentals/${rental.id}/end`, { note: note.value.trim() || undefined, saves_first: plan.savesFirst() });
      refresh("rentals");
      refresh("workspaces");
      return answer;
    },
  });
}
