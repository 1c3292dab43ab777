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
import org.jspecify.annotations.Nullable;

/// The questions that the optimizer has asked about the values of a statement's runs. A run's
/// *profile* is the list of its answers, and runs with equal profiles get equal plans.
record Questions(List<Scalar> tests, List<Measure> measures) {

  static final Questions NONE = new Questions(List.of(), List.of());

  /// Further questions get no answer.
  private static final int COUNT_MAX = 64;

  private static final Object[] NO_PARAMETERS = {};

  /// @param tests the result of each test, or null if it fails
  /// @param measures rounded
  record Profile(List<@Nullable Boolean> tests, List<Double> measures) {}

  boolean isEmpty() {
    return tests.isEmpty() && measures.isEmpty();
  }

  /// Returns the questions of a statement whose plan no estimate can change.
  Questions withoutMeasures() {
    return new Questions(tests, List.of());
  }

  Evaluation compile() {
    return new Evaluation(this);
  }

  /// The compiled questions.
  ///
  /// @threads one at a time
  static final class Evaluation {
    final Questions questions;
    private final Environment environment = new Environment();
    private final Evaluator[] tests;
    private final List<Evaluator[]> operands;

    private Evaluation(Questions questions) {
      OperatorBuilder builder = new OperatorBuilder(environment, null);
      this.questions = questions;
      tests = builder.constants(questions.tests);
      operands =
          questions.measures.stream().map(each -> builder.constants(each.operands())).toList();
    }

    /// Returns whether the last run has left no large values behind.
    boolean isReusable() {
      return environment.isSmall();
    }

    /// An expression that fails stays in the plan, and fails there if a row reaches it.
    Profile profile(StatementContext context, @Nullable Object[] parameters, boolean exact) {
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
            Measure measure = questions.measures.get(i);
            double number = measure.of(Evaluator.values(operands.get(i)));
            numbers.add(exact ? number : measure.rounded(number));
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

  /// Answers the optimizer, and collects the questions that are new.
  ///
  /// @threads one at a time
  static final class Collector {
    private final Questions earlier;
    private final List<Scalar> tests;
    private final List<Measure> measures;

    Collector(Questions earlier) {
      this.earlier = earlier;
      tests = new ArrayList<>(earlier.tests);
      measures = new ArrayList<>(earlier.measures);
    }

    /// Returns all questions so far. It is the earlier instance if none is new.
    Questions questions() {
      return tests.size() == earlier.tests.size() && measures.size() == earlier.measures.size()
          ? earlier
          : new Questions(List.copyOf(tests), List.copyOf(measures));
    }

    /// Returns the answers for one plan.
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
              ? new Questions(List.of(test), List.of())
                  .compile()
                  .profile(context, requireNonNullElse(parameters, NO_PARAMETERS), true)
                  .tests
                  .getFirst()
              : null;
        }

        @Override
        public double measure(Measure measure) {
          return measured.computeIfAbsent(measure, this::evaluate);
        }

        private double evaluate(Measure measure) {
          boolean constant = measure.operands().stream().allMatch(Collector::isConstant);
          return constant || (collect(measures, measure, context) && parameters != null)
              ? new Questions(List.of(), List.of(measure))
                  .compile()
                  .profile(
                      context, requireNonNullElse(parameters, NO_PARAMETERS), constant || exact)
                  .measures
                  .getFirst()
              : Double.NaN;
        }
      };
    }

    private static <T> boolean collect(List<T> questions, T question, StatementContext context) {
      if (questions.contains(question)) {
        return true;
      }
      return questions.size() < COUNT_MAX
          && context.tuning().allows(Shortcut.VALUE_PLANS)
          && questions.add(question);
    }

    private static boolean isConstant(Scalar value) {
      return Immutability.holds(value) && !Scalars.any(value, Scalar.Parameter.class::isInstance);
    }
  }
}
