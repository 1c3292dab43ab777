package dev.varve.cluster;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;

/// Holds the direction of imports.
final class ArchitectureTest {
  private static final String ROOT = "dev.varve.cluster";
  private static final List<String> ORDER =
      List.of(
          ROOT + ".balance",
          ROOT + ".net",
          ROOT + ".storage",
          ROOT + ".backup",
          ROOT + ".group",
          ROOT + ".site",
          ROOT);
  private static final String OUTSIDE =
      "(?!dev.varve).*|dev.varve(|.kv|.fs|.sql.storage|.sql.session|.server.*)";
  private static final Logger LOG = Logger.getLogger("com.tngtech");

  @Test
  void packages_use_only_lower_packages_the_server_and_the_public_api_of_the_core() {
    LOG.setLevel(Level.WARNING);
    var types =
        new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .importPackages(ROOT);
    for (String name : ORDER) {
      List<String> lower = ORDER.subList(0, ORDER.indexOf(name) + 1);
      classes()
          .that()
          .resideInAPackage(name)
          .should()
          .onlyDependOnClassesThat(
              describe(
                  "are lower",
                  (JavaClass type) ->
                      lower.contains(type.getPackageName())
                          || type.getPackageName().matches(OUTSIDE)))
          .check(types);
    }
  }
}
