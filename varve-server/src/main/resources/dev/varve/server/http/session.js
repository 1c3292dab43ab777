// SQL sessions on the server, and the rows that are read from them.
import { randomId, request } from "./api.js";
import { insist, settlesWithin, tabStore } from "./view.js";

/** The most that a result holds in the browser. A download may read further. */
export const ROWS_MAX = 200_000;
const CHARACTERS_MAX = 128 << 20;

/** Cancelling a fetch ends its result and aborts a transaction, so a quick one may finish. */
const FETCH_GRACE_MILLIS = 500;

/** The statements before and after one that must change nothing, outside and inside a transaction. */
const READ_ONLY = ["BEGIN READ ONLY", "ROLLBACK"];
const READ_ONLY_NESTED = ["SAVEPOINT workbench; SET LOCAL transaction_read_only = on", "ROLLBACK TO workbench; RELEASE workbench"];

export const MAIN_DATABASE = "varve";

/** The database that all pages work in. */
export let database = tabStore.get("database") ?? MAIN_DATABASE;

export function useDatabase(name) {
  tabStore.set("database", database = name);
}

/** Returns to the main database if the chosen one is gone or forbidden. Nothing is run there instead. */
async function send(path, body) {
  try {
    return await request(path, { database, ...body });
  } catch (error) {
    if (error.status === 403 || error.status === 404) useDatabase(MAIN_DATABASE);
    throw error;
  }
}

export const quoteText = (value) => `'${value.replaceAll("'", "''")}'`;
export const quoteName = (name) => `"${name.replaceAll('"', '""')}"`;

/** Runs one query in a session of its own, and returns its rows as objects. */
export async function query(sql) {
  const body = { session: randomId(), once: true };
  let page = await send("sql", { ...body, sql });
  const names = page.columns?.map((column) => column.name);
  const rows = [];
  for (;;) {
    if (page.error) throw new Error(page.error.message);
    page.rows.forEach((row) => rows.push(Object.fromEntries(row.map((value, i) => [names[i], value]))));
    if (!page.more) return rows;
    page = await request("sql/next", body);
  }
}

/** The editor's session. It sends one request at a time. */
export class Session {
  id = randomId();
  inTransaction = false;

  /** Whether the session may have state, so that running in a new one could surprise the user. */
  hasState = false;
  #queue = Promise.resolve();

  /** The request that the server is working on: whether it `isFetch`, and when it has `ended`. */
  #current;
  #cancellations = 0;
  #cancelling;

  /** The result that can read further rows. */
  result;

