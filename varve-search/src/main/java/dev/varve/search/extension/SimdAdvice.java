package dev.varve.search.extension;

import com.sun.management.HotSpotDiagnosticMXBean;
import dev.varve.kv.Advice;
import dev.varve.kv.AdviceSource;
import dev.varve.kv.Store;
import dev.varve.search.vector.VectorKind;
import dev.varve.sql.session.Database;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Reports a JVM option that keeps the vector indexes of a store from using SIMD.
public final class SimdAdvice implements AdviceSource {
  private final UnaryOperator<String> jvmOptions;

  /// Called by the service loader.
  public SimdAdvice() {
    this(name ->
        ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
            .getVMOption(name)
            .getValue());
  }

  public SimdAdvice(UnaryOperator<String> jvmOptions) {
    this.jvmOptions = jvmOptions;
  }

  @Override
  public List<Advice> advise(Store store) {
    String option = obstacle();
    long indexes = option == null ? 0 : Database.countIndexes(store, VectorKind.NAME);
    return indexes == 0
        ? List.of()
        : List.of(
            new Advice(
                Advice.Topic.JVM,
                null,
                null,
                "start Java without " + option + " if the speed of vector indexes matters",
                "SIMD is off, so comparing vectors takes several times as long",
                List.of(new Advice.Figure("vector indexes", indexes, Advice.Unit.COUNT))));
  }

  /// Only the optimizing compiler turns loops into SIMD instructions.
  private @Nullable String obstacle() {
    try {
      String level = jvmOptions.apply("TieredStopAtLevel");
      if (jvmOptions.apply("UseCompiler").equals("false")) {
        return "-Xint";
      }
      if (jvmOptions.apply("TieredCompilation").equals("true") && !level.equals("4")) {
        return "-XX:TieredStopAtLevel=" + level + ", which --small also sets,";
      }
      return jvmOptions.apply("UseSuperWord").equals("false")
          ? "-XX:-UseSuperWord, which VARVE_SIMD=off sets,"
          : null;
    } catch (IllegalArgumentException | LinkageError _) {
      // Another kind of JVM, or a runtime without the management module, cannot be judged.
      return null;
    }
  }
}
