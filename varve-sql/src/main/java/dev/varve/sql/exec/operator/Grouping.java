package dev.varve.sql.exec.operator;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.exec.batch.Partitions;
import dev.varve.sql.exec.batch.Source;
import dev.varve.sql.exec.batch.Vectors;
import dev.varve.sql.exec.batch.Workspace;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.SetCall;
import dev.varve.sql.tuning.Shortcut;
import dev.varve.sql.tuning.Threshold;
import dev.varve.sql.type.SqlType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// Aggregates the rows that some lanes add, and then returns the groups.
///
/// Each lane starts with a table of its own, and these are merged at the end. Once one has many
/// groups, all are merged into *shards* by the hash of the keys, and each lane adds its further
/// rows to those under their locks. Every group is then in memory only once.
///
/// When memory runs out, known groups are still updated, and rows of new groups go to partitions on
/// disk that one thread aggregates afterwards.
final class Grouping implements Source {

  private static final int SHARDS_MAX = 32;
  private static final int LOCK_ATTEMPTS = 200;

  /// The input's columns, of which the first are the keys, and the aggregates with the positions of
  /// their inputs.
  record Shape(List<SqlType> input, int keyCount, List<SetCall> calls, List<int[]> arguments) {
    List<SqlType> keyTypes() {
      return input.subList(0, keyCount);
    }

    List<SqlType> output() {
      return Rels.concat(keyTypes(), calls.stream().map(call -> call.result().type()).toList());
    }
  }

  private record Spilled(Partitions partitions, int next, int level) {}

  private record Shard(GroupTable table, ReentrantLock lock) {}

  private final Workspace workspace;
  private final Workspace.Account memory;
  private final Shape shape;
  private final Batch out;
  private final AtomicLong bytes = new AtomicLong();
  private final Deque<Spilled> spilled = new ArrayDeque<>();
  private final Deque<GroupTable> results = new ArrayDeque<>();
  private Feeder[] feeders = {};
  private volatile Shard @Nullable [] shards;
  private volatile boolean full;
  private @Nullable Partitions overflow;
  private int level;
  private int returned;

  Grouping(Workspace workspace, Shape shape) {
    this.workspace = workspace;
    this.shape = shape;
    memory = workspace.account();
    out = new Batch(shape.output());
  }

  /// Starts without groups.
  void start(int lanes) {
    release();
    feeders = new Feeder[lanes];
    Arrays.setAll(feeders, _ -> new Feeder());
  }

  /// Adds rows. Different lanes may do so at the same time.
  void add(int lane, Batch rows) {
    Feeder feeder = feeders[lane];
    Batch batch = feeder.withoutRepeats(rows);
    if (batch.size == 0) {
      return;
    }
    if (feeders.length == 1) {
      GroupTable table = requireNonNull(feeder.own);
      if (full) {
        table.addKnown(batch, this::spill);
      } else {
        table.add(batch);
        account(table);
      }
    } else if (shards != null || !feeder.addToOwn(batch)) {
      feeder.scatter(batch, shards());
    } else if (feeder.crowded) {
      shards();
    }
  }

  private void account(GroupTable table) {
    long growth = shape.keyCount == 0 ? 0 : table.growth();
    if (growth != 0 && !memory.resize(bytes.addAndGet(growth))) {
      full = true;
    }
  }

  private void spill(Batch batch, IntPredicate rows) {
    synchronized (spilled) {
      if (overflow == null) {
        overflow = new Partitions(workspace, shape.input, shape.keyCount, level);
        spilled.push(new Spilled(overflow, 0, level + 1));
      }
      overflow.add(batch, rows);
    }
  }

  /// Returns the shards, into which the first call moves the groups of all lanes.
  private Shard[] shards() {
    Shard[] known = shards;
    if (known != null) {
      return known;
    }
    synchronized (this) {
      known = shards;
      if (known == null) {
        known = new Shard[Math.min(SHARDS_MAX, 8 * Integer.highestOneBit(feeders.length - 1))];
        Arrays.setAll(known, _ -> new Shard(new GroupTable(shape, workspace), new ReentrantLock()));
        for (Feeder feeder : feeders) {
          feeder.moveTo(Arrays.stream(known).map(Shard::table).toArray(GroupTable[]::new));
        }
        full = false;
        Arrays.stream(known).forEach(shard -> account(shard.table));
        shards = known;
      }
      return known;
    }
  }

  /// Ends the input.
  void finish() {
    Shard[] known = shards;
    if (known != null) {
      Arrays.stream(known).forEach(shard -> results.add(shard.table));
    } else {
      results.add(requireNonNull(feeders[0].own));
      for (int i = 1; i < feeders.length; i++) {
        feeders[i].moveTo(new GroupTable[] {results.getFirst()});
      }
    }
    shards = null;
    feeders = new Feeder[0];
  }

  /// What one lane needs to add rows.
  private final class Feeder {
    /// Guarded by this, while there are several lanes.
    @Nullable GroupTable own = new GroupTable(shape, workspace);

    boolean crowded;
    private int[] hashes = {};
    private int[] partHashes = {};
    private int[][] rows = {};
    private int[] counts = {};
    private @Nullable Batch part;
    private @Nullable SeenCodes seen;

    /// Without aggregates, only the first row of each key matters.
    Batch withoutRepeats(Batch batch) {
      if (shape.keyCount != 1
          || !shape.calls.isEmpty()
          || batch.columns[0].dictionary == null
          || !workspace.tuning.allows(Shortcut.SEEN_CODES)) {
        // It would keep the dictionary of an earlier partition.
        seen = null;
        return batch;
      }
      seen = seen != null ? seen : new SeenCodes(shape.input);
      return seen.unseen(batch);
    }

