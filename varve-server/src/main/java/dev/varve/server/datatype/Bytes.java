package dev.varve.server.datatype;

import dev.varve.kv.ByteSlice;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;

/// Reads and writes big-endian fields in byte arrays.
public final class Bytes {
  public static final byte[] EMPTY = {};

  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  private Bytes() {}

  public static int intAt(byte[] bytes, int at) {
    return (int) INT.get(bytes, at);
  }

  static long longAt(byte[] bytes, int at) {
    return (long) LONG.get(bytes, at);
  }

  public static void putInt(byte[] bytes, int at, int value) {
    INT.set(bytes, at, value);
  }

  static void putLong(byte[] bytes, int at, long value) {
    LONG.set(bytes, at, value);
  }

  public static byte[] ofLongs(long... values) {
    return prefixed(EMPTY, values);
  }

  /// Returns the numbers of `prefix` followed by `rest`.
  static byte[] prefixed(byte[] rest, long... prefix) {
    byte[] bytes = after(prefix.length * Long.BYTES, rest);
    for (int i = 0; i < prefix.length; i++) {
      putLong(bytes, i * Long.BYTES, prefix[i]);
    }
    return bytes;
  }

  static byte[] prefixed(byte[] rest, long prefix) {
    byte[] bytes = after(Long.BYTES, rest);
    putLong(bytes, 0, prefix);
    return bytes;
  }

  static byte[] prefixed(byte[] rest, long first, long second) {
    byte[] bytes = after(2 * Long.BYTES, rest);
    putLong(bytes, 0, first);
    putLong(bytes, Long.BYTES, second);
    return bytes;
  }

  /// Returns `gap` zero bytes followed by `rest`.
  public static byte[] after(int gap, byte[] rest) {
    byte[] bytes = new byte[gap + rest.length];
    System.arraycopy(rest, 0, bytes, gap, rest.length);
    return bytes;
  }

  public static byte[] sha256(byte[] bytes) {
    try {
      return MessageDigest.getInstance("SHA-256").digest(bytes);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("the JDK lacks SHA-256", e);
    }
  }

  static byte[] tail(byte[] bytes, int from) {
    return Arrays.copyOfRange(bytes, from, bytes.length);
  }

  static byte[] tail(ByteSlice slice, int from) {
    return Arrays.copyOfRange(
        slice.array(), slice.offset() + from, slice.offset() + slice.length());
  }
}
