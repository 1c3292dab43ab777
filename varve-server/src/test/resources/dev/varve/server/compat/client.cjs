// Exercises the server on the given port through node-redis.
const assert = require("node:assert");
const { createClient } = require("redis");

async function exercise(RESP) {
  const client = createClient({ url: `redis://127.0.0.1:${process.argv[2]}/${RESP}`, RESP });
  await client.connect();
  await client.set("greeting", "grüß", { EX: 1000 });
  assert.equal(await client.get("greeting"), "grüß");
  await client.hSet("user", { name: "x" });
  assert.deepEqual(await client.hGetAll("user"), { name: "x" });
  await client.zAdd("scores", { score: 1.5, value: "a" });
  assert.deepEqual(await client.zRangeWithScores("scores", 0, -1), [{ score: 1.5, value: "a" }]);
  assert.deepEqual(await client.multi().incr("n").incr("n").exec(), [1, 2]);
  await Promise.all(Array.from({ length: 500 }, (_, i) => client.set(`key:${i}`, "v")));
  const keys = [];
  for await (const page of client.scanIterator({ MATCH: "key:*" })) keys.push(page);
  assert.equal(new Set(keys.flat()).size, 500);

  const other = client.duplicate();
  await other.connect();
  const job = other.blPop("jobs", 0);
  await client.rPush("jobs", "first");
  assert.equal((await job).element, "first");
  const message = new Promise((resolve) =>
    other.subscribe("news", resolve).then(() => client.publish("news", "hello")));
  assert.equal(await message, "hello");
  await Promise.all([client.quit(), other.quit()]);
}

exercise(2).then(() => exercise(3)).then(() => console.log("done"));
