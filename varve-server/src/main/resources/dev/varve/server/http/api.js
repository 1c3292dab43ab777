// Talks to the server. Strings in the replies to commands are binary: one character per byte.
import { tabStore } from "./view.js";

export const DATABASES = 16;
export const escapeByte = (character) => "\\x" + character.charCodeAt(0).toString(16).padStart(2, "0");
export const toBinary = (text) => Array.from(new TextEncoder().encode(text), (byte) => String.fromCharCode(byte)).join("");
export const toBytes = (binary) => Uint8Array.from(binary, (character) => character.charCodeAt(0));
export const randomId = () => crypto.getRandomValues(new Uint32Array(4)).join("-");

/** The login: `token`, `user`, and whether that user is `open`, without a password. */
export let login = tabStore.get("login");

async function send(path, body, headers, signal) {
  const binary = body instanceof Blob;
  let response;
  try {
    response = await fetch(`api/${path}`, {
      method: body === undefined ? "GET" : "POST",
      headers: { "Content-Type": binary ? "application/octet-stream" : "application/json", ...headers },
      body: binary ? body : JSON.stringify(body),
      // Omitting credentials keeps the browser from opening its own login dialog.
      credentials: "omit",
      keepalive: path.endsWith("/close"),
      signal,
    });
    if (response.ok) return await response.json();
  } catch {
    throw Object.assign(new Error("The server does not respond."), { status: 0 });
  }
  const message = response.status === 413 ? "The request exceeds 1 MiB." : (await response.text()).trim();
  throw Object.assign(new Error(message), { status: response.status });
}

/** Whether the same request may succeed later. */
export const isOutage = ({ status }) => status === 0 || status >= 500;

const bearer = () => (login ? { Authorization: `Bearer ${login.token}` } : {});

async function logIn(headers) {
  login = await send("login", {}, headers);
  tabStore.set("login", login);
}

export const signIn = (user, password) => logIn({ Authorization: `Password ${btoa(toBinary(user))}:${btoa(toBinary(password))}` });

/** Continues the tab's login, or starts one as the default user if that needs no password. */
export async function resume() {
  try {
    await logIn(bearer());
  } catch (error) {
    if (error.status !== 401 || !login?.open || login.user !== "default") throw error;
    await logIn({});
  }
}

export async function signOut() {
  tabStore.set("login", undefined);
  await send("logout", {}, bearer());
}

/** Sends JSON or a blob, or makes a GET request without a body. Fires "signedout" if the login has ended. */
export async function request(path, body, headers, signal) {
  const before = login?.token;
  const once = () => send(path, body, { ...bearer(), ...headers }, signal);
  try {
    return await once();
  } catch (error) {
    if (error.status !== 401) throw error;
    await resume().catch(({ status }) => status === 401 && dispatchEvent(new Event("signedout")));
    if (login?.token === before) throw error;
    return once();
  }
}

export const runLines = (db, lines) => request("commands", { db, lines });

const lineOf = (words) => words.map((word) => `"${String(word).replace(/[^ !#-[\]-~]/g, escapeByte)}"`).join(" ");

/** Runs commands, each an array of binary words. Errors are replies too. */
export const attempt = (db, ...commands) => runLines(db, commands.map(lineOf));

function withoutError(replies) {
  const failed = replies.flat().find((reply) => reply?.error);
  if (failed) throw new Error(text(failed));
  return replies;
}

/** As `attempt`, but throws the first error. */
export const run = async (db, ...commands) => withoutError(await attempt(db, ...commands));

/** As `run`, but stops after the first reply that differs from its item in `expected`. */
export const runWhile = async (db, expected, commands) =>
  withoutError(await request("commands", { db, lines: commands.map(lineOf), expected }));

/** Whether the server has left out some of a reply because the whole was too large. */
const isCut = (reply) => (Array.isArray(reply) ? reply.some(isCut) : reply?.text === "");

/** Runs `command(count)` with smaller and smaller counts until the reply fits, or the count is 1. */
export async function runFitting(db, count, command) {
  const [reply] = await run(db, command(count));
  return count > 1 && isCut(reply) ? runFitting(db, count >> 2 || 1, command) : reply;
}

/** Runs a command whose reply is JSON. */
export async function report(...command) {
  const [reply] = await run(0, command);
  if (reply.omitted) throw new Error(`The reply to ${command.join(" ")} is too large for this page.`);
  return JSON.parse(text(reply));
}

export const pairs = (items) => items.flatMap((item, i) => (i % 2 ? [[items[i - 1], item]] : []));

/** Returns the text of a binary string, or undefined if it is not UTF-8. */
export function decode(binary) {
  try {
    return new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(toBytes(binary));
  } catch {
    return undefined;
  }
}

/** Returns a reply as readable text. Bytes that are not printable UTF-8 are escaped. */
export function text(reply) {
  if (reply === null) return "(nil)";
  if (Array.isArray(reply)) return reply.map(text).join(" ");
  if (reply.omitted) return `${text(reply.text)}… (${reply.omitted} more)`;
  if (typeof reply !== "string") return text(reply.status ?? reply.error ?? reply.integer);
  return decode(reply)?.replace(/[\0-\x08\v\f\x0e-\x1f\x7f]/g, escapeByte) ?? reply.replace(/[^ -~]/g, escapeByte);
}
