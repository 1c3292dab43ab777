package dev.varve.cluster.site;

import dev.varve.cluster.group.Replica;
import dev.varve.cluster.storage.Layout;
import dev.varve.cluster.storage.ShardStore;
import dev.varve.kv.Change;
import dev.varve.kv.Cursor;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.server.writepath.Table;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A [Shard] on a real Raft group and store.
public record RaftShard(Replica replica) implements Shard {
  record StoredData(ShardStore data) implements Data {
    @Override
    public long applied() {
      return data.applied();
    }

    @Override
    public long storedIndex() {
      return data.storedIndex();
    }

    @Override
    public long memoryBytes() {
      return data.store().options().memory().bytes();
    }

    @Override
    public Layout layout() {
      return data.layout();
    }

    @Override
    public byte @Nullable [] own(String name, byte[] key) {
      return data.store()
          .findLayerKeyspace(Keyspaces.LAYER, name)
          .map(each -> each.get(key))
          .orElse(null);
    }

    @Override
    public List<Table> shared() {
      return data.replicated().stream()
          .filter(each -> Keyspaces.isShared(each.name()))
          .<Table>map(StoredTable::new)
          .toList();
    }
  }

  private record StoredTable(Keyspace keyspace) implements Table {
    @Override
    public String name() {
      return keyspace.name();
    }

    @Override
    public KeyspaceOptions options() {
      return keyspace.options();
    }

    @Override
    public boolean isEmpty() {
      return keyspace.isEmpty();
    }

    @Override
    public void scan(KeyRange range, BiPredicate<byte[], Supplier<byte[]>> visitor) {
      try (Cursor cursor = keyspace.cursor(range)) {
        cursor.seekToFirst();
        while (cursor.isValid() && visitor.test(cursor.key(), cursor::value)) {
          cursor.next();
        }
      }
    }
  }

  @Override
  public int id() {
    return replica.shard();
  }

  @Override
  public Data data() {
    return new StoredData(replica.data());
  }

  @Override
  public long term() {
    return replica.committer().term();
  }

  @Override
  public long raftTerm() {
    return replica.raftTerm();
  }

  @Override
  public boolean leads() {
    return replica.leads();
  }

  @Override
  public boolean leads(long term) {
    return replica.leads(term);
  }

  @Override
  public boolean isFresh() {
    return replica.isFresh();
  }

  @Override
  public void requireDiskSpace() {
    replica.requireDiskSpace();
  }

  @Override
  public CompletableFuture<Long> propose(long term, List<Change> changes) {
    return replica.propose(term, changes);
  }

  @Override
  public CompletableFuture<Long> proposeForeign(long term, List<Change> changes) {
    return replica.proposeForeign(term, changes);
  }

  @Override
  public @Nullable List<Change> entry(long index) {
    return replica.entry(index);
  }
}
