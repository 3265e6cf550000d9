// The first view: machines for rent, with filters and a Rent button for each.

import { h, keyedRows, setAttribute, setChildren, setText } from "../core/dom.js";
import { mark } from "../core/frames.js";
import { link } from "../core/router.js";
import { allRentals, currency, now, state } from "../core/state.js";
import { isSilent } from "../lib/leases.js";
import { NO_FILTERS, SORT_ORDERS, failedLast, failureText, listingsOf, reliabilityText } from "../lib/listings.js";
import { hourlyText } from "../lib/money.js";
import { RECORD_CAUTION, coresOf, recordText, sizeText } from "../lib/profiles.js";
import { speedNumber, speedText } from "../lib/speeds.js";
import { count, plural, shortID } from "../lib/text.js";
import { duration, MINUTE, moment } from "../lib/time.js";
import { button, emptyLine, emptyState, onView, panel, setProvider, table } from "../panels/ui.js";
import { filterForm } from "../rent/filters.js";
import { medianSpeed } from "../rent/medians.js";
import { gpusText } from "../rent/names.js";
import { fetchMissingProfiles } from "../rent/profiles.js";
import { rent } from "../rent/rent.js";
import { select } from "../ticket/fields.js";

/** How many rows are shown at first, and added by "Show more". */
const PAGE_ROWS = 50;
const NOT_STATED = "–";
const HEADINGS = [
  ["GPU", "gpu"], ["Cores", "number"], ["RAM", "number"], ["Disk", "number"], ["Speed", "number"],
  ["Region", "region"], ["Reliability", ""], ["Available", ""], ["Provider", "id"], ["Price per hour", "number hourly"], ["", "actions"],
];

/**
 * @param {HTMLElement} cell
 * @returns {function(string, string): void} Sets the cell's text, and a smaller line below it.
 */
function twoLines(cell) {
  const main = h("span");
  const detail = h("small");
  cell.append(main, detail);
  return (mainText, detailText) => {
    setText(main, mainText);
    setText(detail, detailText);
  };
}

/**
 * @param {import("../lib/listings.js").Listing} listing
 * @returns {string}
 */
function gpuDetails({ gpus, maximumGPUs, offer }) {
  const cuda = offer.machine?.cuda;
  const downloadMbps = offer.machine?.download_mbps;
  const noticeMs = offer.attributes?.interruption_notice_ms;
  return [
    noticeMs && `interruptible after ${duration(noticeMs)}`,
    maximumGPUs > gpus && `up to ${maximumGPUs} GPUs`,
    cuda && `CUDA ${cuda}`,
    offer.machine?.architecture === "arm64" && "ARM",
    downloadMbps && `${count(downloadMbps)} Mbit/s`,
  ].filter(Boolean).join(" · ");
}

/**
 * @param {HTMLTableElement} list
 * @param {function(): number} wantedMs The duration in the filters.
 * @returns {HTMLTableRowElement} With `update(listing)`.
 */
function listingRow(list, wantedMs) {
  const row = list.row(HEADINGS.map(([, kind]) => kind));
  const [gpu, cores, memory, disk, speed, region, reliability, available, provider, price, actions] = row.cells;
  const [showGPU, showReliability, showAvailable, showPrice] = [gpu, reliability, available, price].map(twoLines);
  const showSpeed = twoLines(speed);
  let current = null;
  const rentButton = h("button", { type: "button", class: "primary", text: "Rent", onclick: () => rent(current, wantedMs()) });
  const ownLabel = h("span", { class: "note", text: "Your offer" });
  actions.append(rentButton, ownLabel);
  row.update = (listing) => {
    current = listing;
    const { offer } = listing;
    const name = gpusText(listing.gpus, listing.gpuClass.id);
    const { score, basis } = failureText(offer) ?? reliabilityText(offer.owner_record);
    const freeMs = listing.endMs - listing.startMs;
    const shownFreeMs = freeMs < MINUTE ? freeMs : Math.floor(freeMs / MINUTE) * MINUTE;
    showGPU(name, gpuDetails(listing));
    setText(cores, listing.millicores ? coresOf(listing.millicores) : NOT_STATED);
    setText(memory, listing.memoryMiB ? sizeText(listing.memoryMiB) : NOT_STATED);
    setText(disk, listing.diskMiB ? sizeText(listing.diskMiB) : NOT_STATED);
    const promised = offer.machine?.speed;
    const median = promised && medianSpeed(listing.gpuClass.id);
    if (promised) showSpeed(`${speedNumber(promised.compute_mops)} Gop/s`, median ? `median ${speedNumber(median.compute_mops)}` : "");
    else showSpeed("", speedText());
    setAttribute(speed, "title", `Per GPU: ${speedText(promised, median)}`);
    setText(region, offer.attributes?.region ?? NOT_STATED);
    showReliability(score, basis);
    setAttribute(reliability, "title", recordText(offer.owner_record));
    showAvailable(listing.isFreeNow ? "Now" : moment(listing.startMs, now()), `for ${duration(shownFreeMs)}`);
    setAttribute(available, "data-now", listing.isFreeNow);
    setProvider(provider, offer.owner, offer.provider_name);
    showPrice(`${hourlyText(listing.hourlyMicros)} ${currency()}`,
      listing.gpus > 1 ? `${hourlyText(offer.price_micros)} per GPU` : "");
    setAttribute(rentButton, "aria-label", `Rent ${name} from ${shortID(offer.owner)}`);
    setAttribute(rentButton, "hidden", offer.own);
    setAttribute(ownLabel, "hidden", !offer.own);
  };
  return row;
}

