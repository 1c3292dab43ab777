package dev.varve.sql.function.text;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.function.Encodings;
import dev.varve.sql.function.ScalarFunction;
import dev.varve.sql.setting.SettingTable;
import dev.varve.sql.type.ByteText;
import dev.varve.sql.type.DataType;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.StreamedBytes;
import dev.varve.sql.type.Strict;
import dev.varve.sql.type.TextCase;
import dev.varve.sql.type.Values;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import java.util.zip.Checksum;
import org.jspecify.annotations.Nullable;

/// Functions on `bytea`. Positions count from 1, and the indexes of bits and bytes from 0.
public final class BytesFunctions {

  private BytesFunctions() {}

  static void addTo(Builtins f) {
    f.add("length len octet_length(bytea) int", a -> (long) StreamedBytes.length(a.get(0)));
    f.add("bit_length(bytea) int", a -> 8L * StreamedBytes.length(a.get(0)));
    f.add("bit_count(bytea) bigint", a -> bitCount(bytes(a, 0)));
    f.add("||(bytea, bytea) bytea", a -> concat(a, bytes(a, 0), bytes(a, 1)));
    f.add("substr substring(bytea, int, int?) bytea", BytesFunctions::substring);
    f.add("overlay(bytea, bytea, int, int?) bytea", asText(TextFunctions::overlay));
    f.add("trim btrim(bytea, bytea) bytea", asText(a -> TextFunctions.trim(a, true, true)));
    f.add("ltrim(bytea, bytea) bytea", asText(a -> TextFunctions.trim(a, true, false)));
    f.add("rtrim(bytea, bytea) bytea", asText(a -> TextFunctions.trim(a, false, true)));
    f.add("reverse(bytea) bytea", asText(TextFunctions::reverse));
    f.add("strpos(bytea, bytea) int", asText(TextFunctions::position));
    f.add(
        "get_byte(bytea, int) int",
        a -> StreamedBytes.range(a.get(0), byteIndex(a, 1), 1)[0] & 0xffL);
    f.add("get_bit(bytea, bigint) int", a -> bytes(a, 0)[byteIndex(a, 8)] >> bit(a) & 1L);
    f.add("set_byte(bytea, int, int) bytea", a -> changed(a, byteIndex(a, 1), 0xff, a.integer(2)));
    f.add("set_bit(bytea, bigint, int) bytea", BytesFunctions::setBit);
    f.add("md5(text) text", a -> md5(a.text(0).getBytes(UTF_8)));
    f.add("md5(bytea) text", a -> md5(a.get(0)));
    for (int bits : new int[] {224, 256, 384, 512}) {
      f.add("sha" + bits + "(bytea) bytea", a -> digest("SHA-" + bits, a.get(0)));
    }
    f.add("crc32(bytea) bigint", a -> checksum(new CRC32(), a));
    f.add("crc32c(bytea) bigint", a -> checksum(new CRC32C(), a));
    f.add("encode(bytea, text) text", BytesFunctions::encode);
    f.add("decode(text, text) bytea", BytesFunctions::decode);
    f.add("getdatabaseencoding() name", _ -> "UTF8");
    f.add(
        "pg_client_encoding() name",
        a -> a.context().settings().get(SettingTable.CLIENT_ENCODING).name(),
        ScalarFunction.Trait.STABLE);
    f.add("pg_column_size(any) int", BytesFunctions::storedSize);
    f.add("convert_to(text, text) bytea", a -> Encodings.encode(a, a.text(0), a.text(1)));
    f.add(
        "convert_from(bytea, text) text",
        a -> Strict.withoutZero(Encodings.decode(bytes(a, 0), a.text(1))));
    f.add(
        "convert(bytea, text, text) bytea",
        a -> Encodings.encode(a, Encodings.decode(bytes(a, 0), a.text(1)), a.text(2)));
    f.add(
        "length(bytea, text) int",
        a -> Encodings.decode(bytes(a, 0), a.text(1)).codePoints().count());
  }

  private static byte[] bytes(Arguments a, int index) {
    return (byte[]) a.get(index);
  }

  private static byte[] substring(Arguments a) {
    int length = StreamedBytes.length(a.get(0));
    int from = Math.clamp(a.integer(1) - 1, 0, length);
    int to = Math.clamp(a.integer(1) - 1 + TextFunctions.substringLength(a), from, length);
    a.context().chargeScratch((long) to - from);
    return StreamedBytes.range(a.get(0), from, to - from);
  }

