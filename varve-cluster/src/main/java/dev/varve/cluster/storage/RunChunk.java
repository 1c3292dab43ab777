package dev.varve.cluster.storage;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.kv.ByteSlice;
import dev.varve.kv.KeyRange;
import dev.varve.kv.UsageException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.BiConsumer;
import net.jpountz.lz4.LZ4Compressor;
import net.jpountz.lz4.LZ4Factory;

/// Consecutive entries of a sorted run, as they travel to the replicas.
///
/// @param keyspace the one that will adopt the run
/// @param last whether the run ends with this chunk
/// @param entries keys and values, each after its length, from index 0 to the limit
record RunChunk(String keyspace, boolean last, ByteBuffer entries) {
  private static final byte VERSION = 1;
  private static final int HEADER_BYTES = 8;
  private static final LZ4Factory LZ4 = LZ4Factory.safeInstance();

  /// A block of LZ4 cannot expand by more than this factor.
  private static final int RATIO_MAX = 255;

  static byte[] key(long run, int index) {
    return ByteBuffer.allocate(Long.BYTES + Integer.BYTES).putLong(run).putInt(index).array();
  }

  static KeyRange keys(long run) {
    return KeyRange.prefix(Disk.bytes(run));
  }

  byte[] encode() {
    byte[] name = keyspace.getBytes(UTF_8);
    LZ4Compressor compressor = LZ4.fastCompressor();
    ByteBuffer out =
        ByteBuffer.allocate(
            HEADER_BYTES + name.length + compressor.maxCompressedLength(entries.limit()));
    out.put(VERSION)
        .put((byte) (last ? 1 : 0))
        .putChar((char) name.length)
        .put(name)
        .putInt(entries.limit());
    int packed =
        compressor.compress(
            entries.array(), entries.arrayOffset(), entries.limit(), out.array(), out.position());
    return Arrays.copyOf(out.array(), out.position() + packed);
  }

  static RunChunk decode(byte[] stored) {
    ByteBuffer in = ByteBuffer.wrap(stored);
    if (in.get() != VERSION) {
      throw new UsageException("a newer version of Varve wrote a sorted run; upgrade this node");
    }
    boolean last = in.get() != 0;
    byte[] name = new byte[in.getChar()];
    int length = in.get(name).getInt();
    byte[] entries = new byte[(int) Objects.checkIndex(length, (long) RATIO_MAX * stored.length)];
    int size = LZ4.safeDecompressor().decompress(stored, in.position(), in.remaining(), entries, 0);
    return new RunChunk(new String(name, UTF_8), last, ByteBuffer.wrap(entries, 0, size));
  }

  /// Passes each key and value to an action. They are valid until it returns.
  void forEach(BiConsumer<ByteSlice, ByteSlice> action) {
    ByteSlice key = new ByteSlice();
    ByteSlice value = new ByteSlice();
    for (ByteBuffer in = entries.duplicate(); in.hasRemaining(); ) {
      action.accept(next(in, key), next(in, value));
    }
  }

  private static ByteSlice next(ByteBuffer in, ByteSlice field) {
    int length = in.getInt();
    field.wrap(in.array(), in.arrayOffset() + in.position(), length);
    in.position(in.position() + length);
    return field;
  }
}
