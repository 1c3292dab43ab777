package dev.varve.cluster.site;

import static java.util.Objects.requireNonNull;

import dev.varve.cluster.site.Calls.Op;
import dev.varve.cluster.site.Marker.Position;
import dev.varve.cluster.site.Source.Chunk;
import dev.varve.cluster.task.Tasks;
import dev.varve.kv.Change;
import dev.varve.kv.KeyRange;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// Carries out the driver's requests on the leader of one shard.
///
/// Changes from the primary are first staged in the shard's inbox, and reach its data only once the
/// driver has committed a cut that all shards have staged. Each step is one log entry, so another
/// leader can continue after any of them.
///
/// @threads safe
final class Mirror {
  private static final long TURN_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final int CHUNK_BYTES_MAX = 1 << 20;
  private static final String INBOX = Keyspaces.own(Keyspaces.INBOX);

  /// Asks to stage the primary's changes up to a log index.
  ///
  /// @param base the primary's index at which the shard's own data equals the primary's, or 0
  /// @param direct whether to skip the inbox, because there is no other shard to wait for
  record Fetch(long token, State.Peer primary, long upTo, long base, boolean direct) {}

  /// Asks to apply the staged chunks below `limit`.
  record Apply(long token, long limit) {}

  static final Op<Fetch, Marker> FETCH = Op.of("fetch", 60, Fetch.class, Marker.class);
  static final Op<Apply, Marker> APPLY = Op.of("apply", 30, Apply.class, Marker.class);
  static final Op<Apply, Marker> SEAL = Op.of("seal", 10, Apply.class, Marker.class);
  static final Op<Long, Long> FREEZE = Op.of("freeze", 10, Long.class, Long.class);
  static final Op<Long, Long> THAW = Op.of("thaw", 10, Long.class, Long.class);
  static final Op<Long, Boolean> HAS_DATA = Op.of("has-data", 10, Long.class, Boolean.class);

  /// A log entry.
  ///
  /// @param foreign whether the server must drop its cached data and pending writes
  private record Step(Marker next, List<Change> changes, boolean foreign) {}

  private final Stored<Marker> marker = new Stored<>("marker", Marker.class, Marker.INITIAL);

  private final Tasks tasks;

  /// Held while an entry is proposed.
  final Tasks.Mutex lock;

  Mirror(Tasks tasks) {
    this.tasks = tasks;
    lock = tasks.mutex();
  }

  Marker marker(Shard replica) {
    return marker.read(replica.data());
  }

  /// Commits the entry that `decide` derives from the current marker, and returns its index.
  private long write(Shard replica, long token, Function<Marker, Step> decide) {
    return lock.holding(() -> {
      long term = replica.term();
      Marker current = marker(replica);
      if (!replica.leads(term) || token < current.token()) {
        throw new IllegalStateException("a leader changed");
      }
      Step step = decide.apply(current);
      assert step.next.token() >= current.token() : "accepted an earlier turn";
      assert step.next.head() <= step.next.tail() && step.next.tail() >= current.tail()
          : "a chunk of the inbox could be numbered twice";
      List<Change> changes = new ArrayList<>(step.changes);
      changes.add(marker.save(step.next));
      return Calls.await(
          tasks,
          step.foreign ? replica.proposeForeign(term, changes) : replica.propose(term, changes));
    });
  }

  /// Stops this site's writes, and returns a log index after the last of them.
  long freeze(Shard replica, long token) {
    return write(
        replica,
        token,
        old ->
            new Step(
                new Marker(
                    token, true, old.at(), old.head(), old.seal(), old.tail(), old.loading()),
                List.of(),
                !old.frozen()));
  }

  /// Discards what is staged, and makes the data this site's own.
  long thaw(Shard replica, long token) {
    return write(
        replica,
        token,
        old ->
            new Step(
                new Marker(token, false, Position.NONE, old.tail(), 0, old.tail(), false),
                List.of(
                    new Change.DeleteRange(INBOX, KeyRange.all()),
                    new Change.Delete(Keyspaces.own(Stored.KEYSPACE), Keyspaces.LAYOUT)),
                old.frozen()));
  }

