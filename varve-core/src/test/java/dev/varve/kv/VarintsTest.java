package dev.varve.kv;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class VarintsTest {
  @Test
  void varints_round_trip_in_their_shortest_form() {
    SplittableRandom random = new SplittableRandom(1);
    byte[] buffer = new byte[12];
    for (int i = 0; i < 100_000; i++) {
      long value = random.nextLong() >>> random.nextInt(1, 64);
      int end = Varints.write(buffer, 1, value);
      assertEquals(Varints.size(value), end - 1);
      assertEquals(value, Varints.read(buffer, 1, end));
      assertEquals(Varints.MALFORMED, Varints.read(buffer, 1, end - 1));
    }
    assertEquals(Varints.MALFORMED, Varints.read(new byte[] {(byte) 0x80, 0}, 0, 2));
    assertEquals(Varints.SIZE_MAX, Varints.size(Long.MAX_VALUE));
  }

  @ParameterizedTest
  @CsvSource({"0,00", "127,7f", "128,8001", "4294967295,ffffffff0f", "-1,ffffffffffffffffff01"})
  void every_writer_and_reader_has_the_same_bytes(long value, String hex) {
    byte[] expected = HexFormat.of().parseHex(hex);
    byte[] array = new byte[Varints.size(value)];
    assertEquals(expected.length, Varints.write(array, 0, value));
    assertArrayEquals(expected, array);
    assertArrayEquals(expected, Varints.put(ByteBuffer.allocate(array.length), value).array());
    ByteArrayOutputStream stream = new ByteArrayOutputStream();
    Varints.put(stream::write, value);
    assertArrayEquals(expected, stream.toByteArray());

    assertEquals(value, Varints.get(ByteBuffer.wrap(expected)));
    assertEquals(value, Varints.get(ByteBuffer.wrap(expected)::get));
  }

  @ParameterizedTest
  @CsvSource({"0,0", "-1,1", "1,2", "9223372036854775807,-2", "-9223372036854775808,-1"})
  void zigzag_interleaves_the_signs(long value, long bits) {
    assertEquals(bits, Varints.zigzag(value));
    assertEquals(value, Varints.unzigzag(bits));
  }

  @Test
  void a_value_without_an_end_is_rejected() {
    byte[] endless = new byte[20];
    Arrays.fill(endless, (byte) 0xFF);
    assertEquals(Varints.MALFORMED, Varints.read(endless, 0, 20));
    assertThrows(BufferUnderflowException.class, () -> Varints.get(ByteBuffer.wrap(endless)));
    assertThrows(BufferUnderflowException.class, () -> Varints.get(() -> 0xFF));
  }
}
