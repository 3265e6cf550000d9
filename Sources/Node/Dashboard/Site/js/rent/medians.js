// The median promise of each class, as the node computes it.

import { get } from "../core/api.js";
import { mark } from "../core/frames.js";
import { MINUTE } from "../lib/time.js";

/** @type {Record<string, object>} */
let medians = {};
let fetchedMs = -Infinity;

/**
 * @param {string} gpuClass
 * @returns {object|undefined} Undefined until the node has answered, and then the list is drawn again.
 */
export function medianSpeed(gpuClass) {
  if (Date.now() - fetchedMs > MINUTE) {
    fetchedMs = Date.now();
    get("speeds").catch(() => medians).then((answer) => {
      medians = answer;
      mark("filters");
    });
  }
  return medians[gpuClass];
}
