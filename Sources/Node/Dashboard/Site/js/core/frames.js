// Draws at most once per animation frame, however many changes come: a change marks its topic, and the next frame draws
// everything that depends on a marked topic.

/** Counters for tests. */
export const counters = { changes: 0, frames: 0, draws: 0, writes: 0 };

const dirty = new Set();
const views = new Set();
let isScheduled = false;

/** The pause between drawings that may wait: a chart of ten thousand orders takes a large part of a frame. */
const PAUSE_MS = 200;

function schedule() {
  if (isScheduled) return;
  isScheduled = true;
  requestAnimationFrame(frame);
}

function frame() {
  isScheduled = false;
  counters.frames += 1;
  const marked = new Set(dirty);
  dirty.clear();
  for (const view of [...views]) {
    const topics = view.topics.filter((topic) => marked.has(topic));
    if (topics.length === 0 || isPostponed(view, topics)) continue;
    view.drawnAt = performance.now();
    counters.draws += 1;
    try {
      view.draw(marked);
    } catch (error) {
      // The other panels go on when one fails.
      console.error(error);
    }
  }
}

/** Whether `view` was just drawn and only has changes that may wait; it is then drawn after the pause. */
function isPostponed(view, topics) {
  const rest = view.drawnAt + PAUSE_MS - performance.now();
  if (rest <= 0 || !topics.every((topic) => view.patient.includes(topic))) return false;
  view.timer ??= setTimeout(() => {
    view.timer = null;
    for (const topic of topics) dirty.add(topic);
    schedule();
  }, rest);
  return true;
}

/** Marks `topics` as changed. */
export function mark(...topics) {
  counters.changes += 1;
  for (const topic of topics) dirty.add(topic);
  schedule();
}

/**
 * Calls `draw` in the next frame, and whenever one of `topics` has changed.
 *
 * @param patient topics whose changes are drawn only a few times a second.
 * @returns a function that ends this.
 */
export function onFrame(topics, draw, patient = []) {
  const own = Symbol("first");
  const view = { topics: [...topics, own], draw, patient, drawnAt: -Infinity, timer: null };
  views.add(view);
  dirty.add(own);
  schedule();
  return () => views.delete(view);
}
