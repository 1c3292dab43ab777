package dev.varve.cli.record;

import static java.util.Objects.requireNonNullElse;

import dev.varve.kv.Store;
import dev.varve.kv.StoreFailedException;
import dev.varve.kv.VarveException;
import dev.varve.mcap.sparkplug.EdgeNodes;
import dev.varve.sql.ingest.Origin;
import dev.varve.sql.ingest.Reading;
import dev.varve.sql.ingest.SeriesWriter;
import dev.varve.sql.ingest.Template;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.session.ToolSession;
import dev.varve.sql.storage.Cancellation;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Stores the messages of one source. One thread receives and reconnects. Another commits batches,
/// and acknowledges their messages once they are durable.
///
/// @lifetime until [#close], which must precede that of the store
public final class Recorder implements AutoCloseable {

  private static final long RETRY_MILLIS_MIN = 100;
  private static final long RETRY_MILLIS_MAX = 5_000;
  private static final int MESSAGE_ATTEMPTS = 5;
  private static final long DISK_CHECK_NANOS = 200_000_000;
  private static final Duration CLOSING = Duration.ofSeconds(5);

  /// The numbers of messages. Each that was `received` is soon stored or dropped, also if it is
  /// `undecoded`.
  public record Counts(long received, long stored, long undecoded, long dropped) {
    /// Returns the numbers by their names.
    public Map<String, Long> byOutcome() {
      return Map.of(
          "received", received, "stored", stored, "undecoded", undecoded, "dropped", dropped);
    }
  }

  private final Subscription subscription;
  private final Tally tally = new Tally();
  private final DiskWatch disk;
  private final Inbox inbox;
  private final Readings readings;
  private final Database database;
  private final Session session;
  private final SeriesWriter writer;
  private final Source source;

  private final TopicTables tables;
  private final EdgeNodes sparkplug;

  private final CountDownLatch closing = new CountDownLatch(1);
  private final Thread receiving = thread("varve-record-receive", this::receive);
  private final Thread writing = thread("varve-record-write", this::write);
  private volatile @Nullable Throwable failure;

  /// Creates the tables whose names are known, so that a sync can open them. Does not connect.
  ///
  /// @param directory the store's, or null if it is in memory
  public Recorder(Store store, @Nullable Path directory, Subscription subscription) {
    this.subscription = subscription;
    disk = new DiskWatch(requireNonNullElse(subscription.maxSize(), 0L) > 0);
    inbox =
        new Inbox(
            Runtime.getRuntime().maxMemory(),
            store.options().memory().bytes(),
            store::createSpillFile,
            tally);

    database = Database.on(store);
    try {
      session = ToolSession.openLive(database);
      tables = new TopicTables(session, subscription);
      sparkplug =
          new EdgeNodes(inbox.rowBytesMax, Runtime.getRuntime().maxMemory() / 8, this::receives);
      readings = new Readings(subscription.timeField(), inbox.rowBytesMax, sparkplug, tally);
      writer =
          new SeriesWriter(session, Origin.RECORDER, tables.options(), () -> new Cancellation(0));
      tables.capGroup();
      for (String table : tables.known()) {
        writer.create(table);
        tables.cap(table);
      }
      source =
          subscription.isMqtt()
              ? new MqttSource(subscription, store, directory, inbox)
              : new BridgeSource(subscription, inbox, tally);
    } catch (RuntimeException e) {
      database.close();
      throw e;
    }
  }

  private boolean receives(String filter) {
    return source.receives(filter);
  }

  private Thread thread(String name, Task task) {
    return Thread.ofPlatform()
        .daemon()
        .name(name)
        .uncaughtExceptionHandler((_, e) -> failure = e)
        .unstarted(() -> {
          try {
            task.run();
          } catch (InterruptedException _) {
            // The recorder is closing.
          }
        });
  }

  private interface Task {
    void run() throws InterruptedException;
  }

  /// Connects in the background, and again whenever the connection is lost.
  public void start() {
    writing.start();
    receiving.start();
  }

  /// Returns the counts since the start.
  public Counts counts() {
    return tally.counts();
  }

  /// Describes the losses that are not in the log yet. After a signal the log takes no more lines.
  public List<String> takeLosses() {
    return tally.takeLosses();
  }

  /// Returns what has ended the recording, or null.
  public @Nullable Throwable failure() {
    return failure;
  }

  /// Spaces out the attempts after a failure, and logs each new reason once.
  private final class Retry {
    private long millis = RETRY_MILLIS_MIN;
    private @Nullable String reason;

    /// Returns false if the recorder is closing.
    boolean after(String problem) throws InterruptedException {
      if (!problem.equals(reason)) {
        Tally.warn(problem + "; retrying");
      }
      reason = problem;
      long pause = millis;
      millis = Math.min(RETRY_MILLIS_MAX, 2 * millis);
      return !closing.await(pause, TimeUnit.MILLISECONDS);
    }

    void reset() {
      millis = RETRY_MILLIS_MIN;
      reason = null;
    }
  }

  private void receive() throws InterruptedException {
    Retry retry = new Retry();
    Runnable connected =
        () -> {
          retry.reset();
          Tally.LOG.log(System.Logger.Level.INFO, "recording from " + subscription);
        };
    while (true) {
      try {
        source.receive(connected);
      } catch (IOException e) {
        if (!retry.after("cannot record from " + subscription + ": " + reason(e))) {
          return;
        }
      }
    }
  }

