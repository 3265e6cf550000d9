// The fields for what a bid requires of a machine. The node lists them, and reads their values.

import { h, setChildren } from "../core/dom.js";
import { field, word } from "./fields.js";

/**
 * @typedef {object} Requirement
 * @property {string} name
 * @property {string} noun
 * @property {string} help
 * @property {string} example
 */

/**
 * @returns {{element: HTMLElement, show: function(Requirement[]): void, read: function(): Record<string, string>}}
 */
export function requirementFields() {
  const element = h("div", { class: "form-grid" });
  /** @type {Map<string, HTMLInputElement>} */
  const inputs = new Map();

  /** @param {Requirement[]} requirements */
  const show = (requirements) => {
    if (inputs.size > 0) return;
    setChildren(element, requirements.map(({ name, noun, help, example }) => {
      const input = word({ name, placeholder: example });
      inputs.set(name, input);
      return field(`Minimum ${noun}`, input, help);
    }));
  };
  const read = () => {
    const values = Array.from(inputs, ([name, input]) => [name, input.value.trim()]);
    return Object.fromEntries(values.filter(([, value]) => value !== ""));
  };
  return { element, show, read };
}
