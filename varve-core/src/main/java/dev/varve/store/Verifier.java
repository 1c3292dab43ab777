package dev.varve.store;

import dev.varve.cache.MemoryBudget;
import dev.varve.engine.Engine;
import dev.varve.engine.EngineCursor;
import dev.varve.format.DataKeyFile;
import dev.varve.format.Envelope;
import dev.varve.format.FileKind;
import dev.varve.format.FilesNumber;
import dev.varve.format.HistoryFile;
import dev.varve.format.StoreFileName;
import dev.varve.kv.ByteSlice;
import dev.varve.kv.CorruptionException;
import dev.varve.kv.KeyRange;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.MutationReader;
import dev.varve.kv.Progress;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.StoreClosedException;
import dev.varve.kv.StoreIoException;
import dev.varve.kv.VarveException;
import dev.varve.kv.VerifyReport;
import dev.varve.log.LogCursor;
import dev.varve.log.LogWalk;
import dev.varve.log.RecordKind;
import dev.varve.log.SegmentRange;
import dev.varve.store.commit.StoreCore;
import dev.varve.store.state.Catalog;
import dev.varve.store.state.KeyspaceState;
import dev.varve.store.state.Moments;
import dev.varve.store.state.Strays;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;

/// Checks an open store: every file; in a deep check also that the files give what readers see, and
/// that the structures in memory are whole.
///
/// @threads one at a time; flushes wait meanwhile, commits do not, but for a moment in a deep check
final class Verifier {
  private static final int COMPARE_ATTEMPTS = 10;

  private final StoreCore store;
  private final ProgressListener listener;
  private final List<String> problems = new ArrayList<>();
  private final List<String> notices = new ArrayList<>();
  private final long begun;

  /// Makes the store's caches shrink by the size of the copies. Writers can reclaim it.
  private final CacheReservation copiesMemory;

  private int files;
  private long bytes;
  private long entries;

  Verifier(StoreCore store, ProgressListener listener) {
    this.store = store;
    this.listener = listener;
    this.begun = store.clock().nanos();
    copiesMemory =
        new CacheReservation(store.budget(), this::uncharge, store.pipeline()::requireOpen);
  }

  private void charge(MemoryBudget copies) {
    long missing = copies.used() - copiesMemory.bytes();
    if (missing > 0) {
      boolean _ = copiesMemory.tryReserve(missing);
    }
  }

  private synchronized void uncharge(long amount) {
    copiesMemory.release(Math.min(amount, copiesMemory.bytes()));
  }

  VerifyReport run(boolean deep) {
    try {
      return store.flusher().whileStill(catalog -> run(catalog, deep));
    } catch (IOException e) {
      throw new StoreIoException("the store in " + store.directory() + " cannot be read", e);
    }
  }

  /** What readers see at one moment, and the log that led there. */
  private record Moment(
      Moments.Pin pin, List<KeyspaceState> keyspaces, List<SegmentRange> ranges) {}

  private VerifyReport run(Catalog catalog, boolean deep) throws IOException {
    Moment moment;
    store.pipeline().lockLanes();
    try {
      moment =
          new Moment(
              store.moments().pinForJob(), store.keyspaceTable().all(), store.log().ranges());
      if (deep) {
        validate(moment.keyspaces);
      }
    } finally {
      store.pipeline().unlockAll();
    }
    List<Engine.Hold> holds = moment.keyspaces.stream().map(each -> each.engine().hold()).toList();
    try (Moments.Pin pin = moment.pin) {
      verifyCatalog();
      verifyDataKey();
      verifyHistory();
      lookForStrays(catalog, moment);
      verifyEngines(catalog, moment);
      verifyLog(moment);
      if (deep && problems.isEmpty() && !store.isEphemeral()) {
        compare(catalog, moment, pin.sequence());
      }
    } finally {
      holds.forEach(Engine.Hold::close);
    }
    return new VerifyReport(files, bytes, entries, problems, notices, elapsed());
  }

  private Duration elapsed() {
    return Duration.ofNanos(store.clock().nanos() - begun);
  }

  private void report(String task, String unit, long done, long total) {
    if (!listener.onProgress(new Progress(task, unit, done, total, elapsed()))) {
      throw new CancellationException("the check of " + store.directory() + " was stopped");
    }
  }

  private void validate(List<KeyspaceState> keyspaces) {
    for (KeyspaceState keyspace : keyspaces) {
      for (String problem : keyspace.engine().validate()) {
        problems.add("keyspace '" + keyspace.name() + "' in memory: " + problem);
      }
    }
  }

  private void verifyDataKey() throws IOException {
    if (!store.id().cipher().isOn()) {
      return;
    }
    Path path = store.directory().resolve(StoreFileName.DATA_KEY);
    files++;
    try {
      byte[] found = DataKeyFile.bytes(store.fileSystem(), path);
      bytes += found.length;
      Envelope _ =
          DataKeyFile.decode(path, found)
              .envelope()
              .require(path, FileKind.DATA_KEY, store.id(), 0, 0);
    } catch (VarveException e) {
      problems.add(e.getMessage() + "; rotating the key rewrites the file while the store is open");
    }
  }

