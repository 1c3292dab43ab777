package dev.varve.lifetime.load;

import dev.varve.lifetime.report.Journal;
import dev.varve.lifetime.site.Base;
import dev.varve.lifetime.site.Site;
import dev.varve.lifetime.site.Sql;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import redis.clients.jedis.UnifiedJedis;

/// All clients of the base.
public final class Traffic {
  public final Orders orders = new Orders();
  public final Documents documents;
  private final Notes notes = new Notes();
  private final Metrics metrics = new Metrics();
  private final Jobs jobs = new Jobs();
  private final List<Client> clients = new ArrayList<>();
  private final Base base;
  private final Journal journal;
  private final Random seeds;

  /// Starts the clients. A cluster's nodes share the machine, so it gets a quarter of the requests.
  public Traffic(Base base, Journal journal, long seed, double bytesPerSecond) {
    this.base = base;
    this.journal = journal;
    seeds = new Random(seed);
    documents = new Documents(base.clustered ? 1000 : 100);
    double pace = base.clustered ? 0.25 : 1;
    for (Count count : orders.counts) {
      start("order", 25 * pace, client -> orders.place(client, count));
    }
    start("statement", 10 * pace, orders::look);
    start("upload", bytesPerSecond / documents.batchBytes(), documents::load);
    start("edit", 20 * pace, documents::edit);
    start("download", 40 * pace, documents::read);
    start("note", 10 * pace, notes::write);
    start("search", 5 * pace, notes::search);
    start("metric", 5 * pace, metrics::write);
    start("dashboard", 2 * pace, metrics::showDashboard);
    start("add job", 50 * pace, jobs::add);
    start("run job", 60 * pace, jobs::work);
    start(
        "login",
        2 * pace,
        client -> {
          client.sql.expect(1, "SELECT count(*) FROM accounts WHERE id = 1");
          client.sql.close();
        });
  }

  private void start(String name, double perSecond, Client.Request request) {
    clients.add(new Client(name, perSecond, request, base, journal, seeds.nextLong()));
  }

  /// Returns the number of each writer's acknowledged commits.
  public Map<String, Long> acknowledged() {
    return Stream.concat(
            orders.counts.stream(),
            Stream.of(documents.count, notes.count, metrics.count, jobs.added, jobs.finished))
        .collect(Collectors.toMap(count -> count.writer, Count::acknowledged));
  }

  /// Checks all data of the base or a copy, which must have at least the commits in `floors`.
  ///
  /// @param idle how long the snapshot is open before it is read
  public void audit(Base copy, Map<String, Long> floors, Duration idle)
      throws SQLException, InterruptedException {
    try (Sql sql = copy.sql();
        UnifiedJedis redis = copy.redis()) {
      jobs.audit(redis, floors);
      sql.run("BEGIN ISOLATION LEVEL REPEATABLE READ");
      long before = sql.number("SELECT sum(n) FROM progress");
      Thread.sleep(idle);
      sql.expect(before, "SELECT sum(n) FROM progress");
      orders.audit(sql, floors);
      documents.audit(sql, floors);
      notes.audit(sql, floors);
      metrics.audit(sql, floors);
    }
  }

  /// Waits until every client has completed a new request.
  public void awaitProgress() throws InterruptedException {
    double now = journal.now();
    for (Client client : clients) {
      Site.await("the client " + client.name, () -> client.hasSucceededSince(now));
    }
  }

  public boolean isStalling() {
    return clients.stream().anyMatch(Client::isStalling);
  }

  public void stop() throws InterruptedException {
    for (Client client : clients) {
      client.stop();
    }
  }
}
