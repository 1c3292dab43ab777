package dev.varve.sync;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Holds the direction of imports.
@Tag("slow")
final class ArchitectureTest {
  private static final String ROOT = "dev.varve.sync";

  /// The other packages of this module that each one may use.
  private static final Map<String, Set<String>> ALLOWED =
      Map.of(
          ".protocol", Set.of(),
          ".subscription", Set.of(),
          ".tables", Set.of(".protocol"),
          ".upgrade", Set.of(".protocol"),
          ".base", Set.of(".protocol", ".tables", ".upgrade"),
          ".device", Set.of(".protocol", ".tables"),
          "", Set.of(".protocol", ".base", ".device", ".subscription"));

  @Test
  void device_and_base_share_only_the_protocol_and_the_access_to_tables() {
    List<String> violations = new ArrayList<>();
    for (JavaClass type :
        new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .importPackages(ROOT)) {
      String own = type.getPackageName();
      Set<String> allowed = ALLOWED.get(own.substring(ROOT.length()));
      for (Dependency dependency : type.getDirectDependenciesFromSelf()) {
        String target = dependency.getTargetClass().getPackageName();
        if (target.startsWith(ROOT)
            && !target.equals(own)
            && !allowed.contains(target.substring(ROOT.length()))) {
          violations.add(dependency.getDescription());
        }
      }
    }
    assertEquals(List.of(), violations);
  }
}
