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

  /// The packages that all protocols share. Each may use only those before it.
  private static final List<String> SHARED =
      packages(
          "config tuning socket flow writepath reply datatype.json datatype command cluster stats"
              + " auth maintenance forward admin sql service login");

  /// A protocol's package may use the shared ones and those before it, but no other protocol.
  private static final List<List<String>> PROTOCOLS =
      List.of(
          packages(
              "redis.upgrade redis.dump redis.data redis.script redis.wire redis.migration"
                  + " redis.tables redis.partition redis.transaction redis.client redis.session"
                  + " redis.cluster redis.admin redis.resp"),
          packages("pg.arrow pg"),
          packages("http.influx http"));

  private static final Set<String> CORE_API = Set.of("dev.varve", "dev.varve.kv");

  @Test
  void packages_use_only_lower_packages_of_their_protocol_and_the_public_api_of_the_core() {
    List<String> violations = new ArrayList<>();
    for (JavaClass type :
        new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .importPackages(ROOT)) {
      List<String> lower = usableBy(type.getPackageName());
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

  private static List<String> packages(String names) {
    return Stream.of(names.split(" ", -1)).map(name -> ROOT + "." + name).toList();
  }

  /// Only the root, which assembles the server, may use every protocol.
  private static List<String> usableBy(String name) {
    List<String> order = new ArrayList<>(SHARED);
    PROTOCOLS.stream()
        .filter(protocol -> name.equals(ROOT) || protocol.contains(name))
        .forEach(order::addAll);
    order.add(ROOT);
    assertTrue(order.contains(name), name);
    return order.subList(0, order.indexOf(name) + 1);
  }
}
