package dev.varve.parquet;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.List;
import net.jpountz.lz4.LZ4Factory;
import net.jpountz.lz4.LZ4FrameOutputStream;
import org.junit.jupiter.api.Test;

/// The layouts that writers have used for the deprecated codec `LZ4`.
final class Lz4PagesTest {
  private static final byte[] PAGE = "0123456789abc".repeat(100).getBytes(UTF_8);

  private static byte[] block(int from, int to) {
    return LZ4Factory.safeInstance().fastCompressor().compress(Arrays.copyOfRange(PAGE, from, to));
  }

  @Test
  void each_layout_is_recognized() throws IOException {
    ByteArrayOutputStream hadoop = new ByteArrayOutputStream();
    DataOutputStream groups = new DataOutputStream(hadoop);
    for (int[] bounds : new int[][] {{0, 400, 1000}, {1000, PAGE.length}}) {
      groups.writeInt(bounds[bounds.length - 1] - bounds[0]);
      for (int i = 1; i < bounds.length; i++) {
        groups.writeInt(block(bounds[i - 1], bounds[i]).length);
        groups.write(block(bounds[i - 1], bounds[i]));
      }
    }
    ByteArrayOutputStream frame = new ByteArrayOutputStream();
    try (OutputStream out = new LZ4FrameOutputStream(frame)) {
      out.write(PAGE);
    }
    for (byte[] source :
        List.of(hadoop.toByteArray(), frame.toByteArray(), block(0, PAGE.length))) {
      byte[] target = new byte[PAGE.length];
      assertEquals(PAGE.length, Lz4Pages.legacy(source, target));
      assertArrayEquals(PAGE, target);
    }
  }
}
