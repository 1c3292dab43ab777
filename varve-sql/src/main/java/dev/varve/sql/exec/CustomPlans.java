package dev.varve.sql.exec;

import dev.varve.sql.exec.Questions.Profile;
import dev.varve.sql.storage.StatementContext;
import java.util.LinkedHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The plans of a statement whose best plan depends on its values.
///
/// The first run of each [profile][Questions] looks for the cheapest plan. If that is one that the
/// statement has already, as the generic plan often is, the two share it. The oldest plans and
/// profiles make way for new ones.
///
/// @threads safe; planning holds no lock
final class CustomPlans {

  static final int PLANS_MAX = 16;

  private static final int PROFILES_MAX = 256;
  private static final int PROFILE_BYTES = 256;

  /// Plans with the same results of tests are interchangeable, so their text need not be complete.
  private record Shape(List<@Nullable Boolean> tests, List<String> text) {}

  private final Planner planner;

  // Guarded by this.
  private final LinkedHashMap<Shape, Program> plans = new LinkedHashMap<>(4, 0.75f, true);

  /// Each instance extends the one before, so a profile of an earlier one matches no later run.
  private volatile Questions questions;

  /// Replaced on each change, so that a run reads it without a lock.
  private volatile LinkedHashMap<Profile, Program> chosen = new LinkedHashMap<>(0);

  private volatile int planCount;

  CustomPlans(Questions questions, Planner planner) {
    this.questions = questions;
    this.planner = planner;
  }

  Questions questions() {
    return questions;
  }

  /// Returns the plan for a profile, or null if no run has had it yet.
  @Nullable Program find(Profile profile) {
    return chosen.get(profile);
  }

  /// Returns whether a plan is among those that are kept.
  synchronized boolean contains(Program plan) {
    return plans.containsValue(plan);
  }

  /// Returns a plan for one run only.
  Program plan(StatementContext context, @Nullable Object[] parameters, boolean exact) {
    return planner.plan(
        context, new Questions.Collector(questions).answers(context, parameters, exact));
  }

  /// Plans a run, and keeps the result for its profile.
  @SuppressWarnings("ReferenceEquality")
  Program add(Program generic, StatementContext context, @Nullable Object[] parameters) {
    Questions before = questions;
    Questions.Collector asked = new Questions.Collector(before);
    Program custom = planner.plan(context, asked.answers(context, parameters, false));
    Questions after = asked.questions();
    Profile profile = after.compile().profile(context, parameters, false);
    Shape shape = new Shape(profile.tests(), custom.shape());
    boolean isGeneric = shape.tests.isEmpty() && shape.text.equals(generic.shape());
    synchronized (this) {
      if (questions != before) {
        return custom; // The profile may lack another session's questions.
      }
      Program plan = isGeneric ? generic : plans.computeIfAbsent(shape, _ -> custom);
      LinkedHashMap<Profile, Program> changed = new LinkedHashMap<>(chosen);
      changed.put(profile, plan);
      if (plans.size() > PLANS_MAX) {
        changed.values().removeAll(List.of(plans.pollFirstEntry().getValue()));
      }
      if (changed.size() > PROFILES_MAX) {
        changed.pollFirstEntry();
      }
      questions = after;
      chosen = changed;
      planCount = plans.size();
      return plan;
    }
  }

  long bytes(long ofPlan) {
    return ofPlan * planCount + (long) PROFILE_BYTES * chosen.size();
  }
}
