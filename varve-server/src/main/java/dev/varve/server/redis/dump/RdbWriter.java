package dev.varve.server.redis.dump;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.varve.server.datatype.Database;
import dev.varve.server.datatype.Databases;
import dev.varve.server.datatype.Entry;
import dev.varve.server.datatype.Type;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Locale;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/// Writes an RDB file of data that does not change meanwhile, in steps of bounded size.
///
/// A first pass finds the oldest format version that can hold the data, and produces no bytes.
public final class RdbWriter {
  private static final int KEYS_PER_SCAN = 32;
  private static final int STEPS_PER_PAGE = 2000;
  private static final int REDIS_6_VERSION = 9;

  private final Databases databases;
  private final Collection<byte[]> libraries;
  private final int databaseCount;
  private final DumpWriter out = new DumpWriter();
  private final Queue<byte[]> keys = new ArrayDeque<>();
  private @Nullable ValueWriter value;
  private int version;
  private boolean surveyed;
  private int database = -1;
  private long cursor;
  private long checksum;
  private boolean done;

  /// @param withKeys false for a file of the libraries alone
  public RdbWriter(Databases databases, Collection<byte[]> libraries, boolean withKeys) {
    this.databases = databases;
    this.libraries = libraries;
    databaseCount = withKeys ? Databases.COUNT : 0;
    version = libraries.isEmpty() ? REDIS_6_VERSION : Codes.LIBRARY_VERSION;
  }

  public boolean isDone() {
    return done;
  }

  /// Returns the next bytes, which may be none.
  public byte[] nextPage() {
    for (int i = 0; i < STEPS_PER_PAGE && !done && out.size() < Pieces.BYTES; i++) {
      step();
    }
    byte[] page = out.bytes();
    out.clear();
    checksum = Dump.checksum(checksum, page, page.length);
    return done ? new DumpWriter().raw(page).little(checksum, 8).bytes() : page;
  }

  private void step() {
    if (value != null && !value.isDone()) {
      value.step();
    } else if (!keys.isEmpty()) {
      begin(keys.remove());
    } else if (cursor != 0 || nextDatabase()) {
      cursor =
          databases
              .get(database)
              .scan(
                  cursor,
                  KEYS_PER_SCAN,
                  (key, type) -> {
                    if (surveyed || type == Type.HASH || type == Type.STREAM) {
                      keys.add(key);
                    }
                  });
    } else if (surveyed) {
      out.little(Codes.END, 1);
      done = true;
    } else {
      surveyed = true;
      database = -1;
      String magic = version >= Codes.EXPIRING_HASH_VERSION ? "VALKEY%03d" : "REDIS%04d";
      out.raw(String.format(Locale.ROOT, magic, version).getBytes(ISO_8859_1));
      libraries.forEach(source -> out.little(Codes.LIBRARY, 1).string(source));
    }
  }

  private boolean nextDatabase() {
    do {
      database++;
    } while (database < databaseCount && databases.get(database).size() == 0);
    if (surveyed && database < databaseCount) {
      Database db = databases.get(database);
      out.little(Codes.DATABASE, 1).number(database);
      out.little(Codes.DATABASE_SIZES, 1).number(db.size()).number(db.expiring());
    }
    return database < databaseCount;
  }

  private void begin(byte[] key) {
    Entry entry = databases.get(database).entry(key);
    if (!surveyed) {
      version = Math.max(version, ValueWriter.version(entry));
      return;
    }
    if (entry.expiresAt() != 0) {
      out.little(Codes.EXPIRY_MILLIS, 1).little(entry.expiresAt(), 8);
    }
    value = new ValueWriter(entry, out);
    out.little(value.code(), 1).string(key);
  }
}
