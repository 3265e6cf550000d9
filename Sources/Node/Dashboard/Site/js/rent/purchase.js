// Has the node carry out a confirmed plan, and waits until the lease exists.

import { Refusal, idempotencyKey, postWithKey } from "../core/api.js";
import { sentence } from "../lib/text.js";

const POLL_MS = 250;
const PATIENCE_MS = 30_000;

/**
 * Calls `probe` until it returns something.
 *
 * @template T
 * @param {function(): (T|Promise<T>)} probe
 * @param {function(): boolean} isWanted Whether to keep waiting.
 * @returns {Promise<?T>} Null if it is no longer wanted.
 */
export async function waitFor(probe, isWanted) {
  while (isWanted()) {
    const found = await probe();
    if (found) return found;
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  }
  return null;
}

/** The attempts of one dialog to buy a lease. While the outcome is unknown, another attempt repeats the same order. */
export class Purchase {
  /** @type {?{order: object, key: string}} */
  #undecided = null;

  /** @returns {boolean} Whether an earlier attempt may still buy a lease. */
  get isUndecided() {
    return this.#undecided !== null;
  }

  /**
   * @param {object} request What was planned.
   * @param {object} terms Those of the plan that the renter has confirmed.
   * @returns {Promise<object>} The lease.
   */
  async buy(request, terms) {
    this.#undecided ??= { order: { request, terms }, key: idempotencyKey() };
    const deadline = Date.now() + PATIENCE_MS;
    const outcome = await waitFor(() => this.#finalOutcome(), () => Date.now() < deadline);
    if (!outcome) {
      throw new Error("The purchase is still in progress. If it succeeds, the lease appears under Leases. "
        + "Trying again keeps waiting and does not buy twice.");
    }
    this.#undecided = null;
    if (outcome.state !== "bought") throw new Error(`Nothing was rented. ${sentence(outcome.reason ?? "the plan is out of date")}`);
    return outcome.leases[0];
  }

  /** @returns {Promise<?object>} Null while the purchase waits. */
  async #finalOutcome() {
    try {
      const outcome = await postWithKey("purchases", this.#undecided.order, this.#undecided.key);
      return outcome.state === "waiting" ? null : outcome;
    } catch (error) {
      if (error instanceof Refusal) this.#undecided = null;
      throw error;
    }
  }
}
