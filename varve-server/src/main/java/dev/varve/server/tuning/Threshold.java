package dev.varve.server.tuning;

/// A size at which the server changes to another path with the same results. None is part of the
/// stored format: data written under one value is readable under any other.
public enum Threshold {
  /// The bytes of a tree's page, above which it splits.
  PAGE_BYTES(2048, 1),
  /// The bytes of a leaf, above which it is not merged with its neighbor.
  MERGED_LEAF_BYTES(511, 0),
  /// The members of a hash or set that its key's record holds.
  INLINE_MEMBERS(128, 0),
  /// The bytes of those members.
  INLINE_MEMBER_BYTES(2048, 0),
  /// The members of a larger map that are read by index, and not by a scan of their names.
  INDEXED_MEMBERS(128, 0),
  /// The bytes of a string that its key's record holds. A HyperLogLog fits.
  INLINE_STRING_BYTES(12_304, 0),

  /// The bytes of a string, above which a partial write moves it to chunks.
  EDITED_STRING_BYTES(4096, 0),
  /// The bytes of a JSON array or object, above which its items are stored apart.
  JSON_TEXT_BYTES(4096, 0),
  /// The pages that a value rewrites without an idle period, after which it gets a change log.
  COLD_REWRITES(16, 0),
  /// The time without a change after which a value is written back and its log removed.
  IDLE_VALUE_MILLIS(5000, 0),
  /// The bytes of a log's newest edits, which the key's record holds.
  LOG_TAIL_BYTES(768, 0),
  /// The dirty pages that are all written back when the record is full, as those of a queue are.
  CHECKPOINT_PAGES(8, 0),
  /// The bytes of a log for each dirty page, above which the oldest pages are written back.
  LOG_BYTES_PER_PAGE(2048, 0),
  /// The bytes of a page with its logged edits, above which it is written back.
  LOGGED_PAGE_BYTES(6144, 0),
  /// The bytes of a hot tree's root that its key's record holds.
  LIVE_ROOT_BYTES(128, 0),
  /// The heap of all live values, above which a dirty page keeps only its edits.
  RESIDENT_PAGE_BYTES(128 << 20, 0),
  /// The entries that one step of expiry or cleanup removes.
  CLEANUP_STEP(512, 1),
  /// The bytes that `BITPOS` reads at a time.
  BITMAP_WINDOW_BYTES(16 << 10, 1),
  /// The bytes of a shard's read cache, which has at least 128 KiB.
  READ_CACHE_BYTES(256 << 20, 0),
  /// The overwritten bytes of a transaction or script, above which its undo log is compacted.
  UNDO_SLACK_BYTES(1 << 20, 0),
  /// The commands that share a batch.
  BATCH_COMMANDS(1024, 1),
  /// The commands that run before other clients get a turn.
  TURN_COMMANDS(1024, 1),

  /// The memory of a reply, above which it is streamed from a snapshot.
  WHOLE_REPLY_BYTES(1 << 20, 0),
  /// The bytes after which a page of a streamed reply ends.
  REPLY_PAGE_BYTES(128 << 10, 1),
  /// The bytes of matching keys that a streamed `KEYS` keeps, which saves a second scan.
  KEPT_KEY_BYTES(1 << 20, 0),
  /// The keys that the second scan examines at a time.
  KEY_SCAN_STEP(128, 1),
  /// The score of slow reads from which workers fetch what the cache lacks.
  SLOW_READ_SCORE(256, 0),
  /// The evaluator's load, 1 if it is busy and else 0, from which event loops read from a snapshot.
  PARALLEL_READ_LOAD(1, 0);

  /// The lowest valid value.
  public final int minimum;

  final int standard;

  Threshold(int standard, int minimum) {
    this.standard = standard;
    this.minimum = minimum;
  }
}
