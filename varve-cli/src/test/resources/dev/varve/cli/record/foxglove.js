// Uses Foxglove's own libraries on an MCAP file.
//   list FILE       prints a line for each message, with its channel and schema
//   play FILE PORT  serves it as a bridge; each line of input says how many messages to send next
const { FoxgloveServer } = require("@foxglove/ws-protocol");
const { McapIndexedReader } = require("@mcap/core");
const { decompress } = require("fzstd");
const { createHash } = require("node:crypto");
const { readFileSync } = require("node:fs");
const { createInterface } = require("node:readline");
const { setTimeout } = require("node:timers/promises");
const { WebSocketServer } = require("ws");

const hash = (bytes) => createHash("sha256").update(bytes).digest("hex");

async function list(reader) {
  for await (const { channelId, logTime, data } of reader.readMessages({ validateCrcs: true })) {
    const { topic, messageEncoding, schemaId } = reader.channelsById.get(channelId);
    const schema = reader.schemasById.get(schemaId);
    console.log([topic, logTime, messageEncoding, schema.name, schema.encoding, hash(schema.data), hash(data)].join(" "));
  }
}

async function play(reader, port) {
  const server = new FoxgloveServer({ name: "bag" });
  const sockets = new WebSocketServer({ host: "127.0.0.1", port, handleProtocols: (offered) => server.handleProtocols(offered) });
  sockets.on("connection", (socket) => server.handleConnection(socket.on("error", () => {}), "recorder"));
  const ids = new Map();
  for (const { id, topic, messageEncoding: encoding, schemaId } of reader.channelsById.values()) {
    const { name: schemaName, encoding: schemaEncoding, data } = reader.schemasById.get(schemaId);
    ids.set(id, server.addChannel({ topic, encoding, schemaName, schemaEncoding, schema: Buffer.from(data).toString() }));
  }
  const subscribed = new Set();
  server.on("subscribe", (id) => subscribed.add(id));
  server.on("unsubscribe", (id) => subscribed.delete(id));
  const messages = reader.readMessages();
  for await (const count of createInterface({ input: process.stdin })) {
    while (subscribed.size < ids.size) await setTimeout(20);
    for (let left = Number(count); left > 0; left--) {
      const { channelId, logTime, data } = (await messages.next()).value;
      server.sendMessage(ids.get(channelId), logTime, data);
    }
  }
}

const [action, file, port] = process.argv.slice(2);
const bytes = readFileSync(file);
McapIndexedReader.Initialize({
  readable: {
    size: async () => BigInt(bytes.length),
    read: async (offset, size) => bytes.subarray(Number(offset), Number(offset + size)),
  },
  decompressHandlers: { zstd: (chunk) => decompress(chunk) },
}).then((reader) => ({ list, play })[action](reader, Number(port)));
