package dev.varve.sql.script;

import dev.varve.sql.catalog.Caller;
import dev.varve.sql.session.Session;
import dev.varve.sql.setting.Settings;
import dev.varve.sql.tuning.Tuning;
import dev.varve.sql.txn.Activity;
import java.sql.SQLException;
import java.util.List;
import java.util.regex.Pattern;

/// After each change, makes the database the template of a new one, moves the sessions there, and
/// drops it.
final class CopyingInterpreter extends ReplayInterpreter {
  /// What a copy lacks or rejects: the template's name, grants, replication and distributed tables.
  private static final Pattern NOT_COPIED =
      Pattern.compile(
          "(?i)\\b(DATABASE|varve|DISTRIBUTE|SUBSCRIPTION)\\b|current_database|replication_slot");

  private final boolean copies;
  private String name = "varve";
  private boolean changed = true;

  CopyingInterpreter(Configuration configuration, Tuning tuning, List<Script.Step> section) {
    super(configuration, tuning, section);
    copies = section.stream().noneMatch(step -> NOT_COPIED.matcher(step.call()).find());
  }

  @Override
  Session open() {
    Settings settings = new Settings();
    return database.session(settings, name, Caller.EMBEDDED, new Activity(settings));
  }

  @Override
  public String run(Script.Step step) throws SQLException {
    if (copies && changed && mayReplaceSessions(step)) {
      changed = false;
      copy();
    }
    String result = super.run(step);
    changed |= isChange(step) && !result.startsWith("error");
    return result;
  }

  private void copy() {
    String template = name;
    String copy = "replay" + detours;
    try (Session main = database.session()) {
      main.execute("CREATE DATABASE " + copy + " TEMPLATE " + template).close();
      replaceSessions(() -> name = copy);
      if (!template.equals("varve")) {
        main.execute("DROP DATABASE " + template).close();
      }
    }
  }
}
