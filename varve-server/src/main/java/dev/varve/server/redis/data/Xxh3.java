package dev.varve.server.redis.data;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HexFormat;

/// The 64-bit XXH3 hash with seed 0, which is the digest of a string in Redis.
final class Xxh3 {
  private static final long PRIME32_1 = 0x9E3779B1L;
  private static final long PRIME32_2 = 0x85EBCA77L;
  private static final long PRIME32_3 = 0xC2B2AE3DL;
  private static final long PRIME64_1 = 0x9E3779B185EBCA87L;
  private static final long PRIME64_2 = 0xC2B2AE3D27D4EB4FL;
  private static final long PRIME64_3 = 0x165667B19E3779F9L;
  private static final long PRIME64_4 = 0x85EBCA77C2B2AE63L;
  private static final long PRIME64_5 = 0x27D4EB2F165667C5L;
  private static final long MIX_1 = 0x165667919E3779F9L;
  private static final long MIX_2 = 0x9FB21C651E98DF25L;
  private static final int STRIPE_BYTES = 64;
  private static final int BLOCK_STRIPES = 16;
  private static final ByteBuffer SECRET =
      littleEndian(
          HexFormat.of()
              .parseHex(
                  "b8fe6c3923a44bbe7c01812cf721ad1cded46de9839097db7240a4a4b7b3671f"
                      + "cb79e64eccc0e578825ad07dccff7221b8084674f743248ee03590e6813a264c"
                      + "3c2852bb91c300cb88d0658b1b532ea371644897a20df94e3819ef46a9deacd8"
                      + "a8fa763fe39c343ff9dcbbc7c70b4f1d8a51e04bcdb45931c89f7ec9d9787364"
                      + "eac5ac8334d3ebc3c581a0fffa1363eb170ddd51b7f0da49d316552629d4689e"
                      + "2b16be587d47a1fc8ff8b8d17ad031ce45cb3a8f95160428afd7fbcabb4b407e"));

  private Xxh3() {}

  private static ByteBuffer littleEndian(byte[] bytes) {
    return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }

  static long hash(byte[] bytes) {
    ByteBuffer in = littleEndian(bytes);
    int length = bytes.length;
    if (length <= 3) {
      return upTo3(bytes);
    } else if (length <= 8) {
      long input = unsignedInt(in, length - 4) + (unsignedInt(in, 0) << 32);
      long hash = input ^ SECRET.getLong(8) ^ SECRET.getLong(16);
      hash = (hash ^ Long.rotateLeft(hash, 49) ^ Long.rotateLeft(hash, 24)) * MIX_2;
      hash = (hash ^ ((hash >>> 35) + length)) * MIX_2;
      return hash ^ (hash >>> 28);
    } else if (length <= 16) {
      long low = in.getLong(0) ^ SECRET.getLong(24) ^ SECRET.getLong(32);
      long high = in.getLong(length - 8) ^ SECRET.getLong(40) ^ SECRET.getLong(48);
      return avalanche(length + Long.reverseBytes(low) + high + fold(low, high));
    }
    return length <= 240 ? upTo240(in, length) : striped(in, length);
  }

  private static long upTo3(byte[] bytes) {
    int length = bytes.length;
    long hash = SECRET.getLong(56) ^ SECRET.getLong(64);
    if (length > 0) {
      hash =
          ((bytes[0] & 0xffL) << 16)
              | ((bytes[length / 2] & 0xffL) << 24)
              | (bytes[length - 1] & 0xffL)
              | ((long) length << 8);
      hash ^= unsignedInt(SECRET, 0) ^ unsignedInt(SECRET, 4);
    }
    hash = (hash ^ (hash >>> 33)) * PRIME64_2;
    hash = (hash ^ (hash >>> 29)) * PRIME64_3;
    return hash ^ (hash >>> 32);
  }

  private static long upTo240(ByteBuffer in, int length) {
    long sum = length * PRIME64_1;
    if (length <= 128) {
      for (int i = 0; i <= (length - 1) / 32; i++) {
        sum += mix(in, 16 * i, 32 * i) + mix(in, length - 16 * (i + 1), 32 * i + 16);
      }
      return avalanche(sum);
    }
    for (int i = 0; i < 8; i++) {
      sum += mix(in, 16 * i, 16 * i);
    }
    sum = avalanche(sum);
    for (int i = 8; i < length / 16; i++) {
      sum += mix(in, 16 * i, 16 * (i - 8) + 3);
    }
    return avalanche(sum + mix(in, length - 16, 119));
  }

  private static long striped(ByteBuffer in, int length) {
    long[] lanes = {
      PRIME32_3, PRIME64_1, PRIME64_2, PRIME64_3, PRIME64_4, PRIME32_2, PRIME64_5, PRIME32_1
    };
    for (int stripe = 0; stripe < (length - 1) / STRIPE_BYTES; stripe++) {
      accumulate(lanes, in, stripe * STRIPE_BYTES, 8 * (stripe % BLOCK_STRIPES));
      for (int i = 0; (stripe + 1) % BLOCK_STRIPES == 0 && i < lanes.length; i++) {
        lanes[i] = (lanes[i] ^ (lanes[i] >>> 47) ^ SECRET.getLong(128 + 8 * i)) * PRIME32_1;
      }
    }
    accumulate(lanes, in, length - STRIPE_BYTES, 121);
    long sum = length * PRIME64_1;
    for (int i = 0; i < lanes.length; i += 2) {
      sum += fold(lanes[i] ^ SECRET.getLong(11 + 8 * i), lanes[i + 1] ^ SECRET.getLong(19 + 8 * i));
    }
    return avalanche(sum);
  }

  private static void accumulate(long[] lanes, ByteBuffer in, int at, int secretAt) {
    for (int i = 0; i < lanes.length; i++) {
      long value = in.getLong(at + 8 * i);
      long keyed = value ^ SECRET.getLong(secretAt + 8 * i);
      lanes[i ^ 1] += value;
      lanes[i] += (keyed & 0xffffffffL) * (keyed >>> 32);
    }
  }

  private static long mix(ByteBuffer in, int at, int secretAt) {
    return fold(
        in.getLong(at) ^ SECRET.getLong(secretAt),
        in.getLong(at + 8) ^ SECRET.getLong(secretAt + 8));
  }

  private static long fold(long a, long b) {
    return (a * b) ^ Math.unsignedMultiplyHigh(a, b);
  }

  private static long avalanche(long value) {
    long hash = (value ^ (value >>> 37)) * MIX_1;
    return hash ^ (hash >>> 32);
  }

  private static long unsignedInt(ByteBuffer buffer, int at) {
    return Integer.toUnsignedLong(buffer.getInt(at));
  }
}
