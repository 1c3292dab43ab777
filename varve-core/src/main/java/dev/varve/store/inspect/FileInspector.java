package dev.varve.store.inspect;

import dev.varve.backup.BackupInspection;
import dev.varve.base.RandomSource;
import dev.varve.crypto.StoreCipher;
import dev.varve.engine.btree.heap.HeapInspection;
import dev.varve.engine.btree.heap.HeapMapInspection;
import dev.varve.engine.lsm.sstable.SstableInspection;
import dev.varve.engine.lsm.version.ManifestInspection;
import dev.varve.engine.memory.SnapshotFileReader;
import dev.varve.engine.memory.SnapshotFileReader.Found;
import dev.varve.format.DataKeyFile;
import dev.varve.format.Envelope;
import dev.varve.format.FileKind;
import dev.varve.format.HistoryFile;
import dev.varve.format.StoreFileName;
import dev.varve.format.StoreId;
import dev.varve.format.WrappedKey;
import dev.varve.fs.FileSystem;
import dev.varve.fs.LockHeldException;
import dev.varve.fs.OpenMode;
import dev.varve.fs.StoreFile;
import dev.varve.kv.CorruptionException;
import dev.varve.kv.EncryptionKeyException;
import dev.varve.kv.FeedConsumer;
import dev.varve.kv.FileInspection;
import dev.varve.kv.FileInspection.Item;
import dev.varve.kv.FormatException;
import dev.varve.kv.History;
import dev.varve.kv.KeyProvider;
import dev.varve.kv.StoreIoException;
import dev.varve.log.SegmentInspection;
import dev.varve.store.state.Catalog;
import dev.varve.store.state.WriteHistory;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Describes one file of a store, for people, without the store.
///
/// @threads stateless
public final class FileInspector {
  private static final int LOCK_BYTES_MAX = 4096;

  private FileInspector() {}

  /// Describes a file.
  ///
  /// @param itemsMax how many of its parts are listed at most
  /// @throws FormatException when it is no file of Varve's, or of a newer version
  /// @throws CorruptionException when its beginning is damaged
  /// @throws StoreIoException when it cannot be read
  public static FileInspection inspect(FileSystem fileSystem, Path file, int itemsMax) {
    return inspect(fileSystem, file, null, itemsMax);
  }

  /// As the other `inspect`, for a file that may be encrypted. The data key is read from the file's
  /// directory.
  public static FileInspection inspect(
      FileSystem fileSystem, Path file, @Nullable KeyProvider keys, int itemsMax) {
    try {
      return describe(fileSystem, file.toAbsolutePath().normalize(), keys, itemsMax);
    } catch (IOException e) {
      throw new StoreIoException(file + " cannot be read", e);
    }
  }

  private static FileInspection describe(
      FileSystem fs, Path file, @Nullable KeyProvider keys, int itemsMax) throws IOException {
    Map<String, String> properties = new LinkedHashMap<>();
    List<Item> items = new ArrayList<>();
    List<String> problems = new ArrayList<>();
    byte[] head;
    try (StoreFile opened = fs.open(file, OpenMode.READ)) {
      long size = opened.size();
      properties.put("size", size + " bytes");
      head = new byte[(int) Math.min(size, LOCK_BYTES_MAX)];
      opened.readFully(0, MemorySegment.ofArray(head));
    } catch (LockHeldException held) {
      held.holder()
          .ifPresent(
              holder -> {
                properties.put("pid", "" + holder.processId());
                properties.put("since", "" + holder.since());
              });
      return new FileInspection("lock", properties, items, problems);
    }
    String name = String.valueOf(file.getFileName());
    if (name.equals(HistoryFile.NAME)) {
      History history = HistoryFile.read(fs, file.resolveSibling(""));
      if (history == null) {
        problems.add(file + " is corrupt");
      } else {
        properties.put("id", Long.toHexString(history.id()));
        properties.put("parent", Long.toHexString(history.parent()));
        properties.put("forked after commit", "" + history.forkedAfter());
        properties.put("epochs", "" + history.epochs().size());
      }
      return new FileInspection("history", properties, items, problems);
    }
    boolean isLock = StoreFileName.parse(name) instanceof StoreFileName.Lock;
    if (isLock || name.equals(WriteHistory.NAME)) {
      new String(head, StandardCharsets.UTF_8)
          .lines()
          .forEach(
              line -> {
                int equals = line.indexOf('=');
                if (equals > 0) {
                  properties.put(line.substring(0, equals), line.substring(equals + 1));
                }
              });
      return new FileInspection(isLock ? "lock" : "write volume", properties, items, problems);
    }
    if (StoreFileName.parse(name) instanceof StoreFileName.Sstable && !isSound(head)) {
      // Much of it can be told without the envelope.
      StoreId store = unlock(fs, file, keys, properties);
      StoreCipher cipher = store == null ? StoreCipher.NONE : store.cipher();
      SstableInspection.describe(fs, file, cipher, itemsMax, properties, items, problems);
      return new FileInspection("" + FileKind.SSTABLE, properties, items, problems);
    }
    Envelope envelope =
        Envelope.read(file, java.util.Arrays.copyOf(head, Math.min(head.length, Envelope.SIZE)));
    properties.put("format version", "" + envelope.version());
    properties.put("store", "" + envelope.store());
    properties.put("made", "" + Instant.ofEpochMilli(envelope.createdMillis()));
    if (envelope.store().cipher().isOn() && needsDataKey(envelope.kind())) {
      StoreId store = unlock(fs, file, keys, properties);
      if (store == null || !store.equals(envelope.store())) {
        throw new EncryptionKeyException(
            file, file + " is encrypted, and its directory lacks the DATAKEY file of its store");
      }
      envelope = envelope.withStore(store);
    }
    StoreCipher cipher = envelope.store().cipher();
    switch (envelope.kind()) {
      case DATA_KEY ->
          properties.put(
              "master key", DataKeyFile.decode(file, DataKeyFile.bytes(fs, file)).masterId());
      case CATALOG -> describeCatalog(Catalog.read(fs, file, cipher), properties, items);
      case LOG_SEGMENT ->
          SegmentInspection.describe(fs, file, envelope, itemsMax, properties, items, problems);
      case MEMORY_SNAPSHOT ->
          describeSnapshot(fs, file, cipher, itemsMax, properties, items, problems);
      case SSTABLE -> {
        describePlace(file, envelope, properties, problems);
        SstableInspection.describe(fs, file, cipher, itemsMax, properties, items, problems);
      }
      case MANIFEST ->
          ManifestInspection.describe(fs, file, envelope, itemsMax, properties, items, problems);
      case BLOB -> BlobInspection.describe(fs, file, cipher, itemsMax, properties, items, problems);
      case HEAP ->
          HeapInspection.describe(fs, file, envelope, itemsMax, properties, items, problems);
      case HEAP_MAP ->
          HeapMapInspection.describe(fs, file, envelope, itemsMax, properties, items, problems);
      case EXPORT ->
          ExportInspection.describe(fs, file, keys, itemsMax, properties, items, problems);
      case BACKUP, BACKUP_DATA ->
          BackupInspection.describe(fs, file, envelope, itemsMax, properties, items, problems);
    }
    return new FileInspection("" + envelope.kind(), properties, items, problems);
  }

