// Selects the view by the fragment of the address: #/market/h100-sxm-80g, #/orders …

import { mark } from "./frames.js";
import { state } from "./state.js";
import { refresh, showClass } from "./sync.js";

/** The views, in the order of the navigation. */
export const views = [
  ["market", "Market"], ["orders", "Orders"], ["leases", "Leases"], ["capacity", "Capacity"], ["receipts", "Receipts"],
  ["network", "Network"], ["node", "Node"], ["money", "Money"], ["standing", "Standing"], ["wallet", "Wallet"],
  ["portfolio", "Portfolio"],
];

/** Whether the node has what a view shows. */
export const isServed = (view) => view !== "leases" || state.leases !== null;

/** The address of a view. */
export const link = (view, argument = "") => `#/${view}${argument ? "/" + encodeURIComponent(argument) : ""}`;

/** Goes to a view. */
export function go(view, argument) {
  location.hash = link(view, argument);
}

/** Decodes a part of the address; an invalid escape stays as it is. */
function decoded(part) {
  try {
    return decodeURIComponent(part);
  } catch {
    return part;
  }
}

function take() {
  const [view = "market", argument = ""] = location.hash.replace(/^#\/?/, "").split("/").map(decoded);
  state.view = views.some(([id]) => id === view && isServed(id)) ? view : "market";
  if (state.view === "market" && argument) showClass(argument);
  if (state.view === "network" && state.network) {
    refresh("peers");
    refresh("proofs");
  }
  if (state.view === "standing") refresh("standing");
  if (state.view === "wallet") refresh("wallet");
  if (state.view === "portfolio") refresh("portfolio");
  mark("view");
}

/** Starts to follow the address. */
export function route() {
  addEventListener("hashchange", take);
  take();
}
