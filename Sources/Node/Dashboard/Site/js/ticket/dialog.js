// A dialog that asks for confirmation, carries out the action, and shows the result.

import { h, setAttribute, setChildren, setText } from "../core/dom.js";
import { SessionEnded, Unreachable, forgetRetries } from "../core/api.js";

/**
 * Opens the dialog.
 *
 * @param body elements that say what will happen.
 * @param action the text of the button that confirms; null for a dialog that can only be closed.
 * @param doubts returns or promises questions about what looks like a mistake; with any, the first press of the button only asks them.
 * @param run carries out the action. The dialog shows its error and stays open for another attempt.
 * @param done makes elements that show `run`'s result, and may change the title: `done(result, entitle)`; without it the
 *   dialog closes.
 * @param startsOnBack whether Back has the focus at first, instead of the button that confirms.
 * @returns the result of `run`, or null when the person cancelled.
 */
export function ask({
  title, body, action = null, doubts = () => [], run = null, done = null, kind = "", startsOnBack = false,
}) {
  return new Promise((resolve) => {
    let result = null;
    let isSending = false;
    let asked = "";
    const heading = h("h2", { id: `dialog-${document.querySelectorAll("dialog").length}`, text: title });
    const content = h("div", { class: "dialog-body" }, body);
    const questions = h("div", { class: "doubts", role: "alert", hidden: true });
    const problem = h("p", { class: "problem", role: "alert", hidden: true });
    const back = h("button", { type: "button", text: action ? "Back" : "Close", onclick: () => dialog.close() });
    const go = action ? h("button", { type: "submit", class: `primary ${kind}`, text: action }) : null;
    const form = h("form", { method: "dialog" }, heading, content, h("div", { class: "dialog-end" }, questions, problem,
      h("div", { class: "dialog-actions" }, back, go)));
    const dialog = h("dialog", { "aria-labelledby": heading.id }, form);
    /** Whether the person has answered all questions; new ones are shown first. */
    const isSure = (texts) => {
      if (texts.join() === asked) return true;
      asked = texts.join();
      setAttribute(questions, "hidden", texts.length === 0);
      setChildren(questions, texts.map((text) => h("p", { text })));
      setText(go, texts.length === 0 ? action : `${action} anyway`);
      // A key that is held down, or the second click of a double one, must not answer.
      back.focus();
      return texts.length === 0;
    };
    go?.addEventListener("click", (event) => {
      if (event.detail > 1) event.preventDefault();
    });
    form.addEventListener("submit", async (event) => {
      event.preventDefault();
      if (!run || go.disabled) return;
      isSending = true;
      go.disabled = back.disabled = true;
      setAttribute(problem, "hidden", true);
      try {
        const texts = await doubts();
        go.disabled = back.disabled = false;
        if (!isSure(texts)) return;
        go.disabled = back.disabled = true;
        setText(go, "Sending…");
        result = await run();
        if (!done) {
          dialog.close();
          return;
        }
        setChildren(content, done(result, (text) => setText(heading, text)));
        setAttribute(questions, "hidden", true);
        go.remove();
        setText(back, "Close");
        back.disabled = false;
        back.focus();
      } catch (error) {
        setText(problem, explain(error));
        setAttribute(problem, "hidden", false);
        setText(go, action);
        go.disabled = false;
      } finally {
        isSending = back.disabled = false;
      }
    });
    // The dialog cannot be closed during the request, since the person would not learn its result.
    dialog.addEventListener("cancel", (event) => {
      if (isSending) event.preventDefault();
    });
    dialog.addEventListener("close", () => {
      forgetRetries();
      dialog.remove();
      resolve(result);
    });
    document.body.append(dialog);
    dialog.showModal();
    (go && !startsOnBack ? go : back).focus();
    dialog.enable = (isEnabled) => {
      if (go && !isSending) go.disabled = !isEnabled;
    };
    body.flat?.(Infinity).forEach?.((element) => element?.opened?.(dialog));
  });
}

/** Explains the failure of a request that changes something. */
export function explain(error) {
  if (!(error instanceof Unreachable)) return explainQuestion(error);
  return "The node is not responding, so this may or may not have gone through. Check the result before you start over.";
}

/** Explains the failure of a request that only reads. */
export function explainQuestion(error) {
  if (error instanceof SessionEnded) return "This session has ended. Run p2pnode dashboard --open to sign in again.";
  if (error instanceof Unreachable) return "The node is not responding.";
  return error.message;
}

/** A list of terms and values. */
export function facts(rows) {
  return h("dl", { class: "facts" }, rows.filter(Boolean).map(([term, value, kind = ""]) => [
    h("dt", { text: term }), h("dd", { class: kind }, value),
  ]));
}
