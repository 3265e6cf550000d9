// Renting a machine from the list, and extending a lease.

import { h } from "../core/dom.js";
import { go } from "../core/router.js";
import { now, state } from "../core/state.js";
import { gpuName } from "../lib/listings.js";
import { DAY, HOUR, duration, moment } from "../lib/time.js";
import { ask, explainQuestion } from "../ticket/dialog.js";
import { field, select } from "../ticket/fields.js";
import { checkout, durationField } from "./checkout.js";
import { waitFor } from "./purchase.js";
import { applySetup, setupFields } from "./setup.js";

/**
 * @param {import("../lib/listings.js").Listing} listing
 * @returns {HTMLSelectElement}
 */
function gpuCountMenu({ offer, gpus, maximumGPUs }) {
  const counts = [];
  for (let count = offer.minimum_gpus; count <= maximumGPUs; count += state.network.lot_gpus) counts.push(count);
  const menu = select(counts.map((count) => [count, String(count)]));
  menu.value = counts.find((count) => count >= gpus) ?? counts.at(-1);
  return menu;
}

/**
 * Applies the renter's choice to a new lease. The node first gives it its ssh keys, once it has reached the provider.
 *
 * @param {string} leaseID
 * @param {object} changes
 * @returns {Promise<string>} Why that has failed; "" if it has not.
 */
async function setUpNewLease(leaseID, changes) {
  if (Object.values(changes).every((value) => value === undefined)) return "";
  const lease = await waitFor(() => {
    const latest = state.leases.get(leaseID);
    return (latest.setup || latest.by_hand) && latest;
  });
  if (!lease) return "Your node has not reached the provider yet.";
  if (!lease.setup) return "This provider hands over its machines manually.";
  return applySetup(lease, changes).then(() => "", explainQuestion);
}

/**
 * Asks for the GPU count, the duration and a template, rents the machine, and shows its lease.
 *
 * @param {import("../lib/listings.js").Listing} listing
 * @param {number} wantedMs The duration to suggest; 0 for the usual one.
 * @returns {Promise<void>}
 */
export async function rent(listing, wantedMs) {
  const { offer, gpuClass } = listing;
  const shortestMs = offer.minimum_ms ?? 0;
  const gpus = gpuCountMenu(listing);
  const length = durationField("Duration", Math.max(shortestMs, Math.min(wantedMs || HOUR, listing.endMs - listing.startMs)));
  const setup = setupFields(gpuClass.id);
  const region = offer.attributes?.region;

  const question = () => {
    const lengthMs = length.read();
    if (lengthMs < shortestMs) throw new Error(`This provider's shortest lease is ${duration(shortestMs)}.`);
    return {
      gpu_classes: [gpuClass.id],
      gpus: Number(gpus.value),
      duration_ms: lengthMs,
      end_ms: Math.max(listing.startMs, now()) + lengthMs + DAY,
      price_micros: offer.price_micros,
      requirements: { providers: [offer.owner], regions: region && [region] },
    };
  };
  const rented = await checkout({
    title: `Rent ${gpuName(gpuClass)}`,
    action: "Rent",
    fields: [h("div", { class: "form-grid" }, field("GPUs", gpus), length.element), setup.element],
    question,
    unavailable: "This machine does not have that many GPUs free for that long. Try fewer GPUs or a shorter duration.",
    warnings: (piece) => [
      piece.start_ms > now() + 2 * state.network.slot_ms && `This lease does not start until ${moment(piece.start_ms, now())}.`,
      ...setup.warnings(piece.machine?.driver ?? offer.attributes?.driver),
    ],
    run: async (buy) => {
      // Invalid input has to fail before any money is spent.
      const changes = setup.read();
      const lease = await buy();
      return { lease, setupFailure: await setUpNewLease(lease.id, changes) };
    },
  });
  if (!rented) return;
  go("leases");
  if (!rented.setupFailure) return;
  await ask({
    title: `You rented ${rented.lease.host}, but its image was not set`,
    body: [h("p", { class: "problem", text: rented.setupFailure })],
  });
}

/**
 * Asks for how long, and buys the hours that follow a lease.
 *
 * @param {import("../lib/extensions.js").Rental} rental
 * @returns {Promise<?object>} The extension.
 */
export function extend({ lease, last }) {
  const length = durationField("Extend by", HOUR);
  const question = () => {
    const slotMs = state.network.slot_ms;
    const lengthMs = Math.ceil(length.read() / slotMs) * slotMs;
    return {
      gpu_classes: [last.gpu_class],
      gpus: last.gpus,
      duration_ms: lengthMs,
      start_ms: last.end_ms,
      end_ms: last.end_ms + lengthMs,
      requirements: { providers: [last.counterparty] },
    };
  };
  return checkout({
    title: `Extend ${lease.host}`,
    action: "Extend",
    fields: [length.element, h("p", { text: "The machine keeps running, with all its files and programs." })],
    question,
    unavailable: "The provider does not have these GPUs for sale for that long after your lease. Try a shorter time.",
    extendedID: last.id,
    run: (buy) => buy(),
  });
}
