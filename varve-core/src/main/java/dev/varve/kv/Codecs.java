package dev.varve.kv;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/// Order-preserving codecs: the byte order of the encodings is the order of the values. They throw
/// [IllegalArgumentException] for bytes that they cannot decode.
///
/// @threads safe
public final class Codecs {
  /// Byte arrays as they are, in unsigned lexicographic order.
  public static final Codec<byte[]> BYTES =
      new Named<>("BYTES", new Plain<>(byte[]::clone, bytes -> bytes, true));

  /// Strings as UTF-8, ordered by code point. Unpaired surrogates are rejected.
  public static final Codec<String> STRING =
      new Named<>("STRING", new Plain<>(Codecs::toUtf8, Codecs::fromUtf8, true));

  /// Booleans, false first.
  public static final Codec<Boolean> BOOLEAN =
      new Named<>("BOOLEAN", composite(KeyWriter::writeBoolean, KeyReader::readBoolean));

  /// 32-bit integers in numeric order.
  public static final Codec<Integer> INTEGER =
      new Named<>("INTEGER", composite(KeyWriter::writeInt, KeyReader::readInt));

  /// 64-bit integers in numeric order. This is not the encoding of a [Counter].
  public static final Codec<Long> LONG =
      new Named<>("LONG", composite(KeyWriter::writeLong, KeyReader::readLong));

  /// Floats, ordered as by [Float#compare].
  public static final Codec<Float> FLOAT =
      new Named<>("FLOAT", composite(KeyWriter::writeFloat, KeyReader::readFloat));

  /// Doubles, ordered as by [Double#compare].
  public static final Codec<Double> DOUBLE =
      new Named<>("DOUBLE", composite(KeyWriter::writeDouble, KeyReader::readDouble));

  /// UUIDs, ordered as their text.
  public static final Codec<UUID> UUID =
      new Named<>("UUID", composite(KeyWriter::writeUuid, KeyReader::readUuid));

  /// Instants in time order, with nanosecond precision.
  public static final Codec<Instant> INSTANT =
      new Named<>("INSTANT", composite(KeyWriter::writeInstant, KeyReader::readInstant));

  private static final int REPLACEMENT_CHARACTER = 0xFFFD;

  /// The name of all codecs that applications define, unless they give another.
  static final String CUSTOM = "a custom codec";

  private Codecs() {}

  private static String tupleName(Codec<?>... fields) {
    return Arrays.stream(fields).map(Codec::name).collect(Collectors.joining(", ", "(", ")"));
  }

  record Named<T>(String name, Codec<T> codec) implements Codec<T> {
    Named {
      if (name.isBlank() || name.contains("\n")) {
        throw new UsageException("a codec's name must be one line of text");
      }
    }

    @Override
    public byte[] encode(T value) {
      return codec.encode(value);
    }

    @Override
    public T decode(byte[] bytes) {
      return codec.decode(bytes);
    }

    @Override
    public void write(KeyWriter key, T value) {
      codec.write(key, value);
    }

    @Override
    public T read(KeyReader key) {
      return codec.read(key);
    }

    @Override
    public Codec<T> forKeys() {
      return codec.forKeys();
    }
  }

  /// Returns a codec for a type with several fields, ordered by the fields as they are written.
  public static <T> Codec<T> composite(
      BiConsumer<KeyWriter, T> writer, Function<KeyReader, T> reader) {
    return new Composite<>(writer, reader);
  }

  /// Returns a codec for pairs, ordered by the first field, then the second.
  public static <A, B> Codec<Pair<A, B>> tuple(Codec<A> first, Codec<B> second) {
    return new Named<>(
        tupleName(first, second),
        composite(
            (key, pair) -> {
              first.write(key, pair.first());
              second.write(key, pair.second());
            },
            key -> new Pair<>(first.read(key), second.read(key))));
  }

  /// Returns a codec for triples, ordered field by field.
  public static <A, B, C> Codec<Triple<A, B, C>> tuple(
      Codec<A> first, Codec<B> second, Codec<C> third) {
    return new Named<>(
        tupleName(first, second, third),
        composite(
            (key, triple) -> {
              first.write(key, triple.first());
              second.write(key, triple.second());
              third.write(key, triple.third());
            },
            key -> new Triple<>(first.read(key), second.read(key), third.read(key))));
  }

  /// A tuple of two fields.
  public record Pair<A, B>(A first, B second) {}

  /// A tuple of three fields.
  public record Triple<A, B, C>(A first, B second, C third) {}

  /** The JDK would replace an unpaired surrogate with '?', which makes different keys collide. */
  private static byte[] toUtf8(String text) {
    for (int i = 0; i < text.length(); ) {
      int point = text.codePointAt(i);
      if (point >= Character.MIN_SURROGATE && point <= Character.MAX_SURROGATE) {
        throw new IllegalArgumentException("the string has an unpaired surrogate at index " + i);
      }
      i += Character.charCount(point);
    }
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static String fromUtf8(byte[] bytes) {
    String text = new String(bytes, StandardCharsets.UTF_8);
    if (text.indexOf(REPLACEMENT_CHARACTER) >= 0 && !Arrays.equals(toUtf8(text), bytes)) {
      throw new IllegalArgumentException(
          "expected UTF-8; was the data written with another codec?");
    }
    return text;
  }

  /** Strings of zero bytes sort before all others, so changing their length keeps the order. */
  private static byte[] resizeZeros(byte[] bytes, int change) {
    for (byte each : bytes) {
      if (each != 0) {
        return bytes;
      }
    }
    return new byte[bytes.length + change];
  }

  record Plain<T>(Function<T, byte[]> encoder, Function<byte[], T> decoder, boolean mayBeEmpty)
      implements Codec<T> {
    @Override
    public byte[] encode(T value) {
      return encoder.apply(value);
    }

    @Override
    public T decode(byte[] bytes) {
      return decoder.apply(bytes);
    }

    @Override
    public Codec<T> forKeys() {
      return mayBeEmpty
          ? Codec.of(key -> resizeZeros(encode(key), 1), key -> decode(resizeZeros(key, -1)))
          : this;
    }
  }

  record Converted<T, U>(Codec<T> stored, Function<U, T> to, Function<T, U> from)
      implements Codec<U> {
    @Override
    public byte[] encode(U value) {
      return stored.encode(to.apply(value));
    }

    @Override
    public U decode(byte[] bytes) {
      return from.apply(stored.decode(bytes));
    }

    @Override
    public void write(KeyWriter key, U value) {
      stored.write(key, to.apply(value));
    }

    @Override
    public U read(KeyReader key) {
      return from.apply(stored.read(key));
    }

    @Override
    public Codec<U> forKeys() {
      return stored.forKeys().convert(to, from);
    }

    @Override
    public String name() {
      return stored.name();
    }
  }

  private record Composite<T>(BiConsumer<KeyWriter, T> writer, Function<KeyReader, T> reader)
      implements Codec<T> {
    @Override
    public byte[] encode(T value) {
      KeyWriter key = new KeyWriter();
      write(key, value);
      return key.toByteArray();
    }

    @Override
    public T decode(byte[] bytes) {
      KeyReader key = new KeyReader(bytes);
      T value = read(key);
      key.require(!key.hasRemaining(), "the end");
      return value;
    }

    @Override
    public void write(KeyWriter key, T value) {
      boolean descending = key.isDescending();
      writer.accept(key, value);
      key.descending(descending);
    }

    @Override
    public T read(KeyReader key) {
      boolean descending = key.isDescending();
      T value = reader.apply(key);
      key.descending(descending);
      return value;
    }
  }
}
