package dev.varve.mutation;

import java.util.Arrays;
import java.util.List;

/// Classes whose mutants are counted together.
///
/// @param module the module whose tests must detect the mutants
/// @param prefixes the beginnings of the classes' names
record Area(String name, String module, List<String> prefixes) {
  static final List<Area> ALL =
      List.of(
          ofSql(
              "transactions",
              "txn.",
              "storage.SqlTransaction",
              "storage.Staged",
              "storage.SubmittedCommits",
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
              "sync", "varve-sync", List.of("dev.varve.sync.", "dev.varve.sql.storage.outbox.")));

  private static Area ofSql(String name, String... prefixes) {
    return new Area(
        name, "varve-sql", Arrays.stream(prefixes).map("dev.varve.sql."::concat).toList());
  }

  boolean contains(String className) {
    return prefixes.stream().anyMatch(className::startsWith);
  }
}
