// Keeps the state up to date: fetches documents and applies events.
//
// An event has a whole document, not a difference, so that applying one twice or late does no lasting harm. Events that
// come while their document is being fetched are applied after it, since the answer may be older than they are.

import { Book } from "../lib/book.js";
import { decode } from "../lib/json.js";
import { edgesOf } from "../lib/periods.js";
import { Refusal, SessionEnded, Unreachable, get } from "./api.js";
import { mark } from "./frames.js";
import { now, state } from "./state.js";
import { Stream } from "./stream.js";

/** How many orders of each side are fetched for a class. */
const BOOK_LIMIT = 10_000;
/** How many trades of others are kept. */
const OTHERS_TRADES = 500;
/** How many rows of a list that only grows are fetched at first, and at most. */
export const RECENT_ROWS = 100;
const MOST_ROWS = 10_000;
const LIVE_STATES = "scheduled,preparing,ready,paused,withheld";
/** How many of the cheapest offers a provider compares its own with. */
const COMPETING_OFFERS = 200;
const HISTORY = 240;
export const CANDLES = 160;

/** The shortest time between two fetches of a topic after events, in milliseconds. */
const PACE = {
  summaries: 2000, book: 2000, index: 3000, candles: 1500, rentals: 500, receipts: 1500, peers: 1000, proofs: 1000,
  standing: 3000, wallet: 2000, holdings: 2000, offers: 2000, jobs: 2000, provider: 5000, workspaces: 1000,
  competition: 30_000, curve: 500, calendar: 2000, position: 2000,
};
/** The topics that change without an event, by the view during which they are fetched. */
const POLLED_TOPICS = {
  standing: ["standing"], wallet: ["wallet"], jobs: ["jobs"], overview: ["standing", "provider", "competition"], leases: ["workspaces"],
  capacity: ["calendar"], portfolio: ["position"],
};
/** The topics that events keep up to date only during a view. */
const FOLLOWED_TOPICS = {
  portfolio: ["portfolio"], market: ["book", "candles", "curve"], receipts: ["receipts"], money: ["accounts"],
  overview: ["accounts"],
};
/** The topics that are fetched when a view is opened. */
export const topicsOf = (view) => [...FOLLOWED_TOPICS[view] ?? [], ...POLLED_TOPICS[view] ?? []];
/** How often to fetch what changes without an event: passing slots, and the index of each minute. */
const MINUTE_MS = 60_000;

/** Adding up the earnings takes every lease, so they are fetched again only after an account has changed. */
let areEarningsStale = true;

/** Sends `change`, with rentals as its `detail`, as soon as they arrive. A hidden page gets no frames, and its timers are slow. */
export const rentalEvents = new EventTarget();
const announce = (rentals) => rentalEvents.dispatchEvent(new CustomEvent("change", { detail: rentals }));

/** The book's summaries, or none while the node wakes from a rest. The rest of the page works without them. */
async function wakingBook() {
  try {
    return await get("book");
  } catch (error) {
    if (error instanceof Refusal && error.type === "urn:p2pnode:catching-up") return [];
    throw error;
  }
}

/** The topics of which the person has asked for more than the latest rows. */
const wholeTopics = new Set();

/** The latest rows of the list that has the name of `topic`. */
async function latestRows(topic, query = {}) {
  const isWhole = wholeTopics.has(topic);
  const rows = await get(topic, { ...query, limit: isWhole ? MOST_ROWS : RECENT_ROWS });
  if (!isWhole && rows.length === RECENT_ROWS) state.cut.add(topic);
  else state.cut.delete(topic);
  return rows;
}

/** Fetches the earlier rows of `topic` too, now and from now on. */
export async function fetchWhole(topic) {
  wholeTopics.add(topic);
  if (state.cut.has(topic)) await refresh(topic);
}

/** For the latest rows of all classes, and of the selected one. */
const recentQueries = () =>
  [{}, ...state.gpuClass ? [{ gpu_class: state.gpuClass }] : []].map((query) => ({ ...query, limit: RECENT_ROWS }));

const byID = (...lists) => new Map(lists.flat().map((item) => [item.id, item]));

