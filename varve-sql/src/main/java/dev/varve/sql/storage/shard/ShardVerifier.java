package dev.varve.sql.storage.shard;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Distribution;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.shard.MessageReader;
import dev.varve.sql.shard.MessageWriter;
import dev.varve.sql.shard.ShardAccess;
import dev.varve.sql.shard.ShardRole;
import dev.varve.sql.storage.RowCursor;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.remote.RemoteRows;
import dev.varve.sql.storage.remote.RowOperation;
import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.storage.row.RowCodec;
import dev.varve.sql.storage.verify.TableVerifier;
import dev.varve.sql.type.HashSlots;
import dev.varve.sql.type.Names;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/// Checks the tables of all shards on one snapshot: each shard's indexes and foreign keys, the
/// places of distributed rows, and the copies of reference tables.
public final class ShardVerifier {
  private ShardVerifier() {}

  /// Checks this store, and from a coordinator also its data shards.
  public static TableVerifier.Report verify(StatementContext context) {
    TableVerifier.Report local = TableVerifier.verify(context);
    if (context.role() != ShardRole.COORDINATOR
        || context.schema().catalog().distributed().isEmpty()) {
      return local;
    }
    List<String> problems = new ArrayList<>(local.problems());
    Set<String> notices = new LinkedHashSet<>(local.notices());
    long rows = local.rows() + verifyOthers(context, problems, notices);
    return new TableVerifier.Report(
        local.tables(), local.indexes(), rows, problems, List.copyOf(notices));
  }

  private static long verifyOthers(
      StatementContext context, List<String> problems, Set<String> notices) {
    ShardAccess shards = context.shards();
    shards.read(slots(_ -> true));
    Map<Integer, Long> sums = new TreeMap<>();
    context.schema().catalog().distributed().stream()
        .filter(Distribution::isReference)
        .forEach(table -> sums.put(table.id(), checksum(context, table)));
    Map<Integer, CompletableFuture<byte[]>> replies = new TreeMap<>();
    for (int shard : shards.shards()) {
      if (shard != ShardAccess.LOCAL) {
        MessageWriter out =
            RemoteRows.request(context, true).number(RowOperation.VERIFY.code).number(0);
        out.bytes(slots(slot -> shards.shardOf(slot) == shard).toByteArray());
        out.list(
            sums.keySet(), (Integer id) -> out.number(id).number(requireNonNull(sums.get(id))));
        replies.put(shard, shards.call(shard, out.toBytes(), false));
      }
    }
    misplaced(context, slots(slot -> shards.shardOf(slot) == ShardAccess.LOCAL))
        .forEach(problem -> problems.add("shard 0: " + problem));
    long rows = 0;
    for (Map.Entry<Integer, CompletableFuture<byte[]>> reply : replies.entrySet()) {
      MessageReader in = new MessageReader(shards.await(reply.getValue()));
      rows += in.number();
      in.list(in::text)
          .forEach(problem -> problems.add("shard " + reply.getKey() + ": " + problem));
      notices.addAll(in.list(in::text));
    }
    return rows;
  }

  private static BitSet slots(IntPredicate chosen) {
    BitSet slots = new BitSet();
    IntStream.range(0, HashSlots.COUNT).filter(chosen).forEach(slots::set);
    return slots;
  }

  /// Answers the coordinator on a data shard.
  static void answer(StatementContext context, MessageReader in, MessageWriter out) {
    TableVerifier.Report report = TableVerifier.verify(context);
    List<String> problems = new ArrayList<>(report.problems());
    problems.addAll(misplaced(context, BitSet.valueOf(in.bytes())));
    for (Map.Entry<Integer, Long> sum : in.list(() -> Map.entry(in.integer(), in.number()))) {
      Table table = context.schema().table(sum.getKey());
      if (checksum(context, table) != sum.getValue()) {
        problems.add(
            "its copy of table " + Names.quote(table.name()) + " differs from that of shard 0");
      }
    }
    out.number(report.rows()).list(problems, out::text).list(report.notices(), out::text);
  }

  private static List<String> misplaced(StatementContext context, BitSet slots) {
    List<String> problems = new ArrayList<>();
    for (Table table : context.schema().catalog().distributed()) {
      if (Distribution.of(table) instanceof Distribution(int column)) {
        long count = 0;
        try (RowCursor rows = context.reads().scan(table, new int[] {column})) {
          while (rows.next()) {
            count += slots.get(HashSlots.of(requireNonNull(rows.row()[0]))) ? 0 : 1;
          }
        }
        if (count > 0) {
          problems.add(
              "table "
                  + Names.quote(table.name())
                  + " has rows that belong on another shard: "
                  + count);
        }
      }
    }
    return problems;
  }

  /// Stored rows name their writers, which differ between the copies, so this hashes their values.
  private static long checksum(StatementContext context, Table table) {
    RowCodec codec = new RowCodec();
    long sum = 0;
    try (RowCursor rows = context.reads().scan(table, table.storedColumns())) {
      while (rows.next()) {
        sum += Keys.hash(0, codec.encode(table, RowCodec.decode(table, rows.stored()), true));
      }
    }
    return sum;
  }
}
