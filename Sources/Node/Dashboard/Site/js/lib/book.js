// The open orders of one class and their sums at each price, updated with each change.

import { Overlap, peakGPUs } from "./overlap.js";
import { isInterruptible } from "./terms.js";

/** One side's price levels, best first. A change costs O(log levels), a new price also moves the rest of the list. */
class Side {
  /** @param direction 1 where the lowest price is the best, -1 where the highest is. */
  constructor(direction) {
    this.direction = direction;
    /**
     * By price; `silent` are the GPUs of silent owners, which nobody takes and which `gpus` leaves out.
     *
     * @type {Map<number, {price: number, gpus: number, silent: number, orders: number, own: number}>}
     */
    this.levels = new Map();
    /** The prices, best first. */
    this.prices = [];
    /** @type {Map<number, Set<object>>} By price, the orders that can be taken. */
    this.members = new Map();
  }

  add(order, sign) {
    const price = Number(order.price_micros);
    let level = this.levels.get(price);
    if (!level) {
      level = { price, gpus: 0, silent: 0, orders: 0, own: 0 };
      this.levels.set(price, level);
      this.members.set(price, new Set());
      this.prices.splice(this.indexOf(price), 0, price);
    }
    level[order.stale ? "silent" : "gpus"] += sign * order.gpus_left;
    level.orders += sign;
    if (sign < 0) this.members.get(price).delete(order);
    else if (!order.stale) this.members.get(price).add(order);
    if (order.own) level.own += sign;
    if (level.orders === 0) {
      this.levels.delete(price);
      this.members.delete(price);
      this.prices.splice(this.indexOf(price), 1);
    }
  }

  /** The index at which `price` is or would be inserted. */
  indexOf(price) {
    let [low, high] = [0, this.prices.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.prices[middle] - price) * this.direction < 0) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

/** The open orders of one class. */
export class Book {
  constructor(gpuClass) {
    this.gpuClass = gpuClass;
    /** @type {Map<string, object>} */
    this.orders = new Map();
    this.offer = new Side(1);
    this.bid = new Side(-1);
    /** Grows with each change, so that cached results can be recognised as outdated. */
    this.version = 0;
  }

  /** The book in an answer of `GET /v1/book?gpu_class=`. */
  static from(document) {
    const book = new Book(document.gpu_class);
    for (const order of document.offers) book.put(order);
    for (const order of document.bids) book.put(order);
    return book;
  }

  /** Adds or replaces an order, or removes it when it is no longer open. */
  put(order) {
    this.drop(order.id);
    if (order.state !== "open" && order.state !== "reserved") return;
    // An interruptible offer would count the GPUs of a firm one again, at a price that no firm bid can take.
    if (isInterruptible(order)) return;
    this.orders.set(order.id, order);
    this[order.side].add(order, 1);
    this.version += 1;
  }

  /** Removes an order if it is there. */
  drop(id) {
    const order = this.orders.get(id);
    if (!order) return;
    this.orders.delete(id);
    this[order.side].add(order, -1);
    this.version += 1;
  }

  /** Removes expired orders, for which there is no event. */
  expire(now) {
    for (const order of this.orders.values()) {
      if (order.expiry_ms <= now) this.drop(order.id);
    }
  }

  /** The best `limit` levels of a side, each with the sum of all GPUs up to it. Of offers, both are the most at one time. */
  levels(side, limit = Infinity) {
    const { levels, prices } = this[side];
    const found = [];
    let sum = 0;
    for (const price of prices) {
      if (found.length >= limit) break;
      const level = levels.get(price);
      if (level.gpus === 0) continue;
      sum += level.gpus;
      found.push({ ...level, sum });
    }
    return side === "offer" ? this.atOneTime(found) : found;
  }

  atOneTime(levels) {
    const members = levels.map(({ price }) => [...this.offer.members.get(price)]);
    const overlap = new Overlap(members.flat());
    return levels.map((level, index) => {
      for (const offer of members[index]) overlap.add(offer);
      return { ...level, gpus: peakGPUs(members[index]), sum: overlap.peak };
    });
  }

  /** The best price of a side at which something can be taken, or null. */
  best(side) {
    return this.levels(side, 1)[0]?.price ?? null;
  }

  /** The orders of a side in price-time priority. */
  sorted(side) {
    const { direction } = this[side];
    return [...this.orders.values()]
      .filter((order) => order.side === side)
      .sort((a, b) => (Number(a.price_micros) - Number(b.price_micros)) * direction || a.placed_ms - b.placed_ms);
  }
}
