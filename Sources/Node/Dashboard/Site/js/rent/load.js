// The live GPU load of leases.

import { get } from "../core/api.js";
import { setAttribute, setText } from "../core/dom.js";
import { now } from "../core/state.js";
import { loadText } from "../lib/leases.js";

/** How often a worker measures the load. */
const LOAD_MS = 15_000;

/** Loads are fetched one at a time, because a browser has few connections and a provider may be slow to answer. */
let fetching = Promise.resolve();

/**
 * @param {HTMLElement} element
 * @returns {function(object): void} Keeps a lease's load in the element for as long as it is called.
 */
export function loadWatcher(element) {
  let dueMs = 0;
  return (lease) => {
    setAttribute(element, "hidden", lease.state !== "ready");
    if (lease.state !== "ready" || now() < dueMs) return;
    dueMs = Infinity;
    fetching = fetching.then(async () => {
      setText(element, await get(`leases/${lease.id}/load`).then(loadText, () => "The machine is not responding"));
      dueMs = now() + LOAD_MS;
    });
  };
}