  private static boolean needsDataKey(FileKind kind) {
    return switch (kind) {
      case EXPORT, BACKUP, BACKUP_DATA, DATA_KEY -> false;
      default -> true;
    };
  }

  /** Returns the identity and data key of the store that the file is in, or null without one. */
  private static @Nullable StoreId unlock(
      FileSystem fs, Path file, @Nullable KeyProvider keys, Map<String, String> properties)
      throws IOException {
    WrappedKey key = DataKeyFile.anyCopy(fs, file.resolveSibling(StoreFileName.DATA_KEY));
    if (key == null) {
      return null;
    }
    properties.put("master key", key.masterId());
    return key.unlock(keys, file.toString(), RandomSource.secure());
  }

  private static boolean isSound(byte[] head) {
    return head.length >= Envelope.SIZE && Envelope.isSound(head);
  }

  private static void describePlace(
      Path file, Envelope envelope, Map<String, String> properties, List<String> problems) {
    properties.put("keyspace", "" + envelope.scope());
    properties.put("file number", "" + envelope.number());
    String name = StoreFileName.sstable((int) envelope.scope(), envelope.number());
    if (!name.equals(String.valueOf(file.getFileName()))) {
      problems.add("the file's name is not " + name);
    }
  }

  private static void describeCatalog(
      Catalog catalog, Map<String, String> properties, List<Item> items) {
    properties.put("edition", "" + catalog.edition());
    properties.put("catalog through", "" + catalog.catalogThrough());
    properties.put("durable through", "" + catalog.durableThrough());
    properties.put("incarnation of the log", "" + catalog.incarnation());
    properties.put("next keyspace", "" + catalog.nextKeyspace());
    properties.put("first segment needed, by lane", "" + catalog.segments().firstNeeded());
    properties.put("first segment kept, by lane", "" + catalog.segments().firstKept());
    properties.put("options", catalog.options().strip().replace("\n", " "));
    for (FeedConsumer consumer : catalog.consumers()) {
      items.add(
          new Item(
              0, 0, "consumer '" + consumer.name() + "'", "has commits to " + consumer.position()));
    }
    for (Catalog.Entry entry : catalog.keyspaces()) {
      items.add(
          new Item(
              0,
              0,
              "keyspace " + entry.id(),
              "'"
                  + entry.name()
                  + "', "
                  + entry.options().strip().replace("\n", " ")
                  + ", flushed through "
                  + entry.flushedThrough()
                  + (entry.engineState().length == 0 ? ", no file" : "")));
    }
  }

  private static void describeSnapshot(
      FileSystem fs,
      Path file,
      StoreCipher cipher,
      int itemsMax,
      Map<String, String> properties,
      List<Item> items,
      List<String> problems)
      throws IOException {
    try (SnapshotFileReader reader = new SnapshotFileReader(fs, file, cipher)) {
      properties.put("keyspace", reader.envelope().scope() + " '" + reader.name() + "'");
      properties.put("options", reader.options().strip().replace("\n", " "));
      properties.put("as of commit", "" + reader.envelope().number());
      long entries = 0;
      long blocks = 0;
      for (Found found = reader.next(); found != Found.END; found = reader.next()) {
        blocks++;
        if (found != Found.BLOCK) {
          problems.add(String.valueOf(reader.problem().getMessage()));
        } else {
          entries += reader.count();
        }
        if (items.size() < itemsMax && found != Found.LOST) {
          items.add(
              new Item(
                  reader.blockPosition(),
                  reader.position() - reader.blockPosition(),
                  found == Found.BLOCK ? "block" : "damaged block",
                  found == Found.BLOCK ? reader.count() + " entries" : ""));
        }
        if (found == Found.LOST) {
          break;
        }
      }
      properties.put("blocks", "" + blocks);
      properties.put("entries", "" + entries);
    }
  }
}
