// SQL through the PostgreSQL protocol. Usage: npm install && node postgres-client.mjs [PORT]
import pg from "pg";

const port = Number(process.argv[2] ?? 5432);
const db = new pg.Client({ host: "127.0.0.1", port, user: "default", database: "varve" });
await db.connect();

await db.query("CREATE TABLE IF NOT EXISTS events (id SERIAL PRIMARY KEY, body JSON)");
await db.query("INSERT INTO events (body) VALUES ($1)", [{ kind: "bump", speed: 0.4 }]);
const { rows } = await db.query("SELECT body FROM events WHERE body ->> 'kind' = $1", ["bump"]);
console.log("speed:", rows[0].body.speed);
await db.end();
