package dev.varve.sql.exec.operator;

import static dev.varve.sql.setting.SettingTable.MAX_CROSS_SHARD_JOIN_SIZE;
import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Table;
import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.eval.Environment;
import dev.varve.sql.exec.eval.Evaluator;
import dev.varve.sql.plan.Command;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Route;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.Subquery;
import dev.varve.sql.plan.Var;
import dev.varve.sql.plan.distribute.FragmentWriter;
import dev.varve.sql.setting.Settings;
import dev.varve.sql.shard.MessageReader;
import dev.varve.sql.shard.MessageWriter;
import dev.varve.sql.shard.ShardAccess;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.remote.RemoteRows;
import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.HashSlots;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Runs a fragment on shards, and returns their rows, each shard's in their order. All shards work
/// at once, each up to one message ahead.
public final class Gather extends Operator {
  /// The most bytes of rows that are sent along with a fragment.
  private static final int INPUT_BYTES_MAX = 32 << 20;

  /// Tells the results apart that one statement has open on a shard.
  private static final AtomicInteger LAST_ID = new AtomicInteger();

  private static final class Incoming {
    final int shard;
    @Nullable CompletableFuture<byte[]> reply;

    Incoming(int shard, CompletableFuture<byte[]> reply) {
      this.shard = shard;
      this.reply = reply;
    }
  }

  private final int id = LAST_ID.incrementAndGet();
  private final Environment environment;
  private final Rel.Gather plan;
  private final byte[] fragment;
  private final Evaluator[] operands;
  private final List<Evaluator[]> bounds;
  private final List<Operator> inputs = new ArrayList<>();

  /// The positions of the row keys.
  private final int[] keys;

  private final Batch out;
  private final Deque<Incoming> streams = new ArrayDeque<>();
  private @Nullable MessageReader rows;
  private int shard;
  private int left;
  private long expected;
  private long changed;
  private long receivedBytes;

  /// Creates the operator that returns these values of a fragment.
  public Gather(
      Environment environment,
      OperatorBuilder builder,
      Rel.Gather plan,
      List<? extends Scalar> outputs) {
    super(outputs.stream().map(Scalar::type).toList());
    this.environment = environment;
    this.plan = plan;
    FragmentWriter writer = new FragmentWriter(plan, outputs, plan.functions());
    fragment = writer.toBytes();
    operands = builder.constants(plan.operands());
    bounds =
        plan.route().restrictions().stream().map(b -> builder.constants(b.operands())).toList();
    boolean scatters = plan.change() != null && plan.change().change() instanceof Command.Insert;
    for (int i = 0; !scatters && i < plan.inputs().size(); i++) {
      inputs.add(
          builder.select(plan.inputs().get(i).source().plan(), writer.inputColumns().get(i)));
    }
    keys =
        IntStream.range(0, outputs.size())
            .filter(
                i ->
                    outputs.get(i) instanceof Var column
                        && column.isDistributed()
                        && column.ordinal() == Table.ROW_KEY)
            .toArray();
    out = new Batch(types);
    if (!scatters) {
      builder.gathers().add(this);
    }
  }

  /// Takes the cut at which a statement's gathers read.
  public static void declare(StatementContext context, List<Gather> gathers) {
    BitSet slots = new BitSet();
    for (Gather gather : gathers) {
      if (gather.plan.route().expressions().stream()
          .anyMatch(
              value ->
                  Scalars.any(
                      value,
                      part ->
                          part instanceof Var
                              || part instanceof Subquery
                              || (part instanceof Scalar.Call call
                                  && call.function().routine() != 0)))) {
        slots.set(0, HashSlots.COUNT);
      } else {
        slots.or(gather.slots());
      }
    }
    context.shards().read(slots);
  }

  /// Returns the slots that may have rows. An aggregate needs a shard even if there is none.
  private BitSet slots() {
    BitSet slots = null;
    List<Route.Bound> restrictions = plan.route().restrictions();
    for (int i = 0; i < bounds.size(); i++) {
      BitSet allowed = allowed(restrictions.get(i).kind(), Evaluator.values(bounds.get(i)));
      if (slots != null) {
        allowed.and(slots);
      }
      slots = allowed;
    }
    if (slots == null) {
      slots = new BitSet();
      slots.set(0, HashSlots.COUNT);
    } else if (slots.isEmpty()) {
      slots.set(0);
    }
    return slots;
  }

  private static BitSet allowed(Route.Kind kind, @Nullable Object[] values) {
    BitSet slots = new BitSet();
    for (Object value : values) {
      if (value == null) {
        continue;
      }
      int number = value instanceof Long slot ? Math.clamp(slot, -1, HashSlots.COUNT) : 0;
      switch (kind) {
        case VALUES -> slots.set(HashSlots.of(value));
        case ELEMENTS ->
            slots.or(allowed(Route.Kind.VALUES, ((ArrayValue) value).elements().toArray()));
        case FROM -> slots.set(within(number), HashSlots.COUNT);
        case ABOVE -> slots.set(within(number + 1), HashSlots.COUNT);
        case TO -> slots.set(0, within(number + 1));
        case BELOW -> slots.set(0, within(number));
      }
    }
    return slots;
  }

  private static int within(int slot) {
    return Math.clamp(slot, 0, HashSlots.COUNT);
  }

