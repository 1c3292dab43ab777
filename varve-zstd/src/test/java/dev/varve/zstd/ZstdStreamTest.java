package dev.varve.zstd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// Streams that the reference library wrote.
final class ZstdStreamTest {
  private static byte[] text(int lines) {
    Random random = new Random(1);
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < lines; i++) {
      text.append(i).append(",item ").append(random.nextInt(5000) * 7919L).append('\n');
    }
    return text.toString().getBytes(UTF_8);
  }

  private static byte[] pack(byte[] plain, int windowLog, boolean checksum) throws IOException {
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    try (ZstdOutputStream out = new ZstdOutputStream(packed)) {
      out.setLong(windowLog).setChecksum(checksum).write(plain);
    }
    return packed.toByteArray();
  }

  private static byte[] unpack(byte[] packed) throws IOException {
    try (InputStream in = new ZstdStream(new ByteArrayInputStream(packed))) {
      return in.readAllBytes();
    }
  }

  @Test
  void output_may_be_many_windows_long() throws IOException {
    byte[] plain = text(80_000);
    for (int windowLog : new int[] {10, 17, 19}) {
      assertArrayEquals(plain, unpack(pack(plain, windowLog, false)));
    }
  }

  @Test
  void frames_follow_each_other_and_skippable_ones_are_ignored() throws IOException {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    all.write(new byte[] {0x5E, 0x2A, 0x4D, 0x18, 2, 0, 0, 0, 9, 9});
    all.write(Zstd.compress(new byte[0]));
    all.write(Zstd.compress(new byte[300_000]));
    all.write(Zstd.compress(new byte[1]));
    assertArrayEquals(new byte[300_001], unpack(all.toByteArray()));
  }

  @Test
  void a_large_window_and_a_wrong_checksum_are_rejected() throws IOException {
    byte[] wide = pack(text(10), 27, false);
    // The sixth byte is the window, here 256 MiB.
    wide[5] = (byte) ((28 - 10) << 3);
    assertTrue(
        assertThrows(IOException.class, () -> unpack(wide))
            .getMessage()
            .contains("more than 128 MiB"));
    byte[] checked = pack(text(10), 10, true);
    assertArrayEquals(text(10), unpack(checked));
    checked[checked.length - 1] ^= 1;
    assertTrue(
        assertThrows(IOException.class, () -> unpack(checked)).getMessage().contains("checksum"));
  }

  @Test
  void a_frame_with_a_dictionary_names_the_remedy() {
    byte[] frame = HexFormat.of().parseHex("28b52ffd21070109000061");
    assertTrue(
        assertThrows(IOException.class, () -> unpack(frame)).getMessage().contains("zstd -D"));
  }

  @Test
  void damage_causes_no_other_exception() throws IOException {
    byte[] packed = pack(text(300), 10, false);
    Random random = new Random(2);
    for (int round = 0; round < 500; round++) {
      byte[] cut = Arrays.copyOf(packed, 1 + random.nextInt(packed.length - 1));
      assertThrows(IOException.class, () -> unpack(cut));
      byte[] changed = packed.clone();
      changed[random.nextInt(changed.length)] ^= (byte) (1 << random.nextInt(8));
      try {
        var _ = unpack(changed);
      } catch (IOException _) {
        // Without a checksum, only some changes are noticed.
      }
    }
  }
}