const fetches = {
  network: async () => {
    const [network, summaries, requirements] = await Promise.all([get("network"), wakingBook(), get("requirements")]);
    Object.assign(state, { network, requirements });
    // The address may name a class that does not exist, or none.
    if (isClass(state.gpuClass)) return;
    state.gpuClass = busiestClass(summaries) ?? network.gpu_classes[0]?.id ?? null;
  },
  offers: async () => {
    const offered = (await get("book")).filter(({ offers }) => offers > 0);
    const books = await Promise.all(offered.map(({ gpu_class: name }) => get("book", { gpu_class: name, limit: BOOK_LIMIT })));
    state.offers = new Map(books.flatMap(({ offers }) => offers).map((offer) => [offer.id, offer]));
  },
  renting: async () => {
    const [{ templates }, commands] = await Promise.all([get("templates"), get("ssh-command")]);
    Object.assign(state, { templates, sshCommand: commands.ssh_command, openCommand: commands.open_command });
  },
  jobs: async () => {
    const [{ jobs }, { services }] = await Promise.all([get("jobs"), get("services")]);
    Object.assign(state, { jobs, services });
  },
  workspaces: async () => {
    state.workspaces = await get("workspaces");
  },
  provider: async () => {
    const latest = areEarningsStale || missed.has("provider") ? get("earnings") : state.provider.earnings;
    areEarningsStale = false;
    const [earnings, paymentMethods, wallet] = await Promise.all([latest, get("payment-methods"), get("wallet")]);
    state.provider = { earnings, paymentMethods, wallet };
  },
  competition: async () => {
    const [profile, { record }] = await Promise.all([get("profiles"), get("records")]);
    const { classes } = state.standing ?? await get("standing");
    const books = await Promise.all(classes.map(async ({ gpu_class: gpuClass }) => {
      const { offers } = await get("book", { gpu_class: gpuClass, limit: COMPETING_OFFERS });
      return { gpuClass, offers };
    }));
    state.competition = { profile, record, books };
  },
  status: async () => takeStatus(await get("status")),
  summaries: async () => {
    state.summaries = await get("book");
  },
  index: async () => {
    state.index = new Map((await get("index")).map((value) => [value.gpu_class, value]));
  },
  book: async () => {
    const gpuClass = state.gpuClass;
    if (!state.network || !gpuClass) return;
    const document = await get("book", { gpu_class: gpuClass, limit: BOOK_LIMIT });
    if (gpuClass === state.gpuClass) state.book = Book.from(document);
  },
  curve: async () => {
    const { gpuClass, curveQuery: { horizon, gpus } } = state;
    if (!state.network || !gpuClass) return;
    const [curve] = await get("curve", { gpu_class: gpuClass, gpus, edges_ms: edgesOf(horizon, now()).join() });
    if (gpuClass === state.gpuClass) state.curve = curve.rows;
  },
  calendar: async () => {
    state.calendars = await get("calendar", { edges_ms: edgesOf(state.calendarHorizon, now()).join() });
  },
  position: async () => {
    [state.position, state.news] = await Promise.all([get("position"), get("news")]);
  },
  candles: async () => {
    const { gpuClass, interval } = state;
    if (!state.network || !gpuClass) return;
    const parameters = { gpu_class: gpuClass, interval_ms: interval, count: CANDLES };
    const [candles, series] = await Promise.all([get("candles", parameters), get("index", parameters)]);
    if (gpuClass !== state.gpuClass || interval !== state.interval) return;
    state.candles = candles;
    state.series = series;
  },
  orders: async () => {
    const latest = await latestRows("orders");
    // Open orders may be older than those. Even after the most rows, "Cancel all" must know each of them.
    const queries = wholeTopics.has("orders") ? [{}] : state.cut.has("orders") ? recentQueries() : [];
    state.orders = byID(latest, ...await Promise.all(queries.map((query) => get("orders", { ...query, state: "open" }))));
  },
  trades: async () => {
    const recent = recentQueries().map((query) => get("trades", { ...query, scope: "all" }));
    state.trades = byID(...await Promise.all([...recent, latestRows("trades")]));
  },
  rentals: async () => {
    try {
      state.rentals = byID(...await Promise.all([latestRows("rentals"), get("rentals", { state: LIVE_STATES })]));
      announce([...state.rentals.values()]);
    } catch (error) {
      if (!(error instanceof Refusal && error.status === 404)) throw error;
      state.rentals = null;
    }
  },
  accounts: async () => {
    state.accounts = new Map((await get("accounts")).map((account) => [account.node, account]));
  },
  standing: async () => {
    [state.standing, state.shedReports] = await Promise.all([get("standing"), get("shed")]);
  },
  wallet: async () => {
    state.wallet = await get("wallet");
  },
  portfolio: async () => {
    [state.holdings, state.claims] = await Promise.all([get("holdings"), get("claims")]);
  },
  holdings: async () => {
    state.holdings = await get("holdings");
  },
  receipts: async () => {
    state.receipts = await latestRows("receipts");
  },
  peers: async () => {
    state.peers = await get("peers");
  },
  proofs: async () => {
    state.proofs = await get("proofs");
  },
};

/** The topics that are being fetched, with the events that wait, and whether to fetch once more afterwards. */
const pending = new Map();
const timers = new Map();
/** The topics whose last fetch failed. */
const missed = new Set();

