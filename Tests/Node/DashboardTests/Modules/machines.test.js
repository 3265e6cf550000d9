import { summarize } from "/js/lib/machines.js";
import { equal, test } from "./harness.js";

const machines = Array.from({ length: 1000 }, (_, index) => ({
  name: `gpu${index}`, state: index === 700 ? "down" : "selling", gpu_class: "h100", gpus: 8, leased: 4,
}));

test("a large cluster shows its totals and a few machines, those with a problem first", () => {
  const { shown, text } = summarize(machines, "");
  equal([shown.length, shown[0].name, shown[1].name], [50, "gpu700", "gpu0"]);
  equal(text, "Selling: 999 of 1,000 machines. Rented: 4,000 of 8,000 GPUs. Showing the first 50. Search to find the others.");
});

test("a search matches all its words", () => {
  equal(summarize(machines, "H100 gpu999").shown.map((machine) => machine.name), ["gpu999"]);
  equal(summarize(machines, "down a100").shown, []);
});
