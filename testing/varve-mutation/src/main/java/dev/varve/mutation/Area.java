package dev.varve.mutation;

import java.util.Arrays;
import java.util.List;

/// Classes whose mutants are counted together.
///
/// @param module the module whose tests must detect the mutants
/// @param prefixes the beginnings of the classes' names
/// @param serverTests further tests, which need a server and so are in `varve-cli`
record Area(String name, String module, List<String> prefixes, List<String> serverTests) {
  static final List<Area> ALL =
      List.of(
          ofSql(
              "transactions",
              "txn.",
              "storage.SqlTransaction",
              "storage.Staged",
              "storage.commit.",
              "storage.CommitSteps",
              "storage.Sealing",
              "storage.StatementAttempts",
              "storage.TransactionCommit",
              "storage.SchemaCommit",
              "storage.Participants",
              "storage.ReadSet",
              "storage.TransactionLocks",
              "storage.write.RowLocks"),
          ofSql(
              "constraints",
              "storage.DeferredChecks",
              "storage.DomainChecks",
              "storage.Exclusion",
              "storage.ParentKeys",
              "storage.RowRules",
              "storage.write.ForeignKeys",
              "storage.write.TableWriter",
              "storage.write.VectorInsert"),
          ofSql("expressions", "exec.eval."),
          ofSql("optimizer", "plan.optimize."),
          new Area(
              "sync",
              "varve-sync",
              List.of("dev.varve.sync.", "dev.varve.sql.storage.outbox."),
              List.of("dev.varve.cli.SubscriptionTest", "dev.varve.cli.server.SyncCommandTest")));

  private static Area ofSql(String name, String... prefixes) {
    return new Area(
        name,
        "varve-sql",
        Arrays.stream(prefixes).map("dev.varve.sql."::concat).toList(),
        List.of());
  }

  boolean contains(String className) {
    return prefixes.stream().anyMatch(className::startsWith);
  }
}
