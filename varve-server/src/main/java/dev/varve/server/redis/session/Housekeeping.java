package dev.varve.server.redis.session;

import dev.varve.kv.DiskFullException;
import dev.varve.kv.EngineKind;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.MemoryReservation;
import dev.varve.server.admin.StoreWatch;
import dev.varve.server.cluster.Sharding;
import dev.varve.server.config.Setting;
import dev.varve.server.datatype.Databases;
import dev.varve.server.redis.partition.Partition;
import dev.varve.server.writepath.Shard;
import dev.varve.server.writepath.Table;
import dev.varve.sql.monitor.Incident;
import dev.varve.sql.monitor.PeriodicTask;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Periodic work on the shard's thread: timeouts, expiry, cleanup and memory accounting.
final class Housekeeping implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(Housekeeping.class.getName());
  private static final int TICKS_PER_SECOND = 10;
  private static final int WATCH_SECONDS = 5;
  private static final long PAGER_IDLE_MILLIS = TimeUnit.MINUTES.toMillis(10);
  private static final byte[] PROBE = {1};
  private static final int PROBE_BYTES = 64 << 10;

  private final RedisService service;
  private final MemoryReservation reservation;
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform().name("varve-timer").factory());
  private @Nullable Table probe;
  private long ticks;

  /// The heap of the tracking and access tables and of live values, for the timer's thread.
  private volatile long tableBytes;

  private final Set<Shard> cleaning = new HashSet<>();
  private boolean cleanupFailed;

  Housekeeping(RedisService service, MemoryReservation reservation) {
    this.service = service;
    this.reservation = reservation;
  }

  /// Returns the periodic task. Call before the shard starts.
  Future<?> start() {
    probe = service.shard.view().table("probe", KeyspaceOptions.of(EngineKind.ARRAY));
    StoreWatch watch = new StoreWatch(service.store(), service.server.admin().incidents());
    var _ =
        timer.scheduleWithFixedDelay(
            new PeriodicTask(() -> watch(watch)), WATCH_SECONDS, WATCH_SECONDS, TimeUnit.SECONDS);
    return timer.scheduleWithFixedDelay(
        new PeriodicTask(() -> {
          service.shard.execute(new PeriodicTask(this::tick));
          chargeBuffers();
        }),
        0,
        1000 / TICKS_PER_SECOND,
        TimeUnit.MILLISECONDS);
  }

  private void watch(StoreWatch store) {
    try {
      service.server.admin().incidents().flush();
      service.server.admin().renewCertificates();
      store.check();
    } catch (RuntimeException e) {
      LOG.log(System.Logger.Level.DEBUG, "Cannot check the store", e);
    }
  }

  /// Lets the store shrink its caches by what the clients hold.
  private void chargeBuffers() {
    long growth =
        service.shard.view().cacheBytes()
            + (service.partitions == null ? 0 : service.partitions.cacheBytes())
            + tableBytes
            + Math.max(0, service.server.buffers.total())
            - reservation.bytes();
    if (growth < 0) {
      reservation.release(-growth);
    } else if (growth > 0) {
      var _ = reservation.tryReserve(growth);
    }
  }

  private void tick() {
    if (service.routing != null) {
      service.routing.tick();
      var _ = service.dispatcher.checkPause();
    }
    service.readTallies.record();
    service.blocking.expire();
    tableBytes = service.tracking.heapBytes() + service.accesses.heapBytes() + liveBytes();
    if (++ticks % TICKS_PER_SECOND == 0) {
      service.stats().sample();
      service.disconnections.tick();
      DiskFullException full = service.shard.takeDiskFull();
      if (full != null) {
        service
            .server
            .admin()
            .incidents()
            .report(Incident.DISK_FULL, () -> String.valueOf(full.getMessage()));
      }
      service.info.sample();
      sizeWriteBuffers();
      long now = System.nanoTime();
      service.sessions.values().forEach(session -> checkTimeouts(session, now));
      if (probe != null && service.leads() && service.shard.lastRejection() != null) {
        // A server that is not ready gets no traffic, so it must notice free space by itself.
        probe.put(PROBE, new byte[PROBE_BYTES]);
      }
    }
    service.shard.endCommand();
    if (service.partitions == null) {
      cleanUnlessBusy(service.shard, service.databases, service.capacity, () -> true);
      return;
    }
    Sharding sharding = service.partitions.sharding();
    for (Partition partition : service.partitions.led()) {
      cleanUnlessBusy(
          partition.shard(),
          partition.databases(),
          service.partitions.capacity(partition),
          () -> partition.leads() && sharding.writeRefusal() == null);
    }
  }

  private long liveBytes() {
    return service.partitions == null
        ? service.databases.liveBytes()
        : service.partitions.all().stream().mapToLong(each -> each.databases().liveBytes()).sum();
  }

  private void sizeWriteBuffers() {
    if (service.partitions == null) {
      service.shard.view().sizeWriteBuffers();
    } else {
      service.partitions.all().forEach(each -> each.shard().view().sizeWriteBuffers());
    }
  }

  private void cleanUnlessBusy(
      Shard shard, Databases databases, Capacity capacity, BooleanSupplier mayWrite) {
    if (!cleaning.contains(shard)) {
      clean(shard, databases, capacity, mayWrite);
    }
  }

  private void checkTimeouts(ClientSession session, long now) {
    long idle = session.isIdle() ? TimeUnit.NANOSECONDS.toMillis(now - session.activeAt) : 0;
    if (idle > PAGER_IDLE_MILLIS) {
      session.closePager();
    }
    boolean late =
        session.loggedIn
            ? session.subscriptions == 0
                && !service.monitors.contains(session)
                && exceeds(idle, Setting.IDLE_TIMEOUT)
            : exceeds(
                TimeUnit.NANOSECONDS.toMillis(now - session.anonymousSince), Setting.LOGIN_TIMEOUT);
    if (late && !session.offloaded && session.isOpen()) {
      session.logDisconnection(
          session.loggedIn ? "idle-timeout has passed" : "login-timeout has passed");
      session.kill(null);
    } else if (session.isStreaming()
        && TimeUnit.NANOSECONDS.toMillis(now - session.activeAt) > PAGER_IDLE_MILLIS) {
      session.logDisconnection("it has not read a large reply for 10 minutes");
      session.kill(null);
    }
  }

  private boolean exceeds(long millis, Setting timeout) {
    long limit = service.config().number(timeout);
    return limit > 0 && millis > limit;
  }

  /// Runs one step, and queues the next after the waiting clients.
  private void clean(
      Shard shard, Databases databases, Capacity capacity, BooleanSupplier mayWrite) {
    cleaning.remove(shard);
    if (service.dispatcher.checkPause() || timer.isShutdown() || !mayWrite.getAsBoolean()) {
      return;
    }
    boolean more = capacity.makeRoom();
    long began = System.nanoTime();
    try {
      more |= shard.view().removing(true, () -> databases.maintain(service.following.expiryTime()));
      // A full disk's reserve is for deletions.
      more |= shard.lastRejection() == null && databases.writeBack(service.following.expiryTime());
      cleanupFailed = false;
      service.latency.offer("expire-cycle", System.nanoTime() - began);
    } catch (RuntimeException | OutOfMemoryError e) {
      shard.view().rollback(0);
      LOG.log(
          cleanupFailed ? System.Logger.Level.DEBUG : System.Logger.Level.ERROR,
          "Cannot remove expired or deleted data",
          e);
      cleanupFailed = true;
    }
    if (more) {
      cleaning.add(shard);
      // Waiting for the commit keeps a backlog from delaying the replies in the same batch.
      shard.afterCommit(failure ->
          shard.execute(
              failure == null
                  ? () -> clean(shard, databases, capacity, mayWrite)
                  : () -> cleaning.remove(shard)));
    }
    shard.endCommand();
    service.blocking.serveReady();
  }

  @Override
  public void close() {
    timer.close();
    reservation.close();
  }
}
