package dev.varve.sql.storage.remote;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Caller;
import dev.varve.sql.catalog.Distribution;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.shard.MessageReader;
import dev.varve.sql.shard.MessageWriter;
import dev.varve.sql.shard.ShardAccess;
import dev.varve.sql.shard.ShardMessage;
import dev.varve.sql.shard.ShardRole;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.StatementWrites;
import dev.varve.sql.storage.row.RowCodec;
import dev.varve.sql.syntax.Locking;
import dev.varve.sql.txn.RowChanged;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A coordinator's statement changes the rows of other shards through this. `ShardRows` is the
/// other end.
///
/// Defaults, sequences and triggers run on the coordinator, and keys are checked by the shard.
/// Changes are sent in batches, before any routine runs and before the statement ends.
///
/// @threads the statement's
public final class RemoteRows {
  /// The size at which a message is sent.
  public static final int MESSAGE_BYTES = 256 << 10;

  /// Starts the key of a row on another shard. No stored key starts with it.
  private static final byte REMOTE = -1;

  private static final int PREFIX_BYTES = 1 + Integer.BYTES;

  private static final class Outgoing {
    @Nullable MessageWriter filling;
    @Nullable CompletableFuture<byte[]> sent;
  }

  private final StatementContext context;
  private final ShardAccess shards;
  private final Map<Integer, Outgoing> outgoing = new TreeMap<>();
  private final BitSet held = new BitSet();

  RemoteRows(StatementContext context) {
    this.context = context;
    shards = context.shards();
  }

  /// Starts a request with the statement's caller, which is null for an administrator.
  ///
  /// @param rows whether it is for `ShardRows`, as opposed to a part of a plan
  public static MessageWriter request(StatementContext context, boolean rows) {
    Caller caller = context.caller();
    return new MessageWriter().text(caller.isAdministrator() ? null : caller.user()).flag(rows);
  }

  public static RemoteRows of(StatementContext context) {
    return RemoteWork.of(context).rows();
  }

  /// Returns the way to a table's other shards, or null if all its rows are here.
  public static @Nullable RemoteRows of(StatementContext context, Table table) {
    return table.distribution() != null && context.role() == ShardRole.COORDINATOR
        ? RemoteRows.of(context)
        : null;
  }

  /// Returns the key by which the coordinator knows a row of a shard.
  public static byte[] key(int shard, byte[] key) {
    return shard == ShardAccess.LOCAL
        ? key
        : ByteBuffer.allocate(PREFIX_BYTES + key.length).put(REMOTE).putInt(shard).put(key).array();
  }

  public static boolean isRemote(byte[] key) {
    return key[0] == REMOTE;
  }

  private static int shardOf(byte[] key) {
    return ByteBuffer.wrap(key).getInt(1);
  }

  /// Returns the shard of a new row. A reference table's rows count as local, and so does a row
  /// without a distribution value, which is rejected there.
  public int place(Table table, @Nullable Object[] row) {
    Distribution distribution = Distribution.of(table);
    if (distribution == null || row[distribution.column()] == null) {
      return ShardAccess.LOCAL;
    }
    return place(distribution.slotOf(row));
  }

  /// Returns the shard of a slot, where it stays until the transaction ends.
  int place(int slot) {
    if (!held.get(slot)) {
      BitSet one = new BitSet();
      one.set(slot);
      shards.write(one);
      held.set(slot);
    }
    return shards.shardOf(slot);
  }

  /// Likewise for many slots.
  public int[] place(int[] slots) {
    BitSet wanted = new BitSet();
    Arrays.stream(slots).forEach(wanted::set);
    wanted.andNot(held);
    if (!wanted.isEmpty()) {
      shards.write(wanted);
      held.or(wanted);
    }
    return Arrays.stream(slots).map(shards::shardOf).toArray();
  }

  /// Returns all shards but the local one, and keeps more from joining.
  List<Integer> others() {
    shards.writeAll();
    return shards.shards().stream().filter(shard -> shard != ShardAccess.LOCAL).toList();
  }

  /// Starts an operation, whose operands the caller adds.
  public MessageWriter add(int shard, RowOperation operation, int table) {
    Outgoing out = outgoing.computeIfAbsent(shard, _ -> new Outgoing());
    if (out.filling != null && out.filling.size() >= MESSAGE_BYTES) {
      send(shard, out);
    }
    if (out.filling == null) {
      out.filling = request(context, true);
      if (context.writes().hasSeveralChanges()) {
        out.filling.number(RowOperation.EXPECT_PARENTS.code).number(0);
      }
    }
    return out.filling.number(operation.code).number(table);
  }

  /// Starts an operation on a row of another shard.
  MessageWriter add(byte[] key, RowOperation operation, Table table) {
    return add(shardOf(key), operation, table.id())
        .bytes(Arrays.copyOfRange(key, PREFIX_BYTES, key.length));
  }

  /// Adds an operation for each of [#others].
  public void broadcast(RowOperation operation, int table, Consumer<MessageWriter> operands) {
    others().forEach(shard -> operands.accept(add(shard, operation, table)));
  }

  private void send(int shard, Outgoing out) {
    MessageWriter request = out.filling;
    if (request != null) {
      out.filling = null;
      var _ = await(out);
      out.sent = shards.call(shard, request.toBytes(), false);
    }
  }

  private byte[] await(Outgoing out) {
    CompletableFuture<byte[]> sent = out.sent;
    out.sent = null;
    return sent == null ? new byte[0] : shards.await(sent);
  }

