package dev.varve.engine.lsm;

import dev.varve.base.Bytes;
import dev.varve.engine.lsm.blob.BlobReader;
import dev.varve.engine.lsm.blob.BlobReference;
import dev.varve.engine.lsm.blob.BlobWindow;
import dev.varve.engine.lsm.sstable.SstableLookup;
import dev.varve.engine.lsm.sstable.SstableReader;
import dev.varve.engine.lsm.version.SstableMeta;
import dev.varve.engine.lsm.version.Version;
import dev.varve.engine.lsm.version.Version.BlobFile;
import dev.varve.engine.lsm.version.VersionSet;
import dev.varve.kv.CorruptionException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// A version with its files.
///
/// @threads safe
/// @lifetime until the last holder has called [#release]; whoever makes it is the first
final class FileSet {
  private final VersionSet.@Nullable Pin pin;
  private final Version version;
  private final Map<Long, SharedFile<SstableReader>> readers;
  private final Map<Long, SharedFile<BlobReader>> blobs;

  /** In the order in which a key is looked for: level 0, newest first, then the deeper levels. */
  private final SstableRun[] runs;

  /// Open files, by their numbers.
  record Opened(
      Map<Long, SharedFile<SstableReader>> sstables, Map<Long, SharedFile<BlobReader>> blobs) {
    static final Opened NONE = new Opened(Map.of(), Map.of());

    /// Gives back a reference to each.
    ///
    /// @throws IOException when the operating system refuses to close a file
    void release() throws IOException {
      IOException failure = null;
      List<SharedFile<?>> all = new ArrayList<>(sstables.values());
      all.addAll(blobs.values());
      for (SharedFile<?> file : all) {
        try {
          file.release();
        } catch (IOException e) {
          failure = e;
        }
      }
      if (failure != null) {
        throw failure;
      }
    }
  }

  private final int levelZeroRuns;
  private final AtomicInteger holders = new AtomicInteger(1);

  private FileSet(VersionSet.@Nullable Pin pin, Version version, Opened all) {
    this.pin = pin;
    this.version = version;
    this.readers = all.sstables;
    this.blobs = all.blobs;
    this.levelZeroRuns =
        (int) version.level(0).stream().mapToLong(SstableMeta::largestSequence).distinct().count();
    List<SstableRun> found = new ArrayList<>();
    levelZero(version).forEach(group -> found.add(run(group)));
    for (int level = 1; level < Version.LEVELS; level++) {
      if (!version.level(level).isEmpty()) {
        found.add(run(version.level(level)));
      }
    }
    this.runs = found.toArray(new SstableRun[0]);
  }

  private SstableRun run(List<SstableMeta> metas) {
    return new SstableRun(metas, metas.stream().map(meta -> file(readers, meta.number())).toList());
  }

  /// Returns level 0 as runs, newest first. The files that one commit has adopted form one.
  private static List<List<SstableMeta>> levelZero(Version version) {
    Map<Long, List<SstableMeta>> groups = new LinkedHashMap<>();
    for (SstableMeta meta : version.level(0)) {
      groups
          .computeIfAbsent(
              meta.ingestedAt() != 0 ? meta.ingestedAt() : -meta.number(), _ -> new ArrayList<>())
          .add(meta);
    }
    groups.values().forEach(group -> group.sort((a, b) -> Bytes.compare(a.from(), b.from())));
    return List.copyOf(groups.values());
  }

  private static <R> SharedFile<R> file(Map<Long, SharedFile<R>> files, long number) {
    SharedFile<R> file = files.get(number);
    if (file == null) {
      throw new IllegalStateException("file " + number + " is not in the set");
    }
    return file;
  }

  /// No files.
  static FileSet empty() {
    return new FileSet(null, Version.EMPTY, Opened.NONE);
  }

  /// The pinned version, and beside it those files of `before` that `beside` names. Takes over
  /// `pin` and `opened`, and shares the rest with `before`.
  static FileSet of(VersionSet.Pin pin, FileSet before, Opened opened, Set<Long> beside) {
    Map<Long, SharedFile<SstableReader>> readers = new HashMap<>();
    for (SstableMeta sstable : pin.version().all()) {
      SharedFile<SstableReader> reader = opened.sstables.get(sstable.number());
      if (reader == null) {
        reader = file(before.readers, sstable.number()).share();
      }
      readers.put(sstable.number(), reader);
    }
    for (long number : beside) {
      if (!readers.containsKey(number)) {
        readers.put(number, file(before.readers, number).share());
      }
    }
    Map<Long, SharedFile<BlobReader>> blobs = new HashMap<>();
    for (BlobFile blob : pin.version().blobs()) {
      SharedFile<BlobReader> reader = opened.blobs.get(blob.number());
      blobs.put(blob.number(), reader == null ? file(before.blobs, blob.number()).share() : reader);
    }
    return new FileSet(pin, pin.version(), new Opened(readers, blobs));
  }

