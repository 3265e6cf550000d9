// The terms of an order in words: each one that it has, and what it does.

import { decimalsOf, formatMicros } from "./money.js";
import { plural } from "./text.js";
import { duration, moment, span } from "./time.js";

const LINKS = { pcie: "PCIe", nvlink: "NVLink", infiniband: "InfiniBand" };

/**
 * The terms as `[name, text]`, the most important first.
 *
 * @param order an order as the API answers with it, or a request after `inSlots`.
 * @param network the network's document.
 */
export function termsOf(order, network, now) {
  const isBid = order.side === "bid";
  const price = `${formatMicros(order.price_micros, decimalsOf(network.price_tick_micros))} ${network.currency}`;
  const [first, ...others] = order.gpu_classes;
  const when = span(order.start_ms, order.end_ms, now);
  return [
    ["GPUs", `${order.gpus} × ${first === "any" ? "any class" : first}`],
    others.length > 0 && ["Also accepts", others.join(", ")],
    isBid ? ["Duration", duration(order.duration_ms)]
      : ["Window", `${when} (${duration(order.end_ms - order.start_ms)})`],
    isBid && ["Within", when],
    [isBid ? "Limit" : "Price", `${price} per GPU-hour${isBid ? " or less" : " or more"}`],
    ["Splitting", isBid ? piecesOfBid(order) : piecesOfOffer(order, network)],
    ["Valid", lifetime(order, now)],
    order.post_only && ["Post only", "rejected if it would trade immediately"],
    ...(isBid ? demands(order.requirements ?? {}) : attributes(order.attributes ?? {})),
  ].filter((term) => term && term[1]);
}

/**
 * @param {object} order
 * @returns {boolean} Whether it is for hours that the provider may take back.
 */
export function isInterruptible(order) {
  return Boolean(order.attributes?.interruption_notice_ms ?? order.requirements?.interruptible);
}

/** The terms that are `fok` or `all_or_none`: everything at once. */
const isWhole = (order) => order.all_or_none || order.time_in_force === "fok";

function piecesOfBid(order) {
  const smallest = order.minimum_gpus ?? (order.split ? 1 : order.gpus);
  if (smallest >= order.gpus) return order.gpus === 1 ? "" : `all ${order.gpus} GPUs from one provider`;
  const pieces = `from several providers, ${order.apart ? "at any hours" : "all for the same hours"}, `
    + `${plural(smallest, "GPU")} or more from each`;
  return isWhole(order) ? `all ${order.gpus} GPUs or none, ${pieces}` : pieces;
}

function piecesOfOffer(order, network) {
  if (isWhole(order)) return `one buyer must take ${order.gpus === 1 ? "the GPU" : "all GPUs"} for the whole window`;
  const length = duration(Math.max(order.minimum_ms ?? 0, network.slot_ms));
  return `each buyer takes at least ${plural(order.minimum_gpus ?? 1, "GPU")} for at least ${length}`;
}

/** How long the order is open, and what immediate orders do. */
function lifetime(order, now) {
  const word = order.side === "bid" ? "buys" : "sells";
  switch (order.time_in_force) {
    case "ioc": return `immediate or cancel: it ${word} what it can now and cancels the remainder`;
    case "fok": return `fill or kill: it ${word} everything now or is cancelled`;
    default: break;
  }
  const last = order.expiry_ms ?? order.end_ms - (order.side === "bid" ? order.duration_ms : 0);
  return `until ${moment(last, now)}, unless it is ${order.side === "bid" ? "filled" : "sold out"} or cancelled earlier`;
}

function attributes(stated) {
  const probed = new Set(stated.probed ?? []);
  const value = (name, text) => text && `${text}${probed.has(name) ? " (measured)" : ""}`;
  return [
    ["Interruptible", stated.interruption_notice_ms && `after a notice of ${duration(stated.interruption_notice_ms)}`],
    ["Region", value("region", stated.region)],
    ["Interconnect", value("interconnect", LINKS[stated.interconnect] ?? stated.interconnect)],
    ["Driver", value("driver", stated.driver)],
    ["VRAM", value("vram", stated.vram_mib && memory(stated.vram_mib))],
    ["Power", value("watts", stated.watts_per_gpu && `${stated.watts_per_gpu} W per GPU`)],
    ["Carbon", value("co2", stated.gco2_per_kwh && `${stated.gco2_per_kwh} g of CO2 per kWh`)],
  ];
}

function demands(demanded) {
  const nodes = (ids) => ids?.map((id) => id.slice(0, 8)).join(", ");
  return [
    ["Interruptible", demanded.interruptible && "the provider may end the lease after a notice"],
    ["Region", demanded.regions?.join(" or ")],
    ["Interconnect", LINKS[demanded.interconnect] ?? demanded.interconnect],
    ["VRAM", demanded.minimum_vram_mib && `${memory(demanded.minimum_vram_mib)} per GPU or more`],
    ["Machine", figures(demanded)],
    ["Power", demanded.maximum_watts_per_gpu && `${demanded.maximum_watts_per_gpu} W per GPU or less`],
    ["Carbon", demanded.maximum_gco2_per_kwh && `${demanded.maximum_gco2_per_kwh} g of CO2 per kWh or less`],
    ["Measured", demanded.probed_only && "only measured figures count, not declared ones"],
    ["Only from", nodes(demanded.providers)],
    ["Not from", nodes(demanded.excluded_providers)],
    ["Provider", [
      demanded.minimum_settled_trades && `at least ${plural(demanded.minimum_settled_trades, "settled trade")}`,
      demanded.maximum_failure_percent !== undefined && `at most ${demanded.maximum_failure_percent}% of trades declined, unanswered or broken`,
    ].filter(Boolean).join(", ")],
  ];
}

/** What a bid requires of a provider's profile; "" for nothing. */
function figures(demanded) {
  const required = Object.entries(demanded.at_least ?? {}).map(([name, value]) => `${name} ${value}`);
  if (required.length === 0) return "";
  return `at least ${required.join(", ")} in each lease. Only providers that qualify now can fill the bid, `
    + "even if others appear later";
}

const memory = (mib) => (mib % 1024 === 0 ? `${mib / 1024} GiB` : `${(mib / 1024).toFixed(1)} GiB`);
