package dev.varve.rigs;

import dev.varve.base.Bytes;
import dev.varve.filter.KeyHash;
import dev.varve.format.Envelope;
import dev.varve.format.StoreFileName;
import dev.varve.rigs.Seal.Span;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/// Finds the checksums of a sound file, the inner ones first: `docs/format` says where they are.
///
/// @threads one at a time
final class FileSeals {
  private static final int SEGMENT_HEADER = 128;
  private static final int RECORD_HEADER = 32;
  private static final int EDIT_HEADER = 24;
  private static final int SLOT_HEADER = 32;
  private static final int HEAP_FIELDS = 76;
  private static final int SSTABLE_BEGIN = 72;
  private static final int SSTABLE_FOOTER = 64;
  private static final int BLOB_FOOTER = 56;
  private static final int BLOCK_TYPES = 6;
  private static final int PART_HEADER = 12;

  private final byte[] bytes;
  private final List<Seal> seals = new ArrayList<>();

  private FileSeals(byte[] bytes) {
    this.bytes = bytes;
    seals.add(Seal.of(Envelope.SIZE - Integer.BYTES, 0, Envelope.SIZE - Integer.BYTES));
  }

  /// The checksums of a store's file; none of one without an envelope.
  ///
  /// @param slots where the slots of a heap are that objects have
  static List<Seal> of(String name, byte[] bytes, List<Integer> slots) {
    if (bytes.length <= Envelope.SIZE) {
      return List.of();
    }
    FileSeals found = new FileSeals(bytes);
    switch (StoreFileName.parse(name)) {
      case StoreFileName.Catalog _ -> found.last(bytes.length - Integer.BYTES);
      case StoreFileName.Segment _ -> {
        found.last(SEGMENT_HEADER - Integer.BYTES);
        found.framed(SEGMENT_HEADER, RECORD_HEADER);
      }
      case StoreFileName.Manifest _, StoreFileName.HeapMap _ ->
          found.framed(Envelope.SIZE, EDIT_HEADER);
      case StoreFileName.Snapshot _ -> found.snapshot();
      case StoreFileName.Sstable _ -> found.sstable();
      case StoreFileName.Blob _ -> found.blob();
      case StoreFileName.Heap _ -> found.heap(slots);
      default -> {
        return List.of();
      }
    }
    // What an empty keyspace was written as has a checksum of no block.
    found.seals.removeIf(seal -> seal.covers().isEmpty());
    return List.copyOf(found.seals);
  }

  /// The checksums of an export.
  static List<Seal> ofExport(byte[] bytes) {
    FileSeals found = new FileSeals(bytes);
    List<Span> ends = new ArrayList<>();
    for (int at = Envelope.SIZE; at < bytes.length; ) {
      int content = at + PART_HEADER + Integer.BYTES;
      int end = content + Bytes.getInt(bytes, at);
      found.seals.add(Seal.of(at + PART_HEADER, at, at + PART_HEADER));
      if (end + Integer.BYTES == bytes.length) {
        found.seals.add(new Seal(end - Integer.BYTES, List.copyOf(ends), false));
      }
      found.seals.add(Seal.of(end, at, end));
      ends.add(new Span(end, end + Integer.BYTES));
      at = end + Integer.BYTES;
    }
    return List.copyOf(found.seals);
  }

  /** A checksum of everything before it. */
  private void last(int at) {
    seals.add(Seal.of(at, 0, at));
  }

  /** Records of a log and edits: a checksum, the payload's length, more of a header, a payload. */
  private void framed(int begin, int header) {
    int at = begin;
    while (at + header <= bytes.length && Bytes.getInt(bytes, at) != 0) {
      int length = Bytes.getInt(bytes, at + Integer.BYTES);
      if (length < 0 || length > bytes.length - at - header) {
        // What the file held before it was used again.
        return;
      }
      seals.add(Seal.of(at, at + Integer.BYTES, at + header + length));
      at = (at + header + length + 7) & -8;
    }
  }

  private void snapshot() {
    int options = Envelope.SIZE + Integer.BYTES + Bytes.getInt(bytes, Envelope.SIZE);
    int at = options + Integer.BYTES + Bytes.getInt(bytes, options);
    seals.add(Seal.of(at, Envelope.SIZE, at));
    at += Integer.BYTES;
    List<Span> blocks = new ArrayList<>();
    for (int length = Bytes.getInt(bytes, at); length != 0; length = Bytes.getInt(bytes, at)) {
      int end = at + PART_HEADER + length;
      seals.add(Seal.of(end, at, end));
      blocks.add(new Span(end, end + Integer.BYTES));
      at = end + Integer.BYTES;
    }
    int end = bytes.length - Integer.BYTES;
    seals.add(new Seal(end - Integer.BYTES, List.copyOf(blocks), false));
    seals.add(Seal.of(end, at, end));
  }

  /** Where a block ends nothing but the index says; but only there its checksum is right. */
  private void sstable() {
    int footer = bytes.length - SSTABLE_FOOTER;
    long seed = Bytes.getLong(bytes, footer);
    long key = KeyHash.mix(seed ^ (Envelope.checksumOf(bytes) & 0xFFFF_FFFFL));
    int at = SSTABLE_BEGIN;
    CRC32C crc = new CRC32C();
    for (int end = at; end + Integer.BYTES <= footer; end++) {
      if (end > at && isMask((int) crc.getValue() ^ Bytes.getInt(bytes, end), key + 8L * at)) {
        seals.add(Seal.of(end, at, end));
        at = end + Integer.BYTES;
        end = at;
        crc.reset();
      }
      crc.update(bytes[end]);
    }
    seals.add(Seal.of(bytes.length - Integer.BYTES, footer, bytes.length - Integer.BYTES));
  }

  private static boolean isMask(int mask, long place) {
    for (int type = 0; type < BLOCK_TYPES; type++) {
      if ((int) KeyHash.mix(place + type) == mask) {
        return true;
      }
    }
    return false;
  }

  private void blob() {
    int footer = bytes.length - BLOB_FOOTER;
    List<Span> records = new ArrayList<>();
    for (int at = Envelope.SIZE; at < footer; ) {
      int body = at + RECORD_HEADER;
      int end = body + Bytes.getInt(bytes, at + 16) + Bytes.getInt(bytes, at + 24);
      seals.add(Seal.of(at + Integer.BYTES, body, end));
      seals.add(Seal.of(at, at + Integer.BYTES, body));
      records.add(new Span(at, at + Integer.BYTES));
      at = end;
    }
    seals.add(new Seal(footer + 24, List.copyOf(records), true));
    seals.add(Seal.of(bytes.length - Integer.BYTES, footer, bytes.length - Integer.BYTES));
  }

  private void heap(List<Integer> slots) {
    seals.add(Seal.of(HEAP_FIELDS - Integer.BYTES, Envelope.SIZE, HEAP_FIELDS - Integer.BYTES));
    for (int at : slots) {
      int end = at + SLOT_HEADER + Bytes.getInt(bytes, at + Integer.BYTES);
      seals.add(Seal.of(at, at + Integer.BYTES, end));
    }
  }
}
