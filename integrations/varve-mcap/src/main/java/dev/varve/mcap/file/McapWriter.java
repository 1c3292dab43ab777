package dev.varve.mcap.file;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.CRC32;

/// Writes an indexed MCAP file with checksums and compressed chunks.
///
/// @threads one at a time
public final class McapWriter {
  private static final int CHUNK_BYTES = 1 << 20;

  /// The first and last of some unsigned times.
  private static final class Span {
    long count;
    long first;
    long last;

    void add(long time) {
      first = count == 0 || Long.compareUnsigned(time, first) < 0 ? time : first;
      last = Long.compareUnsigned(time, last) > 0 ? time : last;
      count++;
    }
  }

  private final OutputStream out;
  private final CRC32 crc = new CRC32();
  private final ChunkCompression compression;
  private final Map<RecordKind, List<byte[]>> summary = new TreeMap<>();
  private final Map<List<Object>, Integer> schemas = new HashMap<>();
  private final Map<Integer, Long> counts = new TreeMap<>();
  private ByteArrayOutputStream chunk = new ByteArrayOutputStream();
  private final Map<Integer, ByteArrayOutputStream> indexes = new TreeMap<>();
  private final Span fileTimes = new Span();
  private Span chunkTimes = new Span();
  private long position;

  /// Starts a file. The caller closes the stream after [#finish].
  public McapWriter(OutputStream out, String profile, ChunkCompression compression)
      throws IOException {
    this.out = out;
    this.compression = compression;
    write(McapReader.MAGIC);
    write(RecordKind.HEADER.encode(profile, "varve"));
  }

  /// Returns the id of a schema, which is written on first use.
  public int schema(String name, String encoding, byte[] data) throws IOException {
    List<Object> key = List.of(name, encoding, ByteBuffer.wrap(data.clone()));
    Integer id = schemas.get(key);
    if (id == null) {
      id = schemas.size() + 1;
      write(summarize(RecordKind.SCHEMA, id, name, encoding, data));
      schemas.put(key, id);
    }
    return id;
  }

  /// Writes a channel and returns its id. Schema 0 means none.
  public int channel(int schema, String topic, String encoding, Map<String, String> metadata)
      throws IOException {
    int id = count(RecordKind.CHANNEL) + 1;
    write(summarize(RecordKind.CHANNEL, id, schema, topic, encoding, metadata));
    counts.put(id, 0L);
    return id;
  }

  /// Writes a message. Times are in nanoseconds.
  public void message(int channel, long sequence, long logTime, long publishTime, byte[] data)
      throws IOException {
    ByteArrayOutputStream index =
        indexes.computeIfAbsent(channel, _ -> new ByteArrayOutputStream());
    Wire.U64.write(index, logTime);
    Wire.U64.write(index, chunk.size());
    chunk.writeBytes(
        RecordKind.MESSAGE.head(data.length, channel, sequence, logTime, publishTime, new byte[0]));
    chunk.writeBytes(data);
    counts.merge(channel, 1L, Long::sum);
    fileTimes.add(logTime);
    chunkTimes.add(logTime);
    if (chunk.size() >= CHUNK_BYTES) {
      endChunk();
    }
  }

  /// Writes an attached file.
  public void attachment(long logTime, long createTime, String name, String mediaType, byte[] data)
      throws IOException {
    byte[] record = RecordKind.ATTACHMENT.encode(logTime, createTime, name, mediaType, data, 0);
    ByteBuffer bytes = ByteBuffer.wrap(record).order(ByteOrder.LITTLE_ENDIAN);
    int crcAt = record.length - 4;
    bytes.putInt(
        crcAt,
        (int) Wire.crc(bytes.slice(RecordKind.PREFIX_BYTES, crcAt - RecordKind.PREFIX_BYTES)));
    summarize(
        RecordKind.ATTACHMENT_INDEX,
        position,
        record.length,
        logTime,
        createTime,
        data.length,
        name,
        mediaType);
    write(record);
  }

  /// Writes a metadata record.
  public void metadata(String name, Map<String, String> entries) throws IOException {
    byte[] record = RecordKind.METADATA.encode(name, entries);
    summarize(RecordKind.METADATA_INDEX, position, record.length, name);
    write(record);
  }

  /// Writes and flushes the buffered messages, if there are any.
  public void endChunk() throws IOException {
    if (chunk.size() == 0) {
      return;
    }
    byte[] records = chunk.toByteArray();
    chunk = new ByteArrayOutputStream();
    byte[] packed = compression.compress(records);
    int size = packed.length;
    long start = position;
    write(
        RecordKind.CHUNK.head(
            size,
            chunkTimes.first,
            chunkTimes.last,
            records.length,
            Wire.crc(ByteBuffer.wrap(records)),
            compression.label(),
            size,
            new byte[0]));
    write(packed, size);
    long end = position;
    Map<Integer, Long> offsets = new TreeMap<>();
    for (var index : indexes.entrySet()) {
      offsets.put(index.getKey(), position);
      write(RecordKind.MESSAGE_INDEX.encode(index.getKey(), index.getValue().toByteArray()));
    }
    summarize(
        RecordKind.CHUNK_INDEX,
        chunkTimes.first,
        chunkTimes.last,
        start,
        end - start,
        offsets,
        position - end,
        compression.label(),
        size,
        records.length);

    indexes.clear();
    chunkTimes = new Span();
    out.flush();
  }

  /// Writes the summary and the footer, and flushes the stream.
  public void finish() throws IOException {
    endChunk();
    write(RecordKind.DATA_END.encode(crc.getValue()));
    crc.reset();
    summarize(
        RecordKind.STATISTICS,
        fileTimes.count,
        schemas.size(),
        count(RecordKind.CHANNEL),
        count(RecordKind.ATTACHMENT_INDEX),
        count(RecordKind.METADATA_INDEX),
        count(RecordKind.CHUNK_INDEX),
        fileTimes.first,
        fileTimes.last,
        counts);
    long summaryStart = position;
    ByteArrayOutputStream offsets = new ByteArrayOutputStream();
    for (var group : summary.entrySet()) {
      long start = position;
      for (byte[] record : group.getValue()) {
        write(record);
      }
      offsets.writeBytes(
          RecordKind.SUMMARY_OFFSET.encode(group.getKey().opcode, start, position - start));
    }
    long offsetsStart = position;
    write(offsets.toByteArray());
    // The summary's checksum covers the footer up to the checksum field.
    byte[] footer = RecordKind.FOOTER.encode(summaryStart, offsetsStart, 0);
    crc.update(footer, 0, footer.length - 4);
    write(RecordKind.FOOTER.encode(summaryStart, offsetsStart, crc.getValue()));
    write(McapReader.MAGIC);
    out.flush();
  }

  private byte[] summarize(RecordKind kind, Object... values) {
    byte[] record = kind.encode(values);
    summary.computeIfAbsent(kind, _ -> new ArrayList<>()).add(record);
    return record;
  }

  private int count(RecordKind kind) {
    return summary.getOrDefault(kind, List.of()).size();
  }

  private void write(byte[] bytes) throws IOException {
    write(bytes, bytes.length);
  }

  private void write(byte[] bytes, int length) throws IOException {
    out.write(bytes, 0, length);
    crc.update(bytes, 0, length);
    position += length;
  }
}
