package dev.varve.sql.storage.remote;

import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.ShardWork;
import dev.varve.sql.storage.StatementContext;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Holds a statement's counterparts and its changes for other shards, once it has asked for them.
final class RemoteWork implements ShardWork {
  private final StatementContext context;
  private final Supplier<StatementShards> factory;
  @Nullable StatementShards shards;
  private @Nullable RemoteRows rows;

  RemoteWork(StatementContext context, Supplier<StatementShards> factory) {
    this.context = context;
    this.factory = factory;
  }

  static RemoteWork of(StatementContext context) {
    return (RemoteWork) context.shardWork();
  }

  @Override
  public StatementShards access() {
    if (shards == null) {
      shards = factory.get();
    }
    return shards;
  }

  RemoteRows rows() {
    if (rows == null) {
      rows = new RemoteRows(context);
    }
    return rows;
  }

  @Override
  public long bytes(Table table, Space space) {
    return rows().bytes(table, space);
  }

  @Override
  public void flush() {
    if (rows != null) {
      rows.flush();
    }
  }

  @Override
  public void settle(boolean checked) {
    if (rows != null) {
      rows.settle(checked);
    }
  }

  @Override
  public void advance() {
    if (shards != null) {
      shards.advance();
    }
  }
}
