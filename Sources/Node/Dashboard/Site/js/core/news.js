// What was bought, sold or has become ready while the person looked elsewhere: a badge, the tab's name, a notification.
// Nothing here waits for a frame, since a hidden page gets none.

import { shortID } from "../lib/text.js";
import { h, setAttribute, setText } from "./dom.js";
import { go, link } from "./router.js";
import { state } from "./state.js";

/** The state of each lease at the last look; null before the first. */
let known = null;

function look() {
  if (!state.loaded.has("leases") || !state.leases) return [];
  const [before, leases] = [known, [...state.leases.values()]];
  known = new Map(leases.map((lease) => [lease.id, lease.state]));
  return leases.filter(({ id }) => before && before.get(id) !== known.get(id)).flatMap((lease) => {
    const isRented = lease.role === "renter";
    if (isRented && lease.state === "ready") return `${lease.host} is ready`;
    return before.has(lease.id) ? [] : `${isRented ? "Bought" : "Sold"} ${lease.gpus} × ${lease.gpu_class}`;
  });
}

/** Starts to watch. Returns the elements for the bar. */
export function news() {
  let unseen = 0;
  const [badge, spoken] = [h("a", { class: "badge", href: link("leases"), hidden: true }),
    h("span", { class: "unseen", "aria-live": "polite" })];
  const allow = h("button", {
    type: "button", class: "quiet", text: "Notify me", title: "Get a notification when something is bought, sold or ready", hidden: true,
    onclick: () => Notification.requestPermission(),
  });
  setInterval(() => {
    const [texts, permission] = [look(), globalThis.Notification?.permission];
    unseen = state.view === "leases" && !document.hidden ? 0 : unseen + texts.length;
    setText(badge, `${unseen} new`);
    setAttribute(badge, "hidden", unseen === 0);
    setAttribute(allow, "hidden", permission !== "default");
    if (state.status && state.network) {
      document.title = `${unseen ? `(${unseen}) ` : ""}${shortID(state.status.node)} · ${state.network.name} · p2pnode`;
    }
    if (texts.length === 0) return;
    setText(spoken, texts.slice(-3).join(". "));
    if (permission !== "granted" || document.hasFocus()) return;
    new Notification(spoken.textContent, { body: document.title }).onclick = () => {
      focus();
      go("leases");
    };
  }, 500);
  return [badge, spoken, allow];
}
