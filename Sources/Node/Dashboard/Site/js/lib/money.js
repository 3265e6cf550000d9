// Money in integers of micro-units, millionths of the currency's unit. Sums are BigInt, so that they are exact.

const UNIT = 1_000_000n;
const CENT = 10_000n;
const HOUR_MS = 3_600_000n;

/** The value of a `_micros` field as a BigInt; `decode` returns it as a number or a text of digits. */
export function micros(value) {
  return typeof value === "bigint" ? value : BigInt(value);
}

/** How many decimals the multiples of a price tick need: 2 to 6. */
export function decimalsOf(tickMicros) {
  let tick = micros(tickMicros);
  let decimals = 6;
  while (decimals > 2 && tick % 10n === 0n) {
    tick /= 10n;
    decimals -= 1;
  }
  return decimals;
}

/**
 * An exact amount in units, with commas between thousands, and at least `decimals` decimals: more when they are needed.
 */
export function formatMicros(value, decimals = 2) {
  const amount = micros(value);
  const magnitude = amount < 0n ? -amount : amount;
  const whole = (magnitude / UNIT).toString().replace(/\B(?=(\d{3})+$)/g, ",");
  let fraction = (magnitude % UNIT).toString().padStart(6, "0");
  while (fraction.length > decimals && fraction.endsWith("0")) fraction = fraction.slice(0, -1);
  return `${amount < 0n ? "−" : ""}${whole}${fraction ? "." + fraction : ""}`;
}

/** An amount rounded to `decimals` decimals, for axes and sums. */
export function roundMicros(value, decimals = 2) {
  const step = 10n ** BigInt(6 - decimals);
  const amount = micros(value);
  const half = amount < 0n ? -step / 2n : step / 2n;
  return formatMicros(((amount + half) / step) * step, decimals);
}

/** An amount rounded up to whole cents. */
export const upToCents = (value) => ((micros(value) + CENT - 1n) / CENT) * CENT;

/** An amount to pay, in cents. It is rounded up, so that paying what is shown leaves no debt. */
export const centsText = (value) => formatMicros(upToCents(value));

/** A price per hour, with a third decimal only if it is not 0. */
export const hourlyText = (value) => formatMicros(((micros(value) + 500n) / 1000n) * 1000n);

/** A bound on a fee: rounded up to a hundredth, or below one unit to a hundredth of that. */
export function boundMicros(value) {
  const amount = micros(value);
  const step = amount < UNIT ? 100n : 10_000n;
  return formatMicros(((amount + step - 1n) / step) * step);
}

/** The micro-units of a typed decimal such as "2.10"; null when it is invalid or has too many decimals. */
export function parseMicros(text) {
  // A comma may only separate thousands: "2,10" must not become 210.
  const match = /^(\d{1,12}|\d{1,3}(?:,\d{3}){1,3})(?:\.(\d{1,6}))?$/.exec(text.trim());
  if (!match) return null;
  return BigInt(match[1].replaceAll(",", "")) * UNIT + BigInt((match[2] ?? "").padEnd(6, "0"));
}

/** The cost of a lease: price × GPUs × time, rounded up to a micro-unit, as in the protocol. */
export function total(priceMicros, gpus, spanMs) {
  const product = micros(priceMicros) * BigInt(gpus) * BigInt(spanMs);
  return product <= 0n ? 0n : (product + HOUR_MS - 1n) / HOUR_MS;
}
