// The ticket's fields.

import { h } from "../core/dom.js";
import { DAY, HOUR, MINUTE } from "../lib/time.js";
import { check, field, number, select, time, word } from "./fields.js";

/** Units of a length of time, in milliseconds. */
export const UNITS = [[HOUR, "hours"], [MINUTE, "minutes"], [DAY, "days"]];
const LIFETIMES = [
  ["", "until filled or expired"], ["gtt", "until a set time"], ["ioc", "immediate or cancel"],
  ["fok", "fill or kill"],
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
    start: field("From", inputs.start, "Default: now."),
    end: field("Finish by", inputs.end, "Default: within a day."),
    accepts: field("Also accept", inputs.accepts, "Other classes, separated by commas."),
    minimumGpus: field("Minimum GPUs per trade", inputs.minimumGpus),
    minimumLength: field("Shortest lease", inputs.minimumLength, "In the same unit as the duration."),
    region: field("Region", inputs.region),
    interconnect: field("Interconnect", inputs.interconnect),
    vramGiB: field("Minimum VRAM (GiB)", inputs.vramGiB),
    watts: field("Watts", inputs.watts),
    carbon: field("Grams of CO2 per kWh", inputs.carbon),
    trades: field("Minimum settled trades", inputs.trades, "A provider can inflate this number."),
    failures: field("Maximum failure rate (%)", inputs.failures, "Declined, unanswered or broken trades."),
    timeInForce: field("Valid", inputs.timeInForce),
    expiry: field("Expires", inputs.expiry),
  };
  const checks = {
    split: check("Split across providers", "split", "Buys the same hours from several providers, all or nothing"),
    allOrNone: check("All or none", "allOrNone", "The whole order trades at once or not at all"),
    measuredOnly: check("Measured figures only", "measuredOnly", "Ignores figures that a provider only declares"),
    postOnly: check("Post only", "postOnly", "Rejects the order if it would trade immediately"),
  };
  return { inputs, rows, checks };
}

/** An input for a length of time with its unit. */
function lengthField({ length, unit }) {
  const row = field("Run for", length);
  row.insertBefore(h("div", { class: "joined" }, length, unit), row.lastChild);
  return row;
}
