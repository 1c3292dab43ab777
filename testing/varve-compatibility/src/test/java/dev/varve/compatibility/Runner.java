package dev.varve.compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.compatibility.Script.Step;
import dev.varve.server.reply.Reply;
import java.io.IOException;
import java.nio.file.Files;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Runs the steps of scripts on a deployment, to record their replies or to compare them.
final class Runner implements AutoCloseable {
  /// The fixture that holds the start and end of the writing, in milliseconds since 1970.
  static final String PERIOD = "written.txt";

  private static final Pattern TIME = Pattern.compile(":(\\d{13})\\b");
  private static final Pattern RANGE = Pattern.compile("\\((\\d+)\\.\\.(\\d+) ([^)]+)\\)");

  private static final int LISTINGS_MAX = 200;

  private final Deployment deployment;
  private final long[] written;
  private RedisClient redis;
  private SqlClient sql;

  /// The text of the last error, which replies leave out.
  private String detail = "";

  /// Creates a runner for writing the fixtures.
  Runner(Deployment deployment) {
    this(deployment, new long[2]);
  }

  /// Creates a runner for the fixtures of a release.
  Runner(Deployment deployment, Release release) throws IOException {
    this(
        deployment,
        Files.readAllLines(release.file(PERIOD)).stream().mapToLong(Long::parseLong).toArray());
  }

  private Runner(Deployment deployment, long[] written) {
    this.deployment = deployment;
    this.written = written;
    redis = new RedisClient(deployment, "default", Deployment.PASSWORD);
    sql = new SqlClient(deployment, "default", Deployment.PASSWORD);
  }

  /// Runs a section of each script, and returns each script's steps with their replies. Exactly the
  /// steps marked with `!` must fail.
  List<List<Step>> record(List<Script> scripts, String section) throws Exception {
    List<List<Step>> recorded = new ArrayList<>();
    List<String> surprises = new ArrayList<>();
    for (Script script : scripts) {
      recorded.add(new ArrayList<>());
      for (Step step : script.steps(section.equals(Script.READ_AGAIN) ? Script.READ : section)) {
        List<String> reply = reply(step);
        if (step.mustFail() != reply.stream().anyMatch(line -> line.startsWith(Replies.ERROR))) {
          surprises.add(step.text() + " returned " + reply + detail);
        }
        recorded.getLast().add(new Step(step.text(), reply));
      }
    }
    if (!surprises.isEmpty()) {
      throw new AssertionError(String.join("\n", surprises));
    }
    return recorded;
  }

  /// Runs a section of each script, and fails with all replies that differ from the recorded ones.
  void check(List<Script> scripts, String section) throws Exception {
    if (section.equals(Script.CHANGE)) {
      acceptClock();
    }
    List<String> differences = new ArrayList<>();
    for (Script script : scripts) {
      for (Step step : script.steps(section)) {
        List<String> reply = reply(step);
        // A listing misses the keys of a shard whose leadership is moving.
        for (int i = 0; i < LISTINGS_MAX && mayBePartial(step, reply); i++) {
          ((Site) deployment).awaitHealthy(Writer.SHARDS);
          reply = reply(step);
        }
        if (!reply.equals(step.reply())) {
          differences.add(
              "%s [%s]%n%s%nrecorded:%n  %s%nnow:%n  %s%s"
                  .formatted(
                      script.file(),
                      section,
                      step.text(),
                      String.join("\n  ", step.reply()),
                      String.join("\n  ", reply),
                      detail));
        }
      }
    }
    if (!differences.isEmpty()) {
      throw new AssertionError(String.join("\n\n", differences));
    }
  }

  /// To a table with a TTL, the age of its fixture is a clock jump, which pauses expiry. Checks
  /// that the stored clock still expires older rows, and ends the pause by setting each stored TTL
  /// again.
  private void acceptClock() throws Exception {
    String insert = "sql INSERT INTO kept VALUES ('2020-01-01', -1, 'expired when written')";
    assertEquals(List.of("1 changed"), reply(new Step(insert, List.of())));
    assertEquals(List.of("no rows"), execute("SELECT note FROM kept WHERE id < 0"));
    for (String statement :
        execute(
            """
            SELECT format('ALTER TABLE %s SET (ttl = %L, confirm)', c.oid::regclass, substr(o, 5))
            FROM pg_class c, unnest(c.reloptions) o WHERE o LIKE 'ttl=%'
            """)) {
      execute(statement);
    }
  }