/** Fetches the document of `topic`. If that is already under way, it is fetched once more afterwards. */
export async function refresh(topic) {
  const running = pending.get(topic);
  if (running) {
    running.again = true;
    return running.promise;
  }
  const entry = { events: [], again: false, promise: null };
  pending.set(topic, entry);
  entry.promise = (async () => {
    do {
      entry.again = false;
      try {
        await fetches[topic]();
        state.failures.delete(topic);
        state.loaded.add(topic);
        missed.delete(topic);
      } catch (error) {
        if (error instanceof SessionEnded) setPhase("ended");
        missed.add(topic);
        // The page has one notice for a lost connection.
        if (!(error instanceof Unreachable)) state.failures.set(topic, error.message);
      }
    } while (entry.again);
    pending.delete(topic);
    for (const take of entry.events) take();
    mark(topic);
  })();
  return entry.promise;
}

/** Fetches `topic`, but not too soon after the last time. */
export function refreshSoon(topic) {
  if (timers.has(topic)) return;
  timers.set(topic, setTimeout(() => {
    timers.delete(topic);
    refresh(topic);
  }, PACE[topic]));
}

/** Applies an event's document at once, or after the answer that is on its way. */
function take(topic, change) {
  const running = pending.get(topic);
  if (running) running.events.push(change);
  else change();
  mark(topic);
}

/** Fetches everything, at the beginning and after missed events. */
async function refreshAll() {
  if (!state.network) await refresh("network");
  const topics = ["status", "orders", "trades", "rentals", "summaries", "index", "peers", "proofs", "renting"];
  if (state.view === "machines") topics.push("offers");
  topics.push(...FOLLOWED_TOPICS[state.view] ?? []);
  areEarningsStale = true;
  await Promise.all(topics.map(refresh));
}

const busiestClass = (summaries) =>
  summaries.filter(({ offers }) => offers > 0).sort((a, b) => b.gpus_offered - a.gpus_offered)[0]?.gpu_class;

/** Selects the class with the most GPUs on offer, unless the selected one has orders. */
export function leaveEmptyClass() {
  const selected = state.summaries.find((summary) => summary.gpu_class === state.gpuClass);
  const busiest = busiestClass(state.summaries);
  if (busiest && selected?.offers === 0 && selected.bids === 0) showClass(busiest);
}

/** Selects another class, or another interval. */
export function showClass(gpuClass, interval = state.interval) {
  if (state.network && !isClass(gpuClass)) return;
  const isOther = gpuClass !== state.gpuClass;
  if (!isOther && interval === state.interval) return;
  state.gpuClass = gpuClass;
  state.interval = interval;
  state.candles = [];
  state.series = [];
  state.loaded.delete("candles");
  if (isOther) {
    state.book = new Book(gpuClass);
    state.curve = [];
    for (const topic of ["book", "curve"]) state.loaded.delete(topic);
    if (state.network) for (const topic of ["book", "curve", "orders", "trades"]) refresh(topic);
  }
  if (state.network) refresh("candles");
  mark("class", "book", "candles");
}

/** @param {{horizon?: import("../lib/periods.js").Horizon, gpus?: number}} change */
export function showCurve(change) {
  Object.assign(state.curveQuery, change);
  refresh("curve");
}

/** @param {import("../lib/periods.js").Horizon} horizon */
export function showCalendar(horizon) {
  state.calendarHorizon = horizon;
  refresh("calendar");
}

const handlers = {
  reset: () => {
    refreshAll();
  },
  book: (change) => {
    refreshSoon("summaries");
    if (state.view === "machines") {
      take("offers", () => {
        if (change.order?.side === "offer") state.offers.set(change.order.id, change.order);
        else state.offers.delete(change.gone);
      });
    }
    if (change.gpu_class !== state.gpuClass) return;
    if (state.view === "market") refreshSoon("curve");
    take("book", () => {
      if (change.gpu_class !== state.book.gpuClass) return;
      if (change.order) state.book.put(change.order);
      else state.book.drop(change.gone);
    });
  },
  trades: (trade) => {
    take("trades", () => {
      state.trades.set(trade.id, trade);
      if (trade.role === "observer") forgetTrades();
    });
    if (trade.state !== "settled") return;
    refreshSoon("index");
    if (state.view === "market" && trade.gpu_class === state.gpuClass) refreshSoon("candles");
    if (trade.role !== "observer" && state.view === "receipts") addReceipt(trade.id);
  },
  orders: (order) => take("orders", () => state.orders.set(order.id, order)),
  rentals: (rental) => {
    take("rentals", () => {
      // The node sends no removal for a rental that has turned out to be an extension of this one.
      for (const id of rental.leases) state.rentals?.delete(id);
      state.rentals?.set(rental.id, rental);
      announce([rental]);
    });
    if (state.view === "portfolio") refreshSoon("holdings");
  },
  accounts: (account) => {
    take("accounts", () => state.accounts.set(account.node, account));
    areEarningsStale = true;
  },
  claims: (claim) => {
    if (state.view !== "portfolio") return;
    take("portfolio", () => {
      const others = state.claims.filter(({ id }) => id !== claim.id);
      state.claims = [...others, claim].sort((a, b) => a.created_ms - b.created_ms);
    });
    refreshSoon("holdings");
  },
  peers: () => {
    refreshSoon("peers");
    refreshSoon("proofs");
  },
  status: (status) => take("status", () => takeStatus(status)),
  owners: (owner) => {
    refreshSoon("summaries");
    if (state.view === "machines") refreshSoon("offers");
    // All orders of the owner have changed: nobody takes them now, or they can be taken again.
    if (state.view !== "market" || !owner.gpu_classes.includes(state.gpuClass)) return;
    for (const topic of ["book", "curve"]) refreshSoon(topic);
  },
};

