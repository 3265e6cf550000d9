// The provider's payment settings and the renter's limits, which are changed in config.yaml.

import { h } from "../core/dom.js";
import { currency } from "../core/state.js";
import { panel } from "../panels/ui.js";
import { section } from "./section.js";

function settingList(rows) {
  return h("dl", { class: "facts wide" }, rows.map(([label, name, value]) => h("div", {},
    h("dt", {}, `${label} `, name ? h("code", { text: name }) : null),
    h("dd", { text: value }))));
}

/**
 * A read-only panel of settings, with `update(wallet)`.
 *
 * @param rowsOf makes `[label, name in config.yaml, value]` rows from the settings and the currency.
 */
export function settingsPanel(title, rowsOf, tool = null) {
  const rows = section({ class: "wallet-body" }, settingList);
  const element = panel(title, { tools: [h("span", { class: "note", text: "Set in config.yaml" }), tool] }, rows);
  element.update = ({ settings }) => rows.show(rowsOf(settings, currency()));
  return element;
}
