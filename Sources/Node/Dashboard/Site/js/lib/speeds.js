// What a machine promises for each GPU, in words.

const FIGURES = [
  ["compute_mops", "Gop/s compute"], ["vram_mb", "GB usable VRAM"], ["vram_mb_per_second", "GB/s VRAM speed"],
  ["disk_mb_per_second", "GB/s disk speed"],
];

const VERDICTS = {
  passed: "passed its speed test", inconclusive: "speed not confirmed", missed: "missed its promised speed",
  wrong: "gave wrong answers in its speed test",
};

/**
 * @param {number} thousandths
 * @returns {number} Rounded down to at least three digits, so that requiring what is shown finds the machine.
 */
export function speedNumber(thousandths) {
  const step = 10 ** Math.min(3, Math.max(0, String(thousandths).length - 3));
  return (Math.floor(thousandths / step) * step) / 1000;
}

/**
 * @param {object} [speed]
 * @param {object} [median] That of the class.
 * @returns {string}
 */
export function speedText(speed, median) {
  if (!speed) return "not measured";
  return FIGURES
    .map(([field, unit]) => `${speedNumber(speed[field])} ${unit}${median ? ` (median ${speedNumber(median[field])})` : ""}`)
    .join(", ");
}

/**
 * @param {object} lease
 * @returns {string} Empty if its speed was not tested.
 */
export const verdictText = (lease) => VERDICTS[lease.speed?.verdict] ?? "";