/** @enum {string} Why the list has no rows. */
const Emptiness = { FILTERED: "filtered", NO_PEERS: "no peers", NO_OFFERS: "no offers" };

/**
 * @param {function(): void} clearFilters
 * @returns {Record<Emptiness, HTMLElement>}
 */
function emptyStates(clearFilters) {
  const linkTo = (view, text) => h("a", { class: "button", href: link(view), text });
  return {
    [Emptiness.FILTERED]: emptyState("No machines match these filters",
      "Try fewer GPUs, a shorter duration, another region or interruptible machines.",
      button("Clear filters", null, clearFilters)),
    [Emptiness.NO_PEERS]: emptyState("Your node is not connected to the market yet",
      "Machines appear here as soon as it reaches another node.", linkTo("network", "Check your peers")),
    [Emptiness.NO_OFFERS]: emptyState("No machines are for rent right now",
      "New offers appear here automatically. You can also place a bid, which buys as soon as a provider matches it.",
      linkTo("market", "Place a bid"), linkTo("overview", "Rent out your GPUs")),
  };
}

/** @returns {HTMLElement} */
export function machinesView() {
  let limit = PAGE_ROWS;
  const changed = () => {
    limit = PAGE_ROWS;
    mark("filters");
  };
  const filters = filterForm(changed);
  const order = select(Object.keys(SORT_ORDERS).map((name) => [name, name]), { "aria-label": "Sort machines", oninput: changed });
  const list = table("Machines for rent", HEADINGS, "cards listings");
  const showRows = keyedRows(list.body, (listing) => listing.key, () => listingRow(list, () => filters.read().durationMs));
  const loading = emptyLine("offers", "");
  const states = emptyStates(filters.clear);
  const more = h("button", { type: "button", class: "more-rows", hidden: true, onclick: () => {
    limit += PAGE_ROWS;
    mark("filters");
  } });
  const footnote = h("p", { class: "note footnote" },
    `Reliability is the share of trades that a provider answered and delivered. ${RECORD_CAUTION}`);
  const empty = h("div");
  const element = panel("Machines for rent", { tools: [order] },
    filters.element, h("div", { class: "scroll" }, list), loading, empty, more, footnote);

  onView("machines", ["offers", "filters", "network", "status"], () => {
    const isLoaded = state.network !== null && state.loaded.has("offers");
    // A lease notices that its machine is off some minutes before the market does.
    const silent = new Set(allRentals().map(({ current }) => current).filter(isSilent).map((lease) => lease.counterparty));
    const offers = [...state.offers.values()].filter((offer) => !silent.has(offer.owner));
    const find = (wanted) => (isLoaded ? listingsOf(offers, state.network, wanted, now()) : []);
    const all = find({ ...NO_FILTERS, interruptible: true });
    const found = find(filters.read())
      .sort((a, b) => failedLast(a, b) || SORT_ORDERS[order.value](a, b) || a.key.localeCompare(b.key));
    const shown = found.slice(0, limit);
    filters.offerChoices(all);
    showRows(shown);
    // A filter on RAM or disk hides the offers whose profiles are missing, so the unfiltered ones count too.
    fetchMissingProfiles([...shown, ...all.slice(0, limit)].map((listing) => listing.offer));

    const withoutOffers = state.status?.peers === 0 ? Emptiness.NO_PEERS : Emptiness.NO_OFFERS;
    const emptyContent = isLoaded && found.length === 0 ? states[all.length > 0 ? Emptiness.FILTERED : withoutOffers] : null;
    if (empty.firstChild !== emptyContent) setChildren(empty, emptyContent);
    loading.update(!isLoaded);
    setAttribute(filters.element, "hidden", all.length === 0);
    for (const part of [list, order, footnote]) setAttribute(part, "hidden", found.length === 0);
    setAttribute(more, "hidden", found.length <= limit);
    setText(more, `Show more (${plural(found.length - shown.length, "machine")} left)`);
    setText(element.heading, found.length > 0 ? `Machines for rent (${count(found.length)})` : "Machines for rent");
  }, ["offers"]);
  return h("div", { class: "stack page" }, element);
}
