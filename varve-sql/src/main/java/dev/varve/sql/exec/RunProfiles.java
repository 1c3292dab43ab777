package dev.varve.sql.exec;

import static java.util.Objects.requireNonNullElse;

import dev.varve.sql.exec.eval.Environment;
import dev.varve.sql.exec.eval.Evaluator;
import dev.varve.sql.exec.operator.OperatorBuilder;
import dev.varve.sql.plan.Immutability;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.optimize.Measure;
import dev.varve.sql.plan.optimize.RunValues;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.tuning.Shortcut;
import dev.varve.sql.type.SqlException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The questions that the optimizer has asked about the values of a statement's runs. A run's
/// *profile* is the list of its answers, and runs with equal profiles get equal plans.
///
/// @threads one at a time
@NullMarked
final class RunProfiles {
  /// Further questions get no answer.
  private static final int QUESTIONS_MAX = 64;

  private static final Object[] NO_PARAMETERS = {};

  /// @param tests the result of each test, or null if it fails
  /// @param measures rounded
  record Profile(List<@Nullable Boolean> tests, List<Double> measures) {}

  private final List<Scalar> tests = new ArrayList<>(0);
  private final List<Measure> measures = new ArrayList<>(0);
  private @Nullable Compiled compiled;

  private static final class Compiled {
    private final Environment environment = new Environment();
    private final Evaluator[] tests;
    private final List<Measure> measures;
    private final List<Evaluator[]> operands;

    Compiled(List<Scalar> tests, List<Measure> measures) {
      OperatorBuilder builder = new OperatorBuilder(environment, null);
      this.tests = builder.constants(tests);
      this.measures = measures;
      operands = measures.stream().map(each -> builder.constants(each.operands())).toList();
    }

    /// An expression that fails stays in the plan, and fails there if a row reaches it.
    Profile run(StatementContext context, @Nullable Object[] parameters, boolean exact) {
      @Nullable Boolean[] results = new Boolean[tests.length];
      List<Double> numbers = new ArrayList<>(operands.size());
      environment.start(context, parameters);
      try {
        for (int i = 0; i < tests.length; i++) {
          try {
            results[i] = tests[i].value() instanceof Boolean holds && holds;
          } catch (SqlException e) {
            context.checkCancelled();
          }
        }
        for (int i = 0; i < operands.size(); i++) {
          try {
            double number = measures.get(i).of(Evaluator.values(operands.get(i)));
            numbers.add(exact ? number : measures.get(i).rounded(number));
          } catch (SqlException e) {
            context.checkCancelled();
            numbers.add(Double.NaN);
          }
        }
      } finally {
        environment.finish();
      }
      return new Profile(Arrays.asList(results), numbers);
    }
  }

  /// Returns the answers for one plan, and collects its questions.
  ///
  /// @param parameters null for the generic plan, which fits any values
  /// @param exact whether the plan serves one run, so that estimates need no rounding
  RunValues answers(
      StatementContext context, @Nullable Object @Nullable [] parameters, boolean exact) {
    Map<Measure, Double> measured = new HashMap<>();
    return new RunValues() {
      @Override
      public @Nullable Boolean holds(Scalar test) {
        boolean known =
            isConstant(test)
                ? context.tuning().allows(Shortcut.CONSTANT_FOLDING)
                : collect(tests, test, context) && parameters != null;
        return known
            ? new Compiled(List.of(test), List.of())
                .run(context, requireNonNullElse(parameters, NO_PARAMETERS), true)
                .tests
                .getFirst()
            : null;
      }

      @Override
      public double measure(Measure measure) {
        return measured.computeIfAbsent(measure, this::evaluate);
      }

      private double evaluate(Measure measure) {
        boolean constant = measure.operands().stream().allMatch(RunProfiles::isConstant);
        return constant || (collect(measures, measure, context) && parameters != null)
            ? new Compiled(List.of(), List.of(measure))
                .run(context, requireNonNullElse(parameters, NO_PARAMETERS), constant || exact)
                .measures
                .getFirst()
            : Double.NaN;
      }
    };
  }

  private <T> boolean collect(List<T> questions, T question, StatementContext context) {
    if (questions.contains(question)) {
      return true;
    }
    compiled = null;
    return questions.size() < QUESTIONS_MAX
        && context.tuning().allows(Shortcut.VALUE_PLANS)
        && questions.add(question);
  }

  private static boolean isConstant(Scalar value) {
    return Immutability.holds(value) && !Scalars.any(value, Scalar.Parameter.class::isInstance);
  }

  /// Drops the measures of a statement whose plan no estimate can change.
  void forgetMeasures() {
    measures.clear();
  }

  boolean isEmpty() {
    return tests.isEmpty() && measures.isEmpty();
  }

  Profile of(StatementContext context, @Nullable Object[] parameters) {
    Compiled own = compiled != null ? compiled : new Compiled(tests, measures);
    compiled = null;
    Profile profile = own.run(context, parameters, false);
    compiled = own.environment.isSmall() ? own : null;
    return profile;
  }
}
