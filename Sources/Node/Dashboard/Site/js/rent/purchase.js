// Buys one lease from one provider at a quoted price, and waits until it exists.

import { Refusal, get, idempotencyKey, placeOrder, post } from "../core/api.js";
import { now, state } from "../core/state.js";
import { micros } from "../lib/money.js";
import { MINUTE } from "../lib/time.js";

const POLL_MS = 200;
const PATIENCE_MS = 30_000;

/**
 * Calls `probe` until it returns something.
 *
 * @template T
 * @param {function(): (T|Promise<T>)} probe
 * @returns {Promise<?T>} Null if that takes too long.
 */
export async function waitFor(probe) {
  const deadline = Date.now() + PATIENCE_MS;
  while (Date.now() < deadline) {
    const found = await probe();
    if (found) return found;
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  }
  return null;
}

/**
 * @param {object} question The body of `POST /v1/quote`.
 * @returns {Promise<object|undefined>} The soonest lease that has all the GPUs.
 */
export async function quoteLease(question) {
  const quote = await post("quote", question);
  return quote.available === "all" ? quote.soonest.pieces[0] : undefined;
}

/** @returns {number} By how much a new machine may start later than quoted, since a purchase takes a moment. */
function slackMs() {
  const slotMs = state.network.slot_ms;
  return Math.ceil(MINUTE / slotMs) * slotMs;
}

/** The attempts of one dialog to buy a lease. While the outcome of a bid is unknown, another attempt repeats that bid. */
export class Purchase {
  /** @type {?{bid: object, key: string}} */
  #undecided = null;

  /** @returns {boolean} Whether a bid may still buy a lease. */
  get isUndecided() {
    return this.#undecided !== null;
  }

  /**
   * @param {object} question The request that was quoted.
   * @param {object} shown The piece of the quote that the renter has agreed to.
   * @param {string} [extendedID] The lease to extend; without it, the lease gets a new machine.
   * @returns {Promise<object>} The lease.
   */
  async buy(question, shown, extendedID) {
    this.#undecided ??= { bid: await bidFor(question, shown, extendedID), key: idempotencyKey() };
    const order = await placeOrder(this.#undecided.bid, this.#undecided.key).catch((error) => {
      if (error instanceof Refusal) this.#undecided = null;
      throw error;
    });
    const lease = await waitFor(() => this.#leaseOf(order.id));
    if (lease) return lease;
    throw new Error("The provider has not answered yet. If it accepts, the lease appears under Leases, without a "
      + "template. Trying again keeps waiting and does not buy twice.");
  }

  /**
   * @param {string} orderID
   * @returns {Promise<object|undefined>}
   */
  async #leaseOf(orderID) {
    const order = await get(`orders/${orderID}`);
    const hasFailed = order.state !== "open" && order.undecided === 0 && order.gpus_traded === 0;
    if (!hasFailed) return [...state.leases.values()].find((lease) => lease.bid === orderID);
    this.#undecided = null;
    throw new Error("Nothing was rented. Someone else was faster, or the provider declined or did not answer.");
  }
}

/**
 * @param {object} question
 * @param {object} shown
 * @param {string} [extendedID]
 * @returns {Promise<object>} A bid that buys what was shown, or nothing.
 */
async function bidFor(question, shown, extendedID) {
  const piece = await quoteLease(question);
  const latestStartMs = Math.max(shown.start_ms, now()) + slackMs();
  if (!piece || piece.start_ms > latestStartMs || micros(piece.total_micros) > micros(shown.total_micros)) {
    throw new Error("The price or the availability has just changed. Nothing was rented.");
  }
  return {
    side: "bid",
    time_in_force: "fok",
    gpu_classes: question.gpu_classes,
    gpus: question.gpus,
    requirements: question.requirements,
    price_micros: piece.price_micros,
    duration_ms: piece.end_ms - piece.start_ms,
    start_ms: question.start_ms,
    end_ms: piece.end_ms + (extendedID ? 0 : slackMs()),
    extends: extendedID ?? "none",
  };
}
