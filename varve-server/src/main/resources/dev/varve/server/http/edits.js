// Changes keys only while they are as the page showed them.
import { runWhile } from "./api.js";

const ATTEMPTS = 5;
const OK = { status: "OK" };
const NO = { integer: "0" };
export const YES = { integer: "1" };

/** A condition has a `command`, the `reply` that it must have, and the `problem` otherwise. */
export const unchanged = (command, reply) => ({ command, reply, problem: "The value has changed since it was shown. Refresh it first." });
export const absent = (noun, command, reply = NO) => ({ command, reply, problem: `A ${noun} with this name exists.` });
export const ofType = (key, type) => ({ command: ["TYPE", key], reply: { status: type }, problem: `The ${type} no longer exists.` });

/** Runs commands right after conditions that hold, and returns the last reply. */
export async function runIf(db, conditions, ...commands) {
  const replies = await runWhile(db, conditions.map(({ reply }) => reply), [...conditions.map(({ command }) => command), ...commands]);
  if (replies.length <= conditions.length) throw new Error(conditions[replies.length - 1].problem);
  return replies.at(-1);
}

/** As `runIf`, but no other client changes the key between the conditions and the last command. */
export async function changeIf(db, key, conditions, ...commands) {
  const watched = [{ command: ["WATCH", key], reply: OK }, ...conditions, { command: ["MULTI"], reply: OK }];
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    if (await runIf(db, watched, ...commands, ["EXEC"])) return;
  }
  throw new Error("Other clients keep changing this key. Nothing was saved.");
}
