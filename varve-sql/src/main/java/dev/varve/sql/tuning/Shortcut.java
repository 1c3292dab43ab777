package dev.varve.sql.tuning;

/// An optimization that is taken whenever it applies. The results are the same without it.
public enum Shortcut {
  /// A scan reads an index.
  INDEX_SCAN,
  /// The columns of an index and of the primary key are read and tested without their row.
  INDEX_ONLY,
  /// A join looks up each outer row in an index.
  INDEX_JOIN,
  /// A semi join looks up its left rows for each distinct key of its right ones.
  REVERSED_SEMI_JOIN,
  /// A left join on a unique key does not run if none of its right columns is read.
  UNREAD_JOINS,
  /// The subqueries of a select list run after the joins and limits above it.
  LATE_SUBQUERIES,
  /// A correlated subquery builds a temporary index.
  HASH_LOOKUP,
  /// A correlated subquery remembers its result for each combination of outer values.
  SUBQUERY_MEMO,
  /// `IN` and `EXISTS` become joins.
  UNNESTING,
  /// A condition loses the branches that constants decide.
  CONSTANT_FOLDING,
  /// A statement is planned with the values of its parameters.
  VALUE_PLANS,
  /// The body of a SQL function takes the place of a call.
  INLINED_FUNCTIONS,
  /// A condition on a computed column that is a constant or a widened column applies to that.
  SUBSTITUTED_FILTERS,
  /// A stored `WITH` query drops the rows that none of its readers wants.
  SHARED_FILTERS,
  /// Grouping sets are computed from the groups of the finest one.
  FINEST_GROUPING,
  /// A grouping looks up only the first of adjacent rows with identical keys.
  KEY_RUNS,

  /// `ASOF JOIN` looks up its right rows in memory, instead of sorting both sides.
  AS_OF_TABLE,

  /// The array of a grouping's positions grows with the number of groups.
  LARGE_GROUP_ARRAYS,

  /// `sum` stops counting values once each group has one.
  UNCOUNTED_SUMS,

  /// `DISTINCT` of one column looks up each code of a dictionary once.
  SEEN_CODES,

  /// A lower and an upper bound on a column are tested in one pass.
  PAIRED_BOUNDS,

  /// A comparison first counts its matches, if nearly none or all of the last batch has passed.
  UNIFORM_BATCHES,

  /// A full join becomes a left join if a condition rejects the nulls of one side.
  NARROWED_JOINS,
  /// A common function or cast runs as a loop over unboxed values.
  BATCH_FUNCTIONS,
  /// A percentile selects its ranks among unboxed values, instead of sorting rows.
  RANK_SELECTION,

  /// The state of an aggregate, such as an exact variance, reads its arguments from vectors.
  UNBOXED_FOLDS,

  /// A merge of sorted runs copies consecutive rows of one run at once.
  MERGED_STREAKS,

  /// A sort counts the memory of a text once if several rows refer to it.
  SHARED_TEXTS,
  /// `min` and `max` read one end of an index.
  INDEXED_EXTREMES,
  /// A window of which only the first rows are wanted skips the others.
  FIRSTS_OF_GROUPS,
  /// A sort below a limit reads an index in the order of its leading keys.
  INCREMENTAL_SORT,
  /// A grouping below a limit reads an index in the order of some keys.
  ORDERED_GROUPING,
  /// A window of which only the first rows are read takes its order from an index.
  ORDERED_WINDOW,
  /// A limit or a cursor takes its order from a text or vector index, which can miss neighbours.
  RANKED_SCAN,
  /// A sort below a limit drops rows early.
  TOP_ROWS,
  /// A scan decodes some columns, and a grouping computes averages, only for the rows that pass.
  DEFERRED_COLUMNS,
  /// A scan of a row table tests a filter's comparisons on the stored rows.
  ROW_SIEVE,
  /// `count`, `min`, `max` and a top-k sort read the headers of segments.
  SEGMENT_HEADERS,
  /// A scan skips the partitions that its conditions exclude.
  PARTITION_PRUNING,
  /// An online index build locks a table without writers, instead of each row.
  LOCKED_BACKFILL,
  /// New rows and their index entries go to the transaction's sink in batches.
  BATCHED_ROWS,
  /// A long load converts its rows on a second thread.
  LOAD_THREAD,
  /// The inserts of a batch run as one statement.
  SHARED_STATEMENT,
  /// A small commit across shards holds its key locks, instead of each shard's commit lock.
  KEYED_INTENTS,

  /// Such a commit is visible as soon as it is decided, and its batch joins a later round.
  PENDING_BATCHES,

  /// A deputy's short statement and its own commit run under one permit.
  SHARED_PERMITS,

  /// The second pass of a move skips the column segments that the first has read.
  TAKEN_SEGMENTS,
  /// A session's thread does the work of a statement on one shard that its node leads.
  LOCAL_BRANCHES,
  /// The copy of a database reads its template's entries until it has its own.
  BORROWED_TABLES,
  /// An update leaves the columns that it does not assign to its writer.
  KEPT_COLUMNS,
  /// An update copies the stored fields that nothing reads, without decoding them.
  PATCHED_ROWS,
  /// The validation of a foreign key looks up each parent once.
  KNOWN_PARENTS,
  /// A long value is not read if the plan only tests it for null.
  NULL_TESTS,
  /// A plan that reads few rows runs row by row, and its writer reuses the row of a lookup.
  STEPS,
  /// A session runs the program that another has planned.
  SHARED_PROGRAMS,
  /// An expression of a routine runs without a query.
  SIMPLE_EXPRESSION
}
