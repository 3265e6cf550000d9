// The frame around the views: the top bar, the notice about the connection, and help.

import { h, setAttribute, setChildren, setText } from "./dom.js";
import { onFrame } from "./frames.js";
import { news } from "./news.js";
import { go, isServed, link, views } from "./router.js";
import { now, state } from "./state.js";
import { clockWithSeconds, duration, utcClock, zone } from "../lib/time.js";
import { nodeTroubles } from "../lib/reasons.js";
import { shortID } from "../lib/text.js";
import { ask } from "../ticket/dialog.js";
import { ticket } from "../ticket/ticket.js";

const THEMES = ["auto", "light", "dark"];
/** The key of each view, in the order of the navigation. */
const VIEW_KEYS = [..."1234567890p"];
const PHASES = { connecting: "Connecting", live: "Live", lost: "Reconnecting", ended: "Session ended" };

/** The top bar: navigation, the node, and whether the page is up to date. */
export function bar() {
  const network = h("span", { class: "network" });
  const node = h("span", { class: "id node-id" });
  const phase = h("span", { class: "phase", role: "status" });
  const time = h("time", { class: "clock" });
  const links = views.map(([id, name], index) => h("a",
    { href: link(id), text: name, title: `Key ${VIEW_KEYS[index]}`, "data-view": id }));
  const theme = h("button", { type: "button", class: "quiet theme", onclick: nextTheme });
  const keys = h("button", { type: "button", class: "quiet", text: "?", "aria-label": "Keys and help", onclick: help });
  const { badge, tools } = news();
  links.find((one) => one.dataset.view === "leases").append(" ", badge);
  const element = h("header", { class: "bar" },
    h("a", { class: "brand", href: link("market") }, h("span", { class: "mark", "aria-hidden": "true" }), "p2pnode"),
      network,
    h("nav", { "aria-label": "Views" }, links),
    h("div", { class: "bar-end" }, tools, phase, node, time, theme, keys));
  onFrame(["view"], () => {
    for (const one of links) setAttribute(one, "aria-current", one.dataset.view === state.view ? "page" : null);
  });
  onFrame(["leases"], () => {
    for (const one of links) setAttribute(one, "hidden", !isServed(one.dataset.view));
    if (!isServed(state.view)) go("market");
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
    setAttribute(time, "title", `Times are in your zone, ${zone(ms)}`);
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
      : state.status && nodeTroubles(state.status).length > 0 ? "trouble" : "";
    document.body.dataset.phase = state.phase;
    const text = kind === "trouble" ? nodeTroubles(state.status).join() : kind;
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
    h("b", { text: "No connection to the node. " }), "What you see is ", h("span", { class: "since" }),
    " old. This page reconnects by itself and resumes where it stopped.",
  ],
  ended: () => [
    h("b", { text: "This session has ended. " }),
    "What you see is out of date. In a terminal:",
    h("code", { text: "p2pnode dashboard --open --data DIR" }),
    "and open the link. This page then continues, too.",
  ],
  stranger: () => [
    h("b", { text: "This page needs the link from its node. " }), "In a terminal:",
    h("code", { text: "p2pnode dashboard --open --data DIR" }),
      "and use the link. Each start of the node makes a new one.",
  ],
  stopping: () => [h("b", { text: "The node is stopping. " }), "Start it again with p2pnode run."],
  frozen: () => [h("b", { text: "This node's feed is frozen. " }),
    "There is a proof of fraud against its key; see Network. It can no longer trade."],
  rotated: () => [h("b", { text: "This key was handed over to another one. " }),
    "Run the node with the new key to trade."],
  trouble: () => [h("b", { text: "The node reports a problem: " }), nodeTroubles(state.status).join("; ")],
};

const KEYS = [
  ["1 – 9, 0, p", "the views"], ["b", "buy: to the ticket"], ["s", "sell: to the ticket"],
    ["/", "search, where available"],
  ["← →", "on a chart: select a point"], ["Shift ← →", "on the forward curve: choose a window"],
    ["Esc", "back"], ["?", "this list"],
];

function help() {
  ask({
    title: "Keys and words",
    body: [
      h("dl", { class: "facts keys" },
        KEYS.map(([key, text]) => [h("dt", {}, h("kbd", { text: key })), h("dd", { text })])),
      h("dl", { class: "facts words" }, [
        ["Offer, ask", "GPUs for sale in each hour of a window; the price per GPU-hour"],
        ["Bid", "GPUs wanted for a run of hours inside a window; the limit per GPU-hour"],
        ["Forward curve", "what GPU time costs by the hour of delivery"],
        ["Spot index", "the average price of settled trades of a class, by GPU-hours"],
        ["Held", "accepted, or waiting for a silent maker: neither sold nor free yet"],
        ["Lease", "the use of a provider's machine that a settled trade gives"],
        ["Receipt", "what both sides of a trade signed; anybody can check it"],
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
    const view = views[VIEW_KEYS.indexOf(event.key)];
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
