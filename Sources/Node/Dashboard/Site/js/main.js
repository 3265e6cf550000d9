// Starts the page.

import { h, setAttribute } from "./core/dom.js";
import { mark, onFrame } from "./core/frames.js";
import { route } from "./core/router.js";
import { bar, keptTheme, listenForKeys, notice, setTheme } from "./core/shell.js";
import { state } from "./core/state.js";
import { start } from "./core/sync.js";
import { listenForDetails } from "./panels/details.js";
import { capacityView } from "./views/capacity.js";
import { jobsView } from "./views/jobs.js";
import { leasesView } from "./views/leases.js";
import { machinesView } from "./views/machines.js";
import { moneyView } from "./views/money.js";
import { marketView } from "./views/market.js";
import { networkView } from "./views/network.js";
import { nodeView } from "./views/node.js";
import { ordersView } from "./views/orders.js";
import { overviewView } from "./views/overview.js";
import { portfolioView } from "./views/portfolio.js";
import { receiptsView } from "./views/receipts.js";
import { standingView } from "./views/standing.js";
import { walletView } from "./views/wallet.js";

const makers = {
  market: marketView, orders: ordersView, leases: leasesView, capacity: capacityView, receipts: receiptsView,
  network: networkView, node: nodeView, money: moneyView, standing: standingView, wallet: walletView,
  portfolio: portfolioView, machines: machinesView, jobs: jobsView, overview: overviewView,
};

setTheme(keptTheme());
const main = h("main", { id: "main", tabindex: "-1" });
document.body.append(
  h("a", { class: "skip", href: "#main", text: "Skip to content", onclick: (event) => {
    event.preventDefault();
    main.focus();
  } }),
  bar(), notice(), main);

/** Creates a view when it is first shown. */
const shown = new Map();
onFrame(["view"], () => {
  if (!shown.has(state.view)) {
    const view = makers[state.view]();
    shown.set(state.view, view);
    main.append(view);
  }
  for (const [id, view] of shown) setAttribute(view, "hidden", id !== state.view);
  document.body.dataset.view = state.view;
});

setInterval(() => mark("minute"), 60_000);
listenForKeys();
listenForDetails();
route();
start();
