package dev.varve.parquet;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// Decodes random sequences of every kind of element.
final class SnappyTest {
  private final Random random = new Random(1);

  /// Fills `plain`, and returns a block for it whose stated length is not used.
  private byte[] block(byte[] plain) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(0);
    for (int done = 0, length; done < plain.length; done += length) {
      length = Math.min(plain.length - done, 1 + random.nextInt(random.nextBoolean() ? 18 : 60));
      int distance =
          done == 0 ? 0 : 1 + random.nextInt(random.nextBoolean() ? done : Math.min(done, 20));
      int kind = done == 0 ? 0 : random.nextInt(4);
      if (kind == 1 && length >= 4 && length <= 11 && distance < 2048) {
        out.write(distance >>> 8 << 5 | (length - 4) << 2 | 1);
        out.write(distance);
      } else {
        kind = kind == 1 ? 2 : kind;
        out.write((length - 1) << 2 | kind);
        for (int i = 0; i < (kind == 0 ? 0 : 2 * kind - 2); i++) {
          out.write(distance >>> (8 * i));
        }
      }
      for (int i = done; i < done + length; i++) {
        plain[i] = kind == 0 ? (byte) random.nextInt() : plain[i - distance];
      }
      out.write(plain, done, kind == 0 ? length : 0);
    }
    return out.toByteArray();
  }

  @Test
  void valid_blocks_decode_exactly() throws IOException {
    for (int i = 0; i < 2000; i++) {
      byte[] plain = new byte[1 + random.nextInt(i % 10 == 0 ? 5000 : 200)];
      byte[] block = block(plain);
      byte[] decoded = new byte[plain.length];
      assertEquals(plain.length, Snappy.decode(block, 0, block.length, decoded));
      assertArrayEquals(plain, decoded);
    }
  }

  @Test
  void damaged_blocks_fail_or_stay_within_the_target() {
    int rejected = 0;
    for (int i = 0; i < 2000; i++) {
      byte[] plain = new byte[100 + random.nextInt(200)];
      byte[] block = block(plain);
      block[random.nextInt(block.length)] = (byte) random.nextInt();
      try {
        byte[] padded = Arrays.copyOf(block, block.length + 32);
        assertTrue(Snappy.decode(padded, 0, block.length, plain) <= plain.length);
      } catch (IOException | IndexOutOfBoundsException _) {
        rejected++;
      }
    }
    assertTrue(rejected > 100, rejected + " rejected");
  }
}
