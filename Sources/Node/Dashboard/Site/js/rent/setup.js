// Choosing what a lease runs: a template or an image, a start command, and environment variables.

import { put, send } from "../core/api.js";
import { h, setAttribute } from "../core/dom.js";
import { rentalOf, state } from "../core/state.js";
import { refresh } from "../core/sync.js";
import { duration } from "../lib/time.js";
import { ask, explainQuestion } from "../ticket/dialog.js";
import { field, select, word } from "../ticket/fields.js";

/** The menu's entries besides the templates. */
const DEFAULT_IMAGE = "default";
const CUSTOM_IMAGE = "custom";
const TEMPLATE_FILE = "file";
/** The node takes a request of 64 KiB, in which a file grows by a third. */
const TEMPLATE_FILE_BYTES = 48_000;
/** The variable in which a setup names its tool's ports. */
const TOOL_VARIABLE = "P2PNODE_TOOL";
/** The variable with its idle limit in milliseconds, where 0 lifts the limit. */
const IDLE_VARIABLE = "P2PNODE_STOP_IDLE_MS";
const IDLE_LIMITS_MS = [15, 30, 60, 120, 480].map((minutes) => minutes * 60_000);
const HIGHEST_PORT = 65_535;

/**
 * @param {object} [setup] A lease's setup.
 * @returns {object|undefined} The template that it was made from.
 */
export function templateOf(setup) {
  return state.templates.find(({ image, command }) => image === setup?.image && command === setup.command);
}

/**
 * @param {object} [setup] A lease's setup.
 * @returns {string} What the lease runs, in a few words.
 */
export function imageText(setup) {
  const template = templateOf(setup);
  if (template) return template.title;
  return setup?.image ?? "Provider's default";
}

/**
 * @param {string} text One NAME=value on each line.
 * @returns {Record<string, string>}
 * @throws {Error} For any other line that is not empty.
 */
export function parseVariables(text) {
  const lines = text.split("\n").filter((line) => line.trim() !== "");
  return Object.fromEntries(lines.map((line) => {
    const match = /^\s*([A-Za-z_]\w*)=(.*)$/.exec(line);
    if (!match) throw new Error(`"${line}" is not an environment variable. Write each one as NAME=value.`);
    return [match[1], match[2]];
  }));
}

/**
 * @param {object} [setup]
 * @returns {{ports?: number[], settings?: string[], needs?: string[], folders?: string[]}} Empty if it names no tool.
 */
export function toolOf(setup) {
  try {
    return JSON.parse(setup?.environment?.[TOOL_VARIABLE]) ?? {};
  } catch {
    return {};
  }
}

/**
 * @param {string} text Port numbers with commas or spaces between them.
 * @returns {number[]}
 * @throws {Error} For anything else.
 */
function parsePorts(text) {
  return text.split(/[\s,]+/).filter(Boolean).map((number) => {
    const isPort = /^\d+$/.test(number) && Number(number) >= 1 && Number(number) <= HIGHEST_PORT;
    if (!isPort) throw new Error(`"${number}" is not a port. Enter a number from 1 to ${HIGHEST_PORT}.`);
    return Number(number);
  });
}

/**
 * @param {object} [template]
 * @returns {boolean}
 */
const takesModel = (template) => Boolean(toolOf(template).settings?.includes("MODEL"));

/**
 * @param {object|undefined} template
 * @param {string|undefined} driver The version that the provider states.
 * @returns {string[]}
 */
function driverWarnings(template, driver) {
  if (!template?.minimum_driver) return [];
  const need = `This template needs NVIDIA driver ${template.minimum_driver} or later`;
  if (!driver) return [`${need}. The provider does not state its driver.`];
  const isOlder = driver.localeCompare(template.minimum_driver, "en", { numeric: true }) < 0;
  return isOlder ? [`${need}, but this machine has ${driver}. CUDA programs may fail.`] : [];
}

