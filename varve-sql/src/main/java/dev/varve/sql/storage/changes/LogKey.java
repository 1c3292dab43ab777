package dev.varve.sql.storage.changes;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.kv.KeyRange;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.TableEngine;
import dev.varve.sql.storage.row.Keys;
import java.nio.ByteBuffer;

/// The kinds of key in the change log's space, which `docs/format/sql-changes.md` describes.
enum LogKey {
  /// A full chunk of a transaction's records.
  CHUNK('c'),
  /// The position at which the log ends if it has no commits, and its identifier.
  HEADER('h'),
  /// Leads from a commit to its chunks, so that trimming need not read the commits.
  LARGE('l'),
  /// Marks chunks whose transaction has not committed.
  OPEN('o'),
  SLOT('s'),
  COMMIT('t');

  private static final byte[] SPACE =
      Keys.start(new Space(Integer.MAX_VALUE - 1, TableEngine.LSM)).toByteArray();

  private final char letter;

  LogKey(char letter) {
    this.letter = letter;
  }

  byte[] of(long... numbers) {
    ByteBuffer key = ByteBuffer.allocate(SPACE.length + 1 + Long.BYTES * numbers.length);
    key.put(SPACE).put((byte) letter).asLongBuffer().put(numbers);
    return key.array();
  }

  byte[] named(String name) {
    return Keys.concat(of(), name.getBytes(UTF_8));
  }

  KeyRange all(long... numbers) {
    return KeyRange.prefix(of(numbers));
  }

  KeyRange through(long number) {
    return KeyRange.of(of(0), of(number + 1));
  }

  static long number(byte[] key, int index) {
    return ByteBuffer.wrap(key).getLong(SPACE.length + 1 + Long.BYTES * index);
  }
}
