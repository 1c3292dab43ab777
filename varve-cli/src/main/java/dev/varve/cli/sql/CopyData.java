package dev.varve.cli.sql;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.session.Command;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.syntax.Statement;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Loads the rows that follow `COPY ... FROM stdin` in a script, all or none.
///
/// They are sent as `INSERT` statements, so the same code serves a directory and a server.
final class CopyData {
  private static final int BATCH_CHARACTERS = 256 << 10;
  private static final Set<String> OPTIONS =
      Set.of("format", "delimiter", "null", "header", "quote", "freeze");

  private final SqlTarget session;
  private final ScriptLines script;
  private final Statement.Copy copy;
  private final boolean csv;
  private final String delimiter;
  private final String quote;
  private final String nullText;
  private final StringBuilder batch = new StringBuilder();

  /// The line of each row of the batch, by the row's offset.
  private final TreeMap<Integer, Long> lines = new TreeMap<>();

  private boolean ended;

  CopyData(SqlTarget session, ScriptLines script, Statement.Copy copy) {
    this.session = session;
    this.script = script;
    this.copy = copy;
    csv = option("format", "text").equalsIgnoreCase("csv");
    delimiter = option("delimiter", csv ? "," : "\t");
    quote = option("quote", "\"");
    nullText = option("null", csv ? "" : "\\N");
  }

  private String option(String name, String absent) {
    return copy.options().getOrDefault(name, absent);
  }

  /// Returns the number of rows. After an error the rest of the data has been skipped.
  long load() throws IOException {
    boolean own = !session.inTransaction();
    try {
      checkOptions();
      run(own ? "BEGIN" : "SAVEPOINT varve_copy");
      try {
        long count = insertAll();
        run(own ? "COMMIT" : "RELEASE varve_copy");
        return count;
      } catch (IOException | RuntimeException e) {
        if (session.inTransaction()) {
          run(own ? "ROLLBACK" : "ROLLBACK TO varve_copy");
          if (!own) {
            session.suspendChecks(false);
          }
        }
        throw e;
      }
    } catch (SqlException e) {
      while (!ended) {
        var _ = nextLine();
      }
      throw e;
    }
  }

