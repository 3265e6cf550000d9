// Has the node fetch the profiles that the list of machines lacks. An offer itself states no cores, memory or disk.

import { get } from "../core/api.js";
import { refreshSoon } from "../core/sync.js";

/** The providers that were asked. The node dials each of them, so none is asked twice. */
const asked = new Set();
let isFetching = false;
/** @type {object[]} */
let visibleOffers = [];

const nextProvider = () => visibleOffers.find((offer) => !offer.machine && !offer.own && !asked.has(offer.owner))?.owner;

/**
 * Fetches one profile at a time, because a browser has few connections and a provider may be slow to answer.
 *
 * @param {object[]} offers Those that are shown, from the top. They replace those of an earlier call.
 * @returns {Promise<void>}
 */
export async function fetchMissingProfiles(offers) {
  visibleOffers = offers;
  if (isFetching) return;
  isFetching = true;
  for (let provider = nextProvider(); provider; provider = nextProvider()) {
    asked.add(provider);
    // After a failure the row keeps saying that its figures are not stated.
    const profile = await get(`profiles/${provider}`).catch(() => null);
    if (profile?.machines.length > 0) refreshSoon("offers");
  }
  isFetching = false;
}
