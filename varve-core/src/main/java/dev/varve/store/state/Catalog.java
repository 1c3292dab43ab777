package dev.varve.store.state;

import dev.varve.base.Bytes;
import dev.varve.base.Checksum;
import dev.varve.crypto.FileCipher;
import dev.varve.crypto.StoreCipher;
import dev.varve.format.DataKeyFile;
import dev.varve.format.Envelope;
import dev.varve.format.FileKind;
import dev.varve.format.FilesNumber;
import dev.varve.format.StoreFileName;
import dev.varve.format.StoreId;
import dev.varve.fs.AtomicFile;
import dev.varve.fs.FileSystem;
import dev.varve.fs.OpenMode;
import dev.varve.fs.StoreFile;
import dev.varve.kv.CorruptionException;
import dev.varve.kv.FeedConsumer;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.StoreOptions;
import dev.varve.log.LogHistory;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// What a store's files hold as of one commit; `docs/format/catalog.md` has the bytes.
///
/// @param store the store's identity
/// @param edition one more with each catalog that is written
/// @param createdMillis when this one was, milliseconds since 1970
/// @param catalogThrough the keyspaces are those after this commit
/// @param durableThrough the log was durable up to this commit
/// @param nextKeyspace the number that the next keyspace gets
/// @param incarnation how often the log had begun
/// @param segments for each lane the lowest segment that is needed, and the lowest that is kept
/// @param options the store's options as text
/// @param consumers who follows the store, and where each is
/// @param dropped the keyspaces that are gone and that the log may speak of
/// @param keyspaces the keyspaces, by number
public record Catalog(
    StoreId store,
    long edition,
    long createdMillis,
    long catalogThrough,
    long durableThrough,
    int nextKeyspace,
    int incarnation,
    LogHistory.Kept segments,
    String options,
    List<FeedConsumer> consumers,
    List<KeyspaceTable.Dropped> dropped,
    List<Entry> keyspaces) {

  /** Far more than any catalog has, as is the list's; what says more is damage. */
  private static final int BYTES_MAX = 1 << 28;

  private static final int LIST_MAX = 1 << 20;

  /// A keyspace.
  ///
  /// @param files the number of its files, which says its own, too
  /// @param flushedThrough its files hold every commit up to this one
  /// @param engineState what its engine needs to find its files
  /// @param name its name
  /// @param options its options as text
  public record Entry(
      int files, long flushedThrough, byte[] engineState, String name, String options) {
    /// The keyspace's number.
    public int id() {
      return FilesNumber.keyspace(files);
    }
  }

  public Catalog {
    consumers = List.copyOf(consumers);
    dropped = List.copyOf(dropped);
    keyspaces = List.copyOf(keyspaces);
  }

  /// The lowest commit that some engine's files lack less one: replay begins behind it.
  public long flushedThrough() {
    long through = catalogThrough;
    for (Entry entry : keyspaces) {
      through = Math.min(through, entry.flushedThrough);
    }
    return through;
  }

  /// Writes the catalog in the place of the one before, durably.
  ///
  /// @throws IOException when the device refuses; then the old one or this one stands
  public void write(FileSystem fileSystem, Path directory) throws IOException {
    byte[] bytes = encode();
    Path path = directory.resolve(StoreFileName.CATALOG);
    Path temporary = directory.resolve(StoreFileName.CATALOG + StoreFileName.TEMPORARY_SUFFIX);
    try (AtomicFile file = AtomicFile.begin(fileSystem, path, temporary)) {
      file.append(bytes, 0, bytes.length);
      file.commit();
    }
  }

  /// Reads a store's catalog.
  ///
  /// @throws CorruptionException when it is damaged
  /// @throws dev.varve.kv.FormatException when it is of another version
  /// @throws IOException when the device refuses
  public static Catalog read(FileSystem fileSystem, Path path) throws IOException {
    return read(fileSystem, path, StoreCipher.NONE);
  }

  /// As [#read(FileSystem, Path)], for a store that may be encrypted.
  ///
  /// @throws IOException if an I/O error occurs
  public static Catalog read(FileSystem fileSystem, Path path, StoreCipher cipher)
      throws IOException {
    try (StoreFile file = fileSystem.open(path, OpenMode.READ)) {
      long size = file.size();
      if (size > BYTES_MAX) {
        throw new CorruptionException(
            path, 0, "a catalog of at most " + BYTES_MAX + " bytes", size + " bytes");
      }
      byte[] bytes = new byte[(int) size];
      file.readFully(0, MemorySegment.ofArray(bytes));
      return decode(path, bytes, cipher);
    }
  }

  /// Returns the content of the file. In an encrypted store it differs on each call.
  public byte[] encode() {
    byte[] plain = plainBytes();
    int end = plain.length + store.cipher().overhead();
    byte[] bytes = Arrays.copyOf(plain, end + Integer.BYTES);
    FileCipher cipher = store.cipherFor(FileKind.CATALOG, 0, edition);
    if (cipher != null) {
      int at = Envelope.SIZE;
      cipher.encrypt(at, 0, plain, at, plain.length - at, bytes, at);
    }
    Bytes.putInt(bytes, end, Checksum.of(bytes, 0, end));
    return bytes;
  }

  /// Returns whether both catalogs say the same.
  public boolean isSameAs(Catalog other) {
    return Arrays.equals(plainBytes(), other.plainBytes());
  }

  private byte[] plainBytes() {
    Writer writer = new Writer();
    byte[] envelope = new byte[Envelope.SIZE];
    Envelope.of(FileKind.CATALOG, store, 0, edition, createdMillis).write(envelope);
    writer.raw(envelope);
    writer.putLong(catalogThrough);
    writer.putLong(durableThrough);
    writer.putInt(nextKeyspace);
    writer.putInt(incarnation);
    writer.putInt(segments.firstNeeded().size());
    segments.firstNeeded().forEach(writer::putLong);
    segments.firstKept().forEach(writer::putLong);
    writer.bytes(options.getBytes(StandardCharsets.UTF_8));
    writer.putInt(consumers.size());
    for (FeedConsumer consumer : consumers) {
      writer.putLong(consumer.position());
      writer.bytes(consumer.name().getBytes(StandardCharsets.UTF_8));
    }
    writer.putInt(dropped.size());
    for (KeyspaceTable.Dropped keyspace : dropped) {
      writer.putInt(keyspace.id());
      writer.putLong(keyspace.at());
      writer.bytes(keyspace.name().getBytes(StandardCharsets.UTF_8));
    }
    writer.putInt(keyspaces.size());
    for (Entry entry : keyspaces) {
      writer.putInt(entry.files);
      writer.putLong(entry.flushedThrough);
      writer.bytes(entry.engineState);
      writer.bytes(entry.name.getBytes(StandardCharsets.UTF_8));
      writer.bytes(entry.options.getBytes(StandardCharsets.UTF_8));
    }

    return Arrays.copyOf(writer.array, writer.length);
  }

  private static Catalog decode(Path path, byte[] bytes, StoreCipher cipher) {
    Envelope envelope =
        Envelope.read(path, Arrays.copyOf(bytes, Math.min(bytes.length, Envelope.SIZE)));
    if (envelope.kind() != FileKind.CATALOG) {
      throw new CorruptionException(path, 8, "a catalog", "a " + envelope.kind());
    }
    int end = bytes.length - 4;
    int checksum = end < Envelope.SIZE ? 0 : Checksum.of(bytes, 0, end);
    if (end < Envelope.SIZE || Bytes.getInt(bytes, end) != checksum) {
      throw new CorruptionException(
          path,
          Math.max(end, 0),
          "checksum " + Envelope.hex(checksum),
          end < Envelope.SIZE ? "the file's end" : Envelope.hex(Bytes.getInt(bytes, end)));
    }
    if (envelope.store().cipher().isOn() && !cipher.isOn()) {
      throw DataKeyFile.missing(path.resolveSibling(StoreFileName.DATA_KEY));
    }
    StoreId store = envelope.store().with(cipher);
    Reader reader =
        reader(path, bytes, end, store.cipherFor(FileKind.CATALOG, 0, envelope.number()));
    long catalogThrough = reader.getLong();
    long durableThrough = reader.getLong();
    int nextKeyspace = reader.getInt();
    int incarnation = reader.getInt();
    int lanes = reader.count();
    LogHistory.Kept segments = new LogHistory.Kept(reader.longs(lanes), reader.longs(lanes));
    String options = reader.options(StoreOptions::parse);
    List<FeedConsumer> consumers = new ArrayList<>();
    for (int count = reader.count(); count > 0; count--) {
      long position = reader.getLong();
      consumers.add(new FeedConsumer(reader.text(), position));
    }
    List<KeyspaceTable.Dropped> dropped = new ArrayList<>();
    for (int count = reader.count(); count > 0; count--) {
      int id = reader.getInt();
      long at = reader.getLong();
      dropped.add(new KeyspaceTable.Dropped(id, reader.text(), at));
    }
    List<Entry> keyspaces = new ArrayList<>();
    Set<String> names = new HashSet<>();
    int before = 0;
    for (int count = reader.count(); count > 0; count--) {
      int files = reader.filesBetween(before, nextKeyspace);
      before = FilesNumber.keyspace(files);
      keyspaces.add(
          new Entry(
              files,
              reader.getLong(),
              reader.bytes(),
              reader.newText(names),
              reader.options(KeyspaceOptions::parse)));
    }
    reader.requireEnd();
    return new Catalog(
        store,
        envelope.number(),
        envelope.createdMillis(),
        catalogThrough,
        durableThrough,
        nextKeyspace,
        incarnation,
        segments,
        options,
        consumers,
        dropped,
        keyspaces);
  }

  private static Reader reader(Path path, byte[] bytes, int end, @Nullable FileCipher cipher) {
    if (cipher == null) {
      return new Reader(path, bytes, end);
    }
    int at = Envelope.SIZE;
    byte[] plain = new byte[end];
    if (!cipher.decrypt(at, 0, bytes, at, end - at, plain, at)) {
      throw CorruptionException.notAuthentic(path, at);
    }
    return new Reader(path, plain, end - FileCipher.OVERHEAD);
  }

  /** Appends fields. */
  private static final class Writer {
    private byte[] array = new byte[256];
    private int length;

    private void ensure(int count) {
      if (length + count > array.length) {
        array = Arrays.copyOf(array, Math.max(array.length * 2, length + count));
      }
    }

    void putInt(int value) {
      ensure(Integer.BYTES);
      Bytes.putInt(array, length, value);
      length += Integer.BYTES;
    }

    void putLong(long value) {
      ensure(Long.BYTES);
      Bytes.putLong(array, length, value);
      length += Long.BYTES;
    }

    void raw(byte[] bytes) {
      ensure(bytes.length);
      System.arraycopy(bytes, 0, array, length, bytes.length);
      length += bytes.length;
    }

    void bytes(byte[] bytes) {
      putInt(bytes.length);
      raw(bytes);
    }
  }

  /** Takes fields one by one. The checksum was right, so what does not fit was never written so. */
  private static final class Reader {
    private final Path path;
    private final byte[] array;
    private final int end;
    private int at = Envelope.SIZE;

    Reader(Path path, byte[] array, int end) {
      this.path = path;
      this.array = array;
      this.end = end;
    }

    private int take(int count) {
      if (count < 0 || count > end - at) {
        throw new CorruptionException(path, at, "a field of " + count + " bytes", "its end");
      }
      int from = at;
      at += count;
      return from;
    }

    int getInt() {
      return Bytes.getInt(array, take(Integer.BYTES));
    }

    long getLong() {
      return Bytes.getLong(array, take(Long.BYTES));
    }

    List<Long> longs(int count) {
      List<Long> values = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        values.add(getLong());
      }
      return values;
    }

    int count() {
      int count = getInt();
      if (count < 0 || count > LIST_MAX) {
        throw new CorruptionException(path, at - 4, "a count", "" + count);
      }
      return count;
    }

    byte[] bytes() {
      int length = getInt();
      int from = take(length);
      return Arrays.copyOfRange(array, from, from + length);
    }

    String text() {
      return new String(bytes(), StandardCharsets.UTF_8);
    }

    /** A text that is not among these yet. */
    String newText(Set<String> known) {
      int begin = at;
      String text = text();
      if (!known.add(text)) {
        throw new CorruptionException(path, begin, "another name", "one that came before");
      }
      return text;
    }

    /** Options as text, which `parse` takes. */
    String options(Function<String, ?> parse) {
      String text = text();
      var _ = StoredOptions.parse(path, text, parse);
      return text;
    }

    /** A keyspace's number: they rise, and none was given yet from `next` on. */
    int filesBetween(int before, int next) {
      int files = getInt();
      int keyspace = FilesNumber.keyspace(files);
      if (files < 0 || keyspace <= before || keyspace >= next) {
        throw new CorruptionException(
            path,
            at - Integer.BYTES,
            "the number of a keyspace between " + before + " and " + next,
            "" + files);
      }
      return files;
    }

    void requireEnd() {
      if (at != end) {
        throw new CorruptionException(path, at, "the end", (end - at) + " more bytes");
      }
    }
  }
}
