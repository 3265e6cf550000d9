// Counts, ids and sizes as text.

const counts = new Intl.NumberFormat("en-US");

/** 12,345 */
export const count = (value) => counts.format(value);

/** "1 offer", "3 offers". */
export const plural = (value, noun, many = noun + "s") => `${count(value)} ${value === 1 ? noun : many}`;

/** The first digits of an id, by which a person can recognise it. */
export const shortID = (id, digits = 8) => id.slice(0, digits);

/** A size in decimal units, as disks are sold: 1.8 MB, 59 GB. */
export function bytes(value) {
  const units = ["B", "kB", "MB", "GB", "TB"];
  let power = 0;
  let size = value;
  while (size >= 1000 && power < units.length - 1) {
    size /= 1000;
    power += 1;
  }
  return `${power === 0 || size >= 100 ? Math.round(size) : size.toFixed(1)} ${units[power]}`;
}

/** GPU-seconds as GPU-hours: 0.5, 12, 1,234. */
export function gpuHours(gpuSeconds) {
  const hours = gpuSeconds / 3600;
  return hours !== 0 && hours < 10 ? String(Math.round(hours * 10) / 10) : count(Math.round(hours));
}

/** A name of the API as text: `order_closed` is "order closed". */
export const words = (name) => name.replaceAll("_", " ").replaceAll("-", " ");

/** One of the node's messages as a sentence. The backticks around its commands are meant for a terminal. */
export function sentence(message) {
  const text = message.replaceAll("`", "");
  return text.charAt(0).toUpperCase() + text.slice(1) + (/[.!?]$/.test(text) ? "" : ".");
}