/** @returns {{element: HTMLElement, setup?: object, problem: string}} Its element has an input event once a file is read. */
function templateFileField() {
  const input = h("input", { type: "file", accept: ".yaml,.yml" });
  const own = {
    element: field("Template file", input, "It runs as root with your files, so read a stranger's first. Its resources are not used, except the image."),
    problem: "Choose the template's file.",
  };
  input.addEventListener("change", async () => {
    const [file] = input.files;
    own.setup = undefined;
    try {
      if (!file || file.size > TEMPLATE_FILE_BYTES) throw new Error(`Choose a file of up to ${TEMPLATE_FILE_BYTES / 1000} kB.`);
      const content = Array.from(new Uint8Array(await file.arrayBuffer()), (byte) => String.fromCharCode(byte)).join("");
      own.setup = await send("POST", "templates/read", { file: btoa(content) });
    } catch (error) {
      own.problem = explainQuestion(error);
    }
    own.element.dispatchEvent(new Event("input", { bubbles: true }));
  });
  return own;
}

/**
 * The fields that choose what a lease runs.
 *
 * @param {string} gpuClass Templates that do not support it are left out.
 * @param {object} [present] The lease's present setup.
 * @returns {{element: HTMLElement, read: function(): object, warnings: function(string=): string[]}} `read` returns
 *   `image`, `command` and `environment`, each undefined if it is not set, and throws for invalid input. `warnings`
 *   takes the machine's driver.
 */
export function setupFields(gpuClass, present) {
  const presentTemplate = templateOf(present);
  const templates = state.templates.filter((template) => template.gpu_classes.includes(gpuClass) || template === presentTemplate);
  const choice = select([
    [DEFAULT_IMAGE, "Provider's default image"],
    ...templates.map(({ name, title }) => [name, title]),
    [CUSTOM_IMAGE, "Custom image"],
    [TEMPLATE_FILE, "Your own template file"],
  ]);
  choice.value = presentTemplate?.name ?? (present?.image ? CUSTOM_IMAGE : DEFAULT_IMAGE);
  const ownTemplate = templateFileField();
  const chosenTemplate = () => (choice.value === TEMPLATE_FILE ? ownTemplate.setup : templates.find(({ name }) => name === choice.value));

  // A text area cannot tell a line break inside a value from the next variable, so those are kept without being shown.
  const isTemplates = ([name, value]) => name === TOOL_VARIABLE || presentTemplate?.environment?.[name] === value;
  const presentVariables = Object.entries(present?.environment ?? {}).filter((variable) => !isTemplates(variable));
  const isEditable = ([name, value]) => !name.startsWith("P2PNODE_") && !/[\r\n]/.test(value);
  const keptVariables = Object.fromEntries(presentVariables.filter((variable) => !isEditable(variable)));
  const variableLines = presentVariables.filter(isEditable).map(([name, value]) => `${name}=${value}`);

  const image = word({ placeholder: "docker.io/library/python:3.12", value: present?.image });
  const model = word({ value: present?.environment?.MODEL });
  const presentTool = presentTemplate?.command ? {} : toolOf(present);
  const ports = word({ placeholder: "7860", value: presentTool.ports?.join(", ") });
  const command = h("textarea", { rows: 1, spellcheck: "false", text: presentTemplate?.command ? "" : present?.command ?? "" });
  const variables = h("textarea", { rows: 2, spellcheck: "false", placeholder: "NAME=value", text: variableLines.join("\n") });
  const choiceField = field("Template", choice);
  const imageField = field("Image name", image,
    "Any image with /bin/sh. For a private one, set the variables REGISTRY_USERNAME and REGISTRY_PASSWORD.");
  const modelField = field("Model", model, "For vLLM, such as Qwen/Qwen3-8B. For Ollama, such as qwen3.");
  const portsField = field("Ports of the command", ports, "The lease's card then has a button that opens the first.");
  const commandField = field("Start command", command);

  const showFields = () => {
    const template = chosenTemplate();
    choiceField.hint(template?.summary ? `${template.summary} (${template.image})` : "");
    setAttribute(imageField, "hidden", choice.value !== CUSTOM_IMAGE);
    setAttribute(ownTemplate.element, "hidden", choice.value !== TEMPLATE_FILE);
    setAttribute(modelField, "hidden", !takesModel(template));
    setAttribute(portsField, "hidden", Boolean(template?.command));
    setAttribute(commandField, "hidden", Boolean(template?.command));
  };
  for (const source of [choice, ownTemplate.element]) source.addEventListener("input", showFields);
  showFields();

  const read = () => {
    const template = chosenTemplate();
    if (choice.value === TEMPLATE_FILE && !template) throw new Error(ownTemplate.problem);
    const environment = { ...template?.environment, ...keptVariables, ...parseVariables(variables.value) };
    const customImage = choice.value === CUSTOM_IMAGE ? image.value.trim() : undefined;
    if (customImage !== undefined && !/^[a-z0-9][\w.:/@-]*$/i.test(customImage)) {
      throw new Error("Enter the name of an image, such as docker.io/library/python:3.12.");
    }
    if (takesModel(template)) {
      environment.MODEL = model.value.trim();
    }
    const missing = toolOf(template).needs?.find((name) => !environment[name]);
    if (missing === "MODEL") throw new Error(`Enter the model that ${toolOf(template).title ?? "it"} should serve.`);
    if (missing) throw new Error(`The template needs the variable ${missing}. Add it under Environment variables.`);
    if (!template?.command) {
      const isSameCommand = command.value.trim() === present?.command?.trim();
      const tool = { ...(isSameCommand ? presentTool : {}), ports: parsePorts(ports.value) };
      if (tool.ports.length > 0 && !command.value.trim()) throw new Error("Enter the command that listens on that port.");
      if (tool.ports.length > 0 || tool.settings) environment[TOOL_VARIABLE] = JSON.stringify(tool);
    }
    return {
      image: template?.image ?? customImage,
      command: template?.command ?? (command.value.trim() || undefined),
      environment: Object.keys(environment).length > 0 ? environment : undefined,
    };
  };
  const element = h("div", { class: "stack" }, choiceField, ownTemplate.element, imageField, modelField,
    h("details", {}, h("summary", { text: "Start command and environment variables" }),
      h("div", { class: "stack" }, commandField, portsField,
        field("Environment variables", variables, "One on each line. The provider can read them."))));
  return { element, read, warnings: (driver) => driverWarnings(chosenTemplate(), driver) };
}

