package dev.varve.sql.session;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/// A statement of `faults.txt`, whose header describes the format.
///
/// @param prelude the statements that the session runs first, without faults
/// @param always whether every point is tested even without `-Psoak`
@NullMarked
record FaultScenario(
    List<String> section, List<String> prelude, String sql, List<Mode> modes, boolean always) {
  private static final Path FILE = Path.of("src/test/resources/dev/varve/sql/session/faults.txt");

  enum Mode {
    AUTOCOMMIT,
    TRANSACTION
  }

  static List<FaultScenario> readAll() throws IOException {
    List<FaultScenario> all = new ArrayList<>();
    List<String> section = new ArrayList<>();
    for (String line : Files.readString(FILE).replace("\n  ", " ").lines().toList()) {
      if (line.startsWith("==")) {
        section = new ArrayList<>();
      } else if (line.matches("(memory|minimal|schema|session|earlier|state): .*")) {
        section.add(line);
      } else if (!line.isBlank() && !line.startsWith("#")) {
        List<String> steps =
            List.of(line.replaceFirst("^(auto|txn|always): ", "").split(" >> ", -1));
        List<Mode> modes =
            line.startsWith("auto: ") || line.startsWith("always: ")
                ? List.of(Mode.AUTOCOMMIT)
                : line.startsWith("txn: ") ? List.of(Mode.TRANSACTION) : List.of(Mode.values());
        all.add(
            new FaultScenario(
                section,
                steps.subList(0, steps.size() - 1),
                steps.getLast(),
                modes,
                line.startsWith("always: ")));
      }
    }
    return all;
  }

  /// Returns the section's lines with a label, without it.
  List<String> lines(String label) {
    return section.stream()
        .filter(line -> line.startsWith(label + ": "))
        .map(line -> line.substring(label.length() + 2))
        .toList();
  }

  /// Returns whether the statement ends a transaction that the prelude begins.
  boolean commits() {
    return prelude.contains("BEGIN");
  }

  @Override
  public String toString() {
    return prelude.isEmpty() ? sql : String.join(" >> ", prelude) + " >> " + sql;
  }
}
