// What was bought, sold, has become ready or is about to end: a badge, the tab's name, a notification.
// No news waits for a frame or a timer, since a hidden page gets no frames, and a timer only once a minute.

import { conditionOf, conditionText } from "../lib/leases.js";
import { shortID } from "../lib/text.js";
import { extend } from "../rent/rent.js";
import { h, setAttribute, setText } from "./dom.js";
import { go, link } from "./router.js";
import { now, state } from "./state.js";
import { rentalEvents } from "./sync.js";

/** @typedef {import("../lib/leases.js").Rental} Rental */

const REMEMBERED_ENDS = 100;

/** @type {Map<string, Rental>} Each rental as it last arrived. */
const known = new Map();
/** The rentals that have been ready, because a machine that passes to an extension becomes ready again. */
const readyIDs = new Set();

/**
 * @param {Rental} rental
 * @returns {string[]} That it is new, ready for the first time, about to lapse or lapsed.
 */
function progressOf(rental) {
  const { id, host, current } = rental;
  const isRented = current.role === "renter";
  const before = known.get(id)?.current ?? {};
  if (current.is_lapsed && !before.is_lapsed) return [`The booking ${host} has lapsed`];
  const warning = isRented && current.cover_deadline_ms && !before.cover_deadline_ms && conditionOf(rental, "paused");
  if (warning) return [`${host}: ${conditionText(warning, now())}`];
  if (isRented && current.state === "ready" && !readyIDs.has(id)) return [`${host} is ready`];
  return known.has(id) ? [] : [`${isRented ? "Bought" : "Sold"} ${current.gpus} × ${current.gpu_class}`];
}

/**
 * @param {Rental} rental
 * @returns {Array<{rental: Rental, text: string, tag: string}>} The ends that it newly warns of. A tag identifies an end.
 */
function newEndsOf(rental) {
  const before = known.get(rental.id) ?? { conditions: [] };
  const isNew = ({ kind, time_ms: timeMs }) => {
    const former = conditionOf(before, kind);
    // Saving a workspace delays an idle end, which is still the same end.
    return kind === "idle" ? !former : kind === "ends_soon" && former?.time_ms !== timeMs;
  };
  return rental.conditions.filter(isNew).map((condition) => ({
    rental,
    text: `${rental.host}: ${conditionText(condition, now())}`,
    tag: `${rental.id} ${condition.kind} ${condition.time_ms}`,
  }));
}

/**
 * Records an end where other tabs, and this one after a reload, find it.
 *
 * @param {string} tag
 * @returns {boolean} Whether it was not recorded before.
 */
function recordEnd(tag) {
  try {
    const tags = JSON.parse(localStorage.getItem("notifiedEnds")) ?? [];
    if (tags.includes(tag)) return false;
    localStorage.setItem("notifiedEnds", JSON.stringify([...tags, tag].slice(-REMEMBERED_ENDS)));
  } catch {
    // Without storage, a second notification is better than none.
  }
  return true;
}

/**
 * @param {string} title
 * @param {NotificationOptions} options
 * @param {function(): void} [onOpened] Is called after a click has opened the leases.
 */
function notify(title, options, onOpened) {
  const notification = new Notification(title, options);
  notification.onclick = () => {
    notification.close();
    focus();
    go("leases");
    onOpened?.();
  };
}

/** Starts to watch. Returns the elements for the bar. */
export function news() {
  let unseen = 0;
  const [badge, spoken] = [h("a", { class: "badge", href: link("leases"), hidden: true }),
    h("span", { class: "unseen", "aria-live": "polite" })];
  const allow = h("button", {
    type: "button", class: "quiet", text: "Notify me", hidden: true,
    title: "Get a notification when something is bought, sold, ready or about to end",
    onclick: () => Notification.requestPermission(),
  });
  const draw = () => {
    if (state.view === "leases" && !document.hidden) unseen = 0;
    setText(badge, `${unseen} new`);
    setAttribute(badge, "hidden", unseen === 0);
    setAttribute(allow, "hidden", globalThis.Notification?.permission !== "default");
    if (state.status && state.network) {
      document.title = `${unseen ? `(${unseen}) ` : ""}${shortID(state.status.node)} · ${state.network.name} · p2pnode`;
    }
  };
  setInterval(draw, 500);
  rentalEvents.addEventListener("change", ({ detail: rentals }) => {
    // What exists when the page loads is no news, but an end that is near still is.
    const progress = state.loaded.has("rentals") ? rentals.flatMap(progressOf) : [];
    const ends = rentals.flatMap(newEndsOf);
    for (const rental of rentals) {
      known.set(rental.id, rental);
      if (rental.state === "ready") readyIDs.add(rental.id);
    }
    const texts = [...progress, ...ends.map(({ text }) => text)];
    if (texts.length === 0) return;
    unseen += texts.length;
    draw();
    setText(spoken, texts.slice(-3).join(". "));
    if (globalThis.Notification?.permission !== "granted") return;
    if (progress.length > 0 && !document.hasFocus()) notify(progress.slice(-3).join(". "), { body: document.title });
    for (const { rental, text, tag } of ends) {
      if (recordEnd(tag)) notify(text, { body: "Click to extend it.", tag, requireInteraction: true }, () => extend(rental));
    }
  });
  return [badge, spoken, allow];
}
