// Search, sorting and "show more" for a long list.

import { h, setAttribute, setText } from "../core/dom.js";
import { state } from "../core/state.js";
import { RECENT_ROWS as PAGE, fetchWhole } from "../core/sync.js";
import { count } from "../lib/text.js";
import { select } from "../ticket/fields.js";

const texts = (value) => (typeof value === "object" ? Object.values(value ?? {}).flatMap(texts) : typeof value === "string" ? [value] : []);

/** Whether each word of the query is in one of a document's texts. */
function hasWords(item, query) {
  const text = texts(item).join(" ").toLowerCase();
  return query.toLowerCase().split(/\s+/).every((word) => text.includes(word));
}

/** The orders in which everything with GPUs, a price and a start can be listed. */
const ORDERS = {
  "Cheapest first": (item) => Number(item.price_micros), "Most expensive first": (item) => -Number(item.price_micros),
  "Most GPUs first": (item) => -item.gpus, "Earliest start first": (item) => item.start_ms,
};

/**
 * @param changed is called when the list is to be drawn again.
 * @param options.usual names the order in which the items come.
 * @param options.topic is that of the items, if at first only the latest ones are fetched.
 * @returns `tools` for the panel's head, the button `more`, and `page(items)`, after which `found` has all that fit.
 */
export function finder(what, changed, { topic = "", usual = "Latest first", matches = hasWords, terms = (item) => item } = {}) {
  let limit = PAGE;
  const show = (rows) => {
    limit = rows;
    if (topic) fetchWhole(topic);
    changed();
  };
  const oninput = () => show(PAGE);
  const search = h("input", { type: "search", class: "search wide", placeholder: "Search", "aria-label": `Search ${what}`, oninput });
  const order = select([usual, ...Object.keys(ORDERS)].map((name) => [name, name]), { "aria-label": `Sort ${what}`, oninput });
  const more = h("button", { type: "button", class: "more-rows", hidden: true, onclick: () => show(limit + PAGE) });
  return {
    tools: [search, order], more, found: [],
    get isSearching() { return search.value.trim() !== ""; },
    get isCut() { return state.cut.has(topic); },
    /** How many fit, for a heading. */
    get note() { return this.found.length ? ` (${count(this.found.length)}${this.isCut ? "+" : ""})` : ""; },
    page(items) {
      const key = ORDERS[order.value];
      this.found = items.filter((item) => !this.isSearching || matches(item, search.value));
      if (key) this.found.sort((a, b) => key(terms(a)) - key(terms(b)));
      const rest = this.found.length - limit;
      setAttribute(more, "hidden", rest <= 0 && !this.isCut);
      setText(more, this.isCut ? "Show more" : `Show more (${count(rest)} left)`);
      return this.found.slice(0, limit);
    },
  };
}
