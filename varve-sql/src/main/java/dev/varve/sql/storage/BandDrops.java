package dev.varve.sql.storage;

import dev.varve.kv.KeyRange;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.storage.commit.Contributor;
import dev.varve.sql.storage.row.Bands;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/// The part of a commit that deletes bands whose rows have moved to another shard.
///
/// @param masks the bands to delete in each space
@NullMarked
record BandDrops(SqlTransaction transaction, Map<Space, Integer> masks) implements Contributor {
  @Override
  public void contribute(WriteBatch batch, long number) {
    masks.forEach((space, mask) -> {
      SpaceState state = transaction.state(space);
      StagedCommit staged = transaction.store.staged.of(space);
      for (KeyRange keys : Bands.expand(space, Bands.keys(space, Bands.ANY), mask)) {
        batch.deleteRange(state.keyspace, keys);
        if (staged != null) {
          staged.supersede(batch, space, keys);
        }
      }
      state.lastCommit = number;
    });
  }
}