    synchronized boolean addToOwn(Batch batch) {
      if (own == null) {
        return false;
      }
      own.add(batch);
      account(own);
      crowded =
          full
              || (shape.keyCount > 0
                  && workspace.tuning.reaches(
                      Threshold.SHARED_GROUPS, (long) own.size() * feeders.length));
      return true;
    }

    synchronized void moveTo(GroupTable[] targets) {
      GroupTable table = requireNonNull(own);
      Batch keys = new Batch(shape.keyTypes());
      Batch some = new Batch(shape.keyTypes());
      for (int first = 0; first < table.size(); first += Batch.MAX_ROWS) {
        workspace.checkCancelled();
        keys.size = table.readKeys(first, keys);
        distribute(keys, targets.length);
        for (int t = 0; t < targets.length; t++) {
          some.select(keys, rows[t], counts[t]);
          shift(rows[t], counts[t], first);
          targets[t].merge(table, some, rows[t]);
        }
      }
      bytes.addAndGet(-table.reportedBytes());
      table.close();
      own = null;
    }

    private static void shift(int[] numbers, int count, int offset) {
      for (int i = 0; i < count; i++) {
        numbers[i] += offset;
      }
    }

    /// Lists the rows for each of some targets. Tables use the low bits of a hash, so this uses the
    /// high ones.
    private void distribute(Batch batch, int targets) {
      if (rows.length != targets) {
        rows = new int[targets][Batch.MAX_ROWS];
        counts = new int[targets];
        hashes = new int[Batch.MAX_ROWS];
        partHashes = new int[Batch.MAX_ROWS];
      }
      Vectors.hash(batch, shape.keyCount, 0, hashes);
      Arrays.fill(counts, 0);
      listRows(batch.size, targets);
    }

    private void listRows(int size, int targets) {
      for (int row = 0; row < size; row++) {
        int target = (hashes[row] >>> 27) & (targets - 1);
        rows[target][counts[target]++] = row;
      }
    }

    /// Visits the shards that are free first, and waits for one only after a while.
    void scatter(Batch batch, Shard[] all) {
      distribute(batch, all.length);
      for (int attempt = 0, left = batch.size; left > 0; attempt++) {
        for (int s = 0; s < all.length; s++) {
          if (counts[s] == 0) {
            continue;
          }
          if (attempt == LOCK_ATTEMPTS) {
            all[s].lock.lock();
          } else if (all[s].lock.isLocked() || !all[s].lock.tryLock()) {
            Thread.onSpinWait();
            continue;
          }
          try {
            addToShard(batch, s, all[s].table);
          } finally {
            all[s].lock.unlock();
          }
          left -= counts[s];
          counts[s] = 0;
        }
      }
    }

    private void addToShard(Batch batch, int shard, GroupTable table) {
      part = part != null ? part : new Batch(shape.input);
      part.select(batch, rows[shard], counts[shard]);
      if (full) {
        table.addKnown(part, Grouping.this::spill);
        return;
      }
      Vectors.pick(hashes, rows[shard], 0, part.size, partHashes, 0);
      table.addHashed(part, partHashes);
      account(table);
    }
  }

  @Override
  public @Nullable Batch next() {
    workspace.checkCancelled();
    while (!results.isEmpty() || !spilled.isEmpty()) {
      if (results.isEmpty()) {
        aggregateSpilled();
      } else if (returned < results.getFirst().size()) {
        results.getFirst().read(returned, out, _ -> false);
        returned += out.size;
        return out;
      } else {
        results.removeFirst().close();
        returned = 0;
      }
    }
    memory.release();
    return null;
  }

  /// Divides the groups among threads, or returns null if they are few or some are on disk.
  @Nullable Division divide() {
    List<GroupScan.Piece> pieces = new ArrayList<>();
    long groups = 0;
    for (GroupTable table : results) {
      groups += table.size();
    }
    int step =
        spilled.isEmpty()
            ? Math.ceilDiv(workspace.pieceRows(groups), Batch.MAX_ROWS) * Batch.MAX_ROWS
            : 0;
    for (GroupTable table : results) {
      for (int at = 0; step > 0 && at < table.size(); at += step) {
        pieces.add(new GroupScan.Piece(table, at, Math.min(table.size(), at + step)));
      }
    }
    return pieces.size() < 2
        ? null
        : new Division(pieces.size(), lane -> new GroupScan(shape, pieces, lane));
  }

  private void aggregateSpilled() {
    Spilled rest = spilled.pop();
    if (rest.next == Partitions.COUNT) {
      rest.partitions.close();
      return;
    }
    spilled.push(new Spilled(rest.partitions, rest.next + 1, rest.level));
    start(1);
    level = rest.level;
    rest.partitions.read(rest.next).forEach(batch -> add(0, batch));
    finish();
  }

  private void release() {
    for (Feeder feeder : feeders) {
      if (feeder.own != null) {
        feeder.own.close();
      }
    }
    results.forEach(GroupTable::close);
    results.clear();
    feeders = new Feeder[0];
    shards = null;
    memory.release();
    bytes.set(0);
    full = false;
    overflow = null;
    level = 0;
    returned = 0;
  }

  /// Releases memory and files.
  void close() {
    release();
    while (!spilled.isEmpty()) {
      spilled.pop().partitions.close();
    }
  }
}
