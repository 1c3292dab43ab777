package dev.varve.sql.tuning;

/// A size at which SQL changes to another path with the same results.
public enum Threshold {
  /// The rows at which steps leave their plan to the operators.
  VECTORIZED_ROWS(256, 2),
  /// The rows of a batch that repay the setup of a loop over unboxed values.
  UNBOXED_LOOP_ROWS(16, 1),
  /// The rows of a batch from which a function runs once for each dictionary code.
  DICTIONARY_MEMO_ROWS(16, 1),
  /// The rows after which a function runs once for each date.
  DATE_MEMO_ROWS(4096, 1),
  /// The elements of an array that `= ANY` puts in a hash set.
  HASHED_ARRAY_ELEMENTS(8, 1),
  /// The numbers of an `IN` list that is searched. Comparing all of a shorter one is faster.
  SEARCHED_LIST_NUMBERS(9, 1),
  /// The rows of a radix sort.
  RADIX_SORT_ROWS(32, 2),
  /// The rows after which a grouping finds groups in an array, without hashing.
  GROUP_ARRAY_ROWS(2048, 0),
  /// The groups from which the texts among several keys get numbers that outlast their
  /// dictionaries.
  NUMBERED_TEXT_GROUPS(1024, 0),
  /// The average length of the runs of one group that are found and added as a whole.
  GROUP_RUN_ROWS(16, 1),
  /// The groups of all threads together at which they start to share their tables.
  SHARED_GROUPS(256 << 10, 1),
  /// The rows below a hash join from which its keys filter the scans.
  JOIN_FILTER_ROWS(500, 1),
  /// The rows of a scan's batch that is decoded by column. Decoding by row needs no setup.
  COLUMN_DECODING_ROWS(17, 1),
  /// The rows of an index scan's previous run from which it decodes columns after its filter.
  DEFERRED_RANGE_ROWS(256, 0),
  /// The rows after which a filter that rejects most of them gives its scan a sieve.
  SIFTED_ROWS(64, 0),
  /// The rows after which a scan shares the strings of short texts.
  TEXT_CACHE_ROWS(256, 0),
  /// The rows of a table whose scan may replace an index that finds many of them.
  ABANDONED_INDEX_ROWS(4096, 1),
  /// The rows of a scan's last run from which its range is sized for several threads.
  DIVIDED_RANGE_ROWS(4096, 0),
  /// The rows in memory that several threads sort, index or read.
  DIVIDED_MEMORY_ROWS(32 << 10, 2),
  /// The rows that a hash join returns for each stored one before it gives their texts codes.
  CODED_JOIN_MATCHES(1, 0),
  /// The input of a `COPY` after which several threads parse the rest.
  PARALLEL_COPY_BYTES(1 << 20, 0),
  /// The rows at which a batch of a scan, a `VALUES` list or a sort ends, if it has not before.
  BATCH_ROWS(Integer.MAX_VALUE, 1),
  /// The memory at which an operator spills, if the budget allows that much.
  SPILL_BYTES(Integer.MAX_VALUE, 1),

  /// The rows of a table that gets statistics and skip scans. Every plan on a smaller one is fast.
  SAMPLED_ROWS(1000, 1),
  /// The cost of the best other scan, in percent of that of one which skips columns of an index.
  SKIP_SCAN_PERCENT(150, 0),
  /// The cost of the best other join, in percent of that of a sorted one.
  SORTED_JOIN_PERCENT(150, 0),
  /// The sets of a `ROLLUP` from which each is computed from the one before.
  CASCADED_SETS(5, 2),
  /// The rows below a bounded rank from which those beyond the bound are dropped before the sort.
  TOP_OF_GROUPS_ROWS(10_000, 0),
  /// The cost that `INTERSECT` or `EXCEPT` must save as a join, beyond half of its own.
  SET_JOIN_SAVING(1000, Integer.MIN_VALUE),
  /// The cost that a lateral join must save to become an ordinary one, which loses its order.
  UNNESTED_LATERAL_SAVING(1000, Integer.MIN_VALUE),
  /// The rows of a subquery's temporary index from which the subquery becomes a join.
  DECORRELATED_ROWS(1000, 0),
  /// The branches of an `OR` that is read as a list of keys, not branch by branch.
  KEY_LIST_BRANCHES(9, 2),
  /// The tables of a join that is ordered greedily, not exhaustively.
  GREEDY_JOIN_TABLES(9, 2),
  /// The rows of a `VALUES` list that goes to the shards as data, so that the plan stays small.
  SENT_LIST_ROWS(65, 1),
  /// The rows that a branch of a union, such as a partition, scans to drop its buffers at its end.
  RELEASED_BRANCH_ROWS(256, 0),
  /// The rows of a system table from which planning to probe its view is faster than reading it.
  PROBED_SYSTEM_ROWS(5001, 1),

  /// The memory at which work that a statement puts off spills, if the budget allows that much.
  BACKLOG_BYTES(32 << 20, 1),
  /// The memory at which the entries of a new index spill, if the budget allows that much.
  INDEX_SORT_BYTES(Integer.MAX_VALUE, 1),
  /// The writes of a transaction after which new keys go to its sink, and its commit counts as
  /// having written every key.
  BULK_WRITES(256, 0),
  /// The size of a space's new keys and values that are written as a sorted run, outside the log.
  RUN_BYTES(2 << 20, 1),
  /// The size of a sorted run that another thread writes while the next one fills.
  CONCURRENT_RUN_BYTES(1 << 20, 1),
  /// The size of a transaction's writes and locks at which they are staged, whatever the budget.
  STAGED_BYTES(768 << 20, 1),
  /// The size of a transaction's writes and locks at which its commit stages them, if others have
  /// committed meanwhile.
  BUSY_STAGED_BYTES(16 << 20, 1),
  /// The size of the writes and locks in memory that are staged as a sorted file, outside the log.
  STAGED_FILE_BYTES(4 << 20, 1),
  /// The keys at which a step of a staged commit ends.
  STAGED_STEP_KEYS(16_384, 1),
  /// The entries at which a transaction of a concurrent index build ends.
  BACKFILL_ENTRIES(8192, 1),
  /// The rows of a table that a schema change copies while writers continue.
  ONLINE_REWRITE_ROWS(10_000, 0),
  /// The size of a value that a row table stores outside its row.
  SEPARATE_BYTES(2 << 10, 1),

  /// The size of a `bytea` that any table stores outside its row, and reads a piece at a time.
  STREAMED_BYTES(1 << 20, 1),
  /// The inserted rows that are appended to the column store as a segment.
  APPENDED_ROWS(256, 1),
  /// The single rows in the column store that a commit gathers into a segment.
  GATHERED_ROWS(256, 1),
  /// The rows of a large segment. A commit rewrites a smaller one as soon as that is due.
  LARGE_SEGMENT_ROWS(4097, 1),
  /// The size of a large segment, for each change to it, from which a commit leaves its rewrite to
  /// the background. Below it, a rewrite can delay the commit a little, but saves CPU time.
  MERGED_BYTES_PER_CHANGE(1024, 0),
  /// The rows at which a segment ends, if it has not before.
  SEGMENT_ROWS(Integer.MAX_VALUE, 1);

  /// The value outside tests.
  public final int standard;

  /// The least value that the code supports.
  public final int minimum;

  Threshold(int standard, int minimum) {
    this.standard = standard;
    this.minimum = minimum;
  }
}