  /// The same version, with files open beside it. Takes over `more`.
  static FileSet withMore(FileSet before, Map<Long, SstableReader> more) {
    Map<Long, SharedFile<SstableReader>> readers = new HashMap<>();
    more.forEach((number, reader) -> readers.put(number, SharedFile.of(reader)));
    before.readers.forEach((number, reader) -> readers.put(number, reader.share()));
    Map<Long, SharedFile<BlobReader>> blobs = new HashMap<>();
    for (long number : before.blobs.keySet()) {
      blobs.put(number, file(before.blobs, number).share());
    }
    VersionSet.Pin held = before.pin;
    return new FileSet(
        held == null ? null : held.hold(), before.version, new Opened(readers, blobs));
  }

  Version version() {
    return version;
  }

  /// Whether the file of this number is open here.
  boolean has(long number) {
    return readers.containsKey(number) || blobs.containsKey(number);
  }

  /// An open sstable with a reference for the caller, or null.
  @Nullable SstableReader acquire(long number) throws IOException {
    SstableReader reader = readers.containsKey(number) ? file(readers, number).get() : null;
    return reader != null && reader.acquire() ? reader : null;
  }

  /// An open blob file with a reference for the caller, or null.
  @Nullable BlobReader acquireBlob(long number) throws IOException {
    BlobReader reader = blobs.containsKey(number) ? file(blobs, number).get() : null;
    return reader != null && reader.acquire() ? reader : null;
  }

  /// What an entry of an sstable refers to whose value is the `length` bytes from `offset`.
  ///
  /// @throws CorruptionException when they are no reference
  BlobReference reference(byte[] array, int offset, int length) {
    BlobReference reference = BlobReference.decode(array, offset, length);
    if (reference == null) {
      throw corrupt("a reference into a blob file", length + " invalid bytes");
    }
    return reference;
  }

  /// Reads the value that an entry of an sstable refers to.
  ///
  /// @throws CorruptionException when it is damaged, or there is no such file
  /// @throws IOException when the device refuses
  byte[] blob(BlobReference reference, @Nullable BlobWindow window) throws IOException {
    SharedFile<BlobReader> reader = blobs.get(reference.file());
    if (reader == null) {
      throw corrupt("blob file " + reference.file(), "an entry that refers to it, but no file");
    }
    return reader.get().get(reference, window);
  }

  /** There is an open sstable where there is an entry. */
  private CorruptionException corrupt(String expected, String found) {
    Path sstable =
        readers.values().stream()
            .map(SharedFile::ifOpen)
            .filter(Objects::nonNull)
            .findAny()
            .orElseThrow()
            .path();
    Path directory = sstable.getParent();
    return new CorruptionException(directory == null ? sstable : directory, 0, expected, found);
  }

  /// All sstables: each of level 0, newest first, then the levels below.
  SstableRun[] runs() {
    return runs;
  }

  /// How many files of level 0 a read may have to look at: those that came together do not overlap.
  int levelZeroRuns() {
    return levelZeroRuns;
  }

  /// What indexes and filters take in memory.
  long memoryBytes() {
    long sum = 0;
    for (SharedFile<SstableReader> file : readers.values()) {
      SstableReader reader = file.ifOpen();
      sum += reader == null ? 0 : reader.memoryBytes();
    }
    return sum;
  }

  /// Adds a holder. Whoever calls knows that there is one.
  void hold() {
    int before = holders.getAndIncrement();
    if (before <= 0) {
      throw new IllegalStateException("nobody holds the files any more");
    }
  }

  /// Has one holder go; with the last one the files are closed, and those deleted that no other
  /// version has.
  ///
  /// @throws IOException when the operating system refuses to close a file
  void release() throws IOException {
    if (holders.decrementAndGet() > 0) {
      return;
    }
    try (VersionSet.Pin _ = pin) {
      new Opened(readers, blobs).release();
    }
  }

  /// Finds the newest entry of a key up to `sequence` that no range tombstone hides; answers
  /// whether there is one, which is then in `lookup` and may be a tombstone.
  ///
  /// @throws CorruptionException when what has to be read is damaged
  /// @throws IOException when the device refuses
  boolean find(byte[] key, long sequence, SstableLookup lookup) throws IOException {
    for (SstableRun run : runs) {
      int file = run.fileOf(key);
      if (file < 0 || run.smallestSequence(file) > sequence) {
        continue;
      }
      SstableReader reader = run.reader(file);
      long hidden = reader.rangeTombstones().covering(key, 0, key.length, sequence);
      if (reader.get(key, sequence, lookup, run == runs[runs.length - 1])) {
        return lookup.sequence() >= hidden;
      }
      if (hidden > 0) {
        return false;
      }
    }
    return false;
  }

  /// The sstable that has this very revision of a key, and has in it what `wanted` says of the
  /// look-up; null when there is none.
  ///
  /// @throws CorruptionException when what has to be read is damaged
  /// @throws IOException when the device refuses
  @Nullable SstableReader find(
      byte[] key, long sequence, SstableLookup lookup, BooleanSupplier wanted) throws IOException {
    for (SstableRun run : runs) {
      int file = run.fileOf(key);
      if (file >= 0
          && run.reader(file).get(key, sequence, lookup)
          && lookup.sequence() == sequence
          && wanted.getAsBoolean()) {
        return run.reader(file);
      }
    }
    return null;
  }
}
