package dev.varve.kv;

import java.util.function.Function;

/// Converts values to bytes and back. [Codecs] has codecs for common types.
///
/// Keys sort by their encoded bytes, and equal keys must have equal encodings.
///
/// @param <T> the type of the values
/// @threads implementations must be safe
public interface Codec<T> {
  /// Returns the encoding of `value`.
  byte[] encode(T value);

  /// Returns the value that `bytes` encode. The result may keep the array.
  T decode(byte[] bytes);

  /// Appends `value` as one field of a composite key, in the order of [#encode].
  default void write(KeyWriter key, T value) {
    key.writeBytes(encode(value));
  }

  /// Reads a field that [#write] appended.
  default T read(KeyReader key) {
    return decode(key.readBytes());
  }

  /// Returns the codec that typed maps use for keys. A stored key cannot be empty, so a codec with
  /// an empty encoding returns a variant without one. The default is this codec.
  default Codec<T> forKeys() {
    return this;
  }

  /// Returns the name of the encoding. A map rejects a codec with another name than its first.
  default String name() {
    return Codecs.CUSTOM;
  }

  /// Returns the same codec under a name, so that a map can tell it from other custom ones.
  default Codec<T> named(String name) {
    return new Codecs.Named<>(name, this);
  }

  /// Returns a codec for another type that is stored as this one.
  default <U> Codec<U> convert(Function<U, T> toStored, Function<T, U> fromStored) {
    return new Codecs.Converted<>(this, toStored, fromStored);
  }

  /// Returns a codec made of two functions.
  static <T> Codec<T> of(Function<T, byte[]> encoder, Function<byte[], T> decoder) {
    return new Codecs.Plain<>(encoder, decoder, false);
  }
}
