// The ticket's fields.

import { h } from "../core/dom.js";
import { DAY, HOUR, MINUTE } from "../lib/time.js";
import { check, field, number, select, time, word } from "./fields.js";

/** Units of a length of time, in milliseconds. */
export const UNITS = [[HOUR, "hours"], [MINUTE, "minutes"], [DAY, "days"]];
const LIFETIMES = [
  ["", "until filled or too late"], ["gtt", "until a time"], ["ioc", "at once, the rest is cancelled"],
  ["fok", "all at once, or nothing"],
];
const LINKS = [["", "any"], ["pcie", "PCIe"], ["nvlink", "NVLink"], ["infiniband", "InfiniBand"]];

/** The inputs by their names in a draft. */
function makeInputs() {
  return {
    gpus: number({ name: "gpus", placeholder: "8" }),
    price: number({ name: "price", placeholder: "2.10" }),
    length: number({ name: "length", placeholder: "3" }),
    unit: select(UNITS, { name: "unit", "aria-label": "Unit" }),
    start: time({ name: "start" }),
    end: time({ name: "end" }),
    accepts: word({ name: "accepts", placeholder: "h100-nvl-94g, or any" }),
    minimumGpus: number({ name: "minimumGpus" }),
    minimumLength: number({ name: "minimumLength" }),
    region: word({ name: "region", placeholder: "EU, NA-US" }),
    interconnect: select(LINKS, { name: "interconnect" }),
    vramGiB: number({ name: "vramGiB" }),
    cores: number({ name: "cores" }),
    ramGB: number({ name: "ramGB" }),
    diskGB: number({ name: "diskGB" }),
    bandwidth: number({ name: "bandwidth" }),
    driver: number({ name: "driver", placeholder: "570" }),
    cuda: number({ name: "cuda", placeholder: "12.8" }),
    watts: number({ name: "watts" }),
    carbon: number({ name: "carbon" }),
    trades: number({ name: "trades" }),
    failures: number({ name: "failures" }),
    timeInForce: select(LIFETIMES, { name: "timeInForce" }),
    expiry: time({ name: "expiry" }),
  };
}

/** Creates `{inputs, rows, checks}`: all inputs with their labels. */
export function makeControls() {
  const inputs = makeInputs();
  const rows = {
    gpus: field("GPUs", inputs.gpus),
    price: field("Price", inputs.price),
    length: lengthField(inputs),
    start: field("From", inputs.start, "Empty: now."),
    end: field("Finish by", inputs.end, "Empty: within a day."),
    accepts: field("Also accept", inputs.accepts, "Other classes, with commas."),
    minimumGpus: field("Smallest piece, GPUs", inputs.minimumGpus),
    minimumLength: field("Shortest lease", inputs.minimumLength, "In the unit above."),
    region: field("Region", inputs.region),
    interconnect: field("Interconnect", inputs.interconnect),
    vramGiB: field("VRAM at least, GiB", inputs.vramGiB),
    cores: field("Cores at least", inputs.cores, "For the whole lease."),
    ramGB: field("Main memory at least, GB", inputs.ramGB, "For the whole lease."),
    diskGB: field("Disk at least, GB", inputs.diskGB, "For the whole lease."),
    bandwidth: field("Download at least, Mbit/s", inputs.bandwidth),
    driver: field("Driver at least", inputs.driver),
    cuda: field("CUDA at least", inputs.cuda),
    watts: field("Watts", inputs.watts),
    carbon: field("Grams of CO2 per kWh", inputs.carbon),
    trades: field("Provider settled at least", inputs.trades, "Trades. A provider can make these up."),
    failures: field("Trades not completed at most, %", inputs.failures, "Declined, unanswered or broken."),
    timeInForce: field("Open", inputs.timeInForce),
    expiry: field("Expires", inputs.expiry),
  };
  const checks = {
    split: check("Split over several providers", "split", "All for the same hours, in one purchase or not at all"),
    allOrNone: check("All or none", "allOrNone", "All is traded at once, or nothing is"),
    measuredOnly: check("Measured figures only", "measuredOnly", "What a provider only declares does not count"),
    postOnly: check("Post only", "postOnly", "Only waits to be taken"),
  };
  return { inputs, rows, checks };
}

/** An input for a length of time with its unit. */
function lengthField({ length, unit }) {
  const row = field("Run for", length);
  row.insertBefore(h("div", { class: "joined" }, length, unit), row.lastChild);
  return row;
}
