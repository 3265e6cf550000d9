// What a provider's profile and public record say, in words.

import { speedText } from "./speeds.js";
import { plural, shortID } from "./text.js";

/** An amount of MiB in decimal units. It is rounded down, so that requiring what is shown always finds the machine. */
export function sizeText(mebibytes) {
  const megabytes = Math.floor((Number(mebibytes) * 2 ** 20) / 1e6);
  if (megabytes < 1000) return `${megabytes} MB`;
  return `${megabytes < 10_000 ? Math.floor(megabytes / 100) / 10 : Math.floor(megabytes / 1000)} GB`;
}

/** The MiB that hold a number of decimal gigabytes. */
export const mebibytesOf = (gigabytes) => Math.ceil((gigabytes * 1e9) / 2 ** 20);

/** @type {function(?object): string} How the node words a machine or a provider's terms. */
export const statedText = (stated) => stated?.text ?? "not stated";

/** @type {function(object, object): ?object} The machine behind an offer, from its provider's profile. */
export const machineOf = (offer, profile) => profile.machines.find(({ gpu_class: name }) => name === offer.gpu_classes[0])?.machine;

/** The rows that describe what comes with one GPU of an offer. */
export const offerFacts = (machine, terms) => [
  ["Per GPU", statedText(machine)],
  machine?.speed && ["Speed", speedText(machine.speed)],
  machine?.largest_machine_gpus && ["Largest machine", plural(machine.largest_machine_gpus, "GPU")],
  machine?.images.length > 0 && ["Images ready", machine.images.join(", ")],
  ["Terms", statedText(terms)],
].filter(Boolean);

/**
 * A public record in short. `failed` is left out: it mostly counts races for an offer that another buyer won, which say
 * nothing about delivery.
 */
export const recordText = ({ settled = 0, broken_leases: broken = 0, expiries = 0, proofs = 0 } = {}) => [
  proofs > 0 && "proven fraud",
  broken > 0 && `failed to deliver ${plural(broken, "lease")}`,
  `${plural(settled, "trade")} settled`,
  expiries > 0 && `${plural(expiries, "proposal")} unanswered`,
].filter(Boolean).join(", ");

/** What a public record does and does not prove. */
export const RECORD_CAUTION = "Failed deliveries are signed by both sides and cannot be forged, but a provider can inflate "
  + "its number of trades by trading with itself.";

/** @type {function(string, ?string): string} A provider's id, with its name. Anybody can take any name. */
export const providerText = (id, name) => shortID(id) + (name ? ` (${name})` : "");

/**
 * @param {number|bigint} millicores
 * @returns {number} Rounded down to a tenth, unless that would leave nothing.
 */
export function coresOf(millicores) {
  const count = Number(millicores);
  return count < 100 ? count / 1000 : Math.floor(count / 100) / 10;
}
