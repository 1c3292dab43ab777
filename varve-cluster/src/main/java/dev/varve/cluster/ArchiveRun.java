package dev.varve.cluster;

import static java.util.Objects.requireNonNull;

import dev.varve.cluster.backup.FileNames;
import dev.varve.cluster.backup.Manifest;
import dev.varve.cluster.backup.Point;
import dev.varve.cluster.backup.ShardLog;
import dev.varve.cluster.group.Replica;
import dev.varve.cluster.storage.Member;
import dev.varve.kv.Change;
import dev.varve.kv.KeyProvider;
import dev.varve.kv.UsageException;
import dev.varve.server.cluster.LayoutStatus;
import dev.varve.server.redis.transaction.WholeShards;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// The archive of one backup, as the leader of shard 0 directs it. Each shard's leader appends to a
/// log in its own directory, and this node then records the [Point].
///
/// @threads one calls [#advance]
final class ArchiveRun {
  record Append(String series, Manifest.Log log, ShardLog.Span span) {}

  /// The result of an [Append].
  ///
  /// @param gap why the log cannot continue, or empty
  /// @param quietUntil a time before which no entry changed data
  record Appended(long bytes, String gap, long quietUntil) {}

  private static final Jobs.Kind<Append, Appended> APPEND =
      new Jobs.Kind<>("append-log", Append.class, Appended.class);

  /// The file that a node is appending to, and the index of its last entry.
  private record Tail(int node, Manifest.Log log, long last) {}

  private final Jobs jobs;
  private final Peers peers;
  private final Volumes volumes;
  private final BackupRun.Start backup;
  private final String points;

  /// A tail is ahead of the last point while another shard cannot be archived.
  private final Map<Integer, Tail> tails = new ConcurrentHashMap<>();

  private final Map<Integer, String> recordedFiles = new HashMap<>();
  private Map<Integer, Long> indexes;
  private List<LayoutStatus.Range> slots = List.of();
  private long made;
  private long pointsBytes;

  /// A time before which the tails have changed no data since the last point.
  private final AtomicLong quietUntil = new AtomicLong(Long.MAX_VALUE);

  ArchiveRun(Jobs jobs, Peers peers, Volumes volumes, BackupRun.Start backup) {
    this.jobs = jobs;
    this.peers = peers;
    this.volumes = volumes;
    this.backup = backup;
    points = FileNames.points(backup.number());
    indexes = backup.indexes();
    made = backup.made();
  }

  /// Lets any node's run archive the logs of this node's replicas.
  static void serve(Jobs jobs, Replicas replicas, Volumes volumes, @Nullable KeyProvider keys) {
    jobs.serve(
        APPEND,
        (append, cancellation) -> {
          Replica replica = replicas.get(append.span.shard());
          // Only applied entries are known to be committed.
          if (replica == null || replica.data().applied() < append.span.last()) {
            throw new UsageException("the replica of shard " + append.span.shard() + " is behind");
          }
          // The archive of a backup in progress may still need this span.
          replica.keepLogAfter(append.span.after());
          AtomicLong firstChange = new AtomicLong(Long.MAX_VALUE);
          try {
            long bytes =
                ShardLog.append(
                    volumes.local(append.series),
                    append.log,
                    append.span,
                    index -> {
                      cancellation.run();
                      List<Change> entry = replica.entry(index);
                      if (entry != null && entry.stream().anyMatch(ShardLog::isArchived)) {
                        firstChange.accumulateAndGet(
                            replica.notAcknowledgedBefore(index), Math::min);
                      }
                      return entry;
                    },
                    keys);
            return new Appended(bytes, "", firstChange.get());
          } catch (ShardLog.GapException e) {
            return new Appended(0, String.valueOf(e.getMessage()), 0L);
          }
        });
  }

  /// Archives the logs up to a cut. After any other failure than a gap, a later call can succeed.
  ///
  /// @param time a time at which all entries of the cut were committed
  /// @throws ShardLog.GapException if the archive has ended
  void advance(WholeShards.Cut cut, long time, Runnable cancellation) {
    if (!cut.indexes().keySet().equals(indexes.keySet())) {
      throw new ShardLog.GapException("a shard was added or removed");
    }
    List<ShardLog.Span> spans = new ArrayList<>();
    cut.indexes()
        .forEach((shard, last) ->
            spans.add(new ShardLog.Span(shard, requireNonNull(indexes.get(shard)), last)));
    spans.removeIf(span -> span.last() == span.after());

    appendAll(spans, cancellation);
    cancellation.run();
    List<LayoutStatus.Range> owners = BackupRun.ranges(cut.slots());
    Point point =
        new Point(
            Point.FORMAT,
            backup.made(),
            Math.max(time, made + 1),
            owners.equals(slots) ? List.of() : owners,
            spans.stream().map(span -> end(span.shard())).toList(),
            Math.min(quietUntil.get(), time));
    pointsBytes = point.appendTo(volumes.local(backup.series()), points, pointsBytes);
    tails.forEach((shard, tail) -> recordedFiles.put(shard, tail.log.file()));
    indexes = cut.indexes();
    slots = owners;
    made = point.made();
    quietUntil.set(Long.MAX_VALUE);
  }

  /// One shard's failure does not cancel the others, which would then need new files.
  private void appendAll(List<ShardLog.Span> spans, Runnable cancellation) {
    List<Optional<RuntimeException>> failures =
        jobs.forAll(
            spans,
            cancellation,
            (span, stop) -> {
              try {
                append(span, stop);
                return Optional.empty();
              } catch (RuntimeException e) {
                return Optional.of(e);
              }
            });
    for (Optional<RuntimeException> failure : failures) {
      if (failure.isPresent()) {
        throw failure.get();
      }
    }
  }

  /// @param span the entries since the last point
  private void append(ShardLog.Span span, Runnable cancellation) {
    int shard = span.shard();
    Member node = BackupRun.leader(peers, shard);
    // After a failure, an abandoned job may still be writing, so its file is not used again.
    Tail tail = tails.remove(shard);
    if (tail == null || tail.node != node.id()) {
      tail =
          new Tail(
              node.id(), new Manifest.Log(FileNames.log(shard, backup.number()), 0), span.after());
    }
    if (tail.last < span.last()) {
      Append rest =
          new Append(backup.series(), tail.log, new ShardLog.Span(shard, tail.last, span.last()));
      Appended result = jobs.call(node, APPEND, rest, cancellation);
      if (!result.gap.isEmpty()) {
        throw new ShardLog.GapException(result.gap);
      }
      quietUntil.accumulateAndGet(result.quietUntil, Math::min);
      tail = new Tail(tail.node, new Manifest.Log(tail.log.file(), result.bytes), span.last());
    }
    tails.put(shard, tail);
  }

  private Point.End end(int shard) {
    Tail tail = requireNonNull(tails.get(shard));
    String file = tail.log.file();
    return new Point.End(
        shard, tail.last, file.equals(recordedFiles.get(shard)) ? "" : file, tail.log.bytes());
  }
}
