// Draws the sites, the slot map, migrations, nodes and replicas.
import { report } from "./api.js";
import { byId, bytes, count, duration, element, handler, table } from "./view.js";

const SLOTS = 16384;

/** The golden angle keeps the hues of nearby shard numbers apart. */
const colour = (shard) => `hsl(${(172 + shard * 137.5) % 360} 48% 40%)`;
const warning = (message) => element("span.error", message);

export function drawCluster({ replicas, layout, site }) {
  if (!layout) throw new Error("This server is not part of a cluster.");
  const parts = {
    sites: sites(site),
    slots: slotMap(layout),
    shards: [shards(layout, replicas)],
    migrations: [
      migrations(layout),
      ...layout.waits.map(({ subject, cause }) => element("p", warning(`${subject} waits for ${cause}`))),
    ],
    nodes: [nodes(layout, replicas)],
    replicas: [replicaTable(replicas)],
  };
  Object.entries(parts).forEach(([id, children]) => byId(id).replaceChildren(...children));
}

// Key names need more permission than statistics, so they come from a command.
byId("find-hot").onclick = handler(async () => {
  const rows = (await report("CLUSTER", "LAYOUT")).shards.flatMap(({ shard, hotKeys }) =>
    hotKeys.map((hot) => [element("pre", hot.key), shardName(shard), count(hot.commandsPerSecond)]));
  byId("hot").replaceChildren(table(["Key", "Shard", "Commands per second"], rows, "No key is hot."));
});

export function sites({ role, epoch, nodes, otherRole, otherNodes, standby, divergedAt, problem }) {
  if (otherNodes.length === 0) return [element("p.note", "This cluster has no second site.")];
  const lag = standby.lagMillis < 0 ? "no complete copy" : `${duration(standby.lagMillis / 1000)} behind`;
  const row = (name, itsRole, addresses) => [
    name,
    itsRole === "fenced" ? warning(itsRole) : itsRole || "unknown",
    itsRole === "standby" ? lag + (standby.copying ? `; copying, ${bytes(standby.copiedBytes)} so far` : "") : "",
    addresses.join(", "),
  ];
  const notes = [
    problem && warning(problem),
    divergedAt && `After a forced failover, the old primary's writes since ${new Date(divergedAt).toISOString()} may be missing.`,
  ];
  return [
    table(["Site", "Role", "Lag", "Nodes"], [row(`This site, epoch ${epoch}`, role, nodes), row("Other site", otherRole, otherNodes)]),
    ...notes.filter(Boolean).map((note) => element("p", note)),
  ];
}

function span(name, { first, last }, ...children) {
  const node = element(name, ...children);
  node.style.left = `${(100 * first) / SLOTS}%`;
  node.style.width = `${(100 * (last - first + 1)) / SLOTS}%`;
  return node;
}

function slotMap({ slots, migrations }) {
  const owned = slots.map((range) => {
    const node = span("div", range, range.last - range.first > SLOTS / 50 ? `${range.shard}` : "");
    node.style.background = colour(range.shard);
    node.title = `Slots ${range.first}–${range.last}: shard ${range.shard}`;
    return node;
  });
  const moving = migrations.map(({ first, last, slotsDone }) => span("div.moving", { first: first + slotsDone, last }));
  const axis = ["0", moving.length ? "Hatched slots have yet to move" : "", `${SLOTS - 1}`];
  return [element("div.slots", ...owned, ...moving), element("div.axis", ...axis.map((label) => element("span", label)))];
}

function shardName(shard) {
  const swatch = element("i.swatch");
  swatch.style.background = colour(shard);
  return element("span", swatch, `${shard}`);
}

const address = (replica) => `${replica.host}:${replica.port}`;

function shards(layout, replicas) {
  return table(
    ["Shard", "Slots", "Keys", "Size", "Commands per second", "Leader"],
    layout.shards.map((each) => {
      const leader = replicas.find((replica) => replica.shard === each.shard && replica.role === "leader");
      return [
        shardName(each.shard),
        count(each.slots),
        count(each.keys),
        bytes(each.bytes),
        count(each.commandsPerSecond),
        leader ? address(leader) : warning("none"),
      ];
    }));
}

function migrations(layout) {
  return table(
    ["Slots", "From", "To", "State", "Progress", "Copied"],
    layout.migrations.map(({ first, last, from, to, state, slotsDone, bytesCopied }) => {
      const max = last - first + 1;
      const bar = Object.assign(element("progress"), { max, value: slotsDone });
      const progress = element("span", bar, `${count(slotsDone)} of ${count(max)}`);
      return [`${first}–${last}`, shardName(from), shardName(to), state, progress, bytes(bytesCopied)];
    }),
    "No slots are moving.");
}

function nodes(layout, replicas) {
  return table(
    ["Node", "Id", "Zone", "State", "Replicas", "Leads"],
    layout.nodes.map((node) => {
      const own = replicas.filter((replica) => replica.id === node.id);
      return [
        node.address + (own.some((replica) => replica.self) ? " (this node)" : ""),
        node.id,
        node.zone || "–",
        node.state === "unreachable" ? warning(node.state) : node.state,
        count(own.length),
        count(own.filter((replica) => replica.role === "leader").length),
      ];
    }));
}

export function replicaTable(replicas) {
  return table(
    ["Shard", "Node", "Role", "State", "Term", "Applied", "Lag"],
    replicas.map((each) => [
      shardName(each.shard),
      address(each),
      each.role,
      each.snapshotBytes ? `snapshot: ${bytes(each.snapshotReceived)} of ${bytes(each.snapshotBytes)}` : each.state,
      ...[each.term, each.applied, each.lag].map(count),
    ]));
}
