package dev.varve.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Holds the direction of imports.
@Tag("slow")
final class ArchitectureTest {
  private static final String ROOT = "dev.varve.server";

  /// A package may use only those before it.
  private static final List<String> ORDER =
      Stream.of(
              ".config .tuning .socket .flow .writepath .reply .datatype.json .datatype .command .cluster .stats .auth .maintenance .forward .admin .sql .redis.dump .redis.data .redis.script .redis.wire .redis.migration .redis.tables .redis.partition .redis.transaction .redis.client .redis.session .redis.cluster .redis.admin .redis.resp .pg.arrow .pg .http.influx .http "
                  .split(" ", -1))
          .map(ROOT::concat)
          .toList();

  private static final Set<String> CORE_API = Set.of("dev.varve", "dev.varve.kv");

  @Test
  void packages_use_only_lower_packages_and_the_public_api_of_the_core() {
    List<String> violations = new ArrayList<>();
    for (JavaClass type :
        new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .importPackages(ROOT)) {
      assertTrue(ORDER.contains(type.getPackageName()), type::getName);
      List<String> lower = ORDER.subList(0, ORDER.indexOf(type.getPackageName()) + 1);
      for (Dependency dependency : type.getDirectDependenciesFromSelf()) {
        String target = dependency.getTargetClass().getPackageName();
        if (target.startsWith("dev.varve")
            && !target.startsWith("dev.varve.sql.")
            && !target.startsWith("dev.varve.lua.")
            && !lower.contains(target)
            && !CORE_API.contains(target)) {
          violations.add(dependency.getDescription());
        }
      }
    }
    assertEquals(List.of(), violations);
  }
}
