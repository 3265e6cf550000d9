// The classes of this market at a glance: spot index, best bid, best ask.

import { h, keyedRows, setAttribute, setText } from "../core/dom.js";
import { state } from "../core/state.js";
import { plural } from "../lib/text.js";
import { link } from "../core/router.js";
import { average, emptyLine, onView, panel, price } from "./ui.js";

const isQuiet = (summary) =>
  summary.offers + summary.bids === 0 && state.index.get(summary.gpu_class)?.value_micros === undefined;

/** Classes with offers come first. Bids count less, since one bid for any class is in all of them. */
const rank = (summary) => (summary.offers > 0 ? 0 : isQuiet(summary) ? 2 : 1);

export function classesPanel() {
  const list = h("div", { class: "class-list" });
  const search = h("input", { type: "search", placeholder: "Class", "aria-label": "Search classes", class: "search" });
  const empty = emptyLine("summaries", "No classes match your search.");
  const update = h("p", {
    class: "problem", role: "status", hidden: true,
    text: "There are orders that this version cannot read. Update p2pnode to see them.",
  });
  const footnote = h("p", { class: "note panel-body", text: "* The last price. Too few nodes traded for an index." });
  const element = panel("Classes", { className: "classes", tools: [search] },
    h("div", { class: "class-head", "aria-hidden": "true" },
      ["Class", "Index", "Bid", "Offer"].map((text) => h("span", { text }))),
    update, list, empty, footnote);
  const rows = keyedRows(list, (summary) => summary.gpu_class, () => {
    const cells = ["name", "index", "bid", "ask"].map((name) => h("span", { class: name }));
    const [name, index, bid, ask] = cells;
    const row = h("a", { class: "class-row" }, cells);
    row.update = (summary) => {
      const id = summary.gpu_class;
      const value = state.index.get(id);
      setAttribute(row, "href", link("market", id));
      setAttribute(row, "aria-current", id === state.gpuClass ? "true" : null);
      setText(name, id);
      setText(index, hasOnlyLastPrice(value) ? `${price(value.last_price_micros)}*` : average(value?.value_micros));
      setText(bid, price(summary.best_bid_micros));
      setText(ask, price(summary.best_offer_micros));
      setAttribute(row, "data-quiet", isQuiet(summary));
      const stale = (summary.stale_offers ?? 0) + (summary.stale_bids ?? 0);
      const isFetching = state.status?.catch_up?.stage === "fetching_feeds";
      const owners = isFetching ? "nodes that are still being fetched" : "offline nodes";
      const silent = stale > 0 ? `; ${plural(stale, "order")} from ${owners} not counted` : "";
      const traded = value?.receipts ? `; ${plural(value.receipts, "receipt")} from ${plural(value.identities, "node")}` : "";
      setAttribute(row, "title",
        `${plural(summary.gpus_offered, "GPU")} offered, ${plural(summary.gpus_wanted, "GPU")} wanted${silent}${traded}`);
    };
    return row;
  });
  const draw = () => {
    const wanted = search.value.trim().toLowerCase();
    const shown = state.summaries.filter((summary) => summary.gpu_class.includes(wanted));
    // Most of the catalogue is not traded in any one market.
    rows(state.network?.has_catalogue ? shown.toSorted((a, b) => rank(a) - rank(b)) : shown);
    setAttribute(update, "hidden", !state.status?.unknown_classes && !state.status?.unknown_orders);
    setAttribute(footnote, "hidden", ![...state.index.values()].some(hasOnlyLastPrice));
    empty.update(shown.length === 0);
  };
  search.addEventListener("input", draw);
  onView("market", ["summaries", "index", "class", "network", "status"], draw);
  return element;
}

/**
 * @param {object} [value] A class's index.
 * @returns {boolean}
 */
function hasOnlyLastPrice(value) {
  return value?.value_micros === undefined && value?.last_price_micros !== undefined;
}
