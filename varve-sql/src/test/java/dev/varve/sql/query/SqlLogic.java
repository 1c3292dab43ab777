package dev.varve.sql.query;

import dev.varve.sql.session.SqlResult;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.Values;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.net.JarURLConnection;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.jar.JarEntry;

/// Runs the records of SQLite's sqllogictest that apply to PostgreSQL.
final class SqlLogic {
  long queries;
  long passed;
  long statements;
  private final Map<String, Integer> failures = new TreeMap<>();
  private final Map<String, String> examples = new HashMap<>();

  static List<String> files() throws IOException {
    JarURLConnection jar =
        (JarURLConnection) SqlLogic.class.getResource("/test/select1.test").openConnection();
    return jar.getJarFile().stream()
        .map(JarEntry::getName)
        .filter(name -> name.endsWith(".test"))
        .sorted()
        .toList();
  }

  /// Runs all statements of a file and every `stride`-th query.
  void run(String file, int stride) throws IOException, NoSuchAlgorithmException {
    try (TestDatabase db = new TestDatabase();
        BufferedReader in =
            new BufferedReader(
                new InputStreamReader(
                    SqlLogic.class.getResourceAsStream("/" + file), StandardCharsets.UTF_8))) {
      int seen = 0;
      for (List<String> lines = next(in);
          !lines.isEmpty() && !lines.getFirst().equals("halt");
          lines = next(in)) {
        String[] header = lines.getFirst().split(" ", -1);
        int divider = lines.contains("----") ? lines.indexOf("----") : lines.size();
        String sql = String.join("\n", lines.subList(1, divider));
        String failure = null;
        if (header[0].equals("statement")) {
          statements++;
          failure = statement(db, sql, header[1].equals("ok"));
        } else if (header[0].equals("query") && seen++ % stride == 0) {
          queries++;
          failure =
              query(
                  db,
                  sql,
                  header,
                  lines.subList(Math.min(divider + 1, lines.size()), lines.size()));
          passed += failure == null ? 1 : 0;
        }
        if (failure != null
            && failures.merge(failure, 1, Integer::sum)
                <= Integer.getInteger("varve.examples", 10)) {
          examples.merge(failure, "\n    " + file + ": " + sql.replace('\n', ' '), String::concat);
        }
      }
    }
  }

  private static List<String> next(BufferedReader in) throws IOException {
    List<String> lines = new ArrayList<>();
    boolean skip = false;
    for (String line = in.readLine();
        line != null && (!line.isEmpty() || lines.isEmpty());
        line = in.readLine()) {
      if (line.isEmpty()) {
        skip = false;
      } else if (line.startsWith("skipif ") || line.startsWith("onlyif ")) {
        skip |= line.startsWith("postgresql", "skipif ".length()) == line.startsWith("skipif");
      } else if (!skip && !line.startsWith("#")) {
        lines.add(line);
      }
    }
    return lines;
  }

  private static String statement(TestDatabase db, String sql, boolean ok) {
    try {
      db.session.execute(sql).close();
      return ok ? null : "statement should fail";
    } catch (SqlException e) {
      return ok ? "statement " + e.state() : null;
    }
  }

  private static String query(TestDatabase db, String sql, String[] header, List<String> expected)
      throws NoSuchAlgorithmException {
    List<String[]> rows = new ArrayList<>();
    try (SqlResult result = db.session.execute(sql)) {
      if (result.columns().size() != header[1].length()) {
        return "wrong column count";
      }
      for (Object[] row = result.next(); row != null; row = result.next()) {
        rows.add(new String[row.length]);
        for (int i = 0; i < row.length; i++) {
          rows.getLast()[i] = format(row[i], header[1].charAt(i));
        }
      }
    } catch (SqlException e) {
      return "query " + e.state();
    }
    String mode = header.length > 2 ? header[2] : "nosort";
    if (mode.equals("rowsort")) {
      rows.sort(Arrays::compare);
    }
    List<String> values = new ArrayList<>();
    rows.forEach(row -> Collections.addAll(values, row));
    if (mode.equals("valuesort")) {
      Collections.sort(values);
    }
    return values.equals(expected) || List.of(hash(values)).equals(expected)
        ? null
        : mismatchKind(sql);
  }

  /// SQLite types each value, so it can divide integers where the expression's type is fractional.
  private static String mismatchKind(String sql) {
    boolean mixed =
        sql.contains("/")
            && sql.matches("(?s).*(COALESCE|NULLIF|CASE).*")
            && sql.matches("(?s).*(AVG|REAL).*");
    return mixed
        ? "different result: division with integer and fractional branches"
        : "wrong result";
  }

  private static String hash(List<String> values) throws NoSuchAlgorithmException {
    byte[] text = (String.join("\n", values) + "\n").getBytes(StandardCharsets.UTF_8);
    return values.size()
        + " values hashing to "
        + HexFormat.of().formatHex(MessageDigest.getInstance("MD5").digest(text));
  }

  /// Converts as the suite's own driver does: `I` truncates, and reads other text as 0.
  private static String format(Object value, char type) {
    return switch (value) {
      case null -> "NULL";
      case Boolean flag -> flag ? "1" : "0";
      case Number number when type == 'I' -> Long.toString(number.longValue());
      case Number number when type == 'R' ->
          new BigDecimal(number.doubleValue()).setScale(3, RoundingMode.HALF_UP).toPlainString();
      case String text when type == 'I' -> text.matches("-?\\d+") ? text : "0";
      default -> value.equals("") ? "(empty)" : Values.toText(value);
    };
  }

  String report() {
    StringBuilder text =
        new StringBuilder(
            passed + " of " + queries + " queries passed; " + statements + " statements ran\n");
    failures.forEach(
        (kind, count) ->
            text.append(count).append(" x ").append(kind).append(examples.get(kind)).append('\n'));
    return text.toString();
  }
}
