// What a provider's profile and public record say, in words.

import { percent } from "./claims.js";
import { formatMicros, micros } from "./money.js";
import { speedText } from "./speeds.js";
import { plural, shortID } from "./text.js";
import { duration } from "./time.js";

/** An amount of MiB in decimal units. It is rounded down, so that requiring what is shown always finds the machine. */
export function sizeText(mebibytes) {
  const megabytes = Math.floor((Number(mebibytes) * 2 ** 20) / 1e6);
  if (megabytes < 1000) return `${megabytes} MB`;
  return `${megabytes < 10_000 ? Math.floor(megabytes / 100) / 10 : Math.floor(megabytes / 1000)} GB`;
}

/** The MiB that hold a number of decimal gigabytes. */
export const mebibytesOf = (gigabytes) => Math.ceil((gigabytes * 1e9) / 2 ** 20);

/** The figures that a machine states, as `[name, text]`. */
function figures(machine) {
  const speeds = [["down", machine.download_mbps], ["up", machine.upload_mbps]].filter(([, speed]) => speed);
  return [
    ["cores", machine.millicores && plural(coresOf(machine.millicores), "core")],
    ["memory", machine.memory_mib && `${sizeText(machine.memory_mib)} RAM`],
    ["disk", machine.disk_mib && `${sizeText(machine.disk_mib)} disk`],
    ["bandwidth", speeds.map(([direction, speed]) => `${speed} Mbit/s ${direction}`).join(" and ")],
    ["driver", machine.driver && `driver ${machine.driver}`],
    ["cuda", machine.cuda && `CUDA ${machine.cuda}`],
  ].filter(([, text]) => text);
}

/** A machine's figures, grouped by whether they are measured; "unknown" without any. */
export function machineText(machine) {
  const stated = machine ? figures(machine) : [];
  const groups = [["measured", true], ["declared", false]].map(([label, isMeasured]) => {
    const texts = stated.filter(([name]) => machine.measured.includes(name) === isMeasured).map(([, text]) => text);
    return texts.length > 0 && `${texts.join(", ")} (${label})`;
  });
  return groups.filter(Boolean).join("; ") || "unknown";
}

const EARLY_ENDS = { whole_window: "no refund for ending early", time_used: "billed by use if ended early" };

/** A provider's terms for a renter that it does not know; "unknown" without any. */
export function providerTermsText(terms, currency) {
  if (!terms) return "unknown";
  return [
    micros(terms.credit_micros) > 0n ? `${formatMicros(terms.credit_micros)} ${currency} credit` : "no credit",
    terms.requires_cover && `the whole lease must be covered by credit or paid in advance${terms.takes_lightning ? ", except with Lightning" : ""}`,
    EARLY_ENDS[terms.early_end],
    terms.payments.length > 0 && `accepts ${terms.payments.map((name) => (name === "other" ? "payment by arrangement" : name)).join(", ")}`,
    terms.deposit_chain && `takes deposits on ${terms.deposit_chain}`,
    terms.takes_lightning && "takes Lightning as you go",
    terms.unattended_keep_ms && `keeps the files of an unattended lease for up to ${duration(terms.unattended_keep_ms)}`,
    terms.pause_restarts && "a pause or restart keeps only /workspace",
    terms.connects_leases && "sells groups of machines",
    terms.resale_fee_basis_points !== undefined && `resells for a fee of ${percent(terms.resale_fee_basis_points)}`,
  ].filter(Boolean).join("; ");
}

/** The rows that describe what comes with one GPU of an offer. */
export const offerFacts = ({ machine, terms }, currency) => [
  ["Per GPU", machineText(machine)],
  machine?.speed && ["Speed", speedText(machine.speed)],
  machine?.largest_machine_gpus && ["Largest machine", plural(machine.largest_machine_gpus, "GPU")],
  machine?.images.length > 0 && ["Images ready", machine.images.join(", ")],
  ["Terms", providerTermsText(terms, currency)],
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
