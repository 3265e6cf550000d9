// The state of the whole page. Only `sync.js` and `router.js` change it, and they `mark` what has changed.

import { Book } from "../lib/book.js";
import { horizons } from "../lib/periods.js";

/**
 * | field | topic | what |
 * |---|---|---|
 * | `phase` | `phase` | "connecting", "live", "lost" or "ended" |
 * | `view`, `gpuClass` | `view`, `class` | what is shown |
 * | `network`, `status`, `history` | `network`, `status` | the market, the node, and its recent reports |
 * | `requirements` | `network` | the figures that a bid can require |
 * | `summaries`, `index` | `summaries`, `index` | each class at a glance, and its spot index |
 * | `book` | `book` | the open orders of the selected class; up to date only while the market is shown |
 * | `curveQuery`, `curve` | `curve` | the horizon and the GPUs that were chosen, and their prices in the selected class |
 * | `calendarHorizon`, `calendars` | `calendar` | what is sold and free, by class |
 * | `position`, `news` | `position` | what is held and owed, and the unread news |
 * | `offers` | `offers` | the open offers of all classes; up to date only while the machines are shown |
 * | `templates`, `sshCommand`, `openCommand` | `renting` | the templates, and the commands for a lease's shell and ports |
 * | `jobs` | `jobs`, `services` | the jobs and the services that this node has launched |
 * | `workspaces` | `workspaces` | the renter's saved files; up to date only while the leases are shown |
 * | `provider` | `provider` | `earnings`, `paymentMethods` and `wallet`; null until the overview is opened |
 * | `competition` | `competition` | the node's own `profile` and `record`, and the `books` of its classes |
 * | `candles`, `series` | `candles` | trades and index of the selected class, by interval |
 * | `orders`, `trades` | `orders`, `trades` | own orders; own trades and recent ones of others |
 * | `rentals` | `rentals` | the machines that this node rents and rents out; null when it knows no leases |
 * | `accounts` | `accounts` | what is owed and paid, by counterparty |
 * | `standing`, `shedReports` | `standing` | the machine's week, and its power events |
 * | `wallet` | `wallet` | balances, channels and transactions; null until its view is opened |
 * | `holdings`, `claims` | `portfolio`, `holdings` | rented hours as assets; resales, shares and pledges |
 * | `receipts`, `peers`, `proofs` | the same | |
 */
export const state = {
  phase: "connecting",
  phaseSince: Date.now(),
  /** Whether this page was connected before. */
  wasLive: false,
  /** By how much the node's clock is ahead of this machine's, in milliseconds. */
  clockSkew: 0,
  view: "machines",
  gpuClass: null,
  network: null,
  status: null,
  history: [],
  summaries: [],
  index: new Map(),
  book: new Book(null),
  curveQuery: { horizon: horizons[1], gpus: 1 },
  curve: [],
  calendarHorizon: horizons[1],
  calendars: [],
  position: { hours: [], dues: [] },
  news: [],
  offers: new Map(),
  requirements: [],
  templates: [],
  sshCommand: "",
  openCommand: "",
  jobs: [],
  services: [],
  workspaces: [],
  provider: null,
  competition: null,
  interval: 300_000,
  candles: [],
  series: [],
  orders: new Map(),
  trades: new Map(),
  rentals: new Map(),
  accounts: new Map(),
  receipts: [],
  peers: [],
  proofs: [],
  standing: null,
  shedReports: [],
  wallet: null,
  holdings: [],
  claims: [],
  /** Errors of the last fetches, by topic. */
  failures: new Map(),
  /** Topics of which only the latest rows have been fetched. */
  cut: new Set(),
  /** Topics that have been fetched at least once. */
  loaded: new Set(),
};

/** The node's time now. */
export const now = () => Date.now() + state.clockSkew;

/** @returns {import("../lib/leases.js").Rental[]} */
export const allRentals = () => [...state.rentals?.values() ?? []];

/**
 * @param {string} leaseID
 * @returns {import("../lib/leases.js").Rental|undefined}
 */
export const rentalOf = (leaseID) => state.rentals?.get(leaseID) ?? allRentals().find(({ leases }) => leases.includes(leaseID));

/** The currency's code. */
export const currency = () => state.network?.currency ?? "";
