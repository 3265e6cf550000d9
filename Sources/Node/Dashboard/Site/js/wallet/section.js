// A part of a view that is drawn again only when its data changes.

import { h, setChildren } from "../core/dom.js";
import { encode } from "../lib/json.js";

/**
 * An element with `show(data)`, which fills it with `draw(data)`. Unchanged data leaves it alone, so that polling does
 * not take away the focus or a selection.
 */
export function section(attributes, draw) {
  const element = h("div", attributes);
  let shown = null;
  element.show = (data) => {
    // The data may be undefined, or have amounts as BigInt.
    const fingerprint = encode({ data });
    if (fingerprint === shown) return;
    shown = fingerprint;
    setChildren(element, draw(data));
  };
  return element;
}
