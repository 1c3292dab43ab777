package dev.varve.mcap;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.github.luben.zstd.ZstdOutputStream;
import dev.varve.mcap.file.McapRecord;
import dev.varve.mcap.file.RecordKind;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import net.jpountz.lz4.LZ4Factory;
import net.jpountz.lz4.LZ4FrameOutputStream;
import net.jpountz.lz4.LZ4FrameOutputStream.BLOCKSIZE;
import net.jpountz.lz4.LZ4FrameOutputStream.FLG.Bits;
import net.jpountz.xxhash.XXHashFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Reads cut-off and corrupt files, and chunks from other compressors.
class McapReaderTest {
  private static final byte[] MAGIC = HexFormat.of().parseHex("894d434150300d0a");
  private static final int MESSAGE_BYTES = 41;
  @TempDir Path temporary;

  private static byte[] join(byte[]... parts) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    Stream.of(parts).forEach(out::writeBytes);
    return out.toByteArray();
  }

  private static byte[] messages(int count) {
    return join(
        IntStream.range(0, count)
            .mapToObj(i -> RecordKind.MESSAGE.encode(1, i, i, i, "0123456789".getBytes(UTF_8)))
            .toArray(byte[][]::new));
  }

  private static byte[] chunk(String compression, int size, byte[] packed) {
    return RecordKind.CHUNK.encode(0, 0, size, 0, compression, packed.length, packed);
  }

  private Path file(byte[]... parts) throws IOException {
    return Files.write(temporary.resolve("test.mcap"), join(parts));
  }

  /// Returns the number of messages, which must be an intact prefix of those written.
  private int count(byte[]... parts) throws IOException {
    List<McapRecord> records = Recordings.read(file(MAGIC, join(parts)));
    assertArrayEquals(
        messages(records.size()),
        join(
            records.stream()
                .map(r -> r.kind().encode(r.values().toArray()))
                .toArray(byte[][]::new)));
    return records.size();
  }

  @Test
  void every_cut_yields_exactly_the_complete_messages() throws IOException {
    byte[] plain = messages(4);
    for (byte[] body : List.of(plain, chunk("", plain.length, plain))) {
      for (int cut = 0; cut <= body.length; cut++) {
        assertEquals(
            Math.max(0, cut - (body.length - plain.length)) / MESSAGE_BYTES,
            count(Arrays.copyOf(body, cut)));
      }
    }
  }

  @Test
  void zeroed_sectors_do_not_complete_a_message() throws IOException {
    for (int sectors = 1; sectors < 20; sectors++) {
      int written = sectors * 512 - MAGIC.length;
      assertEquals(
          written / MESSAGE_BYTES, count(Arrays.copyOf(messages(300), written), new byte[3000]));
    }
  }

  @Test
  void reads_streamed_zstd_with_checksums_and_several_frames() throws IOException {
    byte[] plain = messages(10_000);
    for (int level : new int[] {1, 12}) {
      ByteArrayOutputStream packed = new ByteArrayOutputStream();
      try (var out =
          new ZstdOutputStream(packed, level).setChecksum(true).setCloseFrameOnFlush(true)) {
        out.write(plain, 0, 20);
        out.flush();
        out.write(plain, 20, plain.length - 20);
      }
      assertWholeCutAndCorrupt(chunk("zstd", plain.length, packed.toByteArray()));
    }
  }

  @Test
  void reads_lz4_with_checksums() throws IOException {
    byte[] plain = messages(10_000);
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    try (var out =
        new LZ4FrameOutputStream(
            packed,
            BLOCKSIZE.SIZE_64KB,
            plain.length,
            LZ4Factory.safeInstance().fastCompressor(),
            XXHashFactory.safeInstance().hash32(),
            Bits.BLOCK_INDEPENDENCE,
            Bits.BLOCK_CHECKSUM,
            Bits.CONTENT_CHECKSUM,
            Bits.CONTENT_SIZE)) {
      out.write(plain);
    }
    assertWholeCutAndCorrupt(chunk("lz4", plain.length, packed.toByteArray()));
  }

  @Test
  void reads_linked_lz4_blocks() throws IOException {
    // A stored block, then one that copies 36 bytes from it and adds five literals.
    byte[] packed =
        join(
            HexFormat.of().parseHex("04224d184040c029000080"),
            messages(1),
            HexFormat.of().parseHex("0a0000000f29001150353637383900000000"));
    List<String> both =
        Recordings.messages(file(MAGIC, chunk("lz4", 2 * MESSAGE_BYTES, packed), MAGIC));
    assertEquals(both.get(0), both.get(1));
  }

  private void assertWholeCutAndCorrupt(byte[] chunk) throws IOException {
    assertEquals(10_000, count(chunk, MAGIC));
    assertTrue(count(Arrays.copyOf(chunk, chunk.length * 3 / 4)) > 3000);
    chunk[chunk.length - 1] ^= 1;
    List<String> problems = new ArrayList<>();
    assertEquals(List.of(), Recordings.read(file(MAGIC, chunk, MAGIC), problems::add));
    assertEquals(1, problems.size());
  }

  @Test
  @Tag("slow")
  void a_changed_byte_is_reported_or_leaves_the_messages_intact() throws IOException {
    byte[] valid =
        Recordings.record(w -> w.message(w.channel(0, "t", "", Map.of()), 1, 2, 3, messages(5)));
    List<String> expected = Recordings.messages(file(valid));
    for (int i = MAGIC.length; i < valid.length; i++) {
      byte[] changed = valid.clone();
      changed[i] ^= 0x50;
      Path file = file(changed);
      List<String> problems = new ArrayList<>();
      Recordings.read(file, problems::add);
      assertTrue(!problems.isEmpty() || expected.equals(Recordings.messages(file)), "byte " + i);
    }
  }
}
