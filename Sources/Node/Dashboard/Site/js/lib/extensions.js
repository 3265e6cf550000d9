// A lease and its extensions are separate trades, but one machine to the renter.

import { isOver } from "./leases.js";
import { micros } from "./money.js";

/**
 * @typedef {object} Rental
 * @property {object} lease The lease that has the machine now, or will have it first.
 * @property {object[]} extensions The leases that follow it.
 * @property {object} last Its last extension, or the lease itself.
 * @property {bigint} costMicros What the machine has cost so far, including the leases that this one continues.
 * @property {bigint} totalMicros What it will have cost at the end of the last extension.
 */

/**
 * @param {object} lease
 * @returns {bigint} What the provider has metered, whether or not the renter has signed it yet.
 */
export function meteredMicros({ reading }) {
  return reading ? micros(reading.agreed_micros) + micros(reading.claimed_micros) : 0n;
}

/**
 * Joins each lease with its extensions. An extension of a lease that was ended early is a rental of its own.
 *
 * @param {object[]} leases
 * @returns {Rental[]} In the order of the leases.
 */
export function rentalsOf(leases) {
  const byID = new Map(leases.map((lease) => [lease.id, lease]));
  const successorOf = (lease) => {
    const next = byID.get(lease.extended_by);
    const wasInterrupted = Boolean(lease.ending) || lease.state === "failed";
    const wasCancelled = next && isOver(next) && !next.ready_ms;
    return wasInterrupted || wasCancelled ? undefined : next;
  };
  const extensions = new Set(leases.map(successorOf));
  const rentals = new Map();
  for (const first of leases.filter((lease) => !extensions.has(lease))) {
    const chain = [];
    for (let lease = first; lease; lease = successorOf(lease)) chain.push(lease);
    const sum = (amount) => chain.reduce((total, lease) => total + amount(lease), 0n);
    const last = chain.at(-1);
    const current = chain.find((lease) => !isOver(lease)) ?? last;
    rentals.set(current, {
      lease: current,
      extensions: chain.slice(chain.indexOf(current) + 1),
      last,
      costMicros: sum(meteredMicros),
      totalMicros: sum((lease) => (isOver(lease) ? meteredMicros(lease) : micros(lease.total_micros))),
    });
  }
  return leases.map((lease) => rentals.get(lease)).filter(Boolean);
}
