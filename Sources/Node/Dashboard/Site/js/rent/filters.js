// The filters above the list of machines.

import { h, setChildren } from "../core/dom.js";
import { NO_FILTERS, gpuName } from "../lib/listings.js";
import { parseMicros } from "../lib/money.js";
import { DAY, HOUR, duration } from "../lib/time.js";
import { check, field, number, select } from "../ticket/fields.js";

/**
 * @param {number[]} values
 * @param {function(number): string} label
 * @returns {HTMLSelectElement} A menu whose first entry, 0, matches everything.
 */
function numberMenu(values, label) {
  return select([[0, "Any"], ...values.map((value) => [value, label(value)])]);
}

const atLeastGB = (gigabytes) => `${gigabytes} GB or more`;

/**
 * Replaces a menu's entries if they have changed. The chosen entry stays, even if nothing matches it any more.
 *
 * @param {HTMLSelectElement} menu
 * @param {Map<string, string>} labels By value.
 */
function setEntries(menu, labels) {
  const chosen = menu.value;
  if (chosen) labels.set(chosen, menu.selectedOptions[0].text);
  const entries = [["", "Any"], ...[...labels].sort((a, b) => a[1].localeCompare(b[1]))];
  const present = [...menu.options].map((option) => option.value);
  if (present.join() === entries.map(([value]) => value).join()) return;
  setChildren(menu, entries.map(([value, text]) => h("option", { value, text })));
  menu.value = chosen;
}

/**
 * @param {function(): void} changed Called after each change of a filter.
 * @returns {{element: HTMLFormElement, read: function(): import("../lib/listings.js").Filters, clear: function(): void,
 *   offerChoices: function(import("../lib/listings.js").Listing[]): void}}
 */
export function filterForm(changed) {
  const gpuClass = select([["", "Any"]]);
  const gpus = numberMenu([1, 2, 4, 8], String);
  const length = numberMenu([HOUR, 4 * HOUR, 12 * HOUR, DAY, 3 * DAY], duration);
  const region = select([["", "Any"]]);
  const vram = numberMenu([16, 24, 40, 80, 140], atLeastGB);
  const memory = numberMenu([16, 32, 64, 128, 256], atLeastGB);
  const disk = numberMenu([50, 100, 250, 500, 1000], atLeastGB);
  const compute = number({ placeholder: "Any" });
  const computeField = field("Min Gop/s per GPU", compute);
  const price = number({ placeholder: "Any" });
  const onlyNow = check("Available now", "onlyNow");
  const interruptible = check("Include interruptible", "interruptible");
  const priceField = field("Max price per hour", price);

  const toggle = h("button", { type: "button", class: "more-filters", text: "More filters", "aria-expanded": "false" });
  toggle.addEventListener("click", () => {
    toggle.setAttribute("aria-expanded", String(toggle.getAttribute("aria-expanded") === "false"));
  });
  const element = h("form", {
    class: "filters", "aria-label": "Filters", oninput: changed, onsubmit: (event) => event.preventDefault(),
  }, field("GPU model", gpuClass), field("GPU count", gpus), toggle, field("Duration", length), field("Region", region),
  field("GPU memory", vram), field("RAM", memory), field("Disk", disk), computeField, priceField, onlyNow, interruptible);

  return {
    element,
    read() {
      const maximum = price.value.trim() === "" ? NO_FILTERS.maximumHourlyMicros : parseMicros(price.value);
      priceField.error(maximum === null ? "Enter a price, such as 2.10." : "");
      const leastCompute = compute.value.trim() === "" ? 0n : parseMicros(compute.value);
      computeField.error(leastCompute === null ? "Enter a number, such as 20000." : "");
      return {
        gpuClass: gpuClass.value,
        gpus: Number(gpus.value),
        durationMs: Number(length.value),
        region: region.value,
        vramGB: Number(vram.value),
        memoryGB: Number(memory.value),
        diskGB: Number(disk.value),
        computeMops: Number(leastCompute ?? 0n) / 1000,
        maximumHourlyMicros: maximum ?? NO_FILTERS.maximumHourlyMicros,
        onlyNow: onlyNow.firstChild.checked,
        interruptible: interruptible.firstChild.checked,
      };
    },
    clear() {
      element.reset();
      changed();
    },
    offerChoices(listings) {
      setEntries(gpuClass, new Map(listings.map((listing) => [listing.gpuClass.id, gpuName(listing.gpuClass)])));
      const countries = listings.map((listing) => listing.offer.attributes?.region).filter(Boolean);
      const regions = countries.flatMap((country) => [country.split("-")[0], country]);
      setEntries(region, new Map(regions.map((name) => [name, name])));
    },
  };
}
