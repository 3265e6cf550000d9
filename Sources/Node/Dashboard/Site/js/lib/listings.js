// Turns offers into the rows of the list of machines: what a renter would get, when, and at what price.

import { micros } from "./money.js";
import { mebibytesOf } from "./profiles.js";
import { isInterruptible } from "./terms.js";
import { plural } from "./text.js";
import { HOUR } from "./time.js";

/**
 * @typedef {object} Filters A number that is 0 and a text that is empty match everything.
 * @property {string} gpuClass
 * @property {number} gpus
 * @property {number} durationMs
 * @property {string} region A continent such as "EU", or a country such as "EU-FR".
 * @property {number} vramGB
 * @property {number} memoryGB
 * @property {number} diskGB
 * @property {bigint} maximumHourlyMicros
 * @property {boolean} onlyNow
 * @property {number} computeMops What each GPU must promise.
 * @property {boolean} interruptible Whether interruptible hours are listed too.
 */

/**
 * @typedef {object} Listing
 * @property {string} key The same for offers that differ only in their hours or size.
 * @property {object} offer
 * @property {object} gpuClass
 * @property {number} gpus How many GPUs the price and the figures are for.
 * @property {number} maximumGPUs The most GPUs that one lease could have.
 * @property {number} startMs When those GPUs are free.
 * @property {number} endMs Until when they stay free.
 * @property {boolean} isFreeNow
 * @property {bigint} hourlyMicros
 * @property {number} [millicores]
 * @property {number} [memoryMiB]
 * @property {number} [diskMiB]
 */

/** @type {Filters} */
export const NO_FILTERS = {
  gpuClass: "", gpus: 0, durationMs: 0, region: "", vramGB: 0, memoryGB: 0, diskGB: 0, maximumHourlyMicros: 0n,
  computeMops: 0, onlyNow: false, interruptible: false,
};

/**
 * The first period of at least `lengthMs` in which an offer has enough free GPUs.
 *
 * @param {object} offer
 * @param {number} gpus
 * @param {number} lengthMs
 * @param {number} fromMs
 * @returns {?{startMs: number, endMs: number}}
 */
export function freePeriod(offer, gpus, lengthMs, fromMs) {
  let startMs = Math.max(offer.start_ms, fromMs);
  for (const run of offer.calendar ?? []) {
    if (offer.gpus - run.used_gpus >= gpus) continue;
    if (run.start_ms - startMs >= lengthMs) return { startMs, endMs: run.start_ms };
    startMs = Math.max(startMs, run.end_ms);
  }
  return offer.end_ms - startMs >= lengthMs ? { startMs, endMs: offer.end_ms } : null;
}

/**
 * A class's video memory as its maker advertises it. The driver reports a little less.
 *
 * @param {object} gpuClass
 * @returns {number}
 */
export function vramGB(gpuClass) {
  const advertised = /-(\d+)g$/.exec(gpuClass.id);
  return advertised ? Number(advertised[1]) : Math.round(gpuClass.vram_mib / 1024);
}

/**
 * A class as people name it, such as "H100 SXM 80 GB".
 *
 * @param {object} gpuClass
 * @returns {string}
 */
export function gpuName(gpuClass) {
  // An id names the interface only if the model exists with several.
  const namesInterface = gpuClass.id.includes(`-${gpuClass.interface.toLowerCase()}-`);
  return [gpuClass.model, namesInterface && gpuClass.interface, `${vramGB(gpuClass)} GB`].filter(Boolean).join(" ");
}

/**
 * @param {object} offer
 * @param {object} gpuClass
 * @param {Filters} filters
 * @param {number} slotMs
 * @param {number} now
 * @returns {?Listing} Null if the offer has no room for the GPUs and the duration of the filters.
 */
function listingOf(offer, gpuClass, filters, slotMs, now) {
  const gpus = Math.max(filters.gpus, offer.minimum_gpus);
  const maximumGPUs = Math.min(offer.gpus_left, offer.machine?.largest_machine_gpus ?? Infinity);
  if (gpus > maximumGPUs) return null;

  const nextSlotMs = Math.ceil(now / slotMs) * slotMs;
  const shortestMs = Math.max(filters.durationMs, offer.minimum_ms ?? slotMs);
  // A gap of a few minutes between two leases is shown only if there is nothing better.
  const usefulMs = filters.durationMs ? shortestMs : Math.max(shortestMs, HOUR);
  const period = freePeriod(offer, gpus, usefulMs, nextSlotMs) ?? freePeriod(offer, gpus, shortestMs, nextSlotMs);
  if (!period) return null;

  const forAllGPUs = (figure) => figure && figure * gpus;
  return {
    key: [offer.owner, gpuClass.id, offer.attributes?.region, offer.price_micros, gpus, isInterruptible(offer)].join(),
    offer, gpuClass, gpus, maximumGPUs, ...period,
    isFreeNow: period.startMs <= nextSlotMs,
    hourlyMicros: micros(offer.price_micros) * BigInt(gpus),
    millicores: forAllGPUs(offer.machine?.millicores),
    memoryMiB: forAllGPUs(offer.machine?.memory_mib),
    diskMiB: forAllGPUs(offer.machine?.disk_mib),
  };
}