  private List<String> execute(String statement) throws Exception {
    return sql.execute(statement, ResultSet::getString);
  }

  private boolean mayBePartial(Step step, List<String> reply) {
    return deployment instanceof Site
        && step.kind().equals("keys")
        && reply.size() < step.reply().size();
  }

  /// The scripts check a stored TTL with a row that has expired, which only a replica may write.
  private List<String> reply(Step step) throws Exception {
    List<String> reply = attempt(step);
    if (!step.mustFail() && detail.contains("would delete the row at once")) {
      execute("SET session_replication_role = replica");
      reply = attempt(step);
      execute("RESET session_replication_role");
    }
    return reply;
  }

  private List<String> attempt(Step step) throws Exception {
    detail = "";
    try {
      return Replies.shorten(run(step));
    } catch (SQLException e) {
      detail = " (" + e.getMessage() + ")";
      return List.of(Replies.ERROR + e.getSQLState());
    }
  }

  private List<String> run(Step step) throws Exception {
    String argument = step.argument();
    return switch (step.kind()) {
      case "sql" -> sql.execute(argument, Runner::cell);
      case "mentions" -> mentions(argument.split(": ", 2));
      case "redis" -> List.of(redis(argument));
      case "keys" -> keys(argument);
      case "login" -> login(argument.split(" ", 2));
      case "database" -> sql.use(argument);
      case "repeat" -> repeat(argument.split(" ", 2));
      case "jdbc" -> ((Standalone) deployment).jdbc(argument);
      case "java" -> ((Standalone) deployment).java(argument);
      default -> throw new IllegalArgumentException("unknown step: " + step.text());
    };
  }

  private static String cell(ResultSet rows, int column) throws SQLException {
    // One float has several spellings.
    String text = rows.getString(column);
    return switch (text == null ? Types.NULL : rows.getMetaData().getColumnType(column)) {
      case Types.REAL -> Float.toString(Float.parseFloat(text));
      case Types.DOUBLE -> Double.toString(Double.parseDouble(text));
      default -> Replies.text(text);
    };
  }

  /// Looks for phrases in a result whose wording may change, such as a plan.
  private List<String> mentions(String[] phrasesAndQuery) throws Exception {
    String result = String.join("\n", sql.execute(phrasesAndQuery[1], ResultSet::getString));
    detail = " (" + result + ")";
    return Pattern.compile(", ")
        .splitAsStream(phrasesAndQuery[0])
        .map(phrase -> (result.contains(phrase) ? "" : Replies.ERROR + "no ") + phrase)
        .toList();
  }

  private String redis(String command) throws Exception {
    String expanded =
        RANGE
            .matcher(command)
            .replaceAll(range ->
                Matcher.quoteReplacement(
                    IntStream.rangeClosed(
                            Integer.parseInt(range.group(1)), Integer.parseInt(range.group(2)))
                        .mapToObj(i -> range.group(3).replace("#", Integer.toString(i)))
                        .collect(Collectors.joining(" "))));
    Reply reply = redis.call(RedisClient.words(expanded));
    if (reply instanceof Reply.Failure(String text)) {
      detail = " (" + text + ")";
    }
    // Each fixture is written at another instant, which stream consumers record.
    return TIME.matcher(RedisClient.text(reply))
        .replaceAll(match -> {
          long time = Long.parseLong(match.group(1));
          return time >= written[0] && time <= written[1] ? "<written>" : match.group();
        });
  }

  private List<String> keys(String database) throws Exception {
    redis.call("SELECT", database);
    List<String> lines = redis.dump();
    redis.call("SELECT", "0");
    return lines;
  }

  private List<String> login(String[] userAndPassword) throws Exception {
    close();
    redis = new RedisClient(deployment, userAndPassword[0], userAndPassword[1]);
    sql = new SqlClient(deployment, userAndPassword[0], userAndPassword[1]);
    return List.of();
  }

  /// Runs a step several times, and returns only its errors.
  private List<String> repeat(String[] countAndStep) throws Exception {
    List<String> lines = new ArrayList<>();
    for (int i = 1; i <= Integer.parseInt(countAndStep[0]); i++) {
      lines.addAll(run(new Step(countAndStep[1].replace("#", Integer.toString(i)), List.of())));
    }
    return lines.stream().filter(line -> line.startsWith(Replies.ERROR)).toList();
  }

  @Override
  public void close() throws SQLException {
    redis.close();
    sql.close();
  }
}
