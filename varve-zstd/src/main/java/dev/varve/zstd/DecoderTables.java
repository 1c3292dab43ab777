package dev.varve.zstd;

import java.util.concurrent.atomic.AtomicReferenceArray;

/// The tables and the literal buffer of a decoder, reused from frame to frame.
///
/// @threads one at a time, between [#take] and [#close]
final class DecoderTables implements AutoCloseable {
  private static final int SLOTS = 16;
  private static final AtomicReferenceArray<DecoderTables> FREE = new AtomicReferenceArray<>(SLOTS);

  final HuffmanDecoder huffman = new HuffmanDecoder();
  final FseDecoder literalLengths = new FseDecoder();
  final FseDecoder offsets = new FseDecoder();
  final FseDecoder matchLengths = new FseDecoder();
  private byte[] literals = {};

  private DecoderTables() {}

  private static int slot() {
    return (int) Thread.currentThread().threadId() & (SLOTS - 1);
  }

  /// Returns tables of unspecified content.
  static DecoderTables take() {
    DecoderTables free = FREE.getAndSet(slot(), null);
    return free == null ? new DecoderTables() : free;
  }

  /// Returns a buffer for at least `count` literals.
  byte[] literals(int count) {
    if (literals.length < count) {
      literals = new byte[count];
    }
    return literals;
  }

  @Override
  public void close() {
    FREE.setRelease(slot(), this);
  }
}
