// The frame around the views: the top bar, the notice about the connection, and help.

import { h, setAttribute, setChildren, setText } from "./dom.js";
import { onFrame } from "./frames.js";
import { news } from "./news.js";
import { go, groups, isServed, link, views } from "./router.js";
import { now, state } from "./state.js";
import { clockWithSeconds, duration, utcClock, zone } from "../lib/time.js";
import { catchUpSentence, nodeTroubles } from "../lib/reasons.js";
import { shortID } from "../lib/text.js";
import { ask } from "../ticket/dialog.js";
import { ticket } from "../ticket/ticket.js";

const THEMES = ["auto", "light", "dark"];
const PHASES = { connecting: "Connecting", live: "Live", lost: "Reconnecting", ended: "Session ended" };

/** The top bar: navigation, the node, and whether the page is up to date. */
export function bar() {
  const network = h("span", { class: "network" });
  const node = h("span", { class: "id node-id" });
  const phase = h("span", { class: "phase", role: "status" });
  const time = h("time", { class: "clock" });
  const links = views.map(([id, name, key]) => h("a", { href: link(id), text: name, title: `Shortcut: ${key}`, "data-view": id }));
  const groupLinks = groups.map(([name, [[first]]]) => h("a", { href: link(first), text: name, "data-group": name }));
  const theme = h("button", { type: "button", class: "quiet theme", onclick: nextTheme });
  const keys = h("button", { type: "button", class: "quiet", text: "?", "aria-label": "Shortcuts and help", onclick: help });
  const element = h("header", { class: "bar" },
    h("a", { class: "brand", href: link("machines") }, h("span", { class: "mark", "aria-hidden": "true" }), "p2pnode"),
      network,
    h("nav", { class: "groups", "aria-label": "Sections" }, groupLinks),
    h("nav", { class: "views", "aria-label": "Views" }, links),
    h("div", { class: "bar-end" }, news(), phase, node, time, theme, keys));
  onFrame(["view", "rentals"], () => {
    const [group, members] = groups.find(([, candidates]) => candidates.some(([id]) => id === state.view));
    for (const one of groupLinks) setAttribute(one, "aria-current", one.dataset.group === group ? "true" : null);
    for (const one of links) {
      const { view } = one.dataset;
      setAttribute(one, "aria-current", view === state.view ? "page" : null);
      setAttribute(one, "hidden", !isServed(view) || !members.some(([id]) => id === view));
    }
    if (!isServed(state.view)) go("machines");
  });
  onFrame(["network", "status"], () => {
    setText(network, state.network?.name ?? "");
    setText(node, state.status ? shortID(state.status.node) : "");
    setAttribute(node, "title", state.status ? `This node: ${state.status.node}` : null);
  });
  onFrame(["phase"], () => {
    setText(phase, PHASES[state.phase]);
    setAttribute(phase, "data-phase", state.phase);
  });
  onFrame(["second"], () => {
    const ms = now();
    setText(time, `${clockWithSeconds(ms)}${zone(ms) === "UTC" ? "" : ` · ${utcClock(ms)}`} UTC`);
    setAttribute(time, "title", `Times are shown in your time zone, ${zone(ms)}`);
  });
  const showTheme = () => {
    const chosen = document.documentElement.dataset.theme ?? "auto";
    setText(theme, { auto: "◐", light: "☀", dark: "☾" }[chosen]);
    setAttribute(theme, "aria-label", `Theme: ${chosen}`);
    setAttribute(theme, "title", `Theme: ${chosen}`);
  };
  function nextTheme() {
    const chosen = document.documentElement.dataset.theme ?? "auto";
    setTheme(THEMES[(THEMES.indexOf(chosen) + 1) % THEMES.length]);
    showTheme();
  }
  showTheme();
  return element;
}

/** Sets the theme and remembers it for the next visit. */
export function setTheme(theme) {
  if (theme === "auto") delete document.documentElement.dataset.theme;
  else document.documentElement.dataset.theme = theme;
  try {
    localStorage.setItem("theme", theme);
  } catch {
    // Without storage the theme is only forgotten.
  }
}

/** The theme of the last visit. */
export function keptTheme() {
  try {
    return localStorage.getItem("theme") ?? "auto";
  } catch {
    return "auto";
  }
}

