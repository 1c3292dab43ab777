package dev.varve.mcap.file;

import dev.varve.kv.FormatException;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;
import org.jspecify.annotations.Nullable;

/// Reads the records of an MCAP file in order, without its indexes. Chunks are opened, and message
/// indexes and unknown records are skipped.
///
/// @threads one at a time
public final class McapReader implements RecordSource {
  static final int RECORD_BYTES_MAX = 256 << 20;
  static final String TOO_LARGE = "it exceeds the limit of 256 MiB";
  static final byte[] MAGIC = {(byte) 0x89, 'M', 'C', 'A', 'P', '0', '\r', '\n'};
  private static final int SECTOR_BYTES = 512;

  private final CheckedInputStream in;
  private final Consumer<String> problems;
  private final boolean cutOff;
  private final long end;
  private long position;
  private long recordStart;
  private ByteBuffer chunk = ByteBuffer.allocate(0);
  private boolean partial;

  /// Opens a file.
  ///
  /// @param problems receives a sentence for each corrupt part; reading continues where possible
  public McapReader(Path file, Consumer<String> problems) throws IOException {
    this.problems = problems;
    try (SeekableByteChannel channel = Files.newByteChannel(file)) {
      if (!isMcap(file)) {
        throw new FormatException(
            file, file + " is not an MCAP file: it does not start with the magic number");
      }
      long last = channel.size() - MAGIC.length;
      cutOff = last == 0 || !Arrays.equals(MAGIC, readAt(channel, last, MAGIC.length));
      end = cutOff ? writtenSize(channel) : last;
    }
    in =
        new CheckedInputStream(
            new BufferedInputStream(Files.newInputStream(file), 1 << 16), new CRC32());
  }

  /// Returns whether this is a regular file that starts with the MCAP magic number.
  public static boolean isMcap(Path file) throws IOException {
    if (!Files.isRegularFile(file)) {
      return false;
    }
    try (InputStream start = Files.newInputStream(file)) {
      return Arrays.equals(MAGIC, start.readNBytes(MAGIC.length));
    }
  }

  static byte[] readAt(SeekableByteChannel channel, long offset, int length) throws IOException {
    return Channels.newInputStream(channel.position(offset)).readNBytes(length);
  }

  /// After a power loss a file may end in sectors of zeros, which must not complete a message.
  static long writtenSize(SeekableByteChannel channel) throws IOException {
    long written = channel.size();
    while (written > SECTOR_BYTES) {
      long start = (written - 1) / SECTOR_BYTES * SECTOR_BYTES;
      byte[] sector = readAt(channel, start, SECTOR_BYTES);
      if (!Arrays.equals(sector, new byte[sector.length])) {
        break;
      }
      written = start;
    }
    return channel.size() - written >= SECTOR_BYTES ? written : channel.size();
  }

  /// Returns whether the file lacks its closing magic number.
  @Override
  public boolean isCutOff() {
    return cutOff;
  }

  @Override
  public long position() {
    return position;
  }

  @Override
  public @Nullable McapRecord next() throws IOException {
    if (position == 0) {
      read(MAGIC.length);
    }
    McapRecord record = null;
    while (record == null && (chunk.hasRemaining() || end - position >= RecordKind.PREFIX_BYTES)) {
      try {
        record = chunk.hasRemaining() ? nextInChunk() : nextInFile();
      } catch (BufferUnderflowException _) {
        chunk = ByteBuffer.allocate(0);
        if (!partial) {
          skipped("a field is longer than its record");
        }
      }
    }
    return record;
  }

  private @Nullable McapRecord nextInChunk() {
    RecordKind kind = RecordKind.of(Wire.U8.number(chunk));
    ByteBuffer body = Wire.slice(chunk, Wire.U64.number(chunk));
    return kind == null ? null : kind.read(body);
  }

  private @Nullable McapRecord nextInFile() throws IOException {
    recordStart = position;
    long dataCrc = in.getChecksum().getValue();
    ByteBuffer prefix = read(RecordKind.PREFIX_BYTES);
    long opcode = Wire.U8.number(prefix);
    long length = Wire.U64.number(prefix);
    RecordKind kind = RecordKind.of(opcode);
    partial = opcode == 0 || length < 0 || length > end - position;
    if (partial) {
      length = end - position;
      if (!cutOff || (opcode == 0 && length > 2 * SECTOR_BYTES)) {
        problems.accept("the file is corrupt at byte " + recordStart + "; the rest was not read");
      }
      if (!cutOff || kind != RecordKind.CHUNK) {
        position = end;
        return null;
      }
    }
    if (kind != null && kind != RecordKind.MESSAGE_INDEX) {
      if (length <= RECORD_BYTES_MAX) {
        return parse(kind, read((int) length), dataCrc);
      }
      skipped(TOO_LARGE);
    }
    in.skipNBytes(length);
    position += length;
    return null;
  }

  private @Nullable McapRecord parse(RecordKind kind, ByteBuffer body, long dataCrc) {
    McapRecord record = kind.read(body);
    if (kind == RecordKind.CHUNK) {
      try {
        chunk = partial ? Chunks.prefix(record) : Chunks.whole(record);
      } catch (IOException e) {
        skipped(String.valueOf(e.getMessage()));
      }
      return null;
    }
    if (kind == RecordKind.ATTACHMENT
        && differs(record.number("crc"), Wire.crc(body.slice(0, body.position() - 4)))) {
      skipped("its checksum does not match");
      return null;
    }
    if (kind == RecordKind.DATA_END && differs(record.number("data_section_crc"), dataCrc)) {
      problems.accept(
          "the checksum of the data section does not match; records without their own checksum may"
              + " be corrupt");
    }
    return record;
  }

  /// A stored checksum of zero means that the writer computed none.
  private static boolean differs(long stored, long actual) {
    return stored != 0 && stored != actual;
  }

  private void skipped(String reason) {
    problems.accept("skipped the record at byte " + recordStart + ": " + reason);
  }

  private ByteBuffer read(int length) throws IOException {
    byte[] bytes = new byte[length];
    if (in.readNBytes(bytes, 0, length) < length) {
      throw new IOException("the recording shrank while it was being read");
    }
    position += length;
    return ByteBuffer.wrap(bytes);
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
