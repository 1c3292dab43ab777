package dev.varve.server.pg;

import dev.varve.kv.Store;
import dev.varve.server.config.Setting;
import dev.varve.server.login.SqlConnection;
import dev.varve.server.pg.arrow.ArrowWriter;
import dev.varve.server.service.Service;
import dev.varve.server.tuning.Shortcut;
import dev.varve.sql.wire.ArrowFormat;
import dev.varve.sql.wire.Host;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// Applies the server's limits and statistics to one connection.
record ServerHost(Service service, SqlConnection session) implements Host {
  @Override
  public Executor workers() {
    return service.sql().workers();
  }

  /// In a cluster, a message may have to be repeated on the leader.
  @Override
  public @Nullable Store spool() {
    return service.cluster() == null ? service.store() : null;
  }

  @Override
  public long rowBytesMax() {
    return service.config().number(Setting.MAX_REQUEST);
  }

  @Override
  public void charge(long bytes) {
    session.charge(bytes);
  }

  @Override
  public ArrowFormat arrow() {
    return ArrowWriter.FORMAT;
  }

  @Override
  public boolean reusesDescriptions() {
    return service.tuning.allows(Shortcut.REUSED_DESCRIPTION);
  }

  @Override
  public void record(String sql, long began, boolean failed) {
    session.record(sql, began, failed);
  }

  @Override
  public void countError() {
    service.stats().errorReplies.increment();
  }
}