  /// Returns the innermost message, because the clients wrap their exceptions.
  private static String reason(Throwable error) {
    String reason = "the connection failed";
    for (Throwable each = error; each != null; each = each.getCause()) {
      reason = requireNonNullElse(each.getMessage(), reason);
    }
    return reason;
  }

  private void write() throws InterruptedException {
    long checked = System.nanoTime() - DISK_CHECK_NANOS;
    while (!inbox.isFinished()) {
      List<Message> batch = inbox.take();
      decodeAndStore(batch);
      batch.forEach(each -> each.release.run());
      for (String node : sparkplug.takeRebirths(System.nanoTime())) {
        if (subscription.rebirth()) {
          source.publish(node, EdgeNodes.rebirthCommand(System.currentTimeMillis()));
        }
      }
      tally.report();
      if (!batch.isEmpty() && System.nanoTime() - checked >= DISK_CHECK_NANOS) {
        checked = System.nanoTime();
        String warning = disk.check(database.store().diskSpace(), checked);
        if (warning != null) {
          Tally.warn(warning);
        }
      }
    }
  }

  /// A small message can have many rows, so the rows decide the size of a commit.
  private void decodeAndStore(List<Message> messages) throws InterruptedException {
    List<Decoded> batch = new ArrayList<>();
    long bytes = 0;
    for (Message message : messages) {
      List<Reading> rows = readings.of(tables.of(message.topic), message);
      if (!rows.isEmpty()) {
        batch.add(new Decoded(message, rows));
        bytes += batch.getLast().bytes();
      }
      if (bytes > Runtime.getRuntime().maxMemory() / 16) {
        store(batch);
        batch.clear();
        bytes = 0;
      }
    }
    if (!batch.isEmpty()) {
      store(batch);
    }
  }

  /// Retries until the batch is durable, or the recorder closes. MQTT requires acknowledgements in
  /// order, so the messages that can never be stored are acknowledged too.
  private void store(List<Decoded> batch) throws InterruptedException {
    Retry retry = new Retry();
    for (int attempt = 1; ; attempt++) {
      try {
        commit(batch);
        break;
      } catch (RuntimeException e) {
        String reason = e instanceof SqlException error ? error.reason() : e.toString();
        int half = batch.size() / 2;
        if (e.getCause() instanceof StoreFailedException failed) {
          throw failed; // Only reopening the store helps.
        } else if (e instanceof VarveException) {
          throw e;
        } else if (mayBeCausedByMessage(e) && half > 0) {
          store(batch.subList(0, half));
          store(batch.subList(half, batch.size()));
          return;
        } else if (mayBeCausedByMessage(e) && attempt >= MESSAGE_ATTEMPTS) {
          tally.dropped(1, reason);
          break;
        }
        inbox.stall(true);
        tally.report();
        if (!retry.after("cannot store messages: " + reason)) {
          long lost = batch.stream().filter(each -> each.message().acknowledgement == null).count();
          // The broker sends the others again.
          tally.received(lost - batch.size());
          if (lost > 0) {
            tally.dropped(lost, reason);
          }
          return;
        }
      }
    }
    inbox.stall(false);
    List<Runnable> waiting =
        batch.stream()
            .map(each -> each.message().acknowledgement)
            .filter(Objects::nonNull)
            .toList();
    if (!waiting.isEmpty()) {
      database.store().sync();
      waiting.forEach(Runnable::run);
    }
  }

  /// Such a failure is narrowed down to one message, which must not hold up the others for ever.
  private static boolean mayBeCausedByMessage(RuntimeException failure) {
    return !(failure instanceof SqlException error)
        || error.state() == SqlState.OUT_OF_MEMORY
        || error.code().matches("2[23]...|54...|XX000|P0...");
  }

  private void commit(List<Decoded> batch) {
    List<Reading> rows = batch.stream().flatMap(each -> each.rows().stream()).toList();
    rows.forEach(row -> tables.cap(row.table()));
    SeriesWriter.Outcome outcome = writer.write(rows);
    Set<Reading> partial = Collections.newSetFromMap(new IdentityHashMap<>());
    partial.addAll(outcome.partial());
    int position = 0;
    for (Decoded message : batch) {
      String problem = null;
      boolean isKept = true;
      for (Reading row : message.rows()) {
        if (writer.wasRejected(position++)) {
          isKept &= !(row.fields().get(Reading.MESSAGE) instanceof Template);
          problem = String.valueOf(outcome.reason());
        } else if (partial.contains(row)) {
          problem = "the table " + row.table() + " is full of columns or schemas";
        }
      }
      if (!isKept) {
        tally.dropped(1, String.valueOf(outcome.reason()));
        continue;
      }
      tally.stored(1);
      if (problem != null) {
        tally.undecoded(problem);
      }
    }
  }

  /// Stores and acknowledges what has arrived, and disconnects.
  @Override
  public void close() {
    closing.countDown();
    inbox.close();
    receiving.interrupt();
    try {
      // The writer may be waiting for another session's lock.
      while (writing.isAlive() && !writing.join(CLOSING)) {
        session.cancel();
      }
      receiving.join();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } finally {
      source.close();
      database.close();
    }
  }
}
