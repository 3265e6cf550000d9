// A line for the terminal, with a button that copies it.

import { h, setText } from "../core/dom.js";

/** How long the button says what it has done. */
const ANSWER_MS = 2500;

export function copyLine(text) {
  const line = h("code", { text });
  const answer = h("span", { class: "unseen", role: "status" });
  let timer = 0;
  const button = h("button", {
    type: "button", text: "Copy", "aria-label": `Copy ${text}`, onclick: async () => {
      let isCopied = true;
      try {
        await navigator.clipboard.writeText(text);
      } catch {
        // A browser only lets pages copy that it trusts. The selected line can be copied by hand.
        isCopied = false;
        getSelection().selectAllChildren(line);
      }
      setText(button, isCopied ? "Copied" : "Selected");
      setText(answer, isCopied ? `Copied: ${text}` : "The text is selected. Copy it with the keyboard.");
      clearTimeout(timer);
      timer = setTimeout(() => {
        setText(button, "Copy");
        setText(answer, "");
      }, ANSWER_MS);
    },
  });
  return h("span", { class: "copy-line" }, line, button, answer);
}
