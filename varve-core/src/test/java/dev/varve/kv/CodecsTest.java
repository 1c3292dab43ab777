package dev.varve.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.varve.format.FormatPage;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Codecs keep values and their order, alone and as fields in either direction.
class CodecsTest {
  private static final Codec<BigDecimal> DECIMAL =
      Codecs.composite(KeyWriter::writeDecimal, KeyReader::readDecimal);
  private static final Comparator<String> CODE_POINTS =
      Comparator.comparing(text -> text.codePoints().toArray(), Arrays::compare);

  private final Random random = new Random(7);

  private <T> void check(Codec<T> codec, Comparator<T> order, Supplier<T> source, List<T> edges) {
    List<T> values =
        Stream.concat(edges.stream(), Stream.generate(source).limit(1000)).sorted(order).toList();
    Codec<T> descending =
        Codecs.composite(
            (key, value) -> codec.write(key.descending(true), value),
            key -> codec.read(key.descending(true)));
    for (int i = 1; i < values.size(); i++) {
      T low = values.get(i - 1);
      T high = values.get(i);
      int sign = Integer.signum(order.compare(low, high));
      assertEquals(sign, compare(codec, low, high));
      assertEquals(sign, compare(codec.forKeys(), low, high));
      assertNotEquals(0, codec.forKeys().encode(low).length);
      var first = new Codecs.Pair<>(low, Long.MAX_VALUE);
      var second = new Codecs.Pair<>(high, Long.MIN_VALUE);
      assertEquals(sign == 0 ? 1 : -1, compare(Codecs.tuple(codec, Codecs.LONG), first, second));
      assertEquals(1, compare(Codecs.tuple(descending, Codecs.LONG), first, second));
    }
  }

  private static <T> int compare(Codec<T> codec, T left, T right) {
    assertEquals(left, codec.decode(codec.encode(left)));
    assertEquals(right, codec.decode(codec.encode(right)));
    return Integer.signum(Arrays.compareUnsigned(codec.encode(left), codec.encode(right)));
  }

  private long number() {
    return random.nextLong() >> random.nextInt(64);
  }

  private String text() {
    int[] alphabet = {0, 1, 'a', 0xFF, 0xFFFD, 0x1F600};
    int[] points =
        random.ints(random.nextInt(5), 0, alphabet.length).map(i -> alphabet[i]).toArray();
    return new String(points, 0, points.length);
  }

  @Test
  void numbers_keep_their_order() {
    check(Codecs.BOOLEAN, Boolean::compare, random::nextBoolean, List.of());
    check(Codecs.LONG, Long::compare, this::number, List.of(Long.MIN_VALUE, Long.MAX_VALUE));
    check(Codecs.INTEGER, Integer::compare, () -> (int) number(), List.of(Integer.MIN_VALUE));
    check(Codecs.FLOAT, Float::compare, () -> Float.intBitsToFloat((int) number()), List.of(-0f));
    check(
        Codecs.DOUBLE,
        Double::compare,
        () -> Double.longBitsToDouble(random.nextLong()),
        List.of(-0.0, 0.0, Double.NaN, Double.NEGATIVE_INFINITY, Double.POSITIVE_INFINITY));
    check(
        DECIMAL,
        BigDecimal::compareTo,
        () -> BigDecimal.valueOf(number(), random.nextInt(-4, 20)).stripTrailingZeros(),
        List.of(BigDecimal.ONE, new BigDecimal("1.001")));
  }

  @Test
  void strings_uuids_and_instants_keep_their_order() {
    check(Codecs.STRING, CODE_POINTS, this::text, List.of(""));
    check(
        Codecs.BYTES.convert(Codecs.STRING::encode, Codecs.STRING::decode),
        CODE_POINTS,
        this::text,
        List.of(""));
    check(
        Codecs.UUID,
        Comparator.comparing(UUID::toString),
        () -> new UUID(number(), number()),
        List.of());
    check(
        Codecs.INSTANT,
        Instant::compareTo,
        () -> Instant.EPOCH.plusNanos(number()),
        List.of(Instant.MIN, Instant.MAX));
  }

  @Test
  void stored_bytes_are_those_of_the_format_page() {
    var codec = Codecs.tuple(Codecs.STRING, Codecs.INTEGER, DECIMAL);
    FormatPage.read("codecs")
        .require("tuple", codec.encode(new Codecs.Triple<>("a\0", 1, new BigDecimal("12.50"))));
  }

  @Test
  void invalid_input_is_rejected() {
    assertThrows(IllegalArgumentException.class, () -> Codecs.STRING.encode("a" + (char) 0xD800));
    assertThrows(IllegalArgumentException.class, () -> Codecs.STRING.decode(new byte[] {-1}));
    assertThrows(IllegalArgumentException.class, () -> Codecs.LONG.decode(new byte[7]));
    assertThrows(IllegalArgumentException.class, () -> Codecs.LONG.decode(new byte[9]));
    assertThrows(IllegalArgumentException.class, () -> Codecs.INSTANT.decode(new byte[12]));
    assertThrows(IllegalArgumentException.class, () -> new KeyReader(new byte[2]).readBytes());
  }
}
