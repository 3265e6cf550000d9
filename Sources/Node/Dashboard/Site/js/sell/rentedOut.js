// The leases that this node provides to others.

import { h, keyedRows, setAttribute, setText } from "../core/dom.js";
import { now } from "../core/state.js";
import { meteredMicros } from "../lib/extensions.js";
import { deviceNames, leaseNote, leaseState, stateName, timeLeft } from "../lib/leases.js";
import { span, utc } from "../lib/time.js";
import { setAmount, setID, table } from "../panels/ui.js";
import { loadWatcher } from "../rent/load.js";
import { gpusText } from "../rent/names.js";

const HEADINGS = [
  ["Lease", "strong"], ["State", "state"], ["Time", ""], ["GPUs", "devices"], ["Charged so far", "number"],
  ["Total", "number"], ["Renter", "id"],
];

/**
 * @param {HTMLTableElement} list
 * @returns {HTMLTableRowElement} With `update(lease)`.
 */
function leaseRow(list) {
  const row = list.row(HEADINGS.map(([, kind]) => kind));
  const [name, status, time, gpus, earned, total, renter] = row.cells;
  const stateText = status.appendChild(h("span"));
  const note = status.appendChild(h("small"));
  const remaining = time.appendChild(h("span"));
  const period = time.appendChild(h("small"));
  const model = gpus.appendChild(h("span"));
  const showLoad = loadWatcher(gpus.appendChild(h("small")));
  row.update = (lease) => {
    setID(name, lease.id, "trade");
    setText(name.firstChild, lease.host);
    setText(stateText, leaseState(lease));
    setText(note, leaseNote(lease, now()));
    setAttribute(status, "data-state", stateName(lease));
    setText(remaining, timeLeft(lease, now()));
    setText(period, span(lease.start_ms, lease.end_ms, now()));
    setAttribute(time, "title", `${utc(lease.start_ms)} – ${utc(lease.end_ms)}`);
    setText(model, gpusText(lease.gpus, lease.gpu_class));
    setAttribute(gpus, "title", deviceNames(lease.devices) || null);
    showLoad(lease);
    setAmount(earned, meteredMicros(lease), lease.currency);
    setAmount(total, lease.total_micros, lease.currency);
    setID(renter, lease.counterparty);
  };
  return row;
}

/** @returns {HTMLElement} With `show(leases)`. */
export function rentedOutTable() {
  const list = table("Rented out", HEADINGS);
  const element = h("div", { class: "scroll" }, list);
  element.show = keyedRows(list.body, (lease) => lease.id, () => leaseRow(list));
  return element;
}
