package dev.varve.store.transfer;

import dev.varve.engine.EngineImage;
import dev.varve.format.DataKeyFile;
import dev.varve.format.FileImage;
import dev.varve.format.StoreFileName;
import dev.varve.kv.UsageException;
import dev.varve.log.Log;
import dev.varve.log.LogHistory;
import dev.varve.log.LogImage;
import dev.varve.log.SegmentRange;
import dev.varve.store.commit.CommitPipeline;
import dev.varve.store.commit.ObsoleteFiles;
import dev.varve.store.commit.StoreCore;
import dev.varve.store.state.Catalog;
import dev.varve.store.state.KeyspaceState;
import dev.varve.store.state.StoredOptions;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The files of an open store as of one commit: copied, they are a store that was closed in order
/// behind it.
///
/// @threads one at a time; readers, writers and flushes go on meanwhile
public final class StoreImage {
  /* At one moment between two commits it is noted which files each engine has and up to where the log
   * goes. Whatever an engine's files lack of the moment is in the log, and neither has anything that is
   * later.
   *
   * Flushes of the store wait until the log is copied, for they give it back. Of the engines' files none
   * is deleted until it is copied: each engine sees to that (EngineImage), and CopiedFiles for those that
   * the store deletes. */

  private final StoreCore store;
  private final List<EngineImage> engines = new ArrayList<>();
  private final List<FileImage> files = new ArrayList<>();
  private final List<String> held = new ArrayList<>();
  private final List<FileImage> segments = new ArrayList<>();
  private final List<FileImage> history = new ArrayList<>();
  private LogHistory.@Nullable Hold logHold;

  StoreImage(StoreCore store) {
    this.store = store;
  }

  /// Where the files are copied to.
  public interface Target {
    /// Is told, first, how many bytes there are.
    default void begin(long bytes) {}

    /// Returns whether copying can stall for so long that flushes must not wait for it.
    default boolean isRemote() {
      return false;
    }

    /// Copies a file.
    ///
    /// @throws IOException when a device refuses
    void add(FileImage file) throws IOException;

    /// Behind which commit it wants every segment of the log, or the greatest number for none but
    /// those that the store needs. Asked while nobody commits.
    default long wantsLogFrom() {
      return Long.MAX_VALUE;
    }

    /// Copies a segment that only [#wantsLogFrom] asked for.
    ///
    /// @throws IOException when a device refuses
    default void addHistory(FileImage segment) throws IOException {
      add(segment);
    }
  }

  /// @throws UsageException when the store is one in memory
  static void requireFiles(StoreCore store) {
    if (store.isEphemeral()) {
      throw new UsageException(
          "an in-memory store has no files to copy; export it (Store.exportTo) and import that into"
              + " a store on disk");
    }
  }

  /// Copies all files but the catalog, which makes a store of the others and is answered. Every
  /// commit in it is durable.
  ///
  /// @throws IOException when a device refuses
  public static Catalog copy(StoreCore store, Target target) throws IOException {
    StoreImage image = new StoreImage(store);
    try {
      Catalog catalog = store.flusher().whileStill(known -> image.begin(known, target));
      if (image.logHold != null) {
        try (LogHistory.Hold _ = image.logHold) {
          image.copyHeldLog(target);
        }
      }
      for (FileImage file : image.files) {
        target.add(file);
      }
      return catalog;
    } finally {
      image.release();
    }
  }

  /// Lists the files instead of copying them. The caller holds off flushes while it reads the log
  /// segments; the other files stay until [#release].
  Catalog list(Catalog known, List<FileImage> all) throws IOException {
    Catalog catalog = begin(known, all::add);
    all.addAll(files);
    return catalog;
  }

  void release() {
    engines.forEach(EngineImage::close);
    ObsoleteFiles.release(store, held);
  }

  /** Takes the moment, and copies the log. */
  private Catalog begin(Catalog known, Target target) throws IOException {
    Catalog catalog = take(known, target);
    store.log().syncThrough(catalog.catalogThrough());
    for (EngineImage engine : engines) {
      files.addAll(engine.files());
    }
    List<String> names = files.stream().map(FileImage::name).toList();
    store.copiedFiles().hold(names);
    held.addAll(names);
    if (store.id().cipher().isOn()) {
      Path path = store.directory().resolve(StoreFileName.DATA_KEY);
      byte[] key = DataKeyFile.bytes(store.fileSystem(), path);
      var _ = DataKeyFile.decode(path, key);
      files.add(FileImage.made(StoreFileName.DATA_KEY, key));
    }
    target.begin(length(history) + length(segments) + length(files) + catalog.encode().length);
    if (target.isRemote()) {
      logHold = store.log().history().resume(0).withoutLayers();
    } else {
      copyLog(target);
    }
    return catalog;
  }

  private void copyLog(Target target) throws IOException {
    for (FileImage file : history) {
      target.addHistory(file);
    }
    for (FileImage file : segments) {
      target.add(file);
    }
  }

  /// Copies the log concurrently with flushes, which recycle it if too much is written meanwhile.
  private void copyHeldLog(Target target) throws IOException {
    try {
      copyLog(target);
    } catch (NoSuchFileException e) {
      requireLog();
      throw e;
    }
    requireLog();
  }

  private void requireLog() throws IOException {
    Set<String> kept = new HashSet<>();
    store.pipeline().lockLanes();
    try {
      store
          .log()
          .ranges()
          .forEach(range -> kept.add(StoreFileName.segment(range.lane(), range.number())));
    } finally {
      store.pipeline().unlockAll();
    }
    if (!Stream.concat(history.stream(), segments.stream())
        .allMatch(file -> kept.contains(file.name()))) {
      throw new IOException(
          "more than 'history-held' was written while the log was being uploaded; raise that"
              + " option");
    }
  }

  private static long length(List<FileImage> files) {
    return files.stream().mapToLong(FileImage::length).sum();
  }

  private Catalog take(Catalog known, Target target) {
    CommitPipeline pipeline = store.pipeline();
    Log log = store.log();
    pipeline.lockLanes();
    try {
      pipeline.requireHealthy();
      long sequence = store.moments().visibleThrough();
      long through = sequence;
      List<Catalog.Entry> entries = new ArrayList<>();
      for (KeyspaceState keyspace : store.keyspaceTable().all()) {
        EngineImage engine = keyspace.engine().image(keyspace.engineState());
        engines.add(engine);
        long had = Math.max(keyspace.flushedThrough(), engine.through());
        // Where it has not changed since, its files hold what came after, too.
        long own = keyspace.changedAt() <= had ? sequence : had;
        through = Math.min(through, own);
        entries.add(
            new Catalog.Entry(
                keyspace.files(),
                own,
                engine.state(),
                keyspace.name(),
                keyspace.options().toText()));
      }
      List<Long> firstNeeded = log.firstNeeded(through);
      List<SegmentRange> ranges = log.ranges();
      segments.addAll(LogImage.of(known.store(), ranges, firstNeeded, sequence));
      history.addAll(LogImage.before(ranges, firstNeeded, target.wantsLogFrom()));
      return new Catalog(
          known.store(),
          known.edition() + 1,
          store.clock().wallMillis(),
          sequence,
          sequence,
          store.keyspaceTable().nextId(),
          log.hasBegun() ? log.incarnation() : known.incarnation(),
          new LogHistory.Kept(firstNeeded, firstNeeded),
          StoredOptions.text(store.options()),
          store.consumers().all(),
          store.keyspaceTable().droppedAfter(log.history().keptAfter()),
          entries);
    } finally {
      pipeline.unlockAll();
    }
  }
}
