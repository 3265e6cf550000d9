// My leases: the machines that I rent, and the ones that I rent out.

import { h, keyedRows, setAttribute, setText } from "../core/dom.js";
import { mark } from "../core/frames.js";
import { link } from "../core/router.js";
import { allRentals, now } from "../core/state.js";
import { RECENT_ROWS, fetchWhole } from "../core/sync.js";
import { inOrder, isOver, summary } from "../lib/leases.js";
import { count, plural } from "../lib/text.js";
import { HOUR } from "../lib/time.js";
import { finder } from "../panels/finder.js";
import { emptyLine, onView, panel } from "../panels/ui.js";
import { rentalCard } from "../rent/card.js";
import { workspacesPanel } from "../rent/workspaces.js";
import { rentedOutTable } from "../sell/rentedOut.js";

const isRented = ({ current }) => current.role === "renter";
const isRentedOut = ({ current }) => current.role === "provider";
const isRunning = (rental) => isRented(rental) && !isOver(rental);
const hasEnded = (rental) => isRented(rental) && isOver(rental);

export function leasesView() {
  const running = rentalsPanel({
    view: "leases", title: "Your leases", emptyText: "You are not renting any machines.", list: cardList(), includes: isRunning,
  });
  running.append(h("p", { class: "note footnote" }, h("a", { href: link("machines"), text: "Rent a machine" }),
    ". To use scp, rsync or an editor with your leases, run ", h("code", { text: "p2pnode ssh-config" }), " once."));
  const rentedOut = rentedOutPanel("leases");
  const ended = rentalsPanel({
    view: "leases", title: "Ended leases", emptyText: "None has ended in the last hour.", list: cardList(), includes: hasEnded,
    usual: "Latest first",
  });
  onView("leases", ["rentals"], () => {
    const rentals = allRentals();
    setAttribute(running, "hidden", rentals.some(isRentedOut) && !rentals.some(isRented));
    setAttribute(rentedOut, "hidden", !rentals.some(isRentedOut));
    setAttribute(ended, "hidden", !rentals.some(hasEnded));
  });
  return h("div", { class: "stack page" }, running, workspacesPanel(), rentedOut, ended);
}

/** @returns {HTMLElement} With `show(rentals)`. */
function cardList() {
  const cards = h("div");
  cards.show = keyedRows(cards, ({ id }) => id, rentalCard);
  return cards;
}

/** The machines that this node provides, as a panel of `view`. */
export const rentedOutPanel = (view) => rentalsPanel({
  view, title: "Rented out", emptyText: "None of your GPUs are rented right now.", list: rentedOutTable(), includes: isRentedOut,
});

/** The rentals that `includes` accepts. Those that are over are folded, unless the user searches. */
function rentalsPanel({ view, title, emptyText, list, includes, usual = "Running first" }) {
  let isUnfolded = false;
  const find = finder(title.toLowerCase(), () => mark("rentals"), { topic: "rentals", usual, terms: ({ current }) => current });
  const fold = h("button", { type: "button", class: "more-rows", onclick: () => {
    isUnfolded = !isUnfolded;
    fetchWhole("rentals");
    mark("rentals");
  } });
  const empty = emptyLine("rentals", emptyText);
  const total = h("span", { class: "note", role: "status" });
  const element = panel(title, { tools: [total, find.tools] }, list, empty, find.more, fold);
  onView(view, ["rentals", "second", "network", "renting"], () => {
    const own = inOrder(allRentals().filter(includes));
    // The last one to end stays in sight for a while, so that its reason and its cost are seen.
    const lastEnded = own.find(isOver);
    const inSight = own.filter((rental) => !isOver(rental) || (rental === lastEnded && rental.end_ms > now() - HOUR));
    const foldedCount = own.length - inSight.length;
    list.show(find.page(isUnfolded || find.isSearching ? own : inSight));
    const wanted = find.found;
    // All that are not over have been fetched.
    if (find.isCut && !isUnfolded && wanted.length <= RECENT_ROWS) setAttribute(find.more, "hidden", true);
    setAttribute(list, "hidden", wanted.length === 0);
    for (const tool of find.tools) setAttribute(tool, "hidden", own.length === 0);
    setAttribute(fold, "hidden", foldedCount === 0 || find.isSearching);
    setText(fold, `${isUnfolded ? "Hide" : "Show"} ${find.isCut ? "earlier leases" : plural(foldedCount, "earlier lease")}`);
    empty.update(wanted.length === 0);
    if (find.isSearching) setText(empty, "No leases match your search.");
    setText(total, summary(own.map(({ current }) => current)));
    setText(element.heading, `${title}${wanted.length ? ` (${count(wanted.length)})` : ""}`);
  }, ["rentals"]);
  return element;
}
