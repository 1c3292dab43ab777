package dev.varve.foreign;

import dev.varve.kv.EngineKind;
import dev.varve.kv.ImportFormat;
import dev.varve.kv.ImportSource;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.UsageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.ByteArrayProxy;
import org.lmdbjava.Cursor;
import org.lmdbjava.Dbi;
import org.lmdbjava.DbiFlags;
import org.lmdbjava.Env;
import org.lmdbjava.EnvFlags;
import org.lmdbjava.LmdbException;
import org.lmdbjava.Txn;

/// Environments of LMDB: a keyspace of each named database, and `default` of entries without one.
///
/// They are read as of one moment, also while others write.
public final class LmdbFormat implements ImportFormat {
  /// Made by [java.util.ServiceLoader].
  public LmdbFormat() {}

  @Override
  public String name() {
    return "lmdb";
  }

  @Override
  public ImportFormat.Opened open(Path path, @Nullable String types) throws IOException {
    Types.requireNone(types, "LMDB");
    boolean isDirectory = Files.isDirectory(path);
    Path data = isDirectory ? path.resolve("data.mdb") : path;
    Path lock =
        isDirectory ? path.resolve("lock.mdb") : path.resolveSibling(path.getFileName() + "-lock");
    StoreFiles.requireNotOpenHere(path, data);
    List<EnvFlags> flags = new ArrayList<>(List.of(EnvFlags.MDB_RDONLY_ENV, EnvFlags.MDB_NOTLS));
    if (!isDirectory) {
      flags.add(EnvFlags.MDB_NOSUBDIR);
    }
    if (!Files.isWritable(lock)) {
      // Writers cannot see this reader, so each step checks that none has committed.
      flags.add(EnvFlags.MDB_NOLOCK);
    }
    try {
      // How many named databases there are is only known from within.
      boolean unlocked = flags.contains(EnvFlags.MDB_NOLOCK);
      int names;
      try (Env<byte[]> env = environment(path, data, 1, flags)) {
        names = namedDatabases(env, writeCheck(env, path, unlocked)).size();
      }
      Env<byte[]> env = environment(path, data, names + 1, flags);
      try {
        return new Opened(env, writeCheck(env, path, unlocked));
      } catch (RuntimeException e) {
        env.close();
        throw e;
      }
    } catch (LmdbException e) {
      throw failed(e);
    }
  }

  private static Env<byte[]> environment(Path path, Path data, int databases, List<EnvFlags> flags)
      throws IOException {
    return Env.builder(ByteArrayProxy.PROXY_BA)
        .mapSize(Files.size(data))
        .maxDbs(databases)
        .flags(flags.toArray(EnvFlags[]::new))
        .open(path);
  }

  /// Returns a check that fails once a writer could reuse pages under an unregistered reader.
  private static Runnable writeCheck(Env<byte[]> env, Path path, boolean unlocked) {
    long opened = env.info().lastTransactionId;
    return () -> {
      if (unlocked && env.info().lastTransactionId != opened) {
        throw new UsageException(
            path
                + " is being written, and its lock file is missing or not writable; stop the"
                + " writer, or run the import as a user who can write the lock file");
      }
    };
  }

  private static IOException failed(LmdbException e) {
    return new IOException("LMDB: " + e.getMessage(), e);
  }

  private static List<byte[]> namedDatabases(Env<byte[]> env, Runnable writeCheck) {
    List<byte[]> names = new ArrayList<>();
    try (Txn<byte[]> txn = env.txnRead()) {
      Dbi<byte[]> main = env.dbiBuilder().unnamed().nativeComparator().txn(txn).open();
      try (Cursor<byte[]> cursor = main.openCursor(txn)) {
        for (boolean stands = cursor.first(); stands; stands = cursor.next()) {
          writeCheck.run();
          if (DatabaseRecord.isOne(cursor.val())) {
            names.add(cursor.key());
          }
        }
      }
    }
    return names;
  }

  /** What the main database has under the name of another one. */
  private static final class DatabaseRecord {
    private static final int BYTES = 48;
    private static final int FLAGS_OFFSET = 4;
    private static final int DEPTH_OFFSET = 6;
    private static final int ENTRIES_OFFSET = 32;
    private static final int ROOT_OFFSET = 40;
    private static final int FLAGS_KNOWN = 0x7E;
    private static final int DEPTH_MAX = 32;

