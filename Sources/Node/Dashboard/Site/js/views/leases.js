// My leases: the machines that I rent, and the ones that I rent out.

import { h, keyedRows, setAttribute, setText } from "../core/dom.js";
import { mark } from "../core/frames.js";
import { link } from "../core/router.js";
import { now, state } from "../core/state.js";
import { rentalsOf } from "../lib/extensions.js";
import { inOrder, isCurrent, summary } from "../lib/leases.js";
import { count, plural } from "../lib/text.js";
import { finder } from "../panels/finder.js";
import { emptyLine, onView, panel } from "../panels/ui.js";
import { rentalCard } from "../rent/card.js";
import { workspacesPanel } from "../rent/workspaces.js";
import { rentedOutTable } from "../sell/rentedOut.js";
import { segments } from "../ticket/fields.js";

export function leasesView() {
  const [rented, rentedOut] = [rentedPanel(), rentedOutPanel("leases")];
  onView("leases", ["leases"], () => {
    const roles = new Set([...state.leases?.values() ?? []].map(({ role }) => role));
    setAttribute(rented, "hidden", roles.has("provider") && !roles.has("renter"));
    setAttribute(rentedOut, "hidden", !roles.has("provider"));
  });
  return h("div", { class: "stack page" }, rented, workspacesPanel(), rentedOut);
}

function rentedPanel() {
  const cards = h("div");
  cards.show = keyedRows(cards, ({ lease }) => lease.id, rentalCard);
  const element = leasesPanel({
    view: "leases", role: "renter", title: "Your leases", emptyText: "You are not renting any machines.", list: cards,
    itemsOf: rentalsOf, leaseOf: ({ lease }) => lease,
  });
  element.append(h("p", { class: "note footnote" }, h("a", { href: link("machines"), text: "Rent a machine" }),
    ". To use scp, rsync or an editor with your leases, run ", h("code", { text: "p2pnode ssh-config" }), " once."));
  return element;
}

/** The leases that this node provides, as a panel of `view`. */
export const rentedOutPanel = (view) => leasesPanel({
  view, role: "provider", title: "Rented out", emptyText: "None of your GPUs are rented right now.", list: rentedOutTable(),
  itemsOf: (leases) => leases, leaseOf: (lease) => lease,
});

/** The leases in which this node has one of the two roles. `list.show` takes what `itemsOf` makes of them. */
function leasesPanel({ view, role, title, emptyText, list, itemsOf, leaseOf }) {
  let filter = "current";
  const find = finder(title.toLowerCase(), () => mark("leases"), { usual: "Running first", terms: leaseOf });
  const choice = segments(title, [["current", "Current"], ["all", "All"]], filter, (value) => {
    filter = value;
    mark("leases");
  });
  const empty = emptyLine("leases", emptyText);
  const total = h("span", { class: "note", role: "status" });
  const element = panel(title, { tools: [total, find.tools, choice] }, list, empty, find.more);
  onView(view, ["leases", "second", "network", "renting"], () => {
    const own = itemsOf(inOrder([...state.leases?.values() ?? []].filter((lease) => lease.role === role)));
    list.show(find.page(filter === "current" ? own.filter((item) => isCurrent(leaseOf(item), now())) : own));
    const wanted = find.found;
    setAttribute(list, "hidden", wanted.length === 0);
    for (const tool of [...find.tools, choice]) setAttribute(tool, "hidden", own.length === 0);
    empty.update(wanted.length === 0);
    if (wanted.length === 0 && own.length > 0) {
      setText(empty, `${emptyText} ${plural(own.length, "lease has", "leases have")} ended.`);
    }
    if (find.isSearching) setText(empty, "No leases match your search.");
    setText(total, summary(own.map(leaseOf)));
    setText(element.heading, `${title}${wanted.length ? ` (${count(wanted.length)})` : ""}`);
  }, ["leases"]);
  return element;
}
