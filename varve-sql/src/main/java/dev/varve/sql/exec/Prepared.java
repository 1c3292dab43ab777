package dev.varve.sql.exec;

import dev.varve.sql.catalog.Schema;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.plan.Command;
import dev.varve.sql.setting.SettingTable;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.syntax.Statement;
import dev.varve.sql.type.SqlType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A session's use of a [Program], with the frames on which it runs. It can run any number of
/// times, with several results open at once.
///
/// @threads one at a time
public final class Prepared {

  /// The most table sizes that are compared for each run, on average.
  private static final int SIZES_PER_RUN = 16;

  /// Runs an insert within the statement that created it.
  public interface RowInserter {
    /// Inserts the row of these parameters.
    void insert(@Nullable Object[] parameters);

    /// Inserts many rows by column. If it returns false, it has changed nothing.
    ///
    /// @param following how many more rows are likely to come
    boolean insertByColumn(List<Object[]> rows, int following);

    /// Returns whether [#insertByColumn] may succeed, and pays for this many rows.
    boolean prefersColumns(int rows);
  }

  private final Program program;
  private final Schema schema;
  private @Nullable Frame frame;

  /// The session's uses of the program's custom plans.
  private Map<Program, Prepared> variants = Map.of();

  private Questions.@Nullable Evaluation questions;
  private Program lastRun;
  private boolean hasLiterals;
  private boolean authorized;
  private int uncheckedRuns;

  /// Starts to use a program that was planned for the context's schema, or for an equal one.
  public Prepared(Program program, StatementContext context) {
    this.program = program;
    schema = context.schema();
    lastRun = program;
  }

  /// Plans a statement for the caller alone. [SqlType#NULL] stands for an unknown type.
  public static Prepared prepare(
      Statement statement,
      StatementContext context,
      FunctionRegistry functions,
      List<SqlType> parameterTypes) {
    return new Prepared(
        Planner.plan(statement, context, functions, parameterTypes, Planner.Typing.VALUES),
        context);
  }

  /// Returns the program.
  public Program program() {
    return program;
  }

  /// Returns whether the schema, the reader and its policies are unchanged and the tables have
  /// about the sizes that the plan assumes.
  @SuppressWarnings("ReferenceEquality") // A session keeps one instance of equal schemas.
  public boolean isCurrent(StatementContext context) {
    if (context.schema() != schema || !program.isCurrent(context)) {
      return false;
    }
    // A plan of many partitions may read only one, so it must not pay for all in each run.
    if (uncheckedRuns > 0) {
      uncheckedRuns--;
      return true;
    }
    boolean fits = program.fitsSizes(context);
    uncheckedRuns = fits ? program.sizeCount() / SIZES_PER_RUN : 0;
    return fits;
  }

  /// Returns whether a check of the privileges has passed, and holds while the plan is current.
  public boolean isAuthorized() {
    return authorized;
  }

  /// Notes that a check of the privileges has passed.
  public void authorize() {
    authorized = program.hasFixedRights();
  }

  /// Runs the statement. Changes are complete on return; a query's rows may be computed as they are
  /// read. The parameters must not change until the result is closed.
  public Result execute(StatementContext context, @Nullable Object[] parameters) {
    program.begin(context);
    Program chosen =
        program.variants == null ? program : choose(program.variants, context, parameters);
    if (program.explain != null) {
      return new Explanation(program.explain, chosen.command, chosen.estimates)
          .run(context, parameters);
    }
    lastRun = chosen;
    Result result =
        (chosen == program ? this : use(chosen, context)).idle().run(context, parameters);
    if (!program.uses().isEmpty()
        && program.command.change() instanceof Command.Insert insert
        && result.updateCount() != 0) {
      program.filled(context, insert.target().table());
    }
    return result;
  }

  private Program choose(
      CustomPlans custom, StatementContext context, @Nullable Object[] parameters) {
    String mode =
        hasLiterals || parameters.length == 0
            ? "auto"
            : context.settings().get(SettingTable.PLAN_CACHE_MODE);
    Program plan =
        switch (mode) {
          case "force_generic_plan" -> program;
          case "force_custom_plan" -> custom.plan(context, parameters, true);
          default ->
              program.explain == null
                  ? cached(custom, context, parameters)
                  : custom.plan(context, parameters, false);
        };
    return plan != program && context.streamsValues() && !plan.streamsValues() ? program : plan;
  }

  @SuppressWarnings("ReferenceEquality") // More questions make a new instance.
  private Program cached(
      CustomPlans custom, StatementContext context, @Nullable Object[] parameters) {
    Questions asked = custom.questions();
    Questions.Evaluation own =
        questions != null && questions.questions == asked ? questions : asked.compile();
    questions = null;
    Program known = custom.find(own.profile(context, parameters, false));
    questions = own.isReusable() ? own : null;
    return known != null ? known : custom.add(program, context, parameters);
  }

  private Prepared use(Program variant, StatementContext context) {
    Prepared known = variants.get(variant);
    if (known == null) {
      if (variants.isEmpty() || variants.size() == CustomPlans.PLANS_MAX) {
        variants = new HashMap<>(2);
      }
      known = new Prepared(variant, context);
      if (Objects.requireNonNull(program.variants).contains(variant)) {
        variants.put(variant, known);
      }
    }
    return known;
  }

  /// Declares that the parameters stand for literals, to which `plan_cache_mode` does not apply.
  public void standsForLiterals() {
    hasLiterals = true;
  }

  /// Returns the plan that the last run has used.
  public Program lastRun() {
    return lastRun;
  }

  /// Takes the snapshots on shards that a later [#execute] in this context will read.
  public void declareShards(StatementContext context, @Nullable Object[] parameters) {
    if (program.variants == null) {
      idle().declareShards(context, parameters);
    }
  }

  private Frame idle() {
    if (frame == null || !frame.isIdle()) {
      frame = new Frame(program.command, program.catalog, program.tuning, null, () -> frame = null);
    }
    return frame;
  }

  /// Locks the table and returns an inserter, if this inserts one row made from its parameters, and
  /// several runs in one statement have the effect of a statement for each. Otherwise null.
  public @Nullable RowInserter inserter(StatementContext context) {
    return program.explain == null ? ParameterInsert.of(program.command, context) : null;
  }
}