  /// Runs a text function on bytes, with one character for each byte.
  private static ScalarFunction.Body asText(ScalarFunction.Body body) {
    return a -> {
      a.context().chargeScratch(2 * Values.sizeOfAll(a.values()));
      @Nullable Object[] values = a.values().clone();
      for (int i = 0; i < values.length; i++) {
        values[i] = values[i] instanceof byte[] bytes ? new String(bytes, ISO_8859_1) : values[i];
      }
      Object result = body.apply(new Arguments(a.context(), a.resultType(), values));
      return result instanceof String text ? text.getBytes(ISO_8859_1) : result;
    };
  }

  /// Returns a type's fixed length, or else the length of the value's stored form.
  private static long storedSize(Arguments a) {
    DataType type = a.types().getFirst().definition();
    return type.identity().length() > 0 ? type.identity().length() : type.toBytes(a.get(0)).length;
  }

  private static long bitCount(byte[] bytes) {
    long count = 0;
    for (byte b : bytes) {
      count += Integer.bitCount(b & 0xff);
    }
    return count;
  }

  private static byte[] concat(Arguments a, byte[] left, byte[] right) {
    Builtins.checkSize(a, (long) left.length + right.length);
    byte[] both = Arrays.copyOf(left, left.length + right.length);
    System.arraycopy(right, 0, both, left.length, right.length);
    return both;
  }

  private static int byteIndex(Arguments a, int unitsPerByte) {
    long units = (long) unitsPerByte * StreamedBytes.length(a.get(0));
    if (a.integer(1) < 0 || a.integer(1) >= units) {
      throw new SqlException(
          SqlState.ARRAY_SUBSCRIPT_ERROR,
          "index " + a.integer(1) + " out of valid range, 0.." + (units - 1));
    }
    return (int) (a.integer(1) / unitsPerByte);
  }

  private static int bit(Arguments a) {
    return (int) (a.integer(1) % 8);
  }

  private static byte[] setBit(Arguments a) {
    int index = byteIndex(a, 8);
    if (a.integer(2) >>> 1 != 0) {
      throw Builtins.invalid("new bit must be 0 or 1");
    }
    return changed(a, index, 1 << bit(a), a.integer(2) << bit(a));
  }

  private static byte[] changed(Arguments a, int index, int mask, long bits) {
    byte[] copy = bytes(a, 0).clone();
    copy[index] = (byte) ((copy[index] & ~mask) | (bits & mask));
    return copy;
  }

  private static String md5(Object bytes) {
    return HexFormat.of().formatHex(digest("MD5", bytes));
  }

  public static byte[] digest(String algorithm, Object bytes) {
    try {
      MessageDigest digest = MessageDigest.getInstance(algorithm);
      StreamedBytes.forEach(bytes, digest::update);
      return digest.digest();
    } catch (NoSuchAlgorithmException e) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED, "this JVM does not provide " + algorithm, e);
    }
  }

  private static long checksum(Checksum checksum, Arguments a) {
    StreamedBytes.forEach(a.get(0), checksum::update);
    return checksum.getValue();
  }

  private static String encode(Arguments a) {
    byte[] bytes = bytes(a, 0);
    a.context().chargeScratch(4L * bytes.length);
    return switch (TextCase.lower(a.text(1))) {
      case "hex" -> HexFormat.of().formatHex(bytes);
      case "escape" -> ByteText.toEscaped(bytes, false);
      case "base64" ->
          // Every full line of 57 bytes ends with a newline.
          Base64.getMimeEncoder(76, new byte[] {'\n'}).encodeToString(bytes)
              + (bytes.length > 0 && bytes.length % 57 == 0 ? "\n" : "");
      default -> throw unknownFormat();
    };
  }

  private static byte[] decode(Arguments a) {
    String text = a.text(0);
    return switch (TextCase.lower(a.text(1))) {
      case "hex" -> ByteText.fromHex(text, 0);
      case "escape" -> {
        byte[] bytes = ByteText.fromEscaped(text);
        if (bytes == null) {
          throw new SqlException(
              SqlState.INVALID_TEXT_REPRESENTATION, "invalid escape in " + Values.describe(text));
        }
        yield bytes;
      }
      case "base64" -> {
        try {
          yield Base64.getDecoder().decode(text.replaceAll("[ \t\r\n]", ""));
        } catch (IllegalArgumentException _) {
          throw Builtins.invalid("invalid base64 data: " + Values.describe(text));
        }
      }
      default -> throw unknownFormat();
    };
  }

  private static SqlException unknownFormat() {
    return Builtins.invalid("the encoding must be 'hex', 'base64' or 'escape'");
  }
}
