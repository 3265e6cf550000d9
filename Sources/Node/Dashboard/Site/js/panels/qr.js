// A QR code as an image.

import { h } from "../core/dom.js";

/** The light border that scanners need, in modules. */
const MARGIN = 4;

/** Draws a QR code from its rows, in which "1" is a dark module. */
export function qrCode(rows) {
  const squares = rows.flatMap((row, y) => [...row].map((bit, x) => (bit === "1" ? `M${x} ${y}h1v1h-1z` : "")));
  const size = rows.length + 2 * MARGIN;
  const viewBox = `${-MARGIN} ${-MARGIN} ${size} ${size}`;
  return h("svg:svg", { class: "code", viewBox, role: "img", "aria-label": "QR code" },
    h("svg:path", { d: squares.join("") }));
}
