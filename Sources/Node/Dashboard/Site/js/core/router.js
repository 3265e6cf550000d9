// Selects the view by the fragment of the address: #/market/h100-sxm-80g, #/orders …

import { hasWorker } from "../lib/provider.js";
import { get } from "./api.js";
import { mark } from "./frames.js";
import { state } from "./state.js";
import { leaveEmptyClass, refresh, showClass, topicsOf } from "./sync.js";

/** The navigation: groups of views, each view with its id, its name and its key. A group opens on its first view. */
export const groups = [
  ["Rent", [["machines", "Machines", "m"], ["leases", "Leases", "3"], ["jobs", "Jobs", "j"]]],
  ["Sell", [["overview", "Overview", "o"], ["standing", "Standing offers", "9"], ["capacity", "Capacity", "4"]]],
  ["Trade", [["market", "Market", "1"], ["orders", "Orders", "2"], ["portfolio", "Portfolio", "p"]]],
  ["Money", [["money", "Accounts", "8"], ["wallet", "Wallet", "0"], ["receipts", "Receipts", "5"]]],
  ["Node", [["node", "Status", "7"], ["network", "Peers", "6"]]],
];

/** The views, in the order of the navigation. */
export const views = groups.flatMap(([, members]) => members);

/** The name of a view in the navigation. */
export const viewName = (view) => views.find(([id]) => id === view)[1];

/** Whether the node has what a view shows. */
export const isServed = (view) => view !== "leases" || state.rentals !== null;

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
  const [view = "", argument = ""] = location.hash.replace(/^#\/?/, "").split("/").map(decoded);
  state.view = views.some(([id]) => id === view && isServed(id)) ? view : "machines";
  if (state.view === "market" && argument) showClass(argument);
  if (state.view === "market" && !argument) leaveEmptyClass();
  if (state.view === "network" && state.network) {
    refresh("peers");
    refresh("proofs");
  }
  if (state.view === "machines") refresh("offers");
  for (const topic of topicsOf(state.view)) refresh(topic);
  mark("view");
}

/** An address without a view opens on the overview if the node has GPUs to sell. */
async function openOnOverview() {
  // The other requests report a failure, and the first view stays.
  const standing = await get("standing").catch(() => null);
  if (standing && hasWorker(standing) && !location.hash) location.replace(link("overview"));
}

/** Starts to follow the address. */
export function route() {
  addEventListener("hashchange", take);
  take();
  if (!location.hash) openOnOverview();
}
