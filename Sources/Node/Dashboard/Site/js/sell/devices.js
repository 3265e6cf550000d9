// Each GPU's sensors, and taking GPUs back.

import { post } from "../core/api.js";
import { h, setAttribute, setText } from "../core/dom.js";
import { now, state } from "../core/state.js";
import { refresh } from "../core/sync.js";
import { shedText } from "../lib/provider.js";
import { HOUR, duration } from "../lib/time.js";
import { button, list, onView, panel } from "../panels/ui.js";
import { modelName } from "../rent/names.js";
import { ask } from "../ticket/dialog.js";
import { field, select } from "../ticket/fields.js";

const USES = { lease: "Rented", idle: "Idle work", off: "Free" };

/** @type {function(object): string} */
const nameOf = (gpu) => `GPU ${gpu.index ?? gpu.id}`;

/**
 * Starts a power event, once the owner has confirmed it.
 *
 * @param {object} [gpu] The only GPU that it concerns.
 * @returns {Promise<void>}
 */
export function takeBack(gpu) {
  const length = select([["", "until I end it"], ...[1, 2, 4, 8].map((hours) => [hours * HOUR, duration(hours * HOUR)])]);
  const text = "Selling and idle work stop, and interruptible leases get their notice. Firm leases and bookings are kept.";
  return ask({
    title: `Take back ${gpu ? nameOf(gpu) : "all GPUs"}?`, action: "Take back now", kind: "danger",
    body: [h("p", { text }), field("Duration", length)],
    run: async () => {
      await post("shed", { gpus: gpu && [gpu.id], duration_ms: Number(length.value) || undefined });
      await refresh("standing");
    },
  });
}

/** @returns {Promise<void>} */
export function sellAgain() {
  return ask({
    title: "Sell again?", action: "Sell now",
    body: [h("p", { text: "Standing offers and idle work resume. Manual offers that were withdrawn may not return." })],
    run: async () => {
      await post("shed/end", {});
      await refresh("standing");
    },
  });
}

/** @returns {object[]} The GPUs in their driver's order. */
function devices() {
  const { classes, shed } = state.standing;
  const isTaken = ({ id }) => Boolean(shed) && (shed.only_gpus?.includes(id) ?? true);
  const all = classes.flatMap((week) => week.devices.map((gpu) => ({ ...gpu, gpuClass: week.gpu_class, isTaken: isTaken(gpu) })));
  return all.sort((a, b) => a.index - b.index);
}

/** @returns {HTMLElement} */
export function devicesPanel() {
  const reading = (name, unit) => (gpu) => (gpu[name] === undefined ? "–" : `${gpu[name]}${unit}`);
  // A row's button is made once, so its key changes with it.
  const rows = list("Right now", (gpu) => [gpu.id, gpu.isTaken].join(), [
    ["GPU", "strong", (gpu) => `${nameOf(gpu)}: ${modelName(gpu.gpuClass)}`],
    ["Use", "", (gpu) => (gpu.isTaken && gpu.use === "off" ? "Yours" : USES[gpu.use])],
    ["Temperature", "number", reading("celsius", " °C")],
    ["Load", "number", reading("load_percent", "%")],
    ["Power", "number", reading("watts", " W")],
  ], (gpu) => (gpu.isTaken ? [] : button("Take back", `Take back ${nameOf(gpu)}`, () => takeBack(gpu))));
  const outlook = h("p", { class: "panel-body", role: "status" });
  const takeAll = button("Take back all", null, () => takeBack());
  const resume = button("Sell again", null, sellAgain);
  onView("overview", ["standing"], () => {
    if (!state.standing) return;
    const { shed } = state.standing;
    const gpus = devices();
    rows.show(gpus);
    setAttribute(rows, "hidden", gpus.length === 0);
    setText(outlook, shed ? shedText(shed.outlook, now()) : "");
    setAttribute(outlook, "hidden", !shed);
    setAttribute(resume, "hidden", !shed);
    setAttribute(takeAll, "hidden", Boolean(shed) && !shed.only_gpus);
  });
  return panel("Right now", { tools: [takeAll, resume] }, outlook, rows);
}
