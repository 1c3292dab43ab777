package dev.varve.server.redis.migration;

import dev.varve.kv.LimitException;
import dev.varve.server.command.Args;
import dev.varve.server.config.ServerConfig;
import dev.varve.server.config.Setting;
import dev.varve.server.datatype.Databases;
import dev.varve.server.redis.dump.RdbReader;
import dev.varve.server.redis.migration.Bookmarks.Position;
import dev.varve.server.redis.script.Functions;
import dev.varve.server.redis.wire.RequestParser;
import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Reply;
import dev.varve.server.writepath.Shard;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Follows a Redis server: loads its snapshot, then applies its commands. The position is committed
/// with the data, so that a broken connection or a restart resumes without a gap or a repeat.
///
/// @threads safe
public final class SourceLink implements AutoCloseable {
  /// A time at which nothing has expired. Only the source may expire a key: it may yet extend one
  /// that looks expired from here.
  public static final long BEFORE_EXPIRY = 1;

  private static final System.Logger LOG = System.getLogger(SourceLink.class.getName());
  private static final Duration BEAT = Duration.ofSeconds(1);
  private static final Duration SNAPSHOT_RETRY = Duration.ofSeconds(10);
  private static final Pattern FULL = Pattern.compile("FULLRESYNC (\\w{40}) (\\d{1,18})");
  private static final Pattern CONTINUED = Pattern.compile("CONTINUE(?: (\\w{40}))?");
  private static final String MARKED = "$EOF:";

  /// The server that follows. Its methods but [#config] run on the shard's thread.
  public interface Destination {
    ServerConfig config();

    /// Runs a command of the source.
    ///
    /// @throws CommandException if it fails
    /// @throws TooLargeException if it does not fit in the open batch
    Reply apply(int database, Args command);

    /// Serves the clients that wait for changes or messages.
    void changed();
  }

  /// The state of the connection, named as in `ROLE`.
  public enum State {
    CONNECT,
    SYNC,
    CONNECTED,
    /// The source sent something that Varve cannot apply.
    FAILED
  }

  private final Shard shard;
  private final Databases databases;
  private final Functions functions;
  private final Bookmarks bookmarks;
  private final Destination destination;
  private final Thread reader =
      Thread.ofPlatform().name("varve-replicaof").daemon().unstarted(this::run);
  private final Thread beats = Thread.ofVirtual().name("varve-replicaof-ack").unstarted(this::beat);
  private volatile Position committed;
  private volatile State state = State.CONNECT;
  private volatile String problem = "";
  private volatile @Nullable SourceConnection connection;
  private volatile boolean closed;
  private volatile boolean ackWanted;
  private volatile boolean valkey;

  /// Set from a command that only a snapshot can replace until that snapshot is loaded.
  private boolean needsSnapshot;

  /// @param start the stored position
  public SourceLink(
      Shard shard,
      Databases databases,
      Functions functions,
      Bookmarks bookmarks,
      Destination destination,
      Position start) {
    this.shard = shard;
    this.databases = databases;
    this.functions = functions;
    this.bookmarks = bookmarks;
    this.destination = destination;
    committed = start;
  }

  public void start() {
    reader.start();
    beats.start();
  }

  public State state() {
    return state;
  }

  /// Returns the position up to which the data is durable.
  public Position position() {
    return committed;
  }

  /// Returns why the link is down; empty if nothing has failed since it was last up.
  public String problem() {
    return problem;
  }

  /// Returns whether the source is Valkey rather than Redis.
  public boolean isValkey() {
    return valkey;
  }

  private String source() {
    return committed.host() + ":" + committed.port();
  }

  private void run() {
    while (!closed && state != State.FAILED) {
      Batcher batcher = new Batcher(shard, this::unlessClosed);
      try (SourceConnection opened =
          new SourceConnection(destination.config().number(Setting.MAX_CLIENT_BUFFER))) {
        connection = opened;
        if (!closed) {
          follow(opened, batcher);
        }
      } catch (TooLargeException e) {
        needsSnapshot = true;
        report(State.CONNECT, e);
        pause(BEAT);
      } catch (MigrationException | LimitException | CommandException e) {
        report(State.FAILED, e);
      } catch (IOException | RuntimeException | OutOfMemoryError e) {
        // Each snapshot costs the source a fork, so a failed one is not repeated at once.
        Duration wait = state == State.SYNC ? SNAPSHOT_RETRY : BEAT;
        report(State.CONNECT, e);
        pause(wait);
      }
    }
  }

  private void report(State next, Throwable failure) {
    String text = Objects.requireNonNullElse(failure.getMessage(), failure.toString());
    if (!closed && !text.equals(problem)) {
      LOG.log(
          next == State.FAILED ? Level.ERROR : Level.WARNING,
          () ->
              (next == State.FAILED ? "Stopped following " : "Cannot follow ")
                  + source()
                  + ": "
                  + text);
    }
    problem = text;
    state = next;
  }

  private void pause(Duration length) {
    LockSupport.parkNanos(closed ? 0 : length.toNanos());
  }

  private void unlessClosed(Runnable changes) {
    if (closed) {
      throw new CancellationException("the link is closed");
    }
    changes.run();
    destination.changed();
  }

