package dev.varve.mcap.file;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.kv.UsageException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.commons.compress.compressors.bzip2.BZip2CompressorInputStream;
import org.jspecify.annotations.Nullable;

/// Reads a ROS 1 bag of format 2.0 in order, without its index.
///
/// @threads one at a time
public final class Ros1Reader implements RecordSource {
  /// The start of a bag of any version.
  public static final String MAGIC = "#ROSBAG V";

  private static final byte[] VERSION_LINE = (MAGIC + "2.0\n").getBytes(US_ASCII);
  private static final int MESSAGE = 2;
  private static final int CHUNK = 5;
  private static final int CONNECTION = 7;
  private static final int HEADER_BYTES_MAX = 1 << 20;
  private static final int CONNECTIONS_MAX = 65_535;

  /// No LZ4 data expands more.
  private static final int LZ4_RATIO_MAX = 255;

  /// The `name=value` pairs before a record's data, or in a connection's.
  private record Fields(Map<String, byte[]> values) {
    static Fields of(ByteBuffer in) {
      Map<String, byte[]> values = new HashMap<>();
      while (in.hasRemaining()) {
        ByteBuffer field = Wire.slice(in, Wire.U32.number(in));
        StringBuilder name = new StringBuilder();
        for (byte next; (next = field.get()) != '='; ) {
          name.append((char) next);
        }
        values.put(name.toString(), Wire.take(field, field.remaining()));
      }
      return new Fields(values);
    }

    byte[] bytes(String name) {
      return values.getOrDefault(name, new byte[0]);
    }

    String text(String name) {
      return new String(bytes(name), UTF_8);
    }

    long number(String name, Wire width) {
      return width.number(ByteBuffer.wrap(bytes(name)));
    }
  }

  private final SeekableByteChannel channel;
  private final Consumer<String> problems;
  private final Queue<McapRecord> ready = new ArrayDeque<>();
  private final Set<Long> connections = new HashSet<>();
  private final long end;
  private boolean cutOff;
  private long position = VERSION_LINE.length;
  private long recordStart;
  private ByteBuffer chunk = ByteBuffer.allocate(0);
  private boolean partialChunk;

  /// Opens a file.
  ///
  /// @param problems receives a sentence for each corrupt part; reading continues where possible
  public Ros1Reader(Path file, String name, Consumer<String> problems) throws IOException {
    this.problems = problems;
    channel = Files.newByteChannel(file);
    try {
      if (!Arrays.equals(VERSION_LINE, McapReader.readAt(channel, 0, VERSION_LINE.length))) {
        throw new UsageException(
            name + " is a ROS 1 bag of another format than 2.0; convert it with rosbag fix");
      }
      cutOff = lacksIndex(name);
      end = cutOff ? McapReader.writtenSize(channel) : channel.size();
    } catch (IOException | RuntimeException e) {
      channel.close();
      throw e;
    }
    ready.add(new McapRecord(RecordKind.HEADER, List.of("ros1", "")));
  }