/** @param {string} trade */
async function addReceipt(trade) {
  try {
    const receipt = await get(`receipts/${trade}`);
    take("receipts", () => {
      state.receipts = [...state.receipts.filter(({ decoded }) => decoded.trade !== trade), receipt];
    });
  } catch {
    // Fetching the whole list reports what is wrong.
    refreshSoon("receipts");
  }
}

/** Applies an event of the stream. Unknown kinds are ignored. */
export function takeEvent({ type, data }) {
  handlers[type]?.(decode(data));
}

function takeStatus(status) {
  const frozen = state.status?.frozen_feeds;
  // A node refuses to show what it has not fetched again since its rest.
  const hasCaughtUp = state.status?.catch_up && status.catch_up?.stage !== state.status.catch_up.stage;
  if (hasCaughtUp) for (const topic of missed) refresh(topic);
  state.status = status;
  state.clockSkew = Math.abs(status.time_ms - Date.now()) > 2000 ? status.time_ms - Date.now() : 0;
  state.history.push(status);
  if (state.history.length > HISTORY) state.history.shift();
  if (frozen !== undefined && frozen !== status.frozen_feeds) refreshSoon("proofs");
  // By how much peers are behind changes with every entry.
  if (state.view === "network") refreshSoon("peers");
}

const isClass = (name) => state.network.gpu_classes.some((known) => known.id === name);

/** Drops the oldest trades of others when there are too many. */
function forgetTrades() {
  const others = [...state.trades.values()].filter((trade) => trade.role === "observer");
  if (others.length < 2 * OTHERS_TRADES) return;
  others.sort((a, b) => (b.settled_ms ?? b.deadline_ms) - (a.settled_ms ?? a.deadline_ms));
  for (const trade of others.slice(OTHERS_TRADES)) state.trades.delete(trade.id);
}

function setPhase(phase) {
  if (state.phase === phase) return;
  state.phase = phase;
  state.phaseSince = Date.now();
  state.wasLive ||= phase === "live";
  mark("phase");
  if (phase === "live") for (const topic of missed) refresh(topic);
}

function poll() {
  for (const topic of POLLED_TOPICS[state.view] ?? []) refreshSoon(topic);
  // Only the hours that are still held change with the time and the market.
  if (state.view === "portfolio" && state.holdings.some((holding) => holding.held_gpu_seconds > 0)) refreshSoon("holdings");
}

/** How long a hidden page keeps its connection, since a browser allows only few for one node. */
const UNSEEN_MS = 60_000;

/** Starts the synchronisation, which never ends. */
export function start() {
  const stream = new Stream({ event: takeEvent, phase: setPhase });
  stream.open();
  setInterval(() => {
    state.book.expire(now());
    if (state.phase === "live" && !document.hidden) poll();
    mark("second");
  }, 1000);
  setInterval(() => {
    if (state.phase !== "live" || !state.gpuClass) return;
    refresh("index");
    if (state.view === "machines") refresh("offers");
    if (state.view === "market") for (const topic of FOLLOWED_TOPICS.market) refresh(topic);
  }, MINUTE_MS);
  // One tab stays connected for the notifications. The lock passes to another tab when that one is closed.
  let holdsLock = false;
  let unseen = 0;
  const followVisibility = () => {
    clearTimeout(unseen);
    const isNotifying = holdsLock && globalThis.Notification?.permission === "granted";
    if (document.hidden && !isNotifying) unseen = setTimeout(() => stream.close(), UNSEEN_MS);
    else if (!stream.current) stream.open();
  };
  document.addEventListener("visibilitychange", followVisibility);
  navigator.locks?.request("notifications", () => {
    holdsLock = true;
    followVisibility();
    return new Promise(() => {});
  });
}
