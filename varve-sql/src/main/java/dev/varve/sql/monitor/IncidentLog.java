package dev.varve.sql.monitor;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.syntax.Parser;
import java.util.EnumMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Counts incidents, and logs each as one line. Beyond a rate, a later line gives only their
/// number.
///
/// @threads safe
public final class IncidentLog {
  /// The most characters of a statement or a plan in a line.
  private static final int TEXT_MAX = 4096;

  private static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final int LINES_MAX = 20;

  /// The limit for the lines that a setting has asked for.
  private static final int REQUESTED_LINES_MAX = 10_000;

  private static final class Tally {
    long count;
    long windowStart;
    int lines;
    long skipped;
  }

  private final Map<Incident, Tally> tallies = new EnumMap<>(Incident.class);
  private final LongSupplier nanos;

  /// Creates a log with a clock like `System.nanoTime`.
  public IncidentLog(LongSupplier nanos) {
    this.nanos = nanos;
    for (Incident kind : Incident.values()) {
      tallies.put(kind, new Tally());
    }
  }

  private static boolean isRequested(Incident kind) {
    return kind == Incident.STATEMENT
        || kind == Incident.SLOW_STATEMENT
        || kind == Incident.TEMP_FILE;
  }

  /// Counts an incident, and logs it unless the message is null.
  public void report(Incident kind, @Nullable Supplier<String> message) {
    Tally tally = requireNonNull(tallies.get(kind));
    endWindow(kind, tally);
    synchronized (tally) {
      tally.count++;
      if (message == null) {
        return;
      }
      if (tally.lines == (isRequested(kind) ? REQUESTED_LINES_MAX : LINES_MAX)) {
        tally.skipped++;
        return;
      }
      if (tally.lines++ == 0) {
        tally.windowStart = nanos.getAsLong();
      }
    }
    write(kind, message.get());
  }

  /// Logs how many lines were left out in the periods that have ended.
  public void flush() {
    tallies.forEach(this::endWindow);
  }

  private void endWindow(Incident kind, Tally tally) {
    long skipped;
    synchronized (tally) {
      if (nanos.getAsLong() - tally.windowStart < WINDOW_NANOS) {
        return;
      }
      skipped = tally.skipped;
      tally.skipped = 0;
      tally.lines = 0;
    }
    if (skipped > 0) {
      write(kind, skipped + " more were not logged");
    }
  }

  /// Returns the number of incidents so far.
  public long count(Incident kind) {
    Tally tally = requireNonNull(tallies.get(kind));
    synchronized (tally) {
      return tally.count;
    }
  }

  /// Returns the start of a statement, without a password.
  public static String statement(String sql) {
    return Parser.redact(shorten(sql));
  }

  /// Returns the start of a text.
  public static String shorten(String text) {
    return text.length() > TEXT_MAX ? text.substring(0, TEXT_MAX) + "..." : text;
  }

  /// Control characters are escaped, so that a client cannot forge a line.
  private static void write(Incident kind, String message) {
    StringBuilder line = new StringBuilder("[").append(kind.label()).append("] ");
    for (int i = 0; i < message.length(); i++) {
      char c = message.charAt(i);
      switch (Character.getType(c)) {
        case Character.CONTROL,
            Character.FORMAT,
            Character.LINE_SEPARATOR,
            Character.PARAGRAPH_SEPARATOR ->
            line.append(
                c == '\n' ? "\\n" : c == '\t' ? " " : "\\u" + HexFormat.of().toHexDigits(c));
        default -> line.append(c);
      }
    }
    System.getLogger("dev.varve.incident")
        .log(
            isRequested(kind) ? System.Logger.Level.INFO : System.Logger.Level.WARNING,
            line.toString());
  }
}
