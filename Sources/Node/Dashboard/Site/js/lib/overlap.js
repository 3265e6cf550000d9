// Offers add up only where their windows overlap: a machine that is on sale every night has an offer for each.

/** The most GPUs that some offers have at one time, while offers are being added. */
export class Overlap {
  /** @param {object[]} offers All that may be added later. */
  constructor(offers) {
    const times = [...new Set(offers.flatMap(windowOf))].sort((a, b) => (a < b ? -1 : 1));
    this.positions = new Map(times.map((time, index) => [time, index]));
    // A segment tree over the spans between those times. A node has the GPUs that cover all of its spans, and the peak
    // among them.
    this.spans = Math.max(1, times.length - 1);
    this.covering = new Float64Array(4 * this.spans);
    this.peaks = new Float64Array(4 * this.spans);
  }

  /** @returns {number} */
  get peak() {
    return this.peaks[1];
  }

  /** @param {object} offer */
  add(offer) {
    const [from, to] = windowOf(offer).map((time) => this.positions.get(time));
    const visit = (node, low, high) => {
      if (to <= low || high <= from) return;
      if (from <= low && high <= to) {
        this.covering[node] += offer.gpus_left;
        this.peaks[node] += offer.gpus_left;
        return;
      }
      const middle = (low + high) >> 1;
      visit(2 * node, low, middle);
      visit(2 * node + 1, middle, high);
      this.peaks[node] = this.covering[node] + Math.max(this.peaks[2 * node], this.peaks[2 * node + 1]);
    };
    visit(1, 0, this.spans);
  }
}

/**
 * @param {object} offer
 * @returns {number[]}
 */
const windowOf = (offer) => [offer.start_ms ?? 0, offer.end_ms ?? Infinity];

/**
 * @param {object[]} offers
 * @returns {number}
 */
export function peakGPUs(offers) {
  if (offers.length === 1) return offers[0].gpus_left;
  const overlap = new Overlap(offers);
  for (const offer of offers) overlap.add(offer);
  return overlap.peak;
}
