// Renting a machine from the list, resuming a workspace, and extending a rental.

import { h } from "../core/dom.js";
import { go } from "../core/router.js";
import { now, rentalOf, state } from "../core/state.js";
import { refresh } from "../core/sync.js";
import { conditionOf } from "../lib/leases.js";
import { gpuName } from "../lib/listings.js";
import { isInterruptible } from "../lib/terms.js";
import { HOUR, duration, moment } from "../lib/time.js";
import { positiveAmountIn } from "../portfolio/inputs.js";
import { field, number, select, word } from "../ticket/fields.js";
import { checkout, durationField } from "./checkout.js";
import { lengthFields } from "./length.js";
import { setupFields, templateOf } from "./setup.js";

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
 * @param {object} machine What the machine must have.
 * @param {object} setup What `setupFields` has read.
 * @returns {object} The parts of a purchase request that say what runs on which machine.
 */
function running(machine, setup) {
  const { image, command, environment } = setup;
  return { machines: [{ ...machine, image, template: templateOf(setup)?.name }], command, environment };
}

/**
 * @param {object} terms
 * @returns {string[]}
 */
function startWarnings({ start_ms: startMs }) {
  const isLate = startMs > now() + 2 * state.network.slot_ms;
  return isLate ? [`This lease does not start until ${moment(startMs, now())}.`] : [];
}

/**
 * Asks for the GPU count, the duration, a template and a workspace, rents the machine, and shows its lease.
 *
 * @param {import("../lib/listings.js").Listing} listing
 * @param {number} wantedMs The duration to suggest; 0 for the usual one.
 * @returns {Promise<void>}
 */
export async function rent(listing, wantedMs) {
  const { offer, gpuClass } = listing;
  const shortestMs = offer.minimum_ms ?? 0;
  const gpus = gpuCountMenu(listing);
  const length = lengthFields(Math.max(shortestMs, Math.min(wantedMs || HOUR, listing.endMs - listing.startMs)));
  const setup = setupFields(gpuClass.id);
  const workspace = word({ maxlength: 64 });
  const maxPrice = number();

  const question = () => {
    const limits = length.read();
    if (limits.duration_ms < shortestMs) throw new Error(`This provider's shortest lease is ${duration(shortestMs)}.`);
    const name = workspace.value.trim() || undefined;
    const machine = { gpu_classes: [gpuClass.id], gpus: Number(gpus.value), interruptible: isInterruptible(offer) };
    if (maxPrice.value.trim()) machine.hourly_micros = positiveAmountIn(maxPrice, "The maximum price");
    return {
      ...running(machine, setup.read()),
      ...limits,
      provider: offer.owner,
      region: offer.attributes?.region,
      workspace: name,
      // A workspace is copied over ssh.
      by_hand: name === undefined,
    };
  };
  const lease = await checkout({
    title: `Rent ${gpuName(gpuClass)}`,
    action: "Rent",
    fields: [
      field("GPUs", gpus),
      length.element,
      setup.element,
      field("Maximum price (optional)", maxPrice, "For the whole machine and an hour. By default, five times the reference price."),
      field("Workspace (optional)", workspace, "A name under which your node saves the files, so that you can resume on any machine."),
    ],
    question,
    warnings: startWarnings,
  });
  if (lease) go("leases");
}

/**
 * Rents the best machine that is like a workspace's last one, at any provider.
 *
 * @param {object} workspace
 * @returns {Promise<void>}
 */
export async function resume({ name, request }) {
  const [machine] = request.machines;
  const length = lengthFields(request.duration_ms, request.stop_idle_ms);
  const setup = setupFields(machine.gpu_classes[0], { ...request, image: machine.image });
  await checkout({
    title: `Resume ${name}`,
    action: "Rent",
    fields: [length.element, setup.element],
    question: () => ({ ...request, ...running(machine, setup.read()), ...length.read() }),
    warnings: startWarnings,
  });
  await refresh("workspaces");
}

/**
 * Asks for how long, and buys the hours that follow a rental.
 *
 * @param {import("../lib/leases.js").Rental} rental
 * @returns {Promise<?object>} The extension.
 */
export function extend(rental) {
  // A notification may be clicked long after it was shown, and the rental may change while the dialog is open.
  const latest = () => rentalOf(rental.id) ?? rental;
  const length = durationField("Extend by", HOUR);
  return checkout({
    title: `Extend ${rental.host}`,
    action: "Extend",
    fields: [length.element, h("p", { text: "The machine keeps running, with all its files and programs." })],
    question: () => ({ extends: latest().upcoming.at(-1) ?? latest().current.id, duration_ms: length.read(), chains: true }),
    warnings: () => (conditionOf(latest(), "idle") ? ["More hours do not keep an idle machine running. To keep it, use it."] : []),
  });
}
