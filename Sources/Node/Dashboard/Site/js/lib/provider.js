// What a provider's overview says: which GPUs are not on sale, and what needs the owner's attention.

import { isOver } from "./leases.js";
import { nodeTroubles } from "./reasons.js";
import { isInterruptible } from "./terms.js";
import { plural, shortID } from "./text.js";
import { moment } from "./time.js";

/**
 * @typedef {object} Task
 * @property {string} text
 * @property {string} [view] The view in which the owner can deal with it.
 */

/**
 * @param {object} standing The answer of `GET /v1/standing`.
 * @returns {boolean} Whether a worker reports GPUs or machines.
 */
export function hasWorker({ machines, classes }) {
  return machines !== undefined || classes.some((week) => week.devices.length > 0);
}

/**
 * Whether no standing offer applies to a class, and none of its hours are on sale.
 *
 * @param {object} week The week of one class.
 * @param {object[]} offers The standing offers.
 * @returns {boolean}
 */
export function isUnlisted(week, offers) {
  const applies = (offer) => {
    const classNames = offer.gpus.split(/\s+/).filter((word) => !/^(all|\d*x?)$/.test(word));
    return classNames.length === 0 || classNames.includes(week.gpu_class);
  };
  return !offers.some(applies) && week.hours.every((hours) => hours.on_sale === 0);
}

/**
 * @param {object} methods The answer of `GET /v1/payment-methods`.
 * @param {object} wallet The answer of `GET /v1/wallet`.
 * @returns {boolean} Whether renters have a way to pay this node.
 */
export function canBePaid({ bank, transfer, bitcoin, token, other }, wallet) {
  return Boolean(bank || transfer || bitcoin || token || other || wallet.settings?.takes_deposits || wallet.lightning);
}

/**
 * One task for all items with the same problem, so that the list stays short however large the provider is.
 *
 * @param {string[]} names
 * @param {string} noun
 * @param {string} problem
 * @param {string} [view]
 * @returns {Task[]}
 */
function summarized(names, noun, problem, view) {
  if (names.length === 0) return [];
  const examples = names.slice(0, 3).join(", ") + (names.length > 3 ? ", …" : "");
  return [{ text: `${plural(names.length, noun)} ${problem}: ${examples}`, view }];
}

/**
 * What needs a provider's attention, the most urgent first.
 *
 * @param {{status: object, standing: object, leases: object[], accounts: object[], isPayable: boolean}} provider
 * @returns {Task[]}
 */
export function tasksOf({ status, standing, leases, accounts, isPayable }) {
  const open = leases.filter((lease) => !isOver(lease));
  const leasesWhere = (test) => open.filter(test).map((lease) => lease.host);
  const accountsWhere = (test) => accounts.filter(test).map((account) => shortID(account.node));
  const down = (standing.machines ?? []).filter(({ state }) => state === "down").map(({ name }) => name);
  const { reachability } = status;
  const isCutOff = reachability?.state === "unreachable" && reachability.relays.length === 0;
  const sellsByHand = !hasWorker(standing) && standing.offers.length > 0;
  return [
    ...nodeTroubles(status).map((text) => ({ text, view: "node" })),
    ...standing.troubles.map((text) => ({ text, view: "standing" })),
    status.peers === 0 && { text: "Your node has no peers, so renters cannot see your offers.", view: "network" },
    isCutOff && { text: `Renters cannot connect to your node. ${reachability.advice ?? ""}`.trim() },
    sellsByHand && { text: "No worker is connected, so your node cannot start machines for renters." },
    ...summarized(down, "machine", "down"),
    standing.shed && { text: `You have taken ${standing.shed.outlook?.scope ?? "all GPUs"} off the market.` },
    !isPayable && { text: "Renters have no way to pay you. Add a payment method." },
    ...summarized(leasesWhere((lease) => lease.problem), "lease", "with a problem reported by the renter", "leases"),
    ...summarized(leasesWhere((lease) => lease.state === "paused"), "lease", "paused", "leases"),
    ...summarized(leasesWhere((lease) => lease.by_hand), "lease", "to hand over manually", "leases"),
    ...summarized(accountsWhere(({ claimed, arriving_micros: arriving = 0 }) => claimed.received_micros > arriving), "renter",
      "waiting for you to confirm a payment", "money"),
  ].filter(Boolean);
}

/**
 * @param {object} outlook That of a power event.
 * @param {number} now
 * @returns {string}
 */
export function shedText(outlook, now) {
  const gpus = outlook.scope ?? "your GPUs";
  return [
    outlook.until_ms <= outlook.free_ms
      ? `A lease keeps ${gpus} until ${moment(outlook.free_ms, now)}, which is after this event ends.`
      : `You can use ${gpus} ${outlook.free_ms ? `from ${moment(outlook.free_ms, now)}` : "now"}.`,
    outlook.free_meanwhile && `Only ${outlook.free_meanwhile} can be used now.`,
    outlook.may_be_extended && "A renter can still extend its lease, unless you take back all GPUs.",
    outlook.next_lease_ms && `Stop by ${moment(outlook.next_lease_ms, now)}, when a firm booking starts.`,
    outlook.until_ms && `Selling resumes at ${moment(outlook.until_ms, now)}.`,
  ].filter(Boolean).join(" ");
}

/**
 * @param {object[]} offers Those of one class.
 * @returns {number[]} The lowest firm price of each other provider that is online, ascending.
 */
export function competingPrices(offers) {
  const competing = offers.filter((offer) => !offer.own && !offer.stale && !isInterruptible(offer));
  const byProvider = [...Map.groupBy(competing, (offer) => offer.owner).values()];
  return byProvider.map((own) => Math.min(...own.map((offer) => Number(offer.price_micros)))).sort((a, b) => a - b);
}
