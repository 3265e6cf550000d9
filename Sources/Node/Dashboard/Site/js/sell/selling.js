// A provider's GPUs by class, and the dialog that starts selling one class.

import { get, post } from "../core/api.js";
import { h } from "../core/dom.js";
import { link } from "../core/router.js";
import { currency, state } from "../core/state.js";
import { refresh } from "../core/sync.js";
import { formatMicros, hourlyText, parseMicros, roundMicros, total } from "../lib/money.js";
import { hasWorker, isUnlisted } from "../lib/provider.js";
import { count } from "../lib/text.js";
import { DAY } from "../lib/time.js";
import { list, onView, panel } from "../panels/ui.js";
import { gpusText } from "../rent/names.js";
import { ask, explainQuestion, facts } from "../ticket/dialog.js";
import { field, number, word } from "../ticket/fields.js";
import { section } from "../wallet/section.js";

const BASES = {
  index: "Suggested from recent trades in this market.",
  offers: "Suggested from other providers' offers.",
  reference: "Suggested from typical prices elsewhere, because this market has no comparable price for this GPU.",
};

/**
 * @param {string} gpuClass
 * @returns {Promise<{text: string, hint: string}>} What the price field begins with.
 */
async function suggestedPrice(gpuClass) {
  try {
    const { prices } = await get("suggested-prices");
    const suggestion = prices.find((price) => price.gpu_class === gpuClass);
    if (!suggestion) return { text: "", hint: "There is no suggested price for this GPU." };
    const comparison = suggestion.basis === "reference" ? "" : ` The typical price elsewhere is ${formatMicros(suggestion.reference_micros)}.`;
    return { text: formatMicros(suggestion.price_micros), hint: BASES[suggestion.basis] + comparison };
  } catch (error) {
    return { text: "", hint: `Could not get a suggested price. ${explainQuestion(error)}` };
  }
}

/**
 * Asks for confirmation, and adds a standing offer for all GPUs of a class.
 *
 * @param {object} week The class's part of `GET /v1/standing`.
 * @returns {Promise<void>}
 */
async function startSelling({ gpu_class: gpuClass, gpus }) {
  const suggestion = await suggestedPrice(gpuClass);
  const price = number({ value: suggestion.text, required: true });
  const region = word({ placeholder: "EU-FR" });
  const outlook = section({ class: "outlook" }, (perDay) => facts([
    ["On sale", "Every free hour of the next 7 days, renewed automatically"],
    ["Credit", "New renters can owe you up to the limit credit.stranger in config.yaml. You lose that amount if they never pay."],
    perDay && ["If fully rented", `${perDay} ${currency()} a day`, "total"],
  ]));
  const showOutlook = () => {
    const priceMicros = parseMicros(price.value);
    outlook.show(priceMicros ? roundMicros(total(priceMicros, gpus, DAY)) : "");
  };
  price.addEventListener("input", showOutlook);
  showOutlook();
  const offer = () => {
    const priceMicros = parseMicros(price.value);
    if (!priceMicros) throw new Error("Enter a price, such as 2.10.");
    return {
      gpus: gpuClass,
      price: formatMicros(priceMicros).replaceAll(",", ""),
      region: region.value.trim().toUpperCase() || undefined,
    };
  };
  await ask({
    title: `Rent out ${gpusText(gpus, gpuClass)}?`, action: "Start selling", startsOnBack: true,
    body: [
      field(`Price in ${currency()} per GPU-hour`, price, suggestion.hint),
      field("Region (optional)", region, "A continent and a country. Renters can filter by it."),
      outlook,
    ],
    doubts: async () => (await post("standing", { set: offer(), dry_run: true })).dry_run.warnings ?? [],
    run: async () => {
      await post("standing", { set: offer() });
      await refresh("standing");
    },
  });
}

/**
 * @param {object} week
 * @returns {boolean}
 */
const canStartSelling = (week) => hasWorker(state.standing) && isUnlisted(week, state.standing.offers);

/**
 * @param {object} week
 * @returns {string}
 */
function statusText(week) {
  const problem = week.devices.find((device) => device.problem)?.problem;
  if (problem) return problem;
  if (canStartSelling(week)) return "Ready, but not for sale";
  const { sold, on_sale: onSale, why } = week.hours[0];
  if (sold >= week.gpus) return "Fully rented";
  return onSale > 0 ? "Selling" : `Not selling now: ${why}`;
}

/**
 * @param {object} week
 * @returns {HTMLElement}
 */
function actionFor(week) {
  if (!canStartSelling(week)) return h("a", { href: link("standing"), text: "Change or stop" });
  return h("button", { type: "button", class: "primary", text: "Start selling", onclick: () => startSelling(week) });
}

/** @returns {HTMLElement} */
export function gpusPanel() {
  const priceText = ({ price_micros: price }) => (price ? `${hourlyText(price)} ${currency()}` : "–");
  // A row's button is made once, so its key changes with it.
  const rows = list("Your GPUs", (week) => [week.gpu_class, week.gpus, canStartSelling(week)].join(), [
    ["GPUs", "strong", (week) => gpusText(week.gpus, week.gpu_class)],
    ["Status", "state", statusText],
    ["Rented", "number", (week) => count(week.hours[0].sold)],
    ["On sale", "number", (week) => count(week.hours[0].on_sale)],
    ["Asking per GPU-hour", "number", (week) => priceText(week.hours[0])],
  ], actionFor);
  onView("overview", ["standing", "network"], () => rows.show(state.standing?.classes ?? []));
  return panel("Your GPUs", {}, rows);
}
