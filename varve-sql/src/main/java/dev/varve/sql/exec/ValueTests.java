package dev.varve.sql.exec;

import dev.varve.sql.exec.eval.Environment;
import dev.varve.sql.exec.eval.Evaluator;
import dev.varve.sql.exec.operator.OperatorBuilder;
import dev.varve.sql.plan.Immutability;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.optimize.Folding;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.tuning.Shortcut;
import dev.varve.sql.type.SqlException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The tests of parameters whose results would simplify a plan, such as `$1 IS NULL` in an `OR`.
/// Planning collects them, and their results in a run then select a plan.
///
/// @threads one at a time
final class ValueTests {
  /// Further tests stay in the plan.
  private static final int MAX_TESTS = 64;

  private final List<Scalar> tests = new ArrayList<>(0);
  private @Nullable Compiled compiled;

  private static final class Compiled {
    private final Environment environment = new Environment();
    private final Evaluator[] tests;

    Compiled(List<Scalar> tests) {
      this.tests = new OperatorBuilder(environment, null).constants(tests);
    }

    List<@Nullable Boolean> run(StatementContext context, @Nullable Object[] parameters) {
      @Nullable Boolean[] results = new Boolean[tests.length];
      environment.start(context, parameters);
      try {
        for (int i = 0; i < tests.length; i++) {
          try {
            results[i] = tests[i].value() instanceof Boolean holds && holds;
          } catch (SqlException e) {
            // The test stays in the plan, and fails there if a row reaches it.
            context.checkCancelled();
          }
        }
      } finally {
        environment.finish();
      }
      return Arrays.asList(results);
    }
  }

  /// Returns the tests for a plan that fits any values. They decide constants, and collect the
  /// rest.
  Folding.Tests collecting(StatementContext context) {
    return test -> {
      if (isConstant(test)) {
        return constant(test, context);
      }
      if (tests.size() < MAX_TESTS
          && !tests.contains(test)
          && context.tuning().allows(Shortcut.VALUE_PLANS)) {
        tests.add(test);
      }
      return null;
    };
  }

  /// Returns the tests for a plan that fits the runs with these [#results].
  Folding.Tests given(List<@Nullable Boolean> results, StatementContext context) {
    return test -> {
      int index = tests.indexOf(test);
      return index >= 0 ? results.get(index) : isConstant(test) ? constant(test, context) : null;
    };
  }

  private static boolean isConstant(Scalar test) {
    return Immutability.holds(test) && !Scalars.any(test, Scalar.Parameter.class::isInstance);
  }

  private static @Nullable Boolean constant(Scalar test, StatementContext context) {
    return context.tuning().allows(Shortcut.CONSTANT_FOLDING)
        ? new Compiled(List.of(test)).run(context, new Object[0]).getFirst()
        : null;
  }

  boolean isEmpty() {
    return tests.isEmpty();
  }

  /// Returns whether each collected test holds, with a null for one that fails.
  List<@Nullable Boolean> results(StatementContext context, @Nullable Object[] parameters) {
    Compiled own = compiled != null ? compiled : new Compiled(tests);
    compiled = null;
    List<@Nullable Boolean> results = own.run(context, parameters);
    compiled = own.environment.isSmall() ? own : null;
    return results;
  }
}
