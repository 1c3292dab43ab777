package dev.varve.sql.script;

import dev.varve.kv.Store;
import dev.varve.sql.session.Database;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/// A section of a SQL script, for tests of other modules that need the database that it leaves.
public record ScriptSection(String script, String title, List<Script.Step> steps) {
  private static final Path SCRIPTS =
      Path.of("../varve-sql/src/test/resources/dev/varve/sql/scripts");

  /// Returns the sections that create something, of the scripts that `varve.script` selects.
  public static List<ScriptSection> all() throws IOException {
    List<ScriptSection> all = new ArrayList<>();
    for (String name : SqlScriptsTest.names(SCRIPTS)) {
      List<String> lines = Files.readAllLines(SCRIPTS.resolve(name));
      for (List<Script.Step> steps : Script.parse(name, lines).sections()) {
        String title =
            lines.subList(0, steps.getFirst().line()).reversed().stream()
                .filter(line -> line.startsWith("## "))
                .findFirst()
                .orElse("");
        all.add(new ScriptSection(name, title, steps));
      }
    }
    all.removeIf(each -> each.steps.stream().noneMatch(step -> step.call().contains("CREATE")));
    return all;
  }

  /// Returns whether PostgreSQL has accepted every change that Varve accepts, without PostGIS.
  public boolean isPortable() {
    return !script.startsWith("postgis")
        && steps.stream()
            .noneMatch(
                step ->
                    step.expected().startsWith("ok")
                        && (step.marker().equals("@varve") || step.result().startsWith("error")));
  }

  /// Runs the statements, and ends their sessions.
  public void play(Store store) throws SQLException {
    new Script(script, List.of(), List.of(steps))
        .check(() -> new VarveInterpreter(Database.on(store)));
  }

  @Override
  public String toString() {
    return script + " " + title;
  }
}
