// Choosing which machines of a cluster to show.
import { count, plural } from "./text.js";

const MAXIMUM_ROWS = 50;

/** The machines that match a search, those that do not sell first, and a line about all of them. */
export function summarize(machines, search) {
  const words = search.toLowerCase().split(" ").filter(Boolean);
  const matches = (machine) => words.every((word) =>
    [machine.name, machine.state, machine.gpu_class ?? ""].some((text) => text.includes(word)));
  const isSelling = (machine) => machine.state === "selling";
  const found = machines.filter(matches).sort((a, b) => isSelling(a) - isSelling(b));

  const sum = (field) => count(machines.reduce((total, machine) => total + machine[field], 0));
  const selling = count(machines.filter(isSelling).length);
  const totals = `Selling: ${selling} of ${plural(machines.length, "machine")}. Rented: ${sum("leased")} of ${sum("gpus")} GPUs.`;
  const cut = found.length > MAXIMUM_ROWS ? ` Showing the first ${MAXIMUM_ROWS}. Search to find the others.` : "";
  return { shown: found.slice(0, MAXIMUM_ROWS), text: totals + cut };
}
