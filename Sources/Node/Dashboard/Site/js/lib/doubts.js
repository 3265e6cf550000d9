// What is probably a mistake in an order, though the network allows it. The page then asks once more.
//
// The node has the same rules and words for the console, in `OrderDoubts`; one table tests both.

import { formatMicros, micros } from "./money.js";
import { isInterruptible } from "./terms.js";

/** A price is far from another one when it is more than so many times as high, or as low. */
const FACTOR = 3n;

const FRACTIONS = ["third", "quarter", "fifth", "sixth", "seventh", "eighth", "ninth", "tenth"];

/** "12 times", "3.5 times": with a decimal below ten. */
function times(price, other) {
  const tenths = (20n * price + other) / (2n * other);
  return tenths < 100n && tenths % 10n !== 0n ? `${tenths / 10n}.${tenths % 10n} times` : `${(tenths + 5n) / 10n} times`;
}

/** "a tenth of", "less than a hundredth of". */
function fractionOf(price, other) {
  const parts = Number((2n * other + price) / (2n * price));
  const name = FRACTIONS[parts - 3];
  if (name) return `${name === "eighth" ? "an" : "a"} ${name} of`;
  return `less than a ${parts > 1000 ? "thousandth" : parts > 100 ? "hundredth" : "tenth"} of`;
}

/**
 * A sentence about a price that is far from all known prices of the acceptable classes, or "". It names the best offer, else
 * the best bid, else the last trade.
 *
 * @param classes the `ask`, `bid` and `lastTrade` of each class in micro-units, where they are known.
 */
export function doubtPrice(side, priceMicros, classes) {
  const price = micros(priceMicros);
  const known = [["ask", "best offer"], ["bid", "best bid"], ["lastTrade", "last trade"]].flatMap(([key, name]) =>
    classes.filter((one) => one[key] !== undefined).map((one) => ({ name, value: micros(one[key]) })));
  if (known.length === 0 || price <= 0n) return "";
  const isHigh = known.every(({ value }) => price > FACTOR * value);
  if (!isHigh && !known.every(({ value }) => price * FACTOR < value)) return "";
  const [{ name, value }] = known;
  const compared = isHigh ? times(price, value) : fractionOf(price, value);
  const sentence = `${formatMicros(price)} is ${compared} the ${name} ${formatMicros(value)}`;
  // The other direction costs the owner nothing, but the order may wait for ever.
  if (isHigh === (side === "bid")) return `${sentence}.`;
  return `${sentence}, so perhaps nobody ${isHigh ? "buys" : "sells"} at that price.`;
}

/**
 * The most GPUs that an offer and others have on offer at a moment of its window, or null if no other has any then.
 *
 * @param offer `gpus`, `start_ms`, `end_ms`.
 * @param others this node's other offers of the class, sold or not.
 */
export function gpusOnOffer(offer, others) {
  const shared = others.filter((other) => other.start_ms < offer.end_ms && offer.start_ms < other.end_ms);
  if (shared.length === 0) return null;
  // At equal times the end of one offer comes before the start of the next.
  const steps = shared.flatMap(({ gpus, start_ms: start, end_ms: end }) =>
    [[Math.max(start, offer.start_ms), gpus], [end, -gpus]]).sort((a, b) => a[0] - b[0] || a[1] - b[1]);
  let [present, most] = [0, 0];
  for (const [, change] of steps) {
    present += change;
    most = Math.max(most, present);
  }
  return offer.gpus + most;
}

/**
 * A sentence about an offer of GPUs that may be on offer already, or "".
 *
 * @param offer `gpu_classes`, `gpus`, `start_ms`, `end_ms`.
 * @param orders own orders.
 */
export function doubtGPUs(offer, orders) {
  const [gpuClass] = offer.gpu_classes;
  const all = gpusOnOffer(offer, orders.filter((order) => order.side === "offer" && order.gpu_classes[0] === gpuClass
    && !isInterruptible(order) && ["open", "reserved", "filled"].includes(order.state)));
  if (all === null) return "";
  return `With this offer, ${all} GPUs of ${gpuClass} are on offer for that time, ${all - offer.gpus} of them in other `
    + "offers. The same GPUs would be sold twice.";
}
