// The renter's workspaces, each with the buttons that stop, resume or delete it.

import { post, remove } from "../core/api.js";
import { h, setAttribute } from "../core/dom.js";
import { now, state } from "../core/state.js";
import { refresh } from "../core/sync.js";
import { bytes } from "../lib/text.js";
import { moment } from "../lib/time.js";
import { button, list, onView, panel } from "../panels/ui.js";
import { ask } from "../ticket/dialog.js";
import { endingPlan } from "./actions.js";
import { resume } from "./rent.js";

/**
 * @param {object} workspace
 * @returns {Promise<void>}
 */
async function stop({ name, lease }) {
  const plan = await endingPlan(lease);
  return ask({
    title: `Stop ${name}?`, action: "Save and stop", kind: "danger", startsOnBack: true,
    body: [
      h("p", { text: "The lease ends, and your programs stop." }),
      ...plan.elements,
    ],
    run: async () => {
      await post(`rentals/${lease}/end`, { saves_first: plan.savesFirst() });
      await refresh("workspaces");
    },
  });
}

/**
 * @param {object} workspace
 * @returns {Promise<void>}
 */
function deleteWorkspace({ name, bytes: size }) {
  return ask({
    title: `Delete ${name}?`, action: "Delete", kind: "danger", startsOnBack: true,
    body: [h("p", { text: `Its files (${bytes(size ?? 0)}) and their history are removed from your computer. This cannot be undone.` })],
    run: async () => {
      await remove(`workspaces/${name}`);
      await refresh("workspaces");
    },
  });
}

/**
 * @param {object} workspace
 * @returns {HTMLElement[]}
 */
function actionsOf(workspace) {
  const { name } = workspace;
  if (workspace.state === "stopping" || workspace.state === "unknown") return [];
  if (workspace.state !== "stopped") return [button("Stop", `Stop ${name}`, () => stop(workspace))];
  const deleting = button("Delete", `Delete ${name}`, () => deleteWorkspace(workspace));
  return workspace.request ? [button("Resume", `Resume ${name}`, () => resume(workspace)), deleting] : [deleting];
}

/** @returns {HTMLElement} */
export function workspacesPanel() {
  // A row's button is made once, so its key changes with what the button needs.
  const rows = list("Workspaces", (workspace) => [workspace.name, workspace.state, workspace.lease].join(), [
    ["Workspace", "what strong", (workspace) => workspace.name],
    ["State", "", (workspace) => workspace.state + (workspace.percent === undefined ? "" : `, ${workspace.percent}%`)],
    ["Saved", "", (workspace) => (workspace.saved_ms ? moment(workspace.saved_ms, now()) : "never")],
    ["Size", "number", (workspace) => (workspace.bytes === undefined ? "" : bytes(workspace.bytes))],
    ["Details", "state", (workspace) => workspace.problem ?? workspace.warning ?? workspace.path],
  ], actionsOf);
  const element = panel("Workspaces", {}, rows);
  onView("leases", ["workspaces"], () => {
    rows.show(state.workspaces);
    setAttribute(element, "hidden", state.workspaces.length === 0);
  });
  return element;
}
