// Talks to the server. Strings in replies are binary: one character per byte.
import { byId } from "./view.js";

const headers = { "Content-Type": "application/json" };
const escapeByte = (character) => "\\x" + character.charCodeAt(0).toString(16).padStart(2, "0");

export const DATABASES = 16;
export const toBinary = (text) => String.fromCharCode(...new TextEncoder().encode(text));

/** Keeps credentials in memory only. */
export function signIn(user, password) {
  headers.Authorization = "Basic " + btoa(toBinary(`${user}:${password}`));
}

export async function request(path, body) {
  const method = body ? "POST" : "GET";
  // Omitting credentials keeps the browser from opening its own login dialog.
  const response = await fetch(`api/${path}`, { method, headers, body, credentials: "omit" });
  const signedOut = response.status === 401;
  byId("login").hidden = !signedOut;
  byId("logout").hidden = signedOut || !headers.Authorization;
  document.querySelector("main").hidden = signedOut;
  if (response.ok) return response.json();
  const message = signedOut && !headers.Authorization ? "" : await response.text();
  throw Object.assign(new Error(message), { status: response.status });
}

export const runLines = (db, lines) => request("commands", JSON.stringify({ db, lines }));

/** Runs commands, each an array of binary words, and throws the first error reply. */
export async function run(db, ...commands) {
  const quote = (word) => `"${String(word).replace(/[^\w:.-]/g, escapeByte)}"`;
  const replies = await runLines(db, commands.map((words) => words.map(quote).join(" ")));
  const failed = replies.find((reply) => reply?.error);
  if (failed) throw new Error(text(failed));
  return replies;
}

/** Returns a reply as readable text. Bytes that are not printable UTF-8 are escaped. */
export function text(reply) {
  if (reply === null) return "(nil)";
  if (Array.isArray(reply)) return reply.map(text).join(" ");
  if (reply.omitted) return `${text(reply.text)}… (${reply.omitted} more)`;
  if (typeof reply !== "string") return text(reply.status ?? reply.error ?? reply.integer);
  try {
    return new TextDecoder("utf-8", { fatal: true })
      .decode(Uint8Array.from(reply, (character) => character.charCodeAt(0)))
      .replace(/[\0-\x08\v\f\x0e-\x1f\x7f]/g, escapeByte);
  } catch {
    return reply.replace(/[^ -~]/g, escapeByte);
  }
}
