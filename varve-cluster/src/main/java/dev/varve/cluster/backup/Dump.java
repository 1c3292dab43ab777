package dev.varve.cluster.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import dev.varve.fs.UploadLostException;
import dev.varve.kv.CorruptionException;
import dev.varve.kv.Cursor;
import dev.varve.kv.EncryptionKey;
import dev.varve.kv.EngineKind;
import dev.varve.kv.KeyProvider;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceView;
import dev.varve.kv.Snapshot;
import dev.varve.kv.StoreIoException;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Writes the difference between a snapshot of a shard and its previous backup as a run.
///
/// It compares entries, not files, so the result is the same on every replica and compaction does
/// not enlarge it.
///
/// @threads one at a time
public final class Dump {
  private static final System.Logger LOG = System.getLogger(Dump.class.getName());

  /// A longer chain is replaced by its first run and one with all changes since.
  private static final int RUNS_MAX = 16;

  private final Directory directory;
  private final List<Keyspace> keyspaces;
  private final Snapshot snapshot;
  private final @Nullable KeyProvider keys;
  private final Runnable cancellation;
  private boolean changed;

  /// @param keyspaces sorted by name
  /// @param cancellation runs often, and throws to stop the work
  public Dump(
      Directory directory,
      List<Keyspace> keyspaces,
      Snapshot snapshot,
      @Nullable KeyProvider keys,
      Runnable cancellation) {
    this.directory = directory;
    this.keyspaces = keyspaces;
    this.snapshot = snapshot;
    this.keys = keys;
    this.cancellation = cancellation;
  }

  /// Returns the shard's runs in the backup `number`. They are durable and have been read back.
  ///
  /// @param previous its runs in the previous backup; none for a full backup
  public List<Manifest.Run> write(int shard, long number, List<Manifest.Run> previous) {
    EncryptionKey key = keys == null ? null : keys.currentKey();
    String name = FileNames.run(shard, number);
    List<Manifest.Run> base = usable(previous, key == null ? "" : key.id());
    try {
      return extend(base, name, key);
    } catch (CorruptionException e) {
      if (base.stream().noneMatch(run -> Path.of(run.file()).equals(e.file()))) {
        throw e;
      }
      LOG.log(
          System.Logger.Level.WARNING,
          "Copying all of shard " + shard + ", since " + e.file() + " is corrupt");
      return extend(List.of(), name, key);
    }
  }

  /// Starts again after a change of key, so that the old key is not needed forever, and once the
  /// changes outweigh the full run.
  private List<Manifest.Run> usable(List<Manifest.Run> runs, String keyId) {
    if (runs.isEmpty()
        || !runs.stream()
            .allMatch(run -> run.key().equals(keyId) && directory.isReadable(run.file()))
        || runs.stream().mapToLong(Manifest.Run::bytes).sum() > 2 * runs.getFirst().bytes()) {
      return List.of();
    }
    return runs.size() < RUNS_MAX ? runs : runs.subList(0, 1);
  }

  private List<Manifest.Run> extend(
      List<Manifest.Run> base, String name, @Nullable EncryptionKey key) {
    for (int attempt = 1; ; attempt++) {
      try {
        return writeRun(base, name, key);
      } catch (StoreIoException e) {
        if (!(e.getCause() instanceof UploadLostException)
            || attempt == UploadLostException.ATTEMPTS_MAX) {
          throw e;
        }
      }
    }
  }

  private List<Manifest.Run> writeRun(
      List<Manifest.Run> base, String name, @Nullable EncryptionKey key) {
    changed = base.isEmpty();
    MessageDigest digest = Manifest.sha256();
    long bytes;
    try (Chain old = new Chain(base, directory::open, keys)) {
      bytes =
          directory.create(
              name,
              file -> {
                try (Blocks.Output blocks =
                    new Blocks.Output(new DigestOutputStream(file, digest), key)) {
                  writeAll(old, new DataOutputStream(blocks));
                }
              });
    }
    if (!changed) {
      directory.discard(name);
      return base;
    }
    Manifest.Run run =
        new Manifest.Run(
            name, bytes, HexFormat.of().formatHex(digest.digest()), key == null ? "" : key.id());
    String problem = directory.check(run);
    if (!problem.isEmpty()) {
      throw new StoreIoException("cannot read the backup back", new IOException(problem));
    }
    return Stream.concat(base.stream(), Stream.of(run)).toList();
  }

  private void writeAll(Chain old, DataOutputStream out) throws IOException {
    List<RunReader.Section> sections = new ArrayList<>();
    for (Keyspace keyspace : keyspaces) {
      RunReader.Section section =
          new RunReader.Section(keyspace.name(), keyspace.options().toText());
      sections.add(section);
      out.write(RunReader.KEYSPACE);
      field(out, section.name().getBytes(UTF_8));
      field(out, section.options().getBytes(UTF_8));
      old.open(section.name());
      writeEntries(keyspace, old, out);
      deleteBelow(null, old, out);
    }
    changed |= !old.finish().equals(sections);
    out.write(RunReader.END);
    out.flush();
  }

  private void writeEntries(Keyspace keyspace, Chain old, DataOutputStream out) throws IOException {
    KeyspaceView view = keyspace.at(snapshot);
    EngineKind engine = keyspace.options().engine();
    // These two engines have no order, but their keys fit in memory.
    boolean ordered = engine != EngineKind.HASH && engine != EngineKind.ARRAY;
    List<byte[]> unordered = new ArrayList<>();
    try (Cursor cursor = view.cursor()) {
      for (boolean valid = cursor.seekToFirst(); valid; valid = cursor.next()) {
        if (ordered) {
          put(cursor.key(), cursor.value(), old, out);
        } else {
          unordered.add(cursor.key());
        }
      }
    }
    unordered.sort(Arrays::compareUnsigned);
    for (byte[] key : unordered) {
      put(key, requireNonNull(view.get(key)), old, out);
    }
  }

  private void put(byte[] key, byte[] value, Chain old, DataOutputStream out) throws IOException {
    cancellation.run();
    deleteBelow(key, old, out);
    boolean known = Arrays.equals(old.key, key);
    if (!known || !Arrays.equals(old.value, value)) {
      changed = true;
      out.write(RunReader.PUT);
      field(out, key);
      field(out, value);
    }
    if (known) {
      old.next();
    }
  }

  /// Deletes the old entries before `limit`, or all that remain if it is null.
  private void deleteBelow(byte @Nullable [] limit, Chain old, DataOutputStream out)
      throws IOException {
    while (old.key != null && (limit == null || Arrays.compareUnsigned(old.key, limit) < 0)) {
      changed = true;
      out.write(RunReader.DELETE);
      field(out, old.key);
      old.next();
    }
  }

  private static void field(DataOutputStream out, byte[] bytes) throws IOException {
    out.writeInt(bytes.length);
    out.write(bytes);
  }
}
