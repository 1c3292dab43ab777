package dev.varve.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import dev.varve.sql.session.Database;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Imports point one way, and reach only the core's public API.
@Tag("slow")
class ArchitectureTest {
  private static final String ROOT = "dev.varve.sql.";
  private static final List<String> ORDER =
      List.of(
          "tuning",
          "type",
          "syntax",
          "setting",
          "monitor",
          "catalog",
          "txn",
          "memory",
          "identity",
          "function",
          "term",
          "shard",
          "storage.row",
          "storage.column",
          "storage.borrow",
          "storage.commit",
          "storage",
          "storage.spatial",
          "storage.search",
          "storage.statistics",
          "storage.transfer",
          "storage.remote",
          "storage.changes",
          "storage.write",
          "storage.verify",
          "storage.schema",
          "storage.series",
          "storage.outbox",
          "storage.shard",
          "table",
          "copy",
          "plan",
          "plan.typing",
          "plan.compose",
          "plan.bind",
          "plan.deparse",
          "plan.distribute",
          "plan.optimize",
          "exec",
          "pgcatalog",
          "ddl",
          "upgrade",
          "routine",
          "session",
          "load",
          "ingest",
          "script",
          "wire",
          "jdbc");

  @Test
  void packages_import_only_lower_layers_and_the_public_core() {
    JavaClasses classes =
        new ClassFileImporter()
            .importUrl(Database.class.getProtectionDomain().getCodeSource().getLocation());
    assertTrue(classes.contain(Database.class));
    Set<String> violations = new TreeSet<>();
    for (JavaClass from : classes) {
      for (Dependency dependency : from.getDirectDependenciesFromSelf()) {
        String to = dependency.getTargetClass().getBaseComponentType().getPackageName();
        boolean allowed =
            to.startsWith(ROOT)
                ? rank(to) <= rank(from.getPackageName())
                : !to.startsWith("dev.varve.") || to.equals("dev.varve.kv");
        if (!allowed) {
          violations.add(from.getName() + " -> " + to);
        }
      }
    }
    assertEquals(Set.of(), violations);
  }

  private static int rank(String name) {
    String path = name.substring(ROOT.length());
    int rank = ORDER.indexOf(path.matches("(storage|plan).*") ? path : path.split("\\.", -1)[0]);
    assertTrue(rank >= 0, name + " is missing from ORDER");
    return rank;
  }
}
