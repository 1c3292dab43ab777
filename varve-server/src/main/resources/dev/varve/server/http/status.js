// Holds the server's latest status, which app.js polls.
import { request } from "./api.js";

/** The latest status, or undefined if there has been none. */
export let status;

/** Why the user may not read the status. Polling then stops, as each denial is audited. */
export let denial;

export async function refreshStatus() {
  if (denial) throw denial;
  try {
    status = await request("status");
  } catch (error) {
    if (error.status === 403) denial = Object.assign(error, { message: "This page needs permission to run VARVE STATS." });
    throw error;
  }
}

export async function requireStatus() {
  if (!status) await refreshStatus();
  return status;
}
