// How a provider looks to renters, beside the others who sell the same GPUs.

import { currency, state } from "../core/state.js";
import { reliabilityText } from "../lib/listings.js";
import { hourlyText } from "../lib/money.js";
import { providerText, recordText } from "../lib/profiles.js";
import { competingPrices } from "../lib/provider.js";
import { onView, panel } from "../panels/ui.js";
import { modelName } from "../rent/names.js";
import { facts } from "../ticket/dialog.js";
import { section } from "../wallet/section.js";

const SHOWN_PRICES = 5;

/**
 * @param {{gpuClass: string, offers: object[]}} book
 * @returns {string[]}
 */
function pricesRow({ gpuClass, offers }) {
  const prices = competingPrices(offers).slice(0, SHOWN_PRICES).map(hourlyText);
  const text = prices.length > 0 ? `The cheapest others ask ${prices.join(", ")} ${currency()}` : "No competing offers found";
  return [modelName(gpuClass), text];
}

/** @returns {HTMLElement} */
export function competitionPanel() {
  const summary = section({ class: "panel-body" }, facts);
  onView("overview", ["competition", "network"], () => {
    if (!state.competition) return;
    const { profile, record, books } = state.competition;
    summary.show([
      ["Provider", providerText(profile.node, profile.name)],
      ["Reliability", reliabilityText(record).score, "strong"],
      ["Record", recordText(record)],
      ...books.map(pricesRow),
    ]);
  });
  return panel("What renters see", {}, summary);
}
