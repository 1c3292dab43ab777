// Holds the server's latest status, which app.js polls.
import { request } from "./api.js";

const REQUEST_MILLIS = 30_000;

/** The latest status, or undefined if there has been none. */
export let status;

/** Why the user may not read the status. It is then not asked for again, as each denial is audited. */
let denial;

/** A lost connection may never report an error. */
const get = (path) => request(path, undefined, {}, AbortSignal.timeout(REQUEST_MILLIS));

export async function refreshStatus() {
  if (denial) throw denial;
  try {
    status = await get("status");
  } catch (error) {
    if (error.status === 403) denial = Object.assign(error, { message: "This page needs permission to run VARVE STATS." });
    throw error;
  }
}

/** Refreshes the status if the user may read it, and returns why the server is not ready. */
export async function readProblems() {
  try {
    await refreshStatus();
    return status.problems;
  } catch (error) {
    if (error !== denial) throw error;
    return get("ready");
  }
}

export async function requireStatus() {
  if (!status) await refreshStatus();
  return status;
}