  /// Stages chunks for a limited time. It holds no lock while it waits for the primary.
  Marker fetch(Shard replica, Fetch fetch, Calls calls) {
    long began = tasks.nanoTime();
    long source = fetch.primary.id();
    int bytesMax = (int) Math.min(CHUNK_BYTES_MAX, replica.data().memoryBytes() / 64);
    Marker current = marker(replica);
    if (current.frozen() && current.at().source() == 0 && fetch.base > 0) {
      stage(
          replica, fetch, current, new Chunk(Position.of(source, fetch.base), false, new byte[0]));
      current = marker(replica);
    }
    while (tasks.nanoTime() - began < TURN_NANOS
        && (current.at().source() != source
            || current.at().copying()
            || current.at().index() < fetch.upTo)) {
      replica.requireDiskSpace();
      Source.Read read = new Source.Read(source, current.at(), fetch.upTo, bytesMax);
      stage(replica, fetch, current, calls.remote(fetch.primary, Source.READ, replica.id(), read));
      current = marker(replica);
    }
    return current;
  }

  private void stage(Shard replica, Fetch fetch, Marker expected, Chunk chunk) {
    write(
        replica,
        fetch.token,
        old -> {
          if (!old.equals(expected)) {
            throw new IllegalStateException("another request staged the same changes");
          }
          long head = chunk.reset() ? old.tail() : old.head();
          long tail = old.tail();
          boolean direct = fetch.direct && head == tail && !chunk.reset() && !old.at().copying();
          List<Change> changes = new ArrayList<>();
          if (chunk.reset()) {
            changes.add(new Change.DeleteRange(INBOX, KeyRange.all()));
          }
          if (direct) {
            changes.addAll(Wire.expand(chunk.changes()));
          } else if (chunk.reset() || chunk.changes().length > 0) {
            changes.add(new Change.Put(INBOX, number(tail++), chunk.encode()));
          }
          return new Step(
              new Marker(fetch.token, true, chunk.next(), head, old.seal(), tail, old.loading()),
              changes,
              !old.frozen() || (direct && !changes.isEmpty()));
        });
  }

  /// Makes reads of several shards start again until this shard has applied the cut.
  Marker seal(Shard replica, Apply apply) {
    Marker current = marker(replica);
    if (current.head() < apply.limit && current.seal() < apply.limit) {
      write(
          replica,
          apply.token,
          old ->
              new Step(
                  new Marker(
                      apply.token,
                      true,
                      old.at(),
                      old.head(),
                      apply.limit,
                      old.tail(),
                      old.loading()),
                  List.of(),
                  true));
    }
    return marker(replica);
  }

  /// Applies staged chunks for a limited time.
  Marker apply(Shard replica, Apply apply) {
    long began = tasks.nanoTime();
    while (marker(replica).head() < apply.limit && tasks.nanoTime() - began < TURN_NANOS) {
      write(replica, apply.token, old -> applyFirst(replica, apply, old));
    }
    return marker(replica);
  }

  private static Step applyFirst(Shard replica, Apply apply, Marker old) {
    if (old.head() >= apply.limit) {
      throw new IllegalStateException("another request applied the same changes");
    }
    byte[] key = number(old.head());
    Chunk chunk = Chunk.decode(requireNonNull(replica.data().own(Keyspaces.INBOX, key)));
    List<Change> changes = new ArrayList<>();
    for (Shard.Table keyspace : chunk.reset() ? replica.data().shared() : List.<Shard.Table>of()) {
      changes.add(
          Keyspaces.isPlain(keyspace.name())
              ? new Change.DropKeyspace(keyspace.name())
              : new Change.DeleteRange(keyspace.name(), KeyRange.all()));
    }
    changes.addAll(Wire.expand(chunk.changes()));
    changes.add(new Change.Delete(INBOX, key));
    long head = old.head() + 1;
    boolean loading = (old.loading() || chunk.reset()) && head < apply.limit;
    return new Step(
        new Marker(apply.token, true, old.at(), head, old.seal(), old.tail(), loading),
        changes,
        true);
  }

  private static byte[] number(long value) {
    return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
  }
}
