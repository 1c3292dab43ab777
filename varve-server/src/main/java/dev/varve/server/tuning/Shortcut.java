package dev.varve.server.tuning;

/// A way to save work that changes no result.
public enum Shortcut {
  /// A shard caches the entries that it has read.
  READ_CACHE,
  /// A pipeline's keys are loaded together before its commands run.
  LOOKAHEAD,
  /// An event loop evaluates short commands itself.
  EVENT_LOOP_EVALUATION,
  /// A thread that has nothing else to evaluate syncs its batch itself.
  CALLER_SYNC,
  /// An event loop sends the replies of several turns together.
  GROUPED_REPLIES,
  /// A geographic search skips the neighboring cells that its shape does not reach.
  TIGHT_COVER,
  /// A command keeps the pages that it has read last.
  RECENT_PAGES,
  /// A write of a member uses the entry that was just read.
  RECENT_MEMBER,
  /// An intersection or difference of large sets scans both, instead of looking up each member.
  MERGED_MEMBERS,
  /// `PFCOUNT` of an unchanged counter returns the last result.
  RECENT_ESTIMATE,
  /// A large value's record is not written if it has not changed.
  UNCHANGED_RECORD,
  /// A long string overwrites the blocks of the one that it replaces; `BITOP` only those that
  /// differ.
  REUSED_BLOCKS,
  /// A hot value logs the changes of its pages, and writes the pages back later.
  CHANGE_LOG,
  /// A repeated simple query of a PostgreSQL client reuses the description of its columns.
  REUSED_DESCRIPTION
}
