package dev.varve.sql.exec;

import dev.varve.sql.plan.optimize.RunValues;
import dev.varve.sql.storage.StatementContext;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Chooses the plan for each run of a statement whose best plan depends on its values.
///
/// The first run of each [profile][RunProfiles] looks for the cheapest plan. If that is one that
/// the statement has already, as the generic plan often is, the two share it.
///
/// @threads one at a time
@NullMarked
final class CustomPlans {
  private static final int PLANS_MAX = 16;
  private static final int PROFILES_MAX = 256;
  private static final int PROFILE_BYTES = 256;

  /// Plans with the same results of tests are interchangeable, so their text need not be complete.
  private record Shape(List<@Nullable Boolean> tests, List<String> text) {}

  private final RunProfiles profiles;
  private final BiFunction<StatementContext, RunValues, Prepared> planner;
  private final LinkedHashMap<RunProfiles.Profile, Prepared> chosen =
      new LinkedHashMap<>(4, 0.75f, true);
  private final LinkedHashMap<Shape, Prepared> plans = new LinkedHashMap<>(4, 0.75f, true);

  CustomPlans(RunProfiles profiles, BiFunction<StatementContext, RunValues, Prepared> planner) {
    this.profiles = profiles;
    this.planner = planner;
  }

  /// Returns a plan for one run only.
  Prepared plan(StatementContext context, @Nullable Object[] parameters, boolean exact) {
    return planner.apply(context, profiles.answers(context, parameters, exact));
  }

  /// Returns the cached plan for a run's profile.
  Prepared choose(Prepared generic, StatementContext context, @Nullable Object[] parameters) {
    Prepared known = chosen.get(profiles.of(context, parameters));
    if (known != null) {
      return known;
    }
    Prepared custom = plan(context, parameters, false);
    // Planning may have added questions.
    RunProfiles.Profile profile = profiles.of(context, parameters);
    Shape shape = new Shape(profile.tests(), custom.shape());
    Prepared plan =
        shape.tests.isEmpty() && shape.text.equals(generic.shape())
            ? generic
            : plans.computeIfAbsent(shape, _ -> custom);
    chosen.put(profile, plan);
    if (plans.size() > PLANS_MAX) {
      chosen.values().removeAll(List.of(plans.pollFirstEntry().getValue()));
    }
    if (chosen.size() > PROFILES_MAX) {
      chosen.pollFirstEntry();
    }
    return plan;
  }

  long bytes(long ofPlan) {
    return ofPlan * plans.size() + (long) PROFILE_BYTES * chosen.size();
  }
}