/**
 * @param {Listing} listing
 * @param {Filters} filters
 * @returns {boolean} A figure that the provider does not state fails a filter on it.
 */
function passes(listing, filters) {
  const region = listing.offer.attributes?.region ?? "";
  return (!filters.gpuClass || listing.gpuClass.id === filters.gpuClass)
    && (!filters.region || region === filters.region || region.startsWith(`${filters.region}-`))
    && vramGB(listing.gpuClass) >= filters.vramGB
    && (listing.memoryMiB ?? 0) >= mebibytesOf(filters.memoryGB)
    && (listing.diskMiB ?? 0) >= mebibytesOf(filters.diskGB)
    && (listing.offer.machine?.speed?.compute_mops ?? 0) >= filters.computeMops
    && (!filters.maximumHourlyMicros || listing.hourlyMicros <= filters.maximumHourlyMicros)
    && (filters.interruptible || !isInterruptible(listing.offer))
    && (!filters.onlyNow || listing.isFreeNow);
}

/**
 * The machines that pass the filters. A provider's equal offers are one row, since a purchase names only the provider.
 *
 * @param {Iterable<object>} offers
 * @param {object} network
 * @param {Filters} filters
 * @param {number} now
 * @returns {Listing[]}
 */
export function listingsOf(offers, network, filters, now) {
  const classes = new Map(network.gpu_classes.map((gpuClass) => [gpuClass.id, gpuClass]));
  const rentable = [...offers].filter((offer) => offer.state === "open" && offer.expiry_ms > now && !offer.stale
    && !offer.all_or_none && classes.has(offer.gpu_classes[0]));
  const passing = rentable
    .map((offer) => listingOf(offer, classes.get(offer.gpu_classes[0]), filters, network.slot_ms, now))
    .filter((listing) => listing && passes(listing, filters));
  return [...Map.groupBy(passing, (listing) => listing.key).values()].map((equal) => {
    const [soonest] = equal.sort((a, b) => a.startMs - b.startMs || b.endMs - a.endMs);
    const maximumGPUs = equal.reduce((most, listing) => Math.max(most, listing.maximumGPUs), 0);
    return { ...soonest, maximumGPUs };
  });
}

/** Fewer trades without a failure say nothing yet. */
const FEWEST_RATED_TRADES = 5;

/**
 * The part of a provider's trades that it answered and delivered.
 *
 * @param {object} record The provider's public record.
 * @returns {?number} In thousandths; null with too few trades.
 */
function reliability({ proofs, settled, reliability_permille: permille = null }) {
  if (proofs > 0) return 0;
  return permille === 1000 && settled < FEWEST_RATED_TRADES ? null : permille;
}

/**
 * @param {object} record The provider's public record.
 * @returns {{score: string, basis: string}}
 */
export function reliabilityText(record) {
  const permille = reliability(record);
  if (record.proofs > 0) return { score: "Proven fraud", basis: "" };
  if (permille === null) return { score: "New", basis: record.settled > 0 ? plural(record.settled, "trade") : "no trades yet" };
  return { score: `${permille / 10}%`, basis: plural(record.settled, "trade") };
}

const FAILURE_TEXTS = { never_ready: "never became ready", not_as_sold: "was not as sold", ended_early: "was ended early" };

/**
 * @param {object} offer
 * @returns {?{score: string, basis: string}} Null unless its provider has just failed this renter.
 */
export function failureText({ owner_failure: failure }) {
  return failure ? { score: "Failed you", basis: `your last lease ${FAILURE_TEXTS[failure] ?? "failed"}` } : null;
}

/** @type {function(Listing, Listing): number} Puts such providers last, whatever the sort order. */
export const failedLast = (a, b) => Boolean(a.offer.owner_failure) - Boolean(b.offer.owner_failure);

const byPrice = (a, b) => Number(a.hourlyMicros - b.hourlyMicros);
const reliabilityOf = (listing) => reliability(listing.offer.owner_record) ?? 0;

/** @type {Record<string, function(Listing, Listing): number>} The sort orders by name. The first is the default. */
export const SORT_ORDERS = {
  "Available now, cheapest first": (a, b) => b.isFreeNow - a.isFreeNow || byPrice(a, b),
  "Cheapest first": byPrice,
  "Most GPU memory first": (a, b) => b.gpuClass.vram_mib - a.gpuClass.vram_mib || byPrice(a, b),
  "Most reliable first": (a, b) => reliabilityOf(b) - reliabilityOf(a) || byPrice(a, b),
};
