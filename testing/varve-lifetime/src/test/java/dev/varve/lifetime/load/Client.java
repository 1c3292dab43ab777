package dev.varve.lifetime.load;

import dev.varve.lifetime.report.Journal;
import dev.varve.lifetime.site.Base;
import dev.varve.lifetime.site.Sql;
import java.sql.SQLException;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import redis.clients.jedis.UnifiedJedis;
import redis.clients.jedis.exceptions.JedisClusterOperationException;

/// A thread that sends one kind of request at a steady rate, and reconnects after an error.
public final class Client {
  /// Throws an [AssertionError] for a wrong result, which no fault excuses.
  interface Request {
    void send(Client client) throws Exception;
  }

  public final String name;
  final Sql sql;
  final Random random;
  private final Base base;
  private final Journal journal;
  private final Thread thread;
  private UnifiedJedis redis;
  private volatile boolean stopped;
  private volatile double waitingSince = Double.MAX_VALUE;
  private volatile double lastSuccess;

  Client(String name, double perSecond, Request request, Base base, Journal journal, long seed) {
    this.name = name;
    this.base = base;
    this.journal = journal;
    sql = base.sql();
    random = new Random(seed);
    thread = Thread.ofPlatform().name(name).daemon().start(() -> repeat(request, 1 / perSecond));
  }

  UnifiedJedis redis() {
    if (redis == null) {
      redis = base.redis();
    }
    return redis;
  }

  /// After a delay, the client catches up at twice its rate.
  private void repeat(Request request, double period) {
    for (double due = journal.now(); !stopped; ) {
      double start = journal.now();
      waitingSince = start;
      boolean succeeded = attempt(request, start);
      waitingSince = Double.MAX_VALUE;
      journal.request(name, start);
      if (succeeded) {
        lastSuccess = start;
        due += period;
      } else {
        disconnect();
      }
      double next = succeeded ? Math.max(due, start + period / 2) : start + 0.25;
      LockSupport.parkNanos((long) ((next - journal.now()) * 1e9));
    }
    disconnect();
  }

  private boolean attempt(Request request, double start) {
    try {
      request.send(this);
      return true;
    } catch (AssertionError e) {
      journal.find(name + ": " + e.getMessage());
    } catch (Exception e) {
      if (!journal.excuses(name, start) && !(base.clustered && followsLeader(e))) {
        journal.find(name + ": " + e);
      }
    }
    return false;
  }

  /// A cluster moves its shards' leaders and slots by itself, and its clients must then retry.
  public static boolean followsLeader(Exception e) {
    return e instanceof JedisClusterOperationException
        || String.valueOf(e.getMessage()).startsWith("TRYAGAIN")
        || (e instanceof SQLException failed
            && ("40001".equals(failed.getSQLState()) || "40003".equals(failed.getSQLState())));
  }

  private void disconnect() {
    sql.close();
    try (UnifiedJedis _ = redis) {
      redis = null;
    }
  }

  boolean hasSucceededSince(double time) {
    return lastSuccess > time;
  }

  boolean isStalling() {
    double since = waitingSince;
    return journal.now() - since > 0.8 && !journal.excuses(name, since);
  }

  void stop() throws InterruptedException {
    stopped = true;
    thread.join();
  }
}
