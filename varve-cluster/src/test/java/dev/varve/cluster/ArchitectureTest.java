package dev.varve.cluster;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaMethodCall;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Holds the direction of imports, and where tasks run.
@Tag("slow")
final class ArchitectureTest {
  private static final String ROOT = "dev.varve.cluster";
  private static final List<String> ORDER =
      List.of(
          ROOT + ".task",
          ROOT + ".balance",
          ROOT + ".net",
          ROOT + ".storage",
          ROOT + ".upgrade",
          ROOT + ".backup",
          ROOT + ".control",
          ROOT + ".group",
          ROOT + ".site",
          ROOT);
  private static final String OUTSIDE =
      "(?!dev.varve).*|dev.varve(|.kv|.fs|.sql.storage|.sql.storage.remote|.sql.session|.server.*)";
  private static final Pattern TEST_CODE = Pattern.compile(".*(/test-classes/|-tests[.]jar).*");
  private static final String SIMULATED =
      ROOT + ".*|.*[.](Attempt|Participant|Hold|Locks|Responses|Transfer|Ownership)([$].*)?";
  private static final Pattern NOT_SIMULATED =
      Pattern.compile(
          "System[.](nano|current)|(Thread|Executors|LockSupport|Random|Instant|Waits|Network)[.]");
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

  @Test
  void simulated_protocols_have_no_clocks_threads_or_sockets_of_their_own() {
    LOG.setLevel(Level.WARNING);
    noClasses()
        .that()
        .haveNameMatching(SIMULATED)
        .should()
        .accessTargetWhere(
            describe(
                "the target differs between runs",
                (JavaAccess<?> access) ->
                    NOT_SIMULATED.matcher(access.getTarget().getFullName()).find()))
        .check(
            new ClassFileImporter()
                .withImportOption(new ImportOption.DoNotIncludeTests())
                .importPackages(
                    ROOT + ".balance",
                    ROOT + ".control",
                    ROOT + ".site",
                    "dev.varve.server.redis.partition",
                    "dev.varve.server.redis.transaction"));
  }

  /// With two cores that pool has one thread, which the application or a plugin may occupy.
  @Test
  void no_step_of_a_node_waits_for_the_common_pool() {
    LOG.setLevel(Level.WARNING);
    noClasses()
        .should()
        .callMethodWhere(
            describe(
                "the call schedules a task without an executor",
                (JavaMethodCall call) ->
                    call.getTargetOwner().isAssignableTo(CompletionStage.class)
                        && call.getName().matches(".*Async|delayedExecutor")
                        && call.getTarget().getRawParameterTypes().stream()
                            .noneMatch(type -> type.isEquivalentTo(Executor.class))))
        .check(
            new ClassFileImporter()
                .withImportOption(place -> !place.matches(TEST_CODE))
                .importPackages(ROOT, "dev.varve.server", "dev.varve.sql.storage"));
  }
}
