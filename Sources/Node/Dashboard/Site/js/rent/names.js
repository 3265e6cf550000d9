// GPUs by the names that people use for them.

import { state } from "../core/state.js";
import { gpuName } from "../lib/listings.js";
import { count } from "../lib/text.js";

/**
 * @param {number} gpus
 * @param {string} classID
 * @returns {string} Such as "2 × H100 SXM 80 GB". A class that this version does not know keeps its id.
 */
export const gpusText = (gpus, classID) => `${count(gpus)} × ${modelName(classID)}`;

/**
 * @param {string} classID
 * @returns {string}
 */
export function modelName(classID) {
  const gpuClass = state.network?.gpu_classes.find(({ id }) => id === classID);
  return gpuClass ? gpuName(gpuClass) : classID;
}