  /// Returns the result of the last operation for a shard.
  MessageReader ask(int shard) {
    Outgoing out = requireNonNull(outgoing.get(shard));
    send(shard, out);
    return new MessageReader(await(out), context.schema().catalog());
  }

  /// Sends all changes so far.
  public void start() {
    outgoing.forEach(this::send);
  }

  /// Waits until the shards have made all changes so far.
  public void flush() {
    start();
    outgoing.values().forEach(this::await);
  }

  /// Like [#flush], at the statement's end.
  ///
  /// @param checked whether the shards must also have run their referential actions and checks
  void settle(boolean checked) {
    if (checked) {
      outgoing.keySet().forEach(shard -> add(shard, RowOperation.SETTLE, 0));
    }
    flush();
  }

  /// Inserts a row unless it collides, as `TableWriter.insertOrConflict` does.
  public @Nullable RowConflict insertOrConflict(
      int shard, Table table, @Nullable Object[] row, List<Index> arbiters) {
    MessageReader reply =
        insertIfFree(shard, RowOperation.INSERT_OR_CONFLICT, table, row, arbiters);
    return reply.flag()
        ? null
        : new RowConflict(key(shard, reply.bytes()), reply.values(), reply.flag());
  }

  /// Inserts a row unless it collides, as `TableWriter.insertUnlessPresent` does.
  public boolean insertUnlessPresent(
      int shard, Table table, @Nullable Object[] row, List<Index> arbiters) {
    return insertIfFree(shard, RowOperation.INSERT_UNLESS_PRESENT, table, row, arbiters).flag();
  }

  private MessageReader insertIfFree(
      int shard,
      RowOperation operation,
      Table table,
      @Nullable Object[] row,
      List<Index> arbiters) {
    MessageWriter out = add(shard, operation, table.id()).values(row);
    out.list(arbiters, (Index index) -> out.number(index.id()));
    return ask(shard);
  }

  /// Locks a row that the statement has read, and returns it unless the statement must skip it.
  public Object @Nullable [] claim(Table table, byte[] key, int locks) {
    MessageReader reply = askToLock(table, key, RowOperation.CLAIM, out -> out.number(locks));
    context.noteStale(reply.flag());
    return reply.hasMore() ? RowCodec.decode(table, reply.bytes()) : null;
  }

  /// Replaces a claimed row, or deletes it if `row` is null.
  public void change(Table table, byte[] key, @Nullable Object @Nullable [] row) {
    if (row == null) {
      add(key, RowOperation.DELETE, table);
    } else {
      add(key, RowOperation.UPDATE, table).values(row);
    }
  }

  /// Takes the lock of a locking clause, as `RowLocks.lock` does.
  public boolean lock(Table table, byte[] key, Locking.Strength strength, Locking.Policy policy) {
    return askToLock(table, key, RowOperation.LOCK, out -> out.choice(strength).choice(policy))
        .flag();
  }

  private MessageReader askToLock(
      Table table, byte[] key, RowOperation operation, Consumer<MessageWriter> operands) {
    boolean rechecks = context.writes().onChange != StatementWrites.OnChange.RESTART;
    if (rechecks) {
      add(shardOf(key), RowOperation.ON_CHANGE, table.id()).choice(context.writes().onChange);
    }
    operands.accept(add(key, operation, table));
    MessageReader reply = ask(shardOf(key));
    if (rechecks && reply.flag()) {
      throw new RowChanged(table, reply.hasMore() ? reply.values() : null);
    }
    return rechecks ? new MessageReader(reply.bytes(), context.schema().catalog()) : reply;
  }

  /// Like [#lock], for each copy of a reference table's row. If one is skipped, the earlier ones
  /// stay locked.
  public boolean lockCopies(
      Table table, byte[] key, Locking.Strength strength, Locking.Policy policy) {
    return others().stream()
        .allMatch(shard -> {
          try {
            return lock(table, key(shard, key), strength, policy);
          } catch (RowChanged _) {
            return true; // The local copy has the same change.
          }
        });
  }

  /// Estimates the bytes that other shards have in a space of a distributed table.
  long bytes(Table table, Space space) {
    long bytes = 0;
    for (int shard : shards.shards()) {
      if (shard != ShardAccess.LOCAL) {
        add(shard, RowOperation.SIZE, table.id()).number(table.spaces().indexOf(space));
        bytes += ask(shard).number();
      }
    }
    return bytes;
  }

  /// Passes the key and the values of each row that other shards have in a table. The table may be
  /// one that this statement has replaced.
  public void forEach(Table table, BiConsumer<byte[], Object[]> action) {
    for (int shard : others()) {
      add(shard, RowOperation.SCAN, table.id()).number(table.space().id());
      Pages pages = new Pages(shard, table);
      for (MessageReader in = pages.next(); in != null; in = pages.next()) {
        action.accept(in.bytes(), RowCodec.decode(table, in.bytes()));
      }
    }
  }

  /// Reads the scan that was opened last on a shard. Pages grow, since many scans end early.
  final class Pages {
    private final int shard;
    private final Table table;
    private MessageReader page = new MessageReader(ShardMessage.EMPTY);
    private int pageBytes = MESSAGE_BYTES >> 4;

    Pages(int shard, Table table) {
      this.shard = shard;
      this.table = table;
    }

    /// Returns a reader that is positioned at the next row's key, or null at the end.
    @Nullable MessageReader next() {
      if (!page.hasMore()) {
        add(shard, RowOperation.NEXT_PAGE, table.id()).number(pageBytes);
        pageBytes = Math.min(MESSAGE_BYTES, 2 * pageBytes);
        page = ask(shard);
      }
      return page.hasMore() ? page : null;
    }
  }
}
