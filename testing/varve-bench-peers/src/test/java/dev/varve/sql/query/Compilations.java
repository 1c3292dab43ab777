package dev.varve.sql.query;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordedMethod;
import jdk.jfr.consumer.RecordingFile;

/// Counts the optimizing compiler's work on Varve's methods, which a busy machine hardly changes.
final class Compilations implements AutoCloseable {
  private static final String COMPILATION = "jdk.Compilation";
  private static final int OPTIMIZED = 4;
  private static final int LISTED = 25;

  private final Recording recording = new Recording();

  Compilations() {
    recording.enable(COMPILATION).withoutThreshold();
    recording.enable("jdk.Deoptimization").withoutStackTrace();
    recording.start();
  }

  /// Prints the totals, and the loops whose compilation has included the most other code.
  @Override
  public void close() throws IOException {
    Path file = Files.createTempFile("compilations", ".jfr");
    try (recording) {
      recording.dump(file);
      print(
          RecordingFile.readAllEvents(file).stream()
              .filter(event -> method(event).startsWith("dev.varve."))
              .toList());
    } finally {
      Files.delete(file);
    }
  }

  private static String method(RecordedEvent event) {
    RecordedMethod method = event.hasField("method") ? event.getValue("method") : null;
    return method == null ? "" : method.getType().getName() + "." + method.getName();
  }

  private static void print(List<RecordedEvent> events) {
    int compiled = 0;
    int deoptimized = 0;
    long inlined = 0;
    long inlinedInLoops = 0;
    Map<String, Long> loops = new TreeMap<>();
    for (RecordedEvent event : events) {
      if (!event.getEventType().getName().equals(COMPILATION)) {
        deoptimized++;
      } else if (event.getInt("compileLevel") == OPTIMIZED) {
        long bytes = event.getLong("inlinedBytes");
        compiled++;
        inlined += bytes;
        if (event.getBoolean("isOsr")) {
          inlinedInLoops += bytes;
          loops.merge(method(event), bytes, Long::sum);
        }
      }
    }
    System.out.printf(
        "%n%d optimizing compilations, %d deoptimizations, %,d bytes inlined, %,d of them in"
            + " loops:%n",
        compiled, deoptimized, inlined, inlinedInLoops);
    loops.entrySet().stream()
        .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
        .limit(LISTED)
        .forEach(loop -> System.out.printf("%,8d  %s%n", loop.getValue(), loop.getKey()));
  }
}
