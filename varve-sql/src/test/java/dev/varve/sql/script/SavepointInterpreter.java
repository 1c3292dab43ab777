package dev.varve.sql.script;

import dev.varve.sql.tuning.Tuning;
import java.sql.SQLException;
import java.util.List;
import java.util.regex.Pattern;

/// Runs consecutive statements in one transaction, so that they read uncommitted rows and
/// definitions. Each change is rolled back once before it counts.
final class SavepointInterpreter extends ReplayInterpreter {
  private static final Pattern NEEDS_COMMITS =
      Pattern.compile("(?i)\\b(DEFERRED|ON COMMIT|LOCAL|set_config)\\b|xact|replication_slot");

  /// A rollback does not release the numbers of sequences or rows.
  private static final Pattern SHOWS_NUMBERS =
      Pattern.compile("(?i)serial\\d?\\b|AS IDENTITY|SEQUENCE|AUTO_?INCREMENT|ctid");

  private final boolean undoes;
  private boolean needsCommits;
  private boolean inTransaction;

  SavepointInterpreter(Configuration configuration, Tuning tuning, List<Script.Step> section) {
    super(configuration, tuning, section);
    undoes = section.stream().noneMatch(step -> SHOWS_NUMBERS.matcher(step.call()).find());
  }

  @Override
  public String run(Script.Step step) throws SQLException {
    needsCommits |= NEEDS_COMMITS.matcher(step.call()).find();

    boolean joins =
        isChange(step)
            || (inTransaction
                && step.call().matches("(?is)(SELECT|TABLE) .*")
                && !step.marker().equals("@blocks"));
    if (needsCommits || !joins || !(inTransaction || isIdle())) {
      commit();
      return super.run(step);
    }
    if (!inTransaction) {
      insert(step, "BEGIN");
      inTransaction = true;
      detours++;
    }
    insert(step, "SAVEPOINT replay");
    if (isChange(step) && undoes) {
      super.run(step);
      insert(step, "ROLLBACK TO replay");
    }
    String result = super.run(step);
    insert(step, result.startsWith("error") ? "ROLLBACK TO replay" : "RELEASE replay");
    if (needsAutoCommit(result)) {
      commit();
      return super.run(step);
    }
    return result;
  }

  private void commit() {
    if (inTransaction) {
      inTransaction = false;
      lastSession().commit();
    }
  }

  @Override
  public void close() {
    try {
      commit();
    } finally {
      super.close();
    }
  }
}
