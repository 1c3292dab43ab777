package dev.varve.server.redis.dump;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.kv.ByteSize;
import dev.varve.server.datatype.Databases;
import dev.varve.server.reply.CommandException;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;

/// Reads an RDB file of any version, as long as its types are known.
public final class RdbReader {
  /// The length of the header, which [#isRdb] needs.
  public static final int HEADER_BYTES = 9;

  private static final int BUFFER_BYTES = 64 << 10;
  private static final int FIRST_WITH_CHECKSUM = 5;
  private static final int QUOTED_MAX = 100;

  /// Receives the contents of a file.
  public interface Target {
    /// Begins a key, and returns the receiver of its value.
    Pieces key(int database, byte[] name);

    void library(byte[] source);

    /// Reports that a module's own data, which belongs to no key, was skipped.
    void skipped(String moduleType);
  }

  private final InputStream source;
  private final long heldMax;
  private final byte[] buffer = new byte[BUFFER_BYTES];
  private final Input in = new Input();
  private long held;
  private long consumed;
  private long checksum;
  private boolean valkey;

  /// @param source must support `mark`; it is left just after the file's last byte
  /// @param heldMax the most memory that one element or container may take
  public RdbReader(InputStream source, long heldMax) {
    this.source = source;
    this.heldMax = heldMax;
  }

  public static boolean isRdb(byte[] header) {
    return new String(header, ISO_8859_1).matches("REDIS\\d{4}|VALKEY\\d{3}");
  }

  /// Returns a key's name for a message.
  public static String quote(byte[] key) {
    return "'"
        + new String(key, 0, Math.min(key.length, QUOTED_MAX), UTF_8).replaceAll("\\p{Cntrl}", "?")
        + (key.length > QUOTED_MAX ? "...'" : "'");
  }

  /// Reads the stream through a buffer.
  private final class Input extends DumpReader {
    Input() {
      super(ByteBuffer.wrap(buffer).limit(0), RdbReader.this::hold);
    }

    @Override
    void refill() {
      checksum = Dump.checksum(checksum, buffer, in.limit());
      consumed += in.limit();
      in.limit(0);
      try {
        source.mark(BUFFER_BYTES);
        int count = source.read(buffer);
        if (count < 0) {
          throw new EOFException("the RDB data is cut off after " + consumed + " bytes");
        }
        in.clear().limit(count);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    byte[] raw(long length) {
      hold(length);
      byte[] bytes = new byte[(int) length];
      for (int at = 0; at < length; ) {
        if (!in.hasRemaining()) {
          refill();
        }
        int count = Math.min(in.remaining(), bytes.length - at);
        in.get(bytes, at, count);
        at += count;
      }
      return bytes;
    }
  }

  private void hold(long bytes) {
    held += bytes + 32;
    if (held > heldMax) {
      throw CommandException.error(
          "an element needs more than "
              + ByteSize.ofBytes(heldMax).rounded()
              + " of memory; use a larger heap");
    }
  }

  /// Returns the number of bytes read.
  public long position() {
    return consumed + in.in.position();
  }

  /// Reads the whole file. The target may have received a part of it before an exception.
  ///
  /// @throws CommandException if the file is corrupt or has something that Varve cannot store
  public void readInto(Target target) throws IOException {
    try {
      byte[] header = in.raw(HEADER_BYTES);
      if (!isRdb(header)) {
        throw CommandException.error("this is not an RDB file");
      }
      valkey = header[0] == 'V';
      readRecords(target);
      long computed = Dump.checksum(checksum, buffer, in.in.position());
      int version = Integer.parseInt(new String(header, 6, 3, ISO_8859_1));
      long stated = version < FIRST_WITH_CHECKSUM ? 0 : in.little(8);
      if (stated != 0 && stated != computed) { // Redis writes 0 if checksums are off.
        throw CommandException.error("the RDB data is corrupt: its checksum does not match");
      }
      source.reset();
      source.skipNBytes(in.in.position());
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  private void readRecords(Target target) {
    long database = 0;
    long expiresAt = Codes.NO_EXPIRY;
    for (int code = in.unsignedByte(); code != Codes.END; code = in.unsignedByte()) {
      held = 0;
      switch (code) {
        case Codes.DATABASE -> database = in.number();
        case Codes.EXPIRY_MILLIS -> expiresAt = Math.max(0, in.little(8));
        case Codes.EXPIRY_SECONDS -> expiresAt = Math.max(0, 1000 * in.little(4));
        case Codes.LIBRARY -> target.library(in.string());
        case Codes.MODULE_DATA -> target.skipped(skipModuleData());
        case Codes.FREQUENCY -> in.unsignedByte();
        case Codes.IDLE_TIME -> skipNumbers(1);
        case Codes.DATABASE_SIZES -> skipNumbers(2);
        case Codes.SLOT_SIZES -> skipNumbers(3);
        case Codes.PROPERTY -> {
          skipString();
          skipString();
        }
        default -> {
          readKey(target, database, code, expiresAt);
          expiresAt = Codes.NO_EXPIRY;
        }
      }
    }
  }

  private void readKey(Target target, long database, int code, long expiresAt) {
    if (code >= 0x80) {
      throw CommandException.error(
          "the RDB data is corrupt or too new: unknown record "
              + code
              + " at byte "
              + (position() - 1));
    }
    byte[] name = in.string();
    try {
      if (database < 0 || database >= Databases.COUNT) {
        throw CommandException.error(
            "it is in database "
                + database
                + ", but Varve has the databases 0 to "
                + (Databases.COUNT - 1));
      } else if (code >= Codes.VALKEY_EXPIRING_HASH
          && valkey != (code == Codes.VALKEY_EXPIRING_HASH)) {
        throw CommandException.error("unsupported RDB type " + code); // Their numbers overlap.
      }
      Pieces pieces = target.key((int) database, name);
      new ValueReader(
              in,
              (bytes, change) -> {
                held = 0;
                pieces.add(bytes, change);
              })
          .read(code);
      pieces.add(
          0,
          entry -> {
            if (expiresAt != Codes.NO_EXPIRY && entry.exists()) {
              entry.expireAt(expiresAt);
            }
          });
    } catch (CommandException e) {
      throw about(name, e);
    }
  }

  /// Adds a key's name to an error.
  public static CommandException about(byte[] key, CommandException error) {
    return CommandException.error(
        "key " + quote(key) + ": " + String.valueOf(error.getMessage()).replaceFirst("^ERR ", ""));
  }

  private void skipNumbers(int count) {
    for (int i = 0; i < count; i++) {
      in.number();
    }
  }

  private void skipString() {
    in.string(Pieces.BYTES, _ -> held = 0);
  }

  /// A module tags each of its values, so they can be skipped without it.
  private String skipModuleData() {
    String name = ValueReader.moduleName(in.number());
    for (long tag = in.number(); tag != 0; tag = in.number()) {
      DumpReader.check(tag >= 1 && tag <= 5);
      switch ((int) tag) {
        case 3 -> in.little(Float.BYTES);
        case 4 -> in.little(Double.BYTES);
        case 5 -> skipString();
        default -> in.number();
      }
    }
    return name;
  }
}
