// SQL sessions on the server, and the rows that are read from them.
import { randomId, request } from "./api.js";
import { tabStore } from "./view.js";

/** The most that a result holds in the browser. A download may read further. */
export const ROWS_MAX = 200_000;
const CHARACTERS_MAX = 128 << 20;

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

  /** The result that can read further rows. */
  result;

  #send(path, body) {
    const sent = this.#queue.then(() => send(path, { session: this.id, ...body }));
    this.#queue = sent.catch(() => {});
    return sent;
  }

  /** Returns the server's reply, with a `result` if it has columns. */
  async run(sql) {
    this.result?.abandon();
    let page;
    try {
      page = await this.#send("sql", { sql, resume: this.inTransaction || this.hasState });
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
    this.result = page.columns ? new Result(page, () => this.#send("sql/next")) : undefined;
    return { ...page, result: this.result };
  }

  cancel() {
    if (this.result) this.result.stopped = true;
    return request("sql/cancel", { session: this.id });
  }

  close = () => request("sql/close", { session: this.id }).catch(() => {});
}

class Result {
  rows = [];
  stopped = false;
  #characters = 0;
  #next;
  #reading = Promise.resolve();

  constructor({ columns, rows, more, cut, millis }, next) {
    // `more`: further rows can be read. `cut`: there are further rows, but they cannot.
    Object.assign(this, { columns, more, cut, millis });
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

  abandon() {
    this.cut ||= this.more;
    this.more = false;
  }

  /** Passes pages to `consume` while `wanted()` holds, after any earlier reading has ended. */
  #read(wanted, consume) {
    const read = this.#reading.then(async () => {
      this.stopped = false;
      try {
        while (this.more && !this.stopped && wanted()) {
          const page = await this.#next();
          if (page.error) throw new Error(page.error.message);
          this.more &&= page.more;
          this.millis += page.millis;
          consume(page.rows);
        }
      } catch (error) {
        this.abandon();
        throw error;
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
    await this.#reading;
    if (this.cut) throw new Error("The result is incomplete. Run the query again, on its own, to download all of it.");
    consume(this.rows);
    let dropped = false;
    await this.#read(() => true, (rows) => {
      if (this.isFull) dropped = true;
      else this.#keep(rows);
      consume(rows);
    });
    const incomplete = this.more || this.cut;
    if (dropped) Object.assign(this, { more: false, cut: true });
    if (incomplete) throw new Error("The download was cancelled.");
  }
}
