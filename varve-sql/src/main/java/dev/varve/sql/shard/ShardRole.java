package dev.varve.sql.shard;

import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;

/// What a database does with distributed tables.
public enum ShardRole {
  /// It is embedded or a single server. A distributed table is an ordinary one.
  STANDALONE,
  /// It runs statements on the shards that hold their rows, as the leader of shard 0 or its deputy.
  COORDINATOR,
  /// It leads a data shard, and runs only the coordinator's requests.
  DATA_SHARD,
  /// It reads a follower's copy of shard 0, which lacks the rows of other shards.
  FOLLOWER;

  /// Throws unless the database can read all rows of a distributed table.
  public void requireAllShards() {
    if (this == FOLLOWER) {
      throw new SqlException(
          SqlState.READ_ONLY_SQL_TRANSACTION, "only the leader reads a distributed table");
    }
  }

  /// Returns the error at which a deputy's session moves to the leader of shard 0.
  public static SqlException needsLeader() {
    return new SqlException(
        SqlState.READ_ONLY_SQL_TRANSACTION, "only the leader runs this statement");
  }
}
