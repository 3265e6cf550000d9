// Rentals and their leases in words: how far each has come, how long it lasts, and which GPUs it has.

import { centsText, micros } from "./money.js";
import { plural, shortID } from "./text.js";
import { MINUTE, duration, moment } from "./time.js";

/** @typedef {object} Rental A lease and its extensions, which are one machine: an element of `GET /v1/rentals`. */

const RFC_3339 = /\d{4}-\d\d-\d\dT[\d:.]+Z/g;

const states = {
  scheduled: "scheduled", preparing: "preparing", ready: "ready", paused: "paused", ended: "ended", failed: "failed",
  withheld: "withheld",
};

/** The states of leases that are not over, the nearest to use first. */
const OPEN = ["ready", "paused", "withheld", "preparing", "scheduled"];

/** Whether a lease or a rental can no longer be used. */
export const isOver = ({ state }) => state === "ended" || state === "failed";

/**
 * @param {Rental} rental
 * @returns {object} Its current lease, under the name that the renter knows.
 */
export const namedLease = ({ current, host }) => ({ ...current, host });

/** Whether the provider of a rented lease that should be usable does not answer. */
export const isSilent = ({ role, state, path }) => role === "renter" && state === "ready" && path?.kind === "unreachable";

/** The name of a lease's state. One that was called off before it became usable has not failed. */
export function stateName(lease) {
  if (lease.is_cancelled) return "cancelled";
  return isSilent(lease) ? "unreachable" : states[lease.state] ?? lease.state;
}

/**
 * @param {Rental} rental
 * @param {string} kind
 * @returns {object|undefined}
 */
export const conditionOf = ({ conditions }, kind) => conditions.find((condition) => condition.kind === kind);

/**
 * @param {{text: string, time_ms?: number}} condition
 * @param {number} now
 * @returns {string} Its text, with its moment in local time. A time that the text only quotes stays as it is.
 */
export function conditionText({ text, time_ms: timeMs }, now) {
  const isOwnMoment = (written) => Math.abs(Date.parse(written) - timeMs) < 1000;
  return text.replace(RFC_3339, (written) => (isOwnMoment(written) ? moment(timeMs, now) : written));
}

/**
 * @param {Rental} rental
 * @param {number} now
 * @returns {string} Its name, its state and its conditions, in one line.
 */
export function rentalText({ host, current, conditions }, now) {
  const sentences = conditions.map((condition) => conditionText(condition, now));
  return [`${host}: ${stateName(current)}.`, ...sentences].join(" ");
}

/**
 * @param {Rental} rental
 * @returns {{charged: string, unconfirmed: string, total: string}} The figures that `p2pnode lease` prints.
 *   `unconfirmed` is "" if the renter has signed for everything.
 */
export function billOf(rental) {
  const money = (amount) => `${centsText(amount)} ${rental.current.currency}`;
  const claimed = micros(rental.claimed_micros);
  const total = money(isOver(rental) ? rental.cost_micros : rental.maximum_micros);
  return {
    charged: money(micros(rental.billed_micros) - claimed),
    unconfirmed: claimed > 0n ? `${money(claimed)} more is unconfirmed` : "",
    total: isOver(rental) && rental.is_cost_final ? total : `at most ${total}`,
  };
}

/**
 * @param {number} ms
 * @returns {string}
 */
const wholeMinutes = (ms) => (ms < MINUTE ? "less than a minute" : duration(Math.floor(ms / MINUTE) * MINUTE));

/** How long until a rental begins or ends, to the minute; "" for one that is over. */
export function timeLeft(rental, now) {
  if (isOver(rental)) return "";
  const isAhead = rental.state === "scheduled" && rental.current.start_ms > now;
  const rest = (isAhead ? rental.current.start_ms : rental.end_ms) - now;
  if (rest <= 0) return "ending now";
  return isAhead ? `starts in ${wholeMinutes(rest)}` : `${wholeMinutes(rest)} left`;
}

/** The GPUs as their driver names them: "2 × NVIDIA H100 80GB HBM3, 80 GiB"; "" when they are not known. */
export function deviceNames(devices = []) {
  const names = devices.map(({ name, memory_mib: memory }) => `${name}, ${Math.round(memory / 1024)} GiB`);
  return [...Map.groupBy(names, (name) => name)].map(([name, { length }]) => `${length} × ${name}`).join("; ");
}

/** What can be used, by its end; then what will be, by its start; then what is over, the latest first. */
export function inOrder(leases) {
  const rank = (lease) => (isOver(lease) ? OPEN.length : OPEN.indexOf(lease.state));
  const time = (lease) => (isOver(lease) ? -lease.end_ms : lease.state === "scheduled" ? lease.start_ms : lease.end_ms);
  return [...leases].sort((a, b) => rank(a) - rank(b) || time(a) - time(b) || (a.id < b.id ? -1 : 1));
}

/** How many leases are in which state: "1 ready, 2 preparing"; those that are over do not count. */
export function summary(leases) {
  const byState = Map.groupBy(leases, stateName);
  return [...OPEN, "unreachable"].filter((state) => byState.has(state))
    .map((state) => `${byState.get(state).length} ${state}`).join(", ");
}

/** What ending a rental gives up: "2 GPUs for 1 h 20 min". */
export function whatEnds(rental, now) {
  const { gpus, start_ms: startMs } = rental.current;
  const rest = `${plural(gpus, "GPU")} for ${wholeMinutes(rental.end_ms - Math.max(startMs, now))}`;
  // A rental's end is that of its machine, so it leaves out hours that follow a break.
  return conditionOf(rental, "starts_empty") && rental.upcoming.length > 0 ? `${rest}, and any hours booked after that` : rest;
}

/** How busy the GPUs are: "GPU load 87%, 90%". */
export function loadText(gpus) {
  const known = gpus.filter(({ load_percent: percent }) => percent !== undefined);
  return `GPU load ${known.map(({ load_percent: percent }) => `${percent}%`).join(", ") || "not measured"}`;
}

const outlooks = {
  by_hand: "hands over machines manually. You get no shell until you ask its owner for access",
  unknown: "does not accept connections, so you find out only after buying whether it starts machines automatically",
  unreachable: "does not accept connections and has no relay. You can use the machine only if your own node accepts connections",
};

/** A sentence for each provider of a quote's pieces from which a buyer may get no shell. */
export const deliveryWarnings = (pieces) => [...new Set(pieces.filter(({ delivery }) => outlooks[delivery])
  .map(({ provider, delivery }) => `Provider ${shortID(provider)} ${outlooks[delivery]}.`))];
