// The building blocks of panels.

import { h, keyedRows, setAttribute, setChildren, setText } from "../core/dom.js";
import { onFrame } from "../core/frames.js";
import { currency, now, state } from "../core/state.js";
import { decimalsOf, formatMicros, roundMicros } from "../lib/money.js";
import { shortID } from "../lib/text.js";
import { moment, utc } from "../lib/time.js";

let panels = 0;

/** A panel: a heading with tools beside it, and a content. */
export function panel(title, { className = "", tools = [] } = {}, ...body) {
  const id = `panel-${(panels += 1)}`;
  const heading = h("h2", { id, text: title });
  const element = h("section", { class: `panel ${className}`, "aria-labelledby": id },
    h("header", {}, heading, h("div", { class: "tools" }, tools)), ...body);
  element.heading = heading;
  return element;
}

/** Calls `draw` when `view` is opened, and whenever a topic changes while it is shown. */
export function onView(view, topics, draw, patient = []) {
  return onFrame([...topics, "view"], (marked) => {
    if (state.view === view) draw(marked);
  }, patient);
}

/**
 * A table; `headings` are `[text, class]`. Its `body` takes the rows that `row(classes)` makes. Their cells know their
 * headings, because a narrow screen shows each row as a card.
 */
export function table(caption, headings, className = "cards") {
  const body = h("tbody");
  const element = h("table", { class: className },
    h("caption", { class: "unseen", text: caption }),
    h("thead", {}, h("tr", {}, headings.map(([text, kind = ""]) => h("th", { scope: "col", class: kind },
      text || h("span", { class: "unseen", text: "Actions" }))))),
      body);
  element.body = body;
  element.row = (kinds) => h("tr", {},
    kinds.map((kind, index) => h("td", { class: kind, "data-label": headings[index][0] || null })));
  return element;
}

export const button = (text, label, onclick) => h("button", { type: "button", text, "aria-label": label, onclick });

/**
 * A table of `columns`, each `[heading, class, text of an item]`, and of the buttons that `actions` makes for a row. A column's
 * fourth element makes what stands before its text, once for each row.
 */
export function list(title, key, columns, actions = () => []) {
  const headings = [...columns, ["", "actions"]];
  const element = table(title, headings);
  const scroll = h("div", { class: "scroll" }, element);
  scroll.show = keyedRows(element.body, key, (first) => {
    const row = element.row(headings.map(([, kind]) => kind));
    setChildren(row.lastChild, actions(first));
    const texts = columns.map(([, , , lead], index) => {
      const text = h("span");
      setChildren(row.cells[index], lead?.(first), text);
      return text;
    });
    row.update = (item) => columns.forEach(([, , text], index) => setText(texts[index], text(item)));
    return row;
  });
  return scroll;
}

/** Sets a cell to a time, with UTC in its title. */
export function setMoment(cell, ms, text = moment(ms, now())) {
  setText(cell, text);
  setAttribute(cell, "title", utc(ms));
}

/** An id's first digits, as a button that opens the details of that order, trade or node (details.js). */
export const idButton = (kind, id) => h("button", {
  type: "button", class: "id", text: shortID(id), title: `Details of this ${kind}`, "data-details": kind, "data-id": id,
});

/** Sets a cell to such a button. */
export function setID(cell, id, kind = "node") {
  if (cell.firstChild?.dataset.id !== id) setChildren(cell, idButton(kind, id));
}

/** Sets a cell to a provider's id, with its name below. */
export function setProvider(cell, id, name) {
  setID(cell, id);
  setText(cell.children[1] ?? cell.appendChild(h("small", { class: "provider-name" })), name);
}

/** A price with the decimals of this market's tick. */
export const price = (value) =>
  (value === null || value === undefined ? "–"
    : formatMicros(value, decimalsOf(state.network?.price_tick_micros ?? 10_000)));

/** An average, rounded to the decimals of this market's tick. */
export const average = (value) =>
  (value === null || value === undefined ? "–"
    : roundMicros(value, decimalsOf(state.network?.price_tick_micros ?? 10_000)));

/** Sets a cell to a sum of money in cents, with all of it in its title. */
export function setAmount(cell, value, unit = "") {
  setText(cell, `${roundMicros(value)}${unit ? " " + unit : ""}`);
  setAttribute(cell, "title", `${formatMicros(value)} ${currency()}`);
}

/** A line that tells why a list is empty, or that fetching it failed. */
export function emptyLine(topic, text) {
  const element = h("p", { class: "empty-line" });
  element.update = (isEmpty) => {
    const failure = state.failures.get(topic);
    setText(element, failure ? `Could not load this: ${failure}` : state.loaded.has(topic) ? text : "Loading…");
    setAttribute(element, "hidden", !isEmpty && !failure);
    setAttribute(element, "data-failed", Boolean(failure));
  };
  return element;
}

/** What a view shows instead of an empty list: why it is empty, and what to do next. */
export const emptyState = (title, text, ...actions) =>
  h("div", { class: "empty-state" }, h("h3", { text: title }), h("p", { text }), h("div", {}, actions));

/** Downloads a document as a file. */
export function download(name, document_) {
  const url = URL.createObjectURL(new Blob([JSON.stringify(document_, null, 2) + "\n"], { type: "application/json" }));
  const link = h("a", { href: url, download: name });
  document.body.append(link);
  link.click();
  link.remove();
  setTimeout(() => URL.revokeObjectURL(url), 10_000);
}
