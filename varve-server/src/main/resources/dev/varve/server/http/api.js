// Talks to the server. Strings in the replies to commands are binary: one character per byte.
import { tabStore } from "./view.js";

export const DATABASES = 16;
export const escapeByte = (character) => "\\x" + character.charCodeAt(0).toString(16).padStart(2, "0");
export const toBinary = (text) => Array.from(new TextEncoder().encode(text), (byte) => String.fromCharCode(byte)).join("");
export const toBytes = (binary) => Uint8Array.from(binary, (character) => character.charCodeAt(0));
export const randomId = () => crypto.getRandomValues(new Uint32Array(4)).join("-");

/** The login: `token`, `user`, and whether that user is `open`, without a password. */
export let login = tabStore.get("login");

async function send(path, body, headers) {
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
    });
  } catch {
    throw new Error("The server does not respond.");
  }
  if (response.ok) return response.json();
  const message = response.status === 413 ? "The request exceeds 1 MiB." : (await response.text()).trim();
  throw Object.assign(new Error(message), { status: response.status });
}

const bearer = () => (login ? { Authorization: `Bearer ${login.token}` } : {});

async function logIn(headers) {
  login = await send("login", {}, headers);
  tabStore.set("login", login);
}

export const signIn = (user, password) => logIn({ Authorization: "Basic " + btoa(toBinary(`${user}:${password}`)) });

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
export async function request(path, body, headers) {
  const before = login?.token;
  const once = () => send(path, body, { ...bearer(), ...headers });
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

/** Runs commands, each an array of binary words. Errors are replies too. */
export function attempt(db, ...commands) {
  const quote = (word) => `"${String(word).replace(/[^ !#-[\]-~]/g, escapeByte)}"`;
  return runLines(db, commands.map((words) => words.map(quote).join(" ")));
}

/** As `attempt`, but throws the first error. */
export async function run(db, ...commands) {
  const replies = await attempt(db, ...commands);
  const failed = replies.flat().find((reply) => reply?.error);
  if (failed) throw new Error(text(failed));
  return replies;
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
