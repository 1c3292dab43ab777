package dev.varve.sync.subscription;

import dev.varve.sql.catalog.DatabaseObject;
import dev.varve.sql.catalog.Subscription;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.storage.SqlStore;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.storage.changes.Subscriber;
import dev.varve.sql.syntax.Name;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Runs a store's subscriptions while it is open for writing, which in a cluster is on the leader.
///
/// @threads safe
public final class Subscriptions implements Subscriber {
  private interface Call<T> {
    T on(Publisher publisher) throws SQLException;
  }

  private final SqlStore store;
  private final FunctionRegistry functions;
  private final Map<Integer, Worker> workers = new ConcurrentHashMap<>();
  private volatile boolean started;
  private boolean closed;

  /// Creates the feature, whose first [#maintain] starts the workers.
  public Subscriptions(SqlStore store, FunctionRegistry functions) {
    this.store = store;
    this.functions = functions;
  }

  private Worker worker(Subscription subscription) {
    return workers.computeIfAbsent(subscription.id(), id -> new Worker(store, functions, id));
  }

  @Override
  public void maintain() {
    if (!started) {
      started = true;
      schemaChanged();
    }
  }

  @Override
  public synchronized void schemaChanged() {
    if (!closed && !store.isReadOnly() && !store.storage.isClone()) {
      for (Subscription each : DatabaseObject.all(store.schema().catalog(), Subscription.class)) {
        worker(each).wake();
      }
    }
  }

  @Override
  public void close() {
    synchronized (this) {
      closed = true;
    }
    for (Worker worker : workers.values()) {
      worker.close();
    }
  }

  @Override
  public void suspend(Subscription subscription, SqlTransaction transaction) {
    worker(subscription).suspend(transaction);
  }

  @Override
  public Status status(Subscription subscription) {
    return worker(subscription).status;
  }

  @Override
  public void checkConnection(String connection) {
    var _ = new ConnectionString(connection);
  }

  @Override
  public List<Name> tables(Subscription subscription, Runnable check) {
    return call(subscription, check, Publisher::tables);
  }

  @Override
  public long createSlot(Subscription subscription, Runnable check) {
    return call(subscription, check, Publisher::createSlot);
  }

  @Override
  public void dropSlot(Subscription subscription, Runnable check) {
    var _ = call(subscription, check, Publisher::dropSlot);
  }

  private static <T> T call(Subscription subscription, Runnable check, Call<T> call) {
    try (Publisher publisher = new Publisher(subscription)) {
      return publisher.open(check, () -> call.on(publisher));
    } catch (SQLException e) {
      throw Publisher.failure(e);
    }
  }
}
