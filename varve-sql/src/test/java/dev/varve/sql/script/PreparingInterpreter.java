package dev.varve.sql.script;

import dev.varve.sql.session.Session;
import dev.varve.sql.tuning.Tuning;
import java.sql.SQLException;
import java.util.List;

/// Prepares each change, opens the database again if possible, and commits from another session.
final class PreparingInterpreter extends ReplayInterpreter {
  private boolean hasTemporaryObjects;

  PreparingInterpreter(Configuration configuration, Tuning tuning, List<Script.Step> section) {
    super(configuration, tuning, section);
  }

  @Override
  public String run(Script.Step step) throws SQLException {
    hasTemporaryObjects |= step.call().matches("(?is).*\\b(TEMP|TEMPORARY|pg_temp)\\b.*");
    if (hasTemporaryObjects || !isChange(step) || !isIdle()) {
      return super.run(step);
    }
    insert(step, "BEGIN");
    String result = super.run(step);
    if (result.startsWith("error")) {
      lastSession().rollback();
      return needsAutoCommit(result) ? super.run(step) : result;
    }
    String prepared = runAsGiven(step.with("PREPARE TRANSACTION 'replay'"));
    if (prepared.startsWith("error")) {
      return explanation().contains("cannot PREPARE") ? super.run(step) : prepared;
    }
    if (mayReplaceSessions(step)) {
      reopen();
    }
    try (Session other = open()) {
      other.execute("COMMIT PREPARED 'replay'").close();
    }
    return result;
  }
}