  private void verifyHistory() throws IOException {
    try {
      if (!store.isEphemeral() && HistoryFile.read(store.fileSystem(), store.directory()) == null) {
        problems.add(
            store.directory().resolve(HistoryFile.NAME)
                + " is corrupt; the first write after an opening replaces it with a new history");
      }
    } catch (java.nio.file.NoSuchFileException _) {
      // A store has the file only from its second run on.
    }
  }

  private void verifyCatalog() throws IOException {
    if (!store.isEphemeral()) {
      int _ = store.catalogFile().whileStill(this::verifyCatalog);
    }
  }

  private int verifyCatalog(Catalog catalog) throws IOException {
    Path path = store.directory().resolve(StoreFileName.CATALOG);
    files++;
    try {
      Catalog found = Catalog.read(store.fileSystem(), path, store.id().cipher());
      bytes += found.encode().length;
      if (!found.isSameAs(catalog)) {
        problems.add(path + " is not the catalog that this store wrote last");
      }
    } catch (VarveException | java.nio.file.NoSuchFileException e) {
      problems.add(path + ": " + e.getMessage());
    }
    return files;
  }

  /**
   * Tells of files beside the store's. Files that an engine is writing, or will delete, are not
   * told from orphans by looking at the directory: orphans are those that were found at open.
   */
  private void lookForStrays(Catalog catalog, Moment moment) throws IOException {
    if (store.isEphemeral()) {
      return;
    }
    Set<Integer> known = new HashSet<>();
    moment.keyspaces.forEach(keyspace -> known.add(keyspace.id()));
    // A keyspace that was made since, or dropped before a flush, is a keyspace still.
    catalog.keyspaces().forEach(entry -> known.add(entry.id()));
    List<String> names = store.fileSystem().list(store.directory());
    int nextId = store.keyspaceTable().nextId();
    Strays now =
        Strays.among(
            names,
            Set.copyOf(names),
            files -> {
              int id = FilesNumber.keyspace(files);
              return known.contains(id) || (id >= catalog.nextKeyspace() && id < nextId);
            });
    List<String> orphans = new ArrayList<>(store.strays().orphans());
    orphans.retainAll(names);
    notices.addAll(new Strays(now.foreign(), List.of(), now.ofNobody(), orphans).notices());
  }

  private void verifyEngines(Catalog catalog, Moment moment) throws IOException {
    Map<Integer, byte[]> states = new HashMap<>();
    if (!store.isEphemeral()) {
      catalog.keyspaces().forEach(entry -> states.put(entry.id(), entry.engineState()));
    }
    for (KeyspaceState keyspace : moment.keyspaces) {
      // One that the catalog does not know yet may have files that the log names.
      byte[] state = states.getOrDefault(keyspace.id(), new byte[0]);
      files += keyspace.engine().files(state).size();
      long before = bytes;
      bytes =
          before + keyspace.engine().verify(state, what -> problem(keyspace, what), this::verified);
      report("verify files", "bytes", bytes, -1);
    }
  }

  private void verified(long fileBytes) {
    bytes += fileBytes;
    report("verify files", "bytes", bytes, -1);
  }

  private void verifyLog(Moment moment) throws IOException {
    for (SegmentRange range : moment.ranges) {
      files++;
      bytes += LogWalk.verify(store.logEnvironment(), range, problems::add);
      report("verify log", "bytes", bytes, -1);
    }
  }

  /**
   * Builds the state anew from the files and compares it with what readers see. What the log names
   * may be replaced by a compaction meanwhile, once the manifest has it: then it is built again.
   */
  private void compare(Catalog catalog, Moment moment, long sequence) throws IOException {
    for (int attempt = 1; ; attempt++) {
      List<Long> before = flushedThrough(moment);
      try {
        compareOnce(catalog, moment, sequence);
        return;
      } catch (CorruptionException e) {
        if (attempt == COMPARE_ATTEMPTS || before.equals(flushedThrough(moment))) {
          problems.add(String.valueOf(e.getMessage()));
          return;
        }
      }
    }
  }

  private static List<Long> flushedThrough(Moment moment) {
    return moment.keyspaces.stream().map(each -> each.engine().flushedThrough()).toList();
  }