/** The notice about the connection and the node, which is hidden while both work. */
export function notice() {
  const element = h("div", { class: "notice", role: "alert", hidden: true });
  let shown = "";
  const draw = () => {
    const kind = state.phase === "ended" && !state.wasLive ? "stranger"
      : state.phase === "ended" || state.phase === "lost" ? state.phase
      : messages[state.status?.state] ? state.status.state
      : state.status && nodeTroubles(state.status).length > 0 ? "trouble"
      : state.status?.catch_up ? "catching" : "";
    document.body.dataset.phase = state.phase;
    const followsStatus = kind === "trouble" || kind === "catching";
    const text = followsStatus ? JSON.stringify([nodeTroubles(state.status), state.status.catch_up]) : kind;
    if (text !== shown) {
      shown = text;
      setAttribute(element, "hidden", kind === "");
      setAttribute(element, "data-kind", kind);
      setChildren(element, messages[kind]?.() ?? []);
    }
    if (kind === "lost") setText(element.querySelector(".since"), duration(Date.now() - state.phaseSince));
  };
  onFrame(["phase", "second", "status"], draw);
  return element;
}

const messages = {
  lost: () => [
    h("b", { text: "No connection to the node. " }), "This page is ", h("span", { class: "since" }),
    " out of date and reconnects automatically.",
  ],
  ended: () => [
    h("b", { text: "This session has ended. " }), "The page is out of date. To sign in again, run",
    h("code", { text: "p2pnode dashboard --open" }), "in a terminal.",
  ],
  stranger: () => [
    h("b", { text: "You are not signed in. " }), "Run", h("code", { text: "p2pnode dashboard --open" }),
    "in a terminal to get a link. The link changes each time the node starts.",
  ],
  stopping: () => [h("b", { text: "The node is stopping. " }), "Start it again with p2pnode run."],
  frozen: () => [h("b", { text: "This node can no longer trade. " }),
    "There is a proof of fraud against its key, so its feed is frozen. See Node > Peers."],
  rotated: () => [h("b", { text: "This node's key has been replaced. " }), "Run the node with the new key to trade."],
  trouble: () => [h("b", { text: "The node reports a problem: " }),
    ...nodeTroubles(state.status).map((text, index) => h(index === 0 ? "span" : "div", { text })),
    ...(state.status.catch_up ? [h("div", {}, messages.catching())] : [])],
  catching: () => [h("b", { text: "The node is catching up with the market. " }),
    catchUpSentence(state.status.catch_up)],
};

const KEYS = [
  ...groups.map(([, members]) => [members.map(([, , key]) => key).join(" "), members.map(([, name]) => name).join(", ")]),
  ["b", "Place a bid"], ["s", "Place an offer"], ["/", "Search the current list"],
  ["← →", "Select a point on a chart"], ["Shift ← →", "Select a time window on the forward curve"],
  ["Esc", "Close a dialog"], ["?", "Show this help"],
];

function help() {
  ask({
    title: "Shortcuts and terms",
    body: [
      h("dl", { class: "facts keys" },
        KEYS.map(([key, text]) => [h("dt", {}, h("kbd", { text: key })), h("dd", { text })])),
      h("dl", { class: "facts words" }, [
        ["Lease", "The right to use a provider's machine for a fixed time."],
        ["Offer, ask", "GPUs for sale during a time window, at a price per GPU-hour."],
        ["Bid", "An order to buy GPUs for some hours, up to a maximum price per GPU-hour."],
        ["Standing offer", "A rule that keeps your free GPU hours on sale."],
        ["Forward curve", "The price of GPU time for each future hour."],
        ["Spot index", "The average price of recent trades in a GPU class, weighted by GPU-hours."],
        ["Held", "Reserved for a trade that is not final yet."],
        ["Receipt", "The record of a trade, signed by both sides. Anyone can verify it."],
      ].map(([term, text]) => [h("dt", { text: term }), h("dd", { text })])),
    ],
  });
}

/** Keyboard shortcuts, which work everywhere except in fields and dialogs. */
export function listenForKeys() {
  addEventListener("keydown", (event) => {
    if (event.ctrlKey || event.metaKey || event.altKey || document.querySelector("dialog[open]")) return;
    if (event.target.closest?.("input, select, textarea")) {
      if (event.key === "Escape") event.target.blur();
      return;
    }
    const view = views.find(([, , key]) => key === event.key);
    if (view) {
      go(view[0], view[0] === "market" ? state.gpuClass : undefined);
    } else if (event.key === "b" || event.key === "s") {
      event.preventDefault();
      go("market", state.gpuClass ?? undefined);
      ticket.fill({ side: event.key === "b" ? "bid" : "offer" });
      ticket.focusFirst();
    } else if (event.key === "/") {
      const search = document.querySelector("main > :not([hidden]) input[type=search]");
      if (!search) return;
      event.preventDefault();
      search.focus();
    } else if (event.key === "?") {
      help();
    }
  });
}