  /** Runs `work` after all earlier work, and gives it a function for requests that a later `cancel` stops. */
  #enqueue(work) {
    const before = this.#cancellations;
    const done = this.#queue.then(() => work(async (path, body) => {
      if (before !== this.#cancellations) throw new Error("The statement was cancelled before it started.");
      const ended = this.#send(path, body);
      this.#current = { ended, isFetch: path === "sql/next" };
      return ended.finally(() => (this.#current = undefined));
    }));
    this.#queue = done.catch(() => {});
    return done;
  }

  async #send(path, body) {
    await this.#cancelling; // A late cancellation must not reach this request.
    return send(path, { session: this.id, ...body });
  }

  async #requestReadOnly(ask, body) {
    const [begin, end] = this.inTransaction ? READ_ONLY_NESTED : READ_ONLY;
    const begun = await ask("sql", { ...body, sql: begin });
    if (begun.error && !begun.transaction) return begun;
    const [outcome] = await Promise.allSettled([begun.error ? begun : ask("sql", { ...body, resume: true })]);
    // Without its own savepoint, this could roll back to one of the user's.
    const { transaction } = begun.error && this.inTransaction ? begun : await this.#send("sql", { sql: end, resume: true });
    if (outcome.reason) throw outcome.reason;
    return { ...outcome.value, transaction };
  }

  /** Returns the server's reply, with a `result` if it has columns. With `readOnly`, a change is an error that aborts nothing. */
  async run(sql, readOnly) {
    this.result?.abandon();
    const body = { sql, resume: this.inTransaction || this.hasState };
    let page;
    try {
      page = await this.#enqueue((ask) => (readOnly ? this.#requestReadOnly(ask, body) : ask("sql", body)));
    } catch (error) {
      if (error.status !== 410) throw error;
      const lost = this.inTransaction ? "Its transaction was rolled back" : "Its settings and temporary tables are gone";
      this.inTransaction = this.hasState = false;
      throw new Error(`The session has ended, as it does after ten idle minutes. ${lost}, and nothing was run now.`);
    }
    this.inTransaction = page.transaction;
    useDatabase(page.database);
    this.hasState ||= page.statements.some(({ tag, start, end }) =>
      /^(SET|PREPARE|DECLARE)/.test(tag) || /\bcreate\s+temp(orary)?\b/i.test(sql.slice(start, end)));
    this.result = page.columns ? new Result(page, () => this.#enqueue((ask) => ask("sql/next"))) : undefined;
    if (readOnly) this.result?.abandon();
    return { ...page, result: this.result };
  }

  /** Stops the request that is running, and those that wait for it. */
  async cancel() {
    this.#cancellations++;
    this.result?.stop();
    const { ended, isFetch } = this.#current ?? {};
    if (!ended || (isFetch && (await settlesWithin(ended, FETCH_GRACE_MILLIS)))) return;
    await insist(() => {
      const sent = request("sql/cancel", { session: this.id });
      this.#cancelling = Promise.allSettled([this.#cancelling, sent]);
      return sent;
    }, ended);
  }

  close = () => request("sql/close", { session: this.id }).catch(() => {});
}

class Result {
  rows = [];
  #stops = 0;
  #readers = 0;
  #characters = 0;
  #next;
  #reading = Promise.resolve();

  constructor({ columns, rows, more, cut, millis, zone }, next) {
    // `more`: further rows can be read. `cut`: there are further rows, but they cannot.
    Object.assign(this, { columns, more, cut, millis, zone });
    this.#next = next;
    this.#keep(rows);
  }

  #keep(rows) {
    for (const row of rows) {
      this.rows.push(row);
      for (const value of row) this.#characters += 8 + (value?.length ?? 0);
    }
  }

  get isFull() {
    return this.rows.length >= ROWS_MAX || this.#characters >= CHARACTERS_MAX;
  }

  get isReading() {
    return this.#readers > 0;
  }

  stop() {
    this.#stops++;
  }

  abandon() {
    this.cut ||= this.more;
    this.more = false;
  }

  /** Passes pages to `consume` while `wanted()` holds, after any earlier reading has ended. */
  #read(wanted, consume) {
    const stops = this.#stops;
    this.#readers++;
    const read = this.#reading.then(async () => {
      try {
        while (this.more && stops === this.#stops && wanted()) {
          const page = await this.#next();
          if (page.error) throw new Error(page.error.message);
          this.more &&= page.more;
          this.millis += page.millis;
          consume(page.rows);
        }
      } catch (error) {
        this.abandon();
        if (stops === this.#stops) throw error;
      } finally {
        this.#readers--;
      }
    });
    this.#reading = read.catch(() => {});
    return read;
  }

  /** Reads until there are `count` rows, or as many as fit. */
  load(count, onProgress) {
    return this.#read(() => this.rows.length < count && !this.isFull, (rows) => {
      this.#keep(rows);
      onProgress?.();
    });
  }

  /** Passes every row to `consume`, in pages, including those that do not fit. */
  async drain(consume) {
    const stops = this.#stops;
    await this.#reading;
    if (this.cut) throw new Error("The result is incomplete. Run the query again, on its own, to download all of it.");
    consume(this.rows);
    let dropped = false;
    await this.#read(() => stops === this.#stops, (rows) => {
      if (this.isFull) dropped = true;
      else this.#keep(rows);
      consume(rows);
    });
    const incomplete = this.more || this.cut;
    if (dropped) Object.assign(this, { more: false, cut: true });
    if (incomplete) throw new Error("The download was cancelled.");
  }
}