  private void compareOnce(Catalog catalog, Moment moment, long sequence) throws IOException {
    Map<Integer, Engine> copies = new HashMap<>();
    Map<Integer, Long> held = new HashMap<>();
    // Bounds the copies' caches. It is separate, so that the copies cannot crowd out writers.
    MemoryBudget budget = new MemoryBudget(store.budget().bytesMax() / 4);
    try {
      for (Catalog.Entry entry : catalog.keyspaces()) {
        Engine copy =
            newCopy(entry.files(), entry.name(), KeyspaceOptions.parse(entry.options()), budget);
        copies.put(entry.id(), copy);
        copy.load(entry.engineState(), listener);
        charge(budget);
        held.put(entry.id(), Math.max(entry.flushedThrough(), copy.flushedThrough()));
      }
      Copies all = new Copies(copies, held, catalog.catalogThrough(), budget);
      MutationReader reader = new MutationReader();
      try (LogCursor log =
          new LogCursor(store.logEnvironment(), moment.ranges, catalog.flushedThrough())) {
        while (log.next(
            sequence,
            (kind, number, array, offset, length) -> {
              if (kind == RecordKind.COMMIT) {
                replay(all, number, reader.reset(array, offset, offset + length));
                charge(budget);
              }
            })) {
          // Replaying is all.
        }
      }
      for (KeyspaceState keyspace : moment.keyspaces) {
        @Nullable Engine copy = copies.get(keyspace.id());
        if (copy == null) {
          problems.add("the files do not contain keyspace '" + keyspace.name() + "'");
        } else {
          compare(keyspace, copy, sequence, budget);
        }
      }
    } finally {
      uncharge(Long.MAX_VALUE);
      copies.values().forEach(Engine::close);
    }
  }

  /** An in-memory engine cannot shrink, so its copy would only leave no cache to the others. */
  private Engine newCopy(int files, String name, KeyspaceOptions options, MemoryBudget caches) {
    return store.makeEngine(
        files,
        name,
        options,
        options.engine().isResident() ? new MemoryBudget(Long.MAX_VALUE) : caches);
  }

  /** Engines made of the files, and up to which commit each had its own. */
  private record Copies(
      Map<Integer, Engine> engines,
      Map<Integer, Long> held,
      long catalogThrough,
      MemoryBudget budget) {}

  private void replay(Copies copies, long number, MutationReader mutations) {
    Set<Engine> touched = new LinkedHashSet<>();
    while (mutations.next()) {
      int id = mutations.keyspace();
      switch (mutations.kind()) {
        case CREATE_KEYSPACE, DROP_KEYSPACE -> {
          if (number > copies.catalogThrough) {
            change(copies, mutations);
          }
        }
        case PUT, DELETE, DELETE_RANGE, INGEST -> {
          @Nullable Engine copy = copies.engines.get(id);
          if (copy != null && number > copies.held.getOrDefault(id, 0L)) {
            copy.apply(number, mutations);
            boolean _ = touched.add(copy);
          }
        }
      }
    }
    // Not sooner: within a commit the last mutation of a key counts.
    touched.forEach(copy -> copy.finish(number));
    if (mutations.problem() != null) {
      problems.add("commit " + number + " in the log: " + mutations.problem());
    }
  }

  /** Of a keyspace that is dropped meanwhile readers see no more than they happen to. */
  private void problem(KeyspaceState keyspace, String what) {
    if (!keyspace.isDropped()) {
      problems.add(what);
    }
  }

  /** Makes or ends a keyspace of the copies. */
  private void change(Copies copies, MutationReader mutation) {
    int id = mutation.keyspace();
    if (mutation.kind() == MutationReader.Kind.CREATE_KEYSPACE) {
      KeyspaceOptions options = KeyspaceOptions.parse(mutation.optionsText());
      copies.engines.put(id, newCopy(id, mutation.name(), options, copies.budget));
      return;
    }
    @Nullable Engine dropped = copies.engines.remove(id);
    if (dropped != null) {
      dropped.close();
    }
  }

  /// Scans both in step. A lookup of each key would move every block through the copy's cache.
  private void compare(KeyspaceState keyspace, Engine copy, long sequence, MemoryBudget budget) {
    long count = 0;
    long surplus = 0;
    boolean ordered = copy.kind().isOrdered();
    ByteSlice seen = new ByteSlice();
    ByteSlice stored = new ByteSlice();
    try (EngineCursor cursor = keyspace.engine().cursor(KeyRange.all(), sequence);
        EngineCursor twin = copy.cursor(KeyRange.all(), sequence)) {
      boolean more = twin.seekToFirst();
      for (boolean valid = cursor.seekToFirst(); valid; valid = cursor.next(), more = twin.next()) {
        boolean same =
            more
                && (ordered
                    ? equal(cursor.borrowKey(seen), twin.borrowKey(stored))
                        && equal(cursor.borrowValue(seen), twin.borrowValue(stored))
                    : Arrays.equals(cursor.value(), copy.get(cursor.key(), sequence)));
        if (!same) {
          problem(
              keyspace,
              "keyspace '" + keyspace.name() + "': an entry differs from what the files hold");
          return;
        }
        count++;
        charge(budget);
        if (count % 4096 == 0) {
          report("compare " + keyspace.name(), "entries", count, copy.count());
        }
      }
      for (; more; more = twin.next()) {
        surplus++;
      }
    } catch (StoreClosedException e) {
      if (!keyspace.isDropped()) {
        throw e;
      }
    }
    entries += count;
    if (surplus > 0) {
      problem(
          keyspace,
          "keyspace '"
              + keyspace.name()
              + "': readers see "
              + count
              + " entries, the files hold "
              + (count + surplus));
    }
  }

  private static boolean equal(ByteSlice one, ByteSlice other) {
    return one.compareTo(other.array(), other.offset(), other.length()) == 0;
  }
}