  /// A recorder fills in the index's position when it closes the bag.
  private boolean lacksIndex(String name) throws IOException {
    ByteBuffer start = ByteBuffer.wrap(McapReader.readAt(channel, position, 8192));
    try {
      Fields header = Fields.of(Wire.slice(start, Wire.U32.number(start)));
      if (header.text("encryptor").matches(".+(?<!NoEncryptor)")) {
        throw new UsageException(name + " is an encrypted ROS 1 bag; run rosbag decrypt first");
      }
      long index = header.number("index_pos", Wire.U64);
      return index == 0 || index > channel.size();
    } catch (BufferUnderflowException _) {
      return false;
    }
  }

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
    while (ready.isEmpty() && (chunk.hasRemaining() || position < end)) {
      if (chunk.hasRemaining()) {
        nextInChunk();
      } else {
        nextInFile();
      }
    }
    return ready.poll();
  }

  private void nextInChunk() {
    try {
      Fields header = Fields.of(Wire.slice(chunk, Wire.U32.number(chunk)));
      accept(header, Wire.slice(chunk, Wire.U32.number(chunk)));
    } catch (BufferUnderflowException _) {
      chunk = ByteBuffer.allocate(0);
      if (!partialChunk) {
        problems.accept("skipped the rest of the chunk at byte " + recordStart + ": it is corrupt");
      }
    }
  }

  private void nextInFile() throws IOException {
    recordStart = position;
    try {
      long headerLength = Wire.U32.number(read(4));
      if (headerLength > HEADER_BYTES_MAX) {
        throw new BufferUnderflowException();
      }
      Fields header = Fields.of(read(headerLength));
      long length = Wire.U32.number(read(4));
      long op = header.number("op", Wire.U8);
      if (op == CHUNK) {
        openChunk(header, length);
      } else if (length > McapReader.RECORD_BYTES_MAX && length <= end - position) {
        skip(length, McapReader.TOO_LARGE);
      } else {
        accept(header, read(length));
      }
    } catch (BufferUnderflowException _) {
      // Only the last record of an unfinished bag may be incomplete.
      if (!cutOff || end - position > 1024) {
        problems.accept(
            "the ROS 1 bag is corrupt at byte " + recordStart + "; the rest was not read");
      }
      position = end;
    }
  }

  private void skip(long length, String reason) {
    position += length;
    problems.accept("skipped the record at byte " + recordStart + ": " + reason);
  }

  private ByteBuffer read(long length) throws IOException {
    if (length > end - position) {
      position = end;
      throw new BufferUnderflowException();
    }
    ByteBuffer bytes = ByteBuffer.allocate((int) length);
    channel.position(position);
    while (bytes.hasRemaining()) {
      if (channel.read(bytes) < 0) {
        throw new IOException("the recording shrank while it was being read");
      }
    }
    position += length;
    return bytes.flip();
  }

  /// Until a chunk is finished, both of its sizes are 0.
  private void openChunk(Fields header, long declared) throws IOException {
    String compression = header.text("compression");
    partialChunk = cutOff && (declared == 0 || declared > end - position);
    if (partialChunk && compression.equals("none")) {
      // Its records follow as if they were outside a chunk.
      return;
    }
    long length = partialChunk ? end - position : declared;
    long size = header.number("size", Wire.U32);
    if (length <= end - position && Math.max(length, size) > McapReader.RECORD_BYTES_MAX) {
      skip(length, McapReader.TOO_LARGE);
      return;
    }
    byte[] source = read(length).array();
    if (size == 0 && partialChunk) {
      size = Math.clamp(16 * length, 8 << 20, McapReader.RECORD_BYTES_MAX);
    }
    try {
      ByteBuffer records = decompress(compression, source, (int) size);
      if (!partialChunk && records.remaining() != size) {
        throw new IOException("its size does not match");
      }
      chunk = records;
    } catch (IOException e) {
      skip(0, String.valueOf(e.getMessage()));
    }
  }

  private ByteBuffer decompress(String compression, byte[] source, int size) throws IOException {
    return switch (compression) {
      case "none" -> ByteBuffer.wrap(source);
      case "lz4" ->
          ChunkCompression.LZ4.expand(
              source,
              new byte[(int) Math.min(size, (long) LZ4_RATIO_MAX * source.length)],
              partialChunk);
      case "bz2" -> bzip2(source, size);
      default -> throw new IOException("compression '" + compression + "' is not supported");
    };
  }

  /// Reads one byte more than `size`, so that the last checksum is verified. The array grows with
  /// the data, since `size` may be corrupt.
  private ByteBuffer bzip2(byte[] source, int size) throws IOException {
    byte[] target = new byte[Math.min(size + 1, 1 << 20)];
    int done = 0;
    try (InputStream in = new BZip2CompressorInputStream(new ByteArrayInputStream(source))) {
      for (int next; done <= size && (next = in.read()) >= 0; done++) {
        if (done == target.length) {
          target = Arrays.copyOf(target, Math.min(size + 1, 2 * done));
        }
        target[done] = (byte) next;
      }
    } catch (IOException e) {
      if (!partialChunk || String.valueOf(e.getMessage()).contains("CRC")) {
        throw new IOException("its bzip2 data is corrupt", e);
      }
    }
    return ByteBuffer.wrap(target, 0, done);
  }

  private void accept(Fields header, ByteBuffer data) {
    long op = header.number("op", Wire.U8);
    if (op == MESSAGE) {
      long time = header.number("time", Wire.U64);
      long nanos = (time & 0xFFFF_FFFFL) * 1_000_000_000 + (time >>> 32);
      long id = header.number("conn", Wire.U32);
      byte[] message = Wire.take(data, data.remaining());
      ready.add(new McapRecord(RecordKind.MESSAGE, List.of(id, 0L, nanos, nanos, message)));
    } else if (op == CONNECTION) {
      connect(header.number("conn", Wire.U32), header.text("topic"), Fields.of(data));
    }
  }

  private void connect(long id, String topic, Fields connection) {
    if (connections.size() == CONNECTIONS_MAX || !connections.add(id)) {
      return;
    }
    Map<String, String> metadata = new TreeMap<>();
    for (String name : List.of("md5sum", "callerid", "latching")) {
      if (connection.values().containsKey(name)) {
        metadata.put(name, connection.text(name));
      }
    }
    byte[] definition = connection.bytes("message_definition");
    ready.add(
        new McapRecord(
            RecordKind.SCHEMA, List.of(id, connection.text("type"), "ros1msg", definition)));
    ready.add(new McapRecord(RecordKind.CHANNEL, List.of(id, id, topic, "ros1", metadata)));
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
