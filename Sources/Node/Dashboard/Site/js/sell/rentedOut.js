// The machines that this node provides to others.

import { h, keyedRows, setAttribute, setText } from "../core/dom.js";
import { now } from "../core/state.js";
import { billOf, deviceNames, stateName, timeLeft } from "../lib/leases.js";
import { span, utc } from "../lib/time.js";
import { setID, table } from "../panels/ui.js";
import { conditionList } from "../rent/conditions.js";
import { loadWatcher } from "../rent/load.js";
import { gpusText } from "../rent/names.js";

const HEADINGS = [
  ["Lease", "strong"], ["State", "state"], ["Time", ""], ["GPUs", "devices"], ["Charged so far", "number"],
  ["Total", "number"], ["Renter", "id"],
];

/**
 * @param {HTMLTableElement} list
 * @returns {HTMLTableRowElement} With `update(rental)`.
 */
function rentalRow(list) {
  const row = list.row(HEADINGS.map(([, kind]) => kind));
  const [name, status, time, gpus, earned, total, renter] = row.cells;
  const stateText = status.appendChild(h("span"));
  const conditions = status.appendChild(conditionList());
  const remaining = time.appendChild(h("span"));
  const period = time.appendChild(h("small"));
  const model = gpus.appendChild(h("span"));
  const showLoad = loadWatcher(gpus.appendChild(h("small")));
  const charged = earned.appendChild(h("span"));
  const unconfirmed = earned.appendChild(h("small"));
  row.update = (rental) => {
    const lease = rental.current;
    const bill = billOf(rental);
    setID(name, rental.id, "trade");
    setText(name.firstChild, rental.host);
    setText(stateText, stateName(lease));
    conditions.update(rental);
    setAttribute(status, "data-state", stateName(lease));
    setText(remaining, timeLeft(rental, now()));
    setText(period, span(rental.start_ms, rental.end_ms, now()));
    setAttribute(time, "title", `${utc(rental.start_ms)} – ${utc(rental.end_ms)}`);
    setText(model, gpusText(lease.gpus, lease.gpu_class));
    setAttribute(gpus, "title", deviceNames(lease.devices) || null);
    showLoad(lease);
    setText(charged, bill.charged);
    setText(unconfirmed, bill.unconfirmed);
    setText(total, bill.total);
    setID(renter, lease.counterparty);
  };
  return row;
}

/** @returns {HTMLElement} With `show(rentals)`. */
export function rentedOutTable() {
  const list = table("Rented out", HEADINGS);
  const element = h("div", { class: "scroll" }, list);
  element.show = keyedRows(list.body, (rental) => rental.id, () => rentalRow(list));
  return element;
}