  @Override
  public void open(long expectedRows) {
    close();
    expected = expectedRows;

    StatementContext context = environment.statement();
    MessageWriter request = request(true).bytes(fragment).values(Evaluator.values(operands));
    inputs.forEach(input -> append(input, request));
    byte[] bytes = request.toBytes();
    BitSet slots = slots();
    ShardAccess shards = context.shards();
    if (plan.writes()) {
      shards.write(slots);
    }
    // The local shard runs on this thread, so it starts last.
    TreeSet<Integer> targets = new TreeSet<>(Comparator.reverseOrder());
    int previous = -1;
    for (int slot = slots.nextSetBit(0); slot >= 0; slot = slots.nextSetBit(slot + 1)) {
      int owner = shards.shardOf(slot);
      if (owner != previous) {
        targets.add(owner);
        previous = owner;
      }
    }
    boolean last = plan.change() != null && types.isEmpty() && plan.inputs().isEmpty();
    targets.forEach(
        target -> streams.addFirst(new Incoming(target, shards.call(target, bytes, last))));
  }

  /// Runs the fragment of an insert on some shards, each with its own rows.
  ///
  /// @param last whether the statement has no more rows
  void openWith(NavigableMap<Integer, List<@Nullable Object[]>> rowsByShard, boolean last) {
    close();
    expected = ALL_ROWS;
    @Nullable Object[] values = Evaluator.values(operands);
    rowsByShard
        .descendingMap()
        .forEach(
            (target, own) -> {
              MessageWriter request = request(true).bytes(fragment).values(values);
              for (@Nullable Object[] row : own) {
                request.flag(true);
                Arrays.asList(row).forEach(request::value);
              }
              byte[] bytes = request.flag(false).toBytes();
              streams.addFirst(
                  new Incoming(
                      target,
                      environment
                          .statement()
                          .shards()
                          .call(target, bytes, last && types.isEmpty())));
            });
  }

  private MessageWriter request(boolean opens) {
    return RemoteRows.request(environment.statement(), false)
        .number(id)
        .number(expected)
        .flag(opens);
  }

  private static void append(Operator input, MessageWriter request) {
    input.open(ALL_ROWS);
    try {
      for (Batch batch = input.next(); batch != null; batch = input.next()) {
        for (int row = 0; row < batch.size; row++) {
          request.flag(true);
          for (int i = 0; i < input.types.size(); i++) {
            request.value(batch.columns[i].get(row));
          }
        }
        if (request.size() > INPUT_BYTES_MAX) {
          throw new SqlException(
                  SqlState.PROGRAM_LIMIT_EXCEEDED,
                  "the statement would send more than 32 MiB of rows to each shard")
              .withHint("Put those rows into a distributed table or a reference table first.");
        }
      }
    } finally {
      input.close();
    }
    request.flag(false);
  }

  @Override
  public @Nullable Batch next() {
    while (left == 0) {
      if (!receive()) {
        return null;
      }
    }
    MessageReader in = requireNonNull(rows);
    out.clear();
    for (; left > 0 && out.size < Batch.MAX_ROWS; left--) {
      @Nullable Object[] row = in.values();
      for (int key : keys) {
        row[key] = row[key] instanceof byte[] stored ? RemoteRows.key(shard, stored) : null;
      }
      out.appendValues(row);
    }
    return environment.produced(out);
  }

  /// Takes the next message, and returns false if there is none.
  private boolean receive() {
    Incoming stream = streams.poll();
    if (stream == null) {
      return false;
    }
    StatementContext context = environment.statement();
    ShardAccess shards = context.shards();
    byte[] bytes = shards.await(stream.reply != null ? stream.reply : more(stream));
    receivedBytes += bytes.length;
    if (plan.crossesShards()) {
      checkJoinSize(context.settings());
    }
    context.chargeScratch(2L * bytes.length);
    MessageReader reply = new MessageReader(bytes, context.schema().catalog());
    changed += reply.number();
    if (reply.flag()) {
      stream.reply =
          expected == ALL_ROWS && stream.shard != ShardAccess.LOCAL ? more(stream) : null;
      streams.addLast(stream);
    }
    shard = stream.shard;
    left = reply.integer();
    rows = new MessageReader(reply.bytes(), context.schema().catalog());
    return true;
  }

  private void checkJoinSize(Settings settings) {
    if (Math.ceilDiv(receivedBytes, 1024) > settings.get(MAX_CROSS_SHARD_JOIN_SIZE)) {
      throw new SqlException(
              SqlState.PROGRAM_LIMIT_EXCEEDED,
              "a join off the distribution columns would fetch more than "
                  + settings.show(MAX_CROSS_SHARD_JOIN_SIZE)
                  + " of one input")
          .withHint(
              "Raise max_cross_shard_join_size, filter or group the input first, make it a"
                  + " reference table, or run the join in Apache Spark.");
    }
  }

  private CompletableFuture<byte[]> more(Incoming stream) {
    expected = expected < Batch.MAX_ROWS ? 4 * Math.max(1, expected) : ALL_ROWS;
    return environment.statement().shards().call(stream.shard, request(false).toBytes(), false);
  }

  /// Returns the number of rows that the shards have reported as changed since the last call.
  public long takeChanged() {
    long count = changed;
    changed = 0;
    return count;
  }

  @Override
  public void close() {
    streams.clear();
    rows = null;
    left = 0;
    receivedBytes = 0;
  }
}
