// JSON of the API, without rounding integers that a double cannot hold.

// In JSON only a name is followed by a colon after its closing quotation mark, so this never changes a text.
const longMoney = /("[a-z_]+_micros":)(-?\d{16,})/g;

/** Decodes a document. A `_micros` field of 16 digits or more becomes a text of its digits, for `micros`. */
export const decode = (text) => JSON.parse(text.replace(longMoney, '$1"$2"'));

/** Encodes a request. A BigInt, which only a `_micros` field has, becomes a number with all its digits. */
export function encode(value) {
  const text = JSON.stringify(value, (_, item) => (typeof item === "bigint" ? item.toString() : item));
  return text.replace(/("[a-z_]+_micros":)"(-?\d+)"/g, "$1$2");
}
