package dev.varve.sql.storage.shard;

import static dev.varve.sql.storage.shard.ShardTransactionTest.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.plan.distribute.FragmentReader;
import dev.varve.sql.session.Session;
import dev.varve.sql.setting.Notice;
import dev.varve.sql.shard.Agenda;
import dev.varve.sql.shard.Barrier;
import dev.varve.sql.shard.Claim;
import dev.varve.sql.shard.MessageReader;
import dev.varve.sql.shard.MessageWriter;
import dev.varve.sql.shard.Permit;
import dev.varve.sql.shard.ShardAccess;
import dev.varve.sql.shard.Tick;
import dev.varve.sql.storage.SqlStore;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.txn.LockMode;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.testing.Samples;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/// A damaged message is decoded or rejected with an ordinary error.
final class ShardMessageFuzzTest {
  private static final int ROUNDS = Integer.getInteger("varve.fuzz", Samples.size(300, 30_000));
  private static final List<String> STATEMENTS =
      List.of(
          "SELECT k, sum(v), avg(v), count(DISTINCT m) FROM t WHERE v IN (1, 2) GROUP BY k",
          "SELECT m, stddev(v) FROM t, unnest(tags) WITH ORDINALITY u GROUP BY m",
          "SELECT sum(v) OVER (PARTITION BY k ORDER BY v ROWS 1 PRECEDING) FROM t ORDER BY 1 LIMIT"
              + " 2",
          "SELECT ROW(t.k, p.v), tags[1] FROM t LEFT JOIN plain p ON p.v = t.v",
          "SELECT k FROM t WHERE EXISTS (SELECT FROM t u WHERE u.k = t.k AND lower(u.m::text) >"
              + " '')",
          "SELECT v FROM t WHERE k = 1 FOR UPDATE",
          "INSERT INTO t VALUES (1) ON CONFLICT (k) DO UPDATE SET v = excluded.v RETURNING *",
          "UPDATE t SET v = v + 1 WHERE m = 'calm'",
          "DELETE FROM t RETURNING k",
          "SELECT k FROM t WHERE ROW(k, tags, m, now(), 1.5, 2e0, '{\"a\": [1]}'::jsonb)::text ="
              + " (SELECT ROW(1, ARRAY['a'], 'calm'::mood)::text) OR m = ANY ((SELECT"
              + " '{calm}'::mood[])::mood[]) OR num_nulls(k, (SELECT ROW(1, 'a'::text)), (SELECT"
              + " '{\"a\": [1]}'::jsonb), (SELECT 1.5), (SELECT interval '1 day'), (SELECT"
              + " 't'::regclass)::oid, (SELECT now())) = 1");

  private final Random random = new Random(1);
  private final Map<String, Throwable> failures = new TreeMap<>();
  private int rejected;

  private void fuzz(byte[] valid, Consumer<byte[]> decoder) {
    decoder.accept(valid);
    for (int round = 0; round < ROUNDS; round++) {
      byte[] damaged =
          Arrays.copyOf(valid, round % 8 == 0 ? 1 + random.nextInt(valid.length) : valid.length);
      for (int left = random.nextInt(1, 4); left > 0; left--) {
        int at = random.nextInt(damaged.length);
        damaged[at] = (byte) (random.nextBoolean() ? random.nextInt() : damaged[at] + 2);
      }
      try {
        decoder.accept(damaged);
      } catch (SqlException _) {
        rejected++;
      } catch (RuntimeException | VirtualMachineError e) {
        failures.putIfAbsent(
            e.getClass() + " " + Arrays.stream(e.getStackTrace()).limit(2).toList(), e);
      }
    }
  }

  /// Follows the start of a request that opens a fragment.
  private void fuzzRequest(byte[] request, StatementContext context, FunctionRegistry functions) {
    Consumer<byte[]> fragment = bytes -> FragmentReader.read(bytes, context, functions);
    MessageReader in = new MessageReader(request, context.schema().catalog());
    var _ = in.optionalText();
    if (!in.flag() && in.number() > 0 && in.number() != 0 && in.flag()) {
      fuzz(in.bytes(), fragment);
      fuzz(
          new MessageWriter().values(in.values()).toBytes(),
          bytes -> new MessageReader(bytes, context.schema().catalog()).values());
    }
  }

  @Test
  void fragments_and_their_operands() {
    try (TestShards shards = new TestShards(1)) {
      Session session = shards.session();
      run(session, "CREATE TYPE mood AS ENUM ('calm')");
      run(
          session,
          "CREATE TABLE t (k int PRIMARY KEY, v int, m mood, tags text[]) DISTRIBUTE BY (k)");
      run(session, "CREATE TABLE plain (v int)");
      SqlStore store = shards.coordinator().coordinator().store;
      var handlers = store.handlers;
      store.handlers =
          context ->
              new ShardAccess.Handler() {
                private final ShardAccess.Handler real = handlers.apply(context);

                @Override
                public byte[] handle(byte[] request) {
                  fuzzRequest(request, context, shards.coordinator().functions());
                  return real.handle(request);
                }

                @Override
                public void close() {
                  real.close();
                }
              };
      STATEMENTS.forEach(sql -> run(session, sql));
    }
    assertEquals(Map.of(), failures);
    assertTrue(rejected > ROUNDS * STATEMENTS.size() / 2, rejected + " were rejected");
  }

  @Test
  void errors_notices_and_times() {
    SqlException error = new SqlException(SqlState.UNIQUE_VIOLATION, "taken").withHint("again");
    Notice notice = new Notice(Notice.Level.WARNING, error.state(), "late", null, "hint", "01000");
    fuzz(
        new MessageWriter().error(error).notice(notice).time(Instant.MAX).toBytes(),
        bytes -> {
          MessageReader in = new MessageReader(bytes);
          var _ = List.of(in.error(), in.notice(), in.time());
        });
    assertEquals(Map.of(), failures);
    assertTrue(rejected > 0);
  }

  @Test
  void permits_and_claims() {
    Agenda agenda = new Agenda(new Tick(3, 9), List.of(4L), Map.of(new Tick(3, 5), 7L));
    fuzz(
        new Permit(agenda, new byte[4], new byte[4], List.of(Barrier.of(7, LockMode.SHARE)))
            .encode(),
        Permit::decode);
    fuzz(
        new Claim(5, Map.of(7, LockMode.ROW_SHARE)).writeTo(new MessageWriter()).toBytes(),
        bytes -> Claim.read(new MessageReader(bytes)));
    assertEquals(Map.of(), failures);
    assertTrue(rejected > 0);
  }
}
