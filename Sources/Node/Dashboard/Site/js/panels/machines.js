// The machines of a provider's cluster. A large cluster is searched, not scrolled.
import { h, setAttribute, setText } from "../core/dom.js";
import { state } from "../core/state.js";
import { summarize } from "../lib/machines.js";
import { word } from "../ticket/fields.js";
import { list, onView, panel } from "./ui.js";

export function machinesPanel(view) {
  const search = word({ type: "search", placeholder: "Name, state or class", "aria-label": "Search machines" });
  const total = h("p", { class: "note lead-note" });
  const rows = list("Machines", (machine) => machine.name, [
    ["Machine", "", (machine) => machine.name],
    ["State", "", (machine) => machine.state],
    ["GPUs", "", (machine) => (machine.gpu_class ? `${machine.gpus} × ${machine.gpu_class}` : "")],
    ["Rented", "", (machine) => String(machine.leased)],
    ["Idle work", "", (machine) => String(machine.idle)],
    ["Own use", "", (machine) => String(machine.withheld)],
    ["Details", "", (machine) => machine.reason ?? ""],
  ]);
  const element = panel("Machines", { className: "low", tools: [search] }, total, rows);

  const draw = () => {
    const machines = state.standing?.machines;
    setAttribute(element, "hidden", machines === undefined);
    const { shown, text } = summarize(machines ?? [], search.value);
    rows.show(shown);
    setText(total, text);
  };
  setAttribute(element, "hidden", true);
  search.addEventListener("input", draw);
  onView(view, ["standing"], draw);
  return element;
}
