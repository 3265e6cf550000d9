// Access to the document. Text is always inserted as text, never as markup, and unchanged values are not written again.

import { counters } from "./frames.js";

/**
 * Creates an element.
 *
 * @param name "div", or "svg:path" for SVG.
 * @param attributes `class`, `on…` for listeners, `text`, and attributes; null, undefined and false are left out.
 */
export function h(name, attributes = {}, ...children) {
  const element = name.startsWith("svg:")
    ? document.createElementNS("http://www.w3.org/2000/svg", name.slice(4))
    : document.createElement(name);
  for (const [key, value] of Object.entries(attributes)) {
    if (value === null || value === undefined || value === false) continue;
    if (key === "text") element.textContent = value;
    else if (key.startsWith("on")) element.addEventListener(key.slice(2), value);
    else element.setAttribute(key, value === true ? "" : value);
  }
  element.append(...children.flat(Infinity).filter((child) => child !== null && child !== undefined));
  return element;
}

/** Sets an element's text. */
export function setText(element, text) {
  const value = String(text ?? "");
  if (element.shown === value) return;
  element.shown = value;
  element.textContent = value;
  counters.writes += 1;
}

/** Sets an attribute; null or false removes it. */
export function setAttribute(element, name, value) {
  const text = value === null || value === undefined || value === false ? null : value === true ? "" : String(value);
  if (element.getAttribute(name) === text) return;
  if (text === null) element.removeAttribute(name);
  else element.setAttribute(name, text);
  counters.writes += 1;
}

/** Sets a custom property of an element's style; the page's content policy forbids style attributes. */
export function setProperty(element, name, value) {
  const text = String(value);
  element.properties ??= {};
  if (element.properties[name] === text) return;
  element.properties[name] = text;
  element.style.setProperty(name, text);
  counters.writes += 1;
}

/** Replaces an element's children. */
export function setChildren(element, ...children) {
  element.replaceChildren(...children.flat(Infinity).filter((child) => child !== null && child !== undefined));
  counters.writes += 1;
}

/**
 * Keeps one row in a container for each item, and reuses rows by key.
 *
 * @param make creates the row for an item: an element with `update(item)`.
 */
export function keyedRows(container, key, make) {
  const rows = new Map();
  return (items) => {
    const wanted = new Set();
    let previous = null;
    for (const item of items) {
      const name = key(item);
      wanted.add(name);
      let row = rows.get(name);
      if (!row) {
        row = make(item);
        rows.set(name, row);
      }
      row.update(item);
      const next = previous ? previous.nextSibling : container.firstChild;
      if (next !== row) {
        container.insertBefore(row, next);
        counters.writes += 1;
      }
      previous = row;
    }
    for (const [name, row] of rows) {
      if (wanted.has(name)) continue;
      row.remove();
      rows.delete(name);
      counters.writes += 1;
    }
  };
}

/** A fixed number of rows, filled from the top; rows without an item are hidden. */
export function pooledRows(container, count, make) {
  const rows = Array.from({ length: count }, () => make());
  container.append(...rows);
  return (items) => {
    rows.forEach((row, index) => {
      const item = items[index];
      setAttribute(row, "hidden", item === undefined);
      if (item !== undefined) row.update(item);
    });
  };
}