    private DatabaseRecord() {}

    /** Whether a value can be one; whether it is one only LMDB can tell. */
    static boolean isOne(byte[] value) {
      if (value.length != BYTES) {
        return false;
      }
      ByteBuffer read = ByteBuffer.wrap(value).order(ByteOrder.nativeOrder());
      int depth = read.getShort(DEPTH_OFFSET);
      boolean isEmpty = read.getLong(ROOT_OFFSET) == -1;
      return (read.getShort(FLAGS_OFFSET) & ~FLAGS_KNOWN) == 0
          && depth >= 0
          && depth <= DEPTH_MAX
          && isEmpty == (depth == 0)
          && isEmpty == (read.getLong(ENTRIES_OFFSET) == 0);
    }
  }

  /** An environment, as of the moment when it was opened. */
  private static final class Opened implements ImportFormat.Opened {
    private final Env<byte[]> env;
    private final Txn<byte[]> txn;
    private final List<ImportSource> sources = new ArrayList<>();

    Opened(Env<byte[]> env, Runnable writeCheck) {
      this.env = env;
      List<byte[]> names = new ArrayList<>();
      for (byte[] name : namedDatabases(env, writeCheck)) {
        if (database(env, name) != null) {
          names.add(name);
        }
      }
      this.txn = env.txnRead();
      Dbi<byte[]> main = env.dbiBuilder().unnamed().nativeComparator().txn(txn).open();
      long own = main.stat(txn).entries - names.size();
      if (own > 0 || names.isEmpty()) {
        sources.add(new Database("default", main, txn, own, names, writeCheck, order(main)));
      }
      for (byte[] name : names) {
        Dbi<byte[]> named = env.dbiBuilder().name(name).nativeComparator().txn(txn).open();
        String text = new String(name, StandardCharsets.UTF_8);
        sources.add(
            new Database(
                text, named, txn, named.stat(txn).entries, List.of(), writeCheck, order(named)));
      }
    }

    private KeyOrder order(Dbi<byte[]> dbi) {
      List<DbiFlags> flags = dbi.listFlags(txn);
      return new KeyOrder(
          flags.contains(DbiFlags.MDB_INTEGERKEY) || flags.contains(DbiFlags.MDB_REVERSEKEY));
    }

    /** The database of a name, or null when an entry only looked like one. */
    private static @Nullable Dbi<byte[]> database(Env<byte[]> env, byte[] name) {
      try {
        return env.dbiBuilder().name(name).nativeComparator().open();
      } catch (Dbi.IncompatibleException e) {
        return null;
      }
    }

    @Override
    public List<ImportSource> sources() {
      return sources;
    }

    @Override
    public void close() {
      txn.close();
      env.close();
    }
  }

  /**
   * A database.
   *
   * @param names the databases that it names, which are no entries of its own
   */
  private record Database(
      String keyspace,
      Dbi<byte[]> dbi,
      Txn<byte[]> txn,
      long count,
      List<byte[]> names,
      Runnable writeCheck,
      KeyOrder order)
      implements ImportSource {
    @Override
    public KeyspaceOptions options() {
      return KeyspaceOptions.of(EngineKind.BTREE);
    }

    @Override
    public List<String> warnings() {
      return order.warnings();
    }

    @Override
    public void readTo(ImportSource.Receiver receiver) throws IOException {
      int named = 0;
      order.restart();
      writeCheck.run();
      try (Cursor<byte[]> cursor = dbi.openCursor(txn)) {
        for (boolean stands = cursor.first(); stands; stands = cursor.next()) {
          writeCheck.run();
          byte[] key = cursor.key();
          order.next(key);
          // Both are in one order.
          if (named < names.size() && java.util.Arrays.equals(key, names.get(named))) {
            named++;
          } else {
            receiver.put(key, cursor.val());
          }
          writeCheck.run();
        }
        writeCheck.run();
      } catch (LmdbException e) {
        throw failed(e);
      }
    }
  }
}
