// ESLint's recommended rules, for modules that run in a browser.

import { createRequire } from "node:module";
import process from "node:process";

// The project has no node_modules, so the list of rules comes from the ESLint that is running.
const { builtinRules } = createRequire(process.argv[1])("eslint/use-at-your-own-risk");
const recommended = [...builtinRules].filter(([, rule]) => rule.meta.docs.recommended);

// Add a name here when a new file needs another browser API.
const browserGlobals = [
  "AbortController", "AbortSignal", "Blob", "CSS", "CustomEvent", "Element", "Event", "EventSource", "FormData",
  "HTMLElement", "Headers", "IntersectionObserver", "MutationObserver", "Node", "Request", "ResizeObserver",
  "Response", "TextDecoder", "TextDecoderStream", "TextEncoder", "URL", "URLSearchParams", "addEventListener", "atob",
  "btoa", "cancelAnimationFrame", "clearInterval", "clearTimeout", "console", "crypto", "document", "fetch",
  "getComputedStyle", "history", "localStorage", "location", "matchMedia", "navigator", "performance",
  "queueMicrotask", "removeEventListener", "requestAnimationFrame", "sessionStorage", "setInterval", "setTimeout",
  "structuredClone", "window",
];

export default [
  {
    // scripts/lint chooses the files, including scripts without an extension.
    files: [() => true],
    languageOptions: { globals: Object.fromEntries(browserGlobals.map((name) => [name, "readonly"])) },
    rules: Object.fromEntries(recommended.map(([name]) => [name, "error"])),
  },
];