  private void checkOptions() {
    if (!OPTIONS.containsAll(copy.options().keySet())
        || !copy.columnOptions().isEmpty()
        || copy.where() != null
        || !option("format", "text").matches("(?i)text|csv")
        || delimiter.length() != 1
        || quote.length() != 1) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED,
          "COPY in a script takes the format text or csv, NULL, HEADER, and one character for"
              + " DELIMITER and QUOTE");
    }
  }

  private long insertAll() throws IOException {
    StringJoiner columns = new StringJoiner(", ", " (", ")").setEmptyValue("");
    copy.columns().forEach(column -> columns.add(column.sql()));
    String table = requireNonNull(copy.table()).sql();
    String head = "INSERT INTO " + table + columns + " OVERRIDING SYSTEM VALUE VALUES ";
    int width;
    try (SqlResult shape = session.execute(Command.parse("SELECT * FROM " + table + " LIMIT 0"))) {
      width = copy.columns().isEmpty() ? shape.columns().size() : copy.columns().size();
    } catch (SqlException e) {
      throw e.reworded(e.reason());
    }
    if (!option("header", "false").matches("(?i)false|off|0")) {
      var _ = nextLine();
    }
    session.suspendChecks(true);
    long count = 0;
    for (String line = nextLine(); line != null; line = nextLine()) {
      if (width == 0 && line.isEmpty()) {
        count += run("INSERT INTO " + table + " DEFAULT VALUES");
        continue;
      }
      long number = script.number();
      List<@Nullable String> fields = csv ? csvFields(line) : textFields(line);
      if (fields.size() != width) {
        throw malformed("expected " + width + " columns, found " + fields.size());
      }
      batch.append(batch.isEmpty() ? head : ",");
      lines.put(batch.length(), number);
      for (int i = 0; i < width; i++) {
        String field = fields.get(i);
        batch
            .append(i == 0 ? '(' : ',')
            .append(field == null ? "NULL" : "'" + field.replace("'", "''") + "'");
      }
      batch.append(')');
      if (batch.length() >= BATCH_CHARACTERS) {
        count += flush();
      }
    }
    if (script.isAtEnd()) {
      throw malformed("the script ends before the line \\. that ends the data");
    }
    count += flush();
    session.suspendChecks(false);
    return count;
  }

  private long flush() {
    if (batch.isEmpty()) {
      return 0;
    }
    try {
      return run(batch.toString());
    } catch (SqlException e) {
      Map.Entry<Integer, Long> row = lines.floorEntry(e.position());
      long first = (row == null ? requireNonNull(lines.firstEntry()) : row).getValue();
      long last = (row == null ? requireNonNull(lines.lastEntry()) : row).getValue();
      throw e.reworded(
          e.reason()
              + (first == last ? " in line " + first : " in lines " + first + " to " + last));
    } finally {
      batch.setLength(0);
      lines.clear();
    }
  }

  private long run(String sql) {
    try (SqlResult result = session.execute(Command.parse(sql))) {
      return result.updateCount();
    }
  }

  /// Returns a line without its ending, or null after the last.
  private @Nullable String nextLine() throws IOException {
    String line = ended ? "" : script.next();
    String text = withoutEnding(line);
    ended = line.isEmpty() || text.equals("\\.");
    return ended ? null : text;
  }

  private static String withoutEnding(String line) {
    return line.substring(
        0, line.length() - (line.endsWith("\r\n") ? 2 : line.endsWith("\n") ? 1 : 0));
  }

  private List<@Nullable String> textFields(String line) {
    List<@Nullable String> fields = new ArrayList<>();
    for (int start = 0, end = 0; start <= line.length(); start = ++end) {
      while (end < line.length() && line.charAt(end) != delimiter.charAt(0)) {
        end += line.charAt(end) == '\\' && end + 1 < line.length() ? 2 : 1;
      }
      String field = line.substring(start, end);
      fields.add(field.equals(nullText) ? null : field.indexOf('\\') < 0 ? field : unescape(field));
    }
    return fields;
  }

  /// Octal and hexadecimal escapes stand for bytes in the script's encoding.
  private String unescape(String text) {
    byte[] field = text.getBytes(script.encoding());
    int size = 0;
    for (int at = 0; at < field.length; ) {
      int value = field[at++];
      if (value == '\\' && at < field.length) {
        boolean hex =
            field[at] == 'x' && at + 1 < field.length && Character.digit(field[at + 1], 16) >= 0;
        int radix = hex ? 16 : 8;
        if (hex || Character.digit(field[at], radix) >= 0) {
          int end = Math.min(field.length, at + 3);
          value = 0;
          for (at += hex ? 1 : 0; at < end && Character.digit(field[at], radix) >= 0; at++) {
            value = radix * value + Character.digit(field[at], radix);
          }
        } else {
          int known = "bfnrtv".indexOf(field[at]);
          value = known < 0 ? field[at] : "\b\f\n\r\t\013".charAt(known);
          at++;
        }
      }
      field[size++] = (byte) value;
    }
    try {
      return script.encoding().newDecoder().decode(ByteBuffer.wrap(field, 0, size)).toString();
    } catch (CharacterCodingException _) {
      throw malformed("an escape is not valid " + script.encoding());
    }
  }

  /// A quoted field may continue on the following lines.
  private List<@Nullable String> csvFields(String first) throws IOException {
    List<@Nullable String> fields = new ArrayList<>();
    StringBuilder field = new StringBuilder();
    String line = first;
    boolean inside = false;
    boolean quoted = false;
    for (int at = 0; at <= line.length(); at++) {
      if (at == line.length() && inside) {
        String next = script.next();
        if (next.isEmpty() || field.length() > Parser.MAX_LENGTH) {
          throw malformed("a quoted field does not end");
        }
        field.append('\n');
        line = withoutEnding(next);
        at = -1;
      } else if (at == line.length() || (!inside && line.startsWith(delimiter, at))) {
        fields.add(!quoted && nullText.contentEquals(field) ? null : field.toString());
        field.setLength(0);
        quoted = false;
      } else if (inside && line.startsWith(quote + quote, at)) {
        field.append(line.charAt(at++));
      } else if (line.startsWith(quote, at)) {
        inside = !inside;
        quoted = true;
      } else {
        field.append(line.charAt(at));
      }
    }
    return fields;
  }

  private SqlException malformed(String problem) {
    return new SqlException(SqlState.BAD_COPY_FILE_FORMAT, problem + " in line " + script.number());
  }
}
