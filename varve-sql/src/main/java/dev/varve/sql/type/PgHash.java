package dev.varve.sql.type;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.sql.type.time.DateTimes;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.LocalDate;
import java.time.LocalTime;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// PostgreSQL's hash functions, so that advisory lock keys and hash partitions computed there stay
/// the same. They are Bob Jenkins's lookup3 with PostgreSQL's start value.
public final class PgHash {
  private static final int START = 0x9E3779B9 + 3_923_095;
  private static final int BLOCK_BYTES = 12;
  private static final int[] MIX_ROTATIONS = {4, 6, 8, 16, 19, 4};
  private static final int[] FINAL_ROTATIONS = {14, 11, 25, 16, 4, 14, 24};
  private static final long PARTITION_SEED = 0x7A5B22367996DCFDL;
  private static final long DAYS_TO_2000 = 10_957;

  private PgHash() {}

  /// Returns `hashtext`.
  public static int ofText(String text) {
    return (int) ofBytes(text.getBytes(UTF_8), 0);
  }

  /// Returns whether [#ofPartitionKey] takes values of a type.
  public static boolean supports(SqlType type) {
    return switch (type.kind()) {
      case BOOLEAN, DECIMAL, TEXT, BYTES, DATE, TIME, TIMESTAMP, TIMESTAMPTZ, UUID -> true;
      default -> type.isInteger() || type.isFloat() || type.isSame(CharType.CHAR);
    };
  }

  /// Returns the unsigned number whose remainder chooses a hash partition.
  public static long ofPartitionKey(@Nullable Object[] key) {
    long hash = 0;
    for (Object value : key) {
      if (value != null) {
        hash ^= of(value) + 0x49a0f4dd15e5a8e3L + (hash << 54) + (hash >>> 7);
      }
    }
    return hash;
  }

  private static long of(Object value) {
    return switch (value) {
      case Long number -> ofLong(number);
      case String text -> of(text.getBytes(UTF_8));
      case Boolean flag -> ofLong(flag ? 1 : 0);
      case byte[] bytes -> of(bytes);
      case StreamedBytes _ -> of(StreamedBytes.whole(value));
      case BigDecimal number -> ofDecimal(number);
      case Double number ->
          number == 0
              ? PARTITION_SEED
              : of(
                  ByteBuffer.allocate(8)
                      .putLong(Long.reverseBytes(Double.doubleToLongBits(number)))
                      .array());
      case UUID id ->
          of(
              ByteBuffer.allocate(16)
                  .putLong(id.getMostSignificantBits())
                  .putLong(id.getLeastSignificantBits())
                  .array());
      case LocalTime time -> ofLong(DateTimes.microsOfDay(time));
      case LocalDate date ->
          ofLong(
              DateTimes.isFinite(date)
                  ? date.toEpochDay() - DAYS_TO_2000
                  : date.getYear() > 0 ? Integer.MAX_VALUE : Integer.MIN_VALUE);
      case CharType.Padded padded -> of(padded.text().replaceFirst("(?<! ) +\\z", ""));
      default -> {
        long micros = DateTimes.micros(value);
        yield ofLong(
            DateTimes.isFinite(micros) ? micros - DAYS_TO_2000 * DateTimes.MICROS_PER_DAY : micros);
      }
    };
  }

  private static long of(byte[] bytes) {
    return ofBytes(bytes, PARTITION_SEED);
  }

  /// Equal integers of all widths have the same hash.
  private static long ofLong(long value) {
    int high = (int) (value >> 32);
    return of(
        ByteBuffer.allocate(4)
            .putInt(Integer.reverseBytes((int) value ^ (value >= 0 ? high : ~high)))
            .array());
  }

  /// Hashes the digits in base 10,000, without the zeros at either end, and the first one's weight.
  private static long ofDecimal(BigDecimal value) {
    if (!Decimals.isFinite(value) || value.signum() == 0) {
      return Decimals.isFinite(value) ? PARTITION_SEED - 1 : PARTITION_SEED;
    }
    BigDecimal trimmed = value.abs().stripTrailingZeros();
    int places = Math.ceilDiv(trimmed.scale(), 4);
    String text = trimmed.setScale(4 * places).unscaledValue().toString();
    int count = Math.ceilDiv(text.length(), 4);
    ByteBuffer digits = ByteBuffer.allocate(2 * count);
    digits.order(ByteOrder.LITTLE_ENDIAN);
    for (int end = text.length() - 4 * (count - 1); end <= text.length(); end += 4) {
      digits.putShort(Short.parseShort(text.substring(Math.max(0, end - 4), end)));
    }
    return of(digits.array()) ^ (count - places - 1L);
  }

  private static long ofBytes(byte[] bytes, long seed) {
    int start = START + bytes.length;
    int[] words = {start + (int) (seed >>> 32), start + (int) seed, start};
    if (seed != 0) {
      mix(words);
    }
    int at = 0;
    for (; bytes.length - at >= BLOCK_BYTES; at += BLOCK_BYTES) {
      for (int i = 0; i < BLOCK_BYTES; i++) {
        add(words, i, bytes[at + i]);
      }
      mix(words);
    }
    // The last block leaves out the lowest byte of the third word.
    for (int i = 0; at + i < bytes.length; i++) {
      add(words, i < 8 ? i : i + 1, bytes[at + i]);
    }
    for (int i = 0; i < FINAL_ROTATIONS.length; i++) {
      int last = words[(i + 1) % 3];
      words[(i + 2) % 3] =
          (words[(i + 2) % 3] ^ last) - Integer.rotateLeft(last, FINAL_ROTATIONS[i]);
    }
    return (long) words[1] << 32 | Integer.toUnsignedLong(words[2]);
  }

  private static void mix(int[] words) {
    for (int i = 0; i < MIX_ROTATIONS.length; i++) {
      int last = words[(i + 2) % 3];
      words[i % 3] = (words[i % 3] - last) ^ Integer.rotateLeft(last, MIX_ROTATIONS[i]);
      words[(i + 2) % 3] += words[(i + 1) % 3];
    }
  }

  private static void add(int[] words, int position, byte value) {
    words[position / 4] += Byte.toUnsignedInt(value) << (8 * (position % 4));
  }
}
