package dev.varve.cluster.site;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.cluster.site.Marker.Position;
import dev.varve.cluster.storage.LoadingLeader;
import dev.varve.cluster.storage.ShardStore;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.Change;
import dev.varve.kv.KeyRange;
import dev.varve.kv.UsageException;
import dev.varve.kv.WriteBatch;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Copies a shard to a second site while it loads sorted runs.
@Tag("slow")
final class SourceRunsTest {
  @Test
  void a_copy_is_exact_whenever_it_begins() {
    try (LoadingLeader leader = new LoadingLeader("btree")) {
      leader.load();
      int adopted = 0;
      for (int start = 1; start <= leader.log.size(); start++) {
        for (int pace : new int[] {1, 2, 8}) {
          adopted += copy(leader, start, pace);
        }
      }
      assertTrue(adopted > 0);
    }
  }

  /// Begins after `start` entries, and reads `pace` times for each further one. Returns the number
  /// of runs that arrived.
  private static int copy(LoadingLeader leader, int start, int pace) {
    try (ShardStore primary = LoadingLeader.open(new MemoryFileSystem());
        ShardStore standby = LoadingLeader.open(new MemoryFileSystem())) {
      Shard shard = shard(primary, leader.log::get);
      int runs = 0;
      Position at = Position.NONE;
      for (int step = 0; at.copying() || at.index() < leader.log.size(); step++) {
        long cut = primary.applied();
        leader.log.stream()
            .limit((long) start + step / pace)
            .skip(cut)
            .forEach(entry -> LoadingLeader.follow(primary, entry));
        Source.Chunk chunk = Source.read(shard, new Source.Read(7, at, cut, 3000));
        if (chunk.reset()) {
          standby
              .backedUp()
              .forEach(each ->
                  standby.store().write(new WriteBatch().deleteRange(each, KeyRange.all())));
        }
        List<Change> changes = Wire.expand(chunk.changes());
        runs += (int) changes.stream().filter(Change.Load.class::isInstance).count();
        LoadingLeader.follow(standby, changes);
        at = chunk.next();
      }
      standby.apply(primary.applied(), List.of());
      assertEquals(
          LoadingLeader.checksum(leader.data),
          LoadingLeader.checksum(standby),
          start + ", " + pace);
      return runs;
    }
  }

  @Test
  void a_primary_with_another_history_is_not_followed() {
    try (ShardStore primary = LoadingLeader.open(new MemoryFileSystem())) {
      primary.apply(9, List.of());
      Position at =
          Source.read(writing(primary, 1), new Source.Read(7, Position.of(7, 1), 5, 3000)).next();
      Source.Read rest =
          Wire.decode(Wire.encode(new Source.Read(7, at, 9, 3000)), Source.Read.class);
      assertEquals(9, Source.read(writing(primary, 1), rest).next().index());
      assertThrows(UsageException.class, () -> Source.read(writing(primary, 2), rest));
    }
  }

  private static Shard writing(ShardStore data, int value) {
    return shard(data, _ -> List.of(new Change.Put("a", new byte[1], new byte[value])));
  }

  private static Shard shard(ShardStore data, IntFunction<List<Change>> log) {
    return (Shard)
        Proxy.newProxyInstance(
            Shard.class.getClassLoader(),
            new Class<?>[] {Shard.class},
            (_, method, arguments) ->
                switch (method.getName()) {
                  case "data" -> new RaftShard.StoredData(data);
                  case "entry" -> log.apply(((Long) arguments[0]).intValue() - 1);
                  default -> 1;
                });
  }
}
