// A queue of jobs through the Redis protocol. Usage: npm install && node redis-client.mjs [PORT]
import { createClient } from "redis";

const port = Number(process.argv[2] ?? 6379);
const varve = await createClient({ socket: { host: "127.0.0.1", port } }).connect();

await varve.rPush("jobs", ["charge", "patrol"]); // durable on return
for (let job; (job = await varve.lPop("jobs")); ) {
  console.log("job:", job);
}
await varve.close();