/**
 * Asks for another template or image, and applies it.
 *
 * @param {import("../lib/leases.js").Rental} rental
 * @returns {Promise<void>}
 */
export function changeImage({ id, host, current: lease }) {
  const fields = setupFields(lease.gpu_class, lease.setup);
  return ask({
    title: `Change the image of ${host}`, action: "Apply", startsOnBack: true,
    body: [fields.element, h("p", { text: "A change stops your programs. With another image, only /workspace and your home directory are kept." })],
    doubts: () => fields.warnings(lease.machine?.driver),
    run: async () => {
      // The ssh keys and the other settings stay as they are.
      await put(`rentals/${id}/setup`, { ...rentalOf(id).current.setup, ...fields.read() });
      await refresh("rentals");
    },
  });
}

/**
 * Asks after how long without use a rental should end.
 *
 * @param {import("../lib/leases.js").Rental} rental
 * @returns {Promise<void>}
 */
export function changeIdleLimit({ id, host, current: lease }) {
  const presentMs = lease.stop_idle_ms ?? 0;
  const limits = [...new Set([0, presentMs, ...IDLE_LIMITS_MS])].sort((left, right) => left - right);
  const menu = select(limits.map((ms) => [ms, ms === 0 ? "Never" : duration(ms)]));
  menu.value = presentMs;
  const hint = lease.terms?.pause_restarts ? "At this provider, a change restarts your programs." : "";
  return ask({
    title: `Idle limit of ${host}`, action: "Apply",
    body: [field("End it when it has been idle for", menu, hint)],
    run: async () => {
      const { setup } = rentalOf(id).current;
      await put(`rentals/${id}/setup`, { ...setup, environment: { ...setup.environment, [IDLE_VARIABLE]: menu.value } });
      await refresh("rentals");
    },
  });
}
