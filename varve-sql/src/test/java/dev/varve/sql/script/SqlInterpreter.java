package dev.varve.sql.script;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Runs the statements of a SQL script on named connections.
abstract class SqlInterpreter implements Script.Interpreter {
  private static final Pattern CONNECTION = Pattern.compile("([a-z]): (.*)");
  private static final int PATIENCE_SECONDS = 120;

  /// A `COPY FROM STDIN` with its data.
  record Copy(String sql, InputStream data) {
    /// Returns null for another statement.
    static Copy of(String call) {
      String[] parts = call.split(" <<< ?", 2);
      if (!call.startsWith("COPY ") || parts.length < 2) {
        return null;
      }
      String data = parts[1].replace("{t}", "\t").replace("{n}", "\n").replace("{r}", "\r");
      return new Copy(parts[0], new ByteArrayInputStream(data.getBytes(StandardCharsets.UTF_8)));
    }
  }

  /// One connection.
  interface Client {
    Outcome execute(String sql);

    /// Returns whether a statement, which runs on the given thread, waits for a lock.
    boolean isWaiting(Thread thread) throws SQLException;
  }

  /// The result of a statement.
  ///
  /// @param types `name type` for each column; null for a statement without rows
  /// @param error the SQLSTATE, or null
  /// @param detail the error's fields, or Varve's message
  record Outcome(
      List<String> types, List<List<String>> rows, long count, String error, String detail) {
    static Outcome failure(String state, String message, String... fields) {
      String detail =
          Stream.of(fields)
              .map(field -> Objects.requireNonNullElse(field, ""))
              .collect(Collectors.joining("|"));
      return new Outcome(List.of(message), null, 0, state, detail);
    }
  }

  private final Map<String, Client> clients = new HashMap<>();
  private final Map<String, Future<Outcome>> blocked = new HashMap<>();
  private String lastMessage = "";

  abstract Client connect() throws SQLException;

  @Override
  public String run(Script.Step step) throws SQLException {
    Matcher prefixed = CONNECTION.matcher(step.call());
    String name = prefixed.matches() ? prefixed.group(1) : "a";
    String sql = prefixed.matches() ? prefixed.group(2) : step.call();
    if (!clients.containsKey(name)) {
      clients.put(name, connect());
    }
    Client client = clients.get(name);
    lastMessage = "";
    if (step.marker().equals("@blocks")) {
      CompletableFuture<Outcome> outcome = new CompletableFuture<>();
      Thread thread =
          Thread.ofPlatform().daemon().start(() -> outcome.complete(client.execute(sql)));
      blocked.put(name, outcome);
      while (!outcome.isDone() && !client.isWaiting(thread)) {
        java.util.concurrent.locks.LockSupport.parkNanos(1_000_000);
      }
      return outcome.isDone() ? "did not block" : "";
    }
    return format(sql.equals("...") ? await(blocked.remove(name)) : client.execute(sql), step);
  }

  final boolean hasBlockedStatement() {
    return !blocked.isEmpty();
  }

  @Override
  public String explanation() {
    return lastMessage;
  }

  private static Outcome await(Future<Outcome> outcome) throws SQLException {
    try {
      return outcome.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException | ExecutionException | TimeoutException e) {
      throw new SQLException("the blocked statement did not end", e);
    }
  }

  private String format(Outcome outcome, Script.Step step) {
    if (outcome.error != null) {
      lastMessage = " (" + outcome.types.getFirst() + ")";
      return "error "
          + outcome.error
          + (step.marker().equals("@detail") ? " " + escape(outcome.detail) : "");
    }
    if (outcome.types == null) {
      return outcome.count <= 0 ? "ok" : "ok " + outcome.count;
    }
    if (step.marker().equals("@types")) {
      return String.join(", ", outcome.types);
    }
    Stream<String> rows =
        outcome.rows.stream()
            .map(row -> row.stream().map(SqlInterpreter::cell).collect(Collectors.joining("|")));
    String text = (step.isUnordered() ? rows.sorted() : rows).collect(Collectors.joining("; "));
    return outcome.rows.isEmpty() ? "(no rows)" : text.isEmpty() ? "(no columns)" : text;
  }

  private static String cell(String value) {
    if (value == null) {
      return "NULL";
    }
    boolean plain =
        !value.isEmpty()
            && value.equals(value.strip())
            && !value.equals("NULL")
            && !value.startsWith("@");
    return escape(plain ? value : "'" + value + "'");
  }

  private static String escape(String text) {
    return text.replace("\n", "\\n").replace("\r", "\\r").replace(" => ", " =\\> ");
  }
}