  private void follow(SourceConnection source, Batcher batcher) throws IOException {
    // The last connection's final batch may have committed after that connection failed.
    committed =
        shard.call(() -> Optional.ofNullable(bookmarks.position())).join().orElse(committed);
    source.connect(committed.host(), committed.port(), destination.config());
    introduce(source, destination.config());
    boolean resumable = committed.stream().length() > 1 && !needsSnapshot;
    String answer =
        source.call(
            "PSYNC",
            resumable ? committed.stream() : "?",
            "" + (resumable ? committed.offset() + 1 : -1));
    Matcher full = FULL.matcher(answer);
    Matcher continued = CONTINUED.matcher(answer);
    Position start;
    if (full.matches()) {
      state = State.SYNC;
      loadSnapshot(source, batcher);
      needsSnapshot = false;
      start = committed.at(full.group(1), Long.parseLong(full.group(2)), 0);
    } else if (resumable && continued.matches()) {
      start =
          committed.at(
              Objects.requireNonNullElse(continued.group(1), committed.stream()),
              committed.offset(),
              committed.database());
    } else {
      throw new IOException("it does not speak Redis's replication protocol");
    }
    commit(batcher, start);
    batcher.join();
    committed = start;
    problem = "";
    state = State.CONNECTED;
    LOG.log(Level.INFO, () -> "Following " + source() + " from offset " + start.offset());
    acknowledge();
    applyCommands(source, batcher, start);
  }

  private void introduce(SourceConnection source, ServerConfig config) throws IOException {
    String user = config.text(Setting.MASTERUSER);
    String password = config.text(Setting.MASTERAUTH);
    if (!password.isEmpty()) {
      var _ = user.isEmpty() ? source.call("AUTH", password) : source.call("AUTH", user, password);
    }
    var _ = source.call("REPLCONF", "listening-port", config.text(Setting.PORT));
    var _ = source.call("REPLCONF", "capa", "eof", "capa", "psync2");
    // Valkey sends a snapshot with expiring fields only to a replica that claims to know them.
    source.send("REPLCONF", "version", "9.0.0");
    valkey = source.line().startsWith("+");
  }

  private void loadSnapshot(SourceConnection source, Batcher batcher) throws IOException {
    String header = source.line();
    if (!header.startsWith("$")) {
      throw new IOException("it sent no snapshot: " + header.replaceAll("\\p{Cntrl}", "?"));
    }
    batcher.add(
        0,
        () -> {
          databases.begin(BEFORE_EXPIRY);
          IntStream.range(0, Databases.COUNT).forEach(databases::flush);
          functions.stored().clear();
        });
    commit(batcher, committed.at(Position.PARTIAL, 0, 0));
    Loader loader = new Loader(batcher, databases, functions, BEFORE_EXPIRY, () -> {});
    loader.load(
        new RdbReader(source.input(), destination.config().number(Setting.MAX_CLIENT_BUFFER) / 2));
    loader.skippedModules.forEach(name ->
        LOG.log(
            Level.WARNING, () -> "Skipped the data of the module type " + name + " outside keys"));
    if (header.startsWith(MARKED)) {
      source.input().skipNBytes(header.length() - (long) MARKED.length());
    }
  }

  private void commit(Batcher batcher, Position position) {
    batcher.add(
        0,
        () -> {
          bookmarks.setPosition(position);
          shard.afterCommit(failure -> {
            if (failure == null) {
              committed = position;
            }
          });
        });
    batcher.submit();
  }

  /// A batch ends when no more input is at hand, but never inside a transaction.
  private void applyCommands(SourceConnection source, Batcher batcher, Position start)
      throws IOException {
    Applier applier = new Applier(shard, databases, bookmarks, destination, start);
    Position read = start;
    int database = start.database();
    boolean unsubmitted = false;
    long transactionStart = -1;
    while (!closed) {
      Args command = source.next(transactionStart >= 0 || !unsubmitted);
      if (command != null) {
        int selected = database;
        switch (command.word(0)) {
          case "multi" -> transactionStart = source.streamBytes;
          case "exec" -> transactionStart = -1;
          case "select" -> database = command.get(1).length > 9 ? -1 : (int) command.integer(1);
          case "replconf" -> ackWanted = true;
          case "ping" -> {}
          default ->
              batcher.add(4 * RequestParser.size(command), () -> applier.apply(selected, command));
        }
        read = start.at(start.stream(), start.offset() + source.streamBytes, database);
        unsubmitted = true;
        if (transactionStart < 0) {
          Position reached = read;
          batcher.add(0, () -> applier.reached(reached));
        }
      }
      if (transactionStart >= 0
          && source.streamBytes - transactionStart
              > destination.config().number(Setting.MAX_CLIENT_BUFFER)) {
        throw new TooLargeException("a transaction");
      } else if (transactionStart < 0 && (command == null || batcher.isFull())) {
        commit(batcher, read);
        unsubmitted = command != null;
        if (command == null) {
          batcher.join();
          if (ackWanted) {
            ackWanted = false;
            acknowledge();
          }
        }
      }
    }
  }

  private void acknowledge() throws IOException {
    SourceConnection open = connection;
    if (open != null && state == State.CONNECTED) {
      open.send("REPLCONF", "ACK", "" + committed.offset());
    } else if (open != null && state == State.SYNC) {
      open.write("\n");
    }
  }

  private void beat() {
    while (!closed && state != State.FAILED) {
      pause(BEAT);
      try {
        acknowledge();
      } catch (IOException e) {
        LOG.log(Level.DEBUG, "The reader will notice the broken connection", e);
      }
    }
  }

  /// Stops following. Called on the shard's thread, it leaves no change to come.
  @Override
  public void close() {
    closed = true;
    SourceConnection open = connection;
    if (open != null) {
      open.close();
    }
    LockSupport.unpark(reader);
    LockSupport.unpark(beats);
  }
}
