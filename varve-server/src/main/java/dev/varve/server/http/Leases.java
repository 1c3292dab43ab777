package dev.varve.server.http;

import dev.varve.server.login.Identity;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Holds what a browser keeps open between requests. The browser chooses an id for each resource,
/// which is valid only for its user. A resource is closed once it has been idle for ten minutes.
///
/// @threads safe
final class Leases<T extends Leases.Resource> {
  static final long IDLE_NANOS = TimeUnit.MINUTES.toNanos(10);

  /// Something that a browser keeps open.
  interface Resource {
    /// Returns whether closing it loses nothing of value.
    boolean isExpendable();

    /// Cancels any work and releases the resource. Does not wait.
    void close();
  }

  private record Key(String user, String id) {
    static Key of(Identity user, String id) {
      if (id.isEmpty() || id.length() > 64) {
        throw new Rejection(400, "an id has 1 to 64 characters");
      }
      return new Key(user.name(), id);
    }
  }

  private final class Lease {
    final Key key;
    final Identity user;
    final T resource;
    long usedAt = nanos.getAsLong();
    boolean busy;

    Lease(Key key, Identity user, T resource) {
      this.key = key;
      this.user = user;
      this.resource = resource;
    }
  }

  private final Map<Key, Lease> leases = new HashMap<>();
  private final String what;
  private final int perUserMax;
  private final LongSupplier nanos;
  private boolean closed;

  /// `what` names one resource in errors.
  Leases(String what, int perUserMax, LongSupplier nanos) {
    this.what = what;
    this.perUserMax = perUserMax;
    this.nanos = nanos;
  }

  /// Opens a resource in place of any with the same id.
  void open(Identity user, String id, Supplier<T> opener) {
    Key key = Key.of(user, id);
    close(user, id);
    T resource = opener.get();
    try {
      add(new Lease(key, user, resource));
    } catch (Rejection e) {
      resource.close();
      throw e;
    }
  }

  private synchronized void add(Lease lease) {
    if (closed) {
      throw new Rejection(503, "the server is stopping");
    }
    if (leases.containsKey(lease.key)) {
      throw inUse();
    }
    List<Lease> own =
        leases.values().stream().filter(each -> each.key.user.equals(lease.key.user)).toList();
    if (own.size() >= perUserMax) {
      remove(
          own.stream()
              .filter(each -> !each.busy && each.resource.isExpendable())
              .min(Comparator.comparingLong(each -> each.usedAt))
              .orElseThrow(() ->
                  new Rejection(
                      429, "a user may have " + perUserMax + " " + what + "s open at once")));
    }
    leases.put(lease.key, lease);
  }

  /// Returns a resource, even if it is in use, or null.
  synchronized @Nullable T find(Identity user, String id) {
    Lease lease = leases.get(Key.of(user, id));
    return lease == null || !lease.user.isValid() ? null : lease.resource;
  }

  /// Gives `work` the only access to a resource.
  <R> R use(Identity user, String id, Function<T, R> work) {
    Lease lease = acquire(Key.of(user, id));
    try {
      return work.apply(lease.resource);
    } finally {
      synchronized (this) {
        lease.busy = false;
        lease.usedAt = nanos.getAsLong();
      }
    }
  }

  private synchronized Lease acquire(Key key) {
    Lease lease = leases.get(key);
    if (lease == null || !lease.user.isValid()) {
      throw new Rejection(410, "the " + what + " has ended");
    }
    if (lease.busy) {
      throw inUse();
    }
    lease.busy = true;
    return lease;
  }

  private Rejection inUse() {
    return new Rejection(409, "the " + what + " is busy with another request");
  }

  synchronized void close(Identity user, String id) {
    Lease lease = leases.get(Key.of(user, id));
    if (lease != null) {
      remove(lease);
    }
  }

  /// Closes the resources that are idle, or whose user's credentials have changed.
  synchronized void closeIdle() {
    for (Lease lease : List.copyOf(leases.values())) {
      if (!lease.user.isValid()
          || (!lease.busy && nanos.getAsLong() - lease.usedAt >= IDLE_NANOS)) {
        remove(lease);
      }
    }
  }

  /// Closes all resources and accepts no more.
  synchronized void close() {
    closed = true;
    List.copyOf(leases.values()).forEach(this::remove);
  }

  private void remove(Lease lease) {
    leases.remove(lease.key);
    lease.resource.close();
  }
}
