package dev.varve.sql.storage.commit;

import dev.varve.kv.WriteBatch;

/// A part of one commit. The [Committer] takes all parts through each step in their order, and
/// holds the commit lock throughout.
public interface Contributor {
  /// Throws if the commit must be rejected. No part has changed anything yet.
  default void validate() {}

  /// Adds the records that depend on earlier commits. It may still reject the commit.
  ///
  /// @param number the commit's place in the order
  default void contribute(WriteBatch batch, long number) {}

  /// Adds what must follow the records of all parts, such as a deletion that covers some of them.
  default void complete(WriteBatch batch, long number) {}

  /// Precedes the storing of the finished batch, and so any reader that can see it.
  default void storing(long number) {}

  /// Brings the state in memory up to the batch, which is visible or has been submitted.
  default void applied() {}

  /// Ends the commit, whatever its outcome.
  default void ended() {}
}
