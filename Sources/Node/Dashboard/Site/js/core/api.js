// The node's HTTP API. There are three kinds of errors, which mean different things to a person: the node refuses a
// request, the session has ended, or the node cannot be reached.

import { decode, encode } from "../lib/json.js";

/** The node refused the request, with a problem document (RFC 9457). */
export class Refusal extends Error {
  constructor(problem, status) {
    super(problem.detail || problem.title || `HTTP ${status}`);
    this.title = problem.title ?? "The node refused the request";
    this.type = problem.type ?? "";
    this.status = status;
  }
}

/** The session has ended: the node no longer takes its cookie. */
export class SessionEnded extends Error {
  constructor() {
    super("The session has ended.");
  }
}

/** The node did not answer. */
export class Unreachable extends Error {
  constructor() {
    super("The node is not responding.");
  }
}

const PATIENCE_MS = 20_000;
/** Placing a bid may first wait 20 seconds for its deposit, and a search for plans may take 25. */
const ORDER_PATIENCE_MS = 40_000;
/** The node gives a piece of a file five minutes to reach a machine. */
const UPLOAD_PATIENCE_MS = 310_000;

async function call(method, path, body, headers = {}, isText = false) {
  const isSlow = method === "POST" && (["orders", "purchases", "purchases/plan"].includes(path) || path.endsWith("/restart"));
  const isUpload = body instanceof Blob;
  const patience = isUpload ? UPLOAD_PATIENCE_MS : isSlow ? ORDER_PATIENCE_MS : PATIENCE_MS;
  let response;
  let text;
  try {
    response = await fetch(`/v1/${path}`, {
      method, cache: "no-store", credentials: "same-origin", signal: AbortSignal.timeout(patience),
      headers: body === undefined ? headers : { ...headers, "Content-Type": isUpload ? "application/octet-stream" : "application/json" },
      body: body === undefined || isUpload ? body : encode(body),
    });
    text = await response.text();
  } catch {
    throw new Unreachable();
  }
  if (response.status === 401) throw new SessionEnded();
  if (isText && response.ok) return text;
  let document = null;
  try {
    document = decode(text);
  } catch {
    if (response.ok) throw new Refusal({ title: "The response is not valid JSON" }, response.status);
  }
  if (!response.ok) throw new Refusal(document ?? { title: response.statusText }, response.status);
  return document;
}

/** The keys of the changes that have failed in the open dialog, by request. */
const retryKeys = new Map();

/** Makes the next requests new ones, even if they look like earlier ones. */
export const forgetRetries = () => retryKeys.clear();

/** Sends a change. Another attempt after a failure has the same key, so the change is made only once. */
async function change(method, path, body) {
  if (body?.dry_run) return call(method, path, body);
  const request = `${method} ${path} ${encode(body ?? {})}`;
  if (!retryKeys.has(request)) retryKeys.set(request, idempotencyKey());
  const answer = await call(method, path, body, { "Idempotency-Key": retryKeys.get(request) });
  retryKeys.delete(request);
  return answer;
}

/** The node takes a plus sign for itself. */
export const query = (parameters) => new URLSearchParams(parameters).toString().replaceAll("+", "%20");

/** Fetches plain text. */
export const getText = (path) => call("GET", path, undefined, {}, true);

/** Fetches a document. */
export const get = (path, parameters) => call("GET", parameters ? `${path}?${query(parameters)}` : path);

/** Sends a body and returns the answer. */
export const post = (path, body) => change("POST", path, body);

/** Sends a body that has the same effect however often it is sent, and so needs no key. A `Blob` goes as plain bytes. */
export const send = (method, path, body) => call(method, path, body);

/** Asks the node what looks like a mistake in a request. Its refusal is left to the request itself, which may be a retry. */
export async function check(path, body) {
  try {
    return (await call("POST", path, body)).doubts;
  } catch (error) {
    if (error instanceof Refusal) return [];
    throw error;
  }
}

/** Changes the resource at a path. */
export const patch = (path, body) => change("PATCH", path, body);

/** Replaces the resource at a path. */
export const put = (path, body) => change("PUT", path, body);

/** Deletes the resource at a path. */
export const remove = (path) => change("DELETE", path);

/** A new idempotency key. */
export function idempotencyKey() {
  const bytes = crypto.getRandomValues(new Uint8Array(16));
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("");
}

/** Places an order or a purchase. If the answer is lost the request is repeated with the same key, so it has one effect. */
export async function postWithKey(path, request, key) {
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await call("POST", path, request, { "Idempotency-Key": key });
    } catch (error) {
      if (!(error instanceof Unreachable) || attempt === 3) throw error;
    }
  }
}
