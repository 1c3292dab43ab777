package dev.varve.sql.plan.bind;

import static dev.varve.sql.function.ScalarFunction.Trait.ACCEPTS_NULL;

import dev.varve.sql.function.BoundFunction;
import dev.varve.sql.function.ScalarFunction;
import dev.varve.sql.function.TableFunction;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.syntax.Expr;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Binds calls with named arguments or with `VARIADIC`.
record CallNotations(Binder binder, Scope scope) {
  private static final String PATH = "target path vars='{}' silent=false";

  /// The parameters of the built-in functions that have names in PostgreSQL, with their defaults.
  private static final Map<String, String> PARAMETERS =
      Map.ofEntries(
          Map.entry("make_interval", "years=0 months=0 weeks=0 days=0 hours=0 mins=0 secs=0"),
          Map.entry("make_date", "year month day"),
          Map.entry("make_time", "hour min sec"),
          Map.entry("make_timestamp", "year month mday hour min sec"),
          Map.entry("make_timestamptz", "year month mday hour min sec timezone"),
          Map.entry("jsonb_set", "jsonb_in path replacement create_if_missing=true"),
          Map.entry(
              "jsonb_set_lax",
              "jsonb_in path replacement create_if_missing=true null_value_treatment"),
          Map.entry("jsonb_insert", "jsonb_in path replacement insert_after"),
          Map.entry("jsonb_strip_nulls", "target strip_in_arrays"),
          Map.entry("json_strip_nulls", "target strip_in_arrays"),
          Map.entry("jsonb_path_exists", PATH),
          Map.entry("jsonb_path_match", PATH),
          Map.entry("jsonb_path_query", PATH),
          Map.entry("jsonb_path_query_array", PATH),
          Map.entry("jsonb_path_query_first", PATH),
          Map.entry("regexp_replace", "string pattern replacement start=1 N=1 flags"),
          Map.entry("regexp_instr", "string pattern start=1 N=1 endoption=0 flags='' subexpr"),
          Map.entry("regexp_substr", "string pattern start=1 N=1 flags='' subexpr"),
          Map.entry("parse_ident", "str strict"),
          Map.entry("regexp_count", "string pattern start=1 flags"),
          Map.entry("regexp_like", "string pattern flags"),
          Map.entry("regexp_match", "string pattern flags"),
          Map.entry("regexp_matches", "string pattern flags"),
          Map.entry("array_sort", "array descending=false nulls_first"),
          Map.entry("random", "min max"),
          Map.entry("time_bucket_gapfill", "bucket_width ts timezone=NULL start=NULL finish"),
          Map.entry("locf", "value prev=NULL treat_null_as_missing"),
          Map.entry("interpolate", "value prev=NULL next"),
          Map.entry("time_bucket", "bucket_width ts timezone=NULL origin=NULL offset"),
          Map.entry("random_normal", "mean=0 stddev=1"),
          Map.entry("uuidv7", "shift"));

  /// Puts named arguments in their places, and fills the gaps with defaults.
  static List<Expr> positional(String function, List<Expr> arguments) {
    if (arguments.stream().noneMatch(argument -> Composites.is(argument, "=>"))) {
      return arguments;
    }
    List<String> parameters = List.of(PARAMETERS.getOrDefault(function, "").split(" ", -1));
    List<String> names = parameters.stream().map(each -> each.split("=", 2)[0]).toList();
    Map<Integer, Expr> placed = new HashMap<>();
    boolean named = false;
    for (Expr argument : arguments) {
      int at = placed.size();
      Expr value = argument;
      if (argument instanceof Expr.Operation(String operator, List<Expr> parts, int _, _)
          && operator.equals("=>")) {
        String name = String.valueOf(((Expr.Literal) parts.getFirst()).value());
        at = names.indexOf(name);
        value = parts.get(1);
        named = true;
        if (at < 0) {
          throw new SqlException(
              SqlState.UNDEFINED_FUNCTION,
              "function "
                  + function
                  + " has no parameter "
                  + Names.quote(name)
                  + Names.suggest(name, names));
        }
      } else if (named) {
        throw new SqlException(
            SqlState.SYNTAX_ERROR, "a positional argument cannot follow a named one");
      }
      if (placed.put(at, value) != null) {
        throw new SqlException(
            SqlState.SYNTAX_ERROR,
            "parameter " + Names.quote(names.get(at)) + " has two arguments");
      }
    }
    List<Expr> ordered = new ArrayList<>();
    for (int at = 0; at <= Collections.max(placed.keySet()); at++) {
      Expr given = placed.get(at);
      if (given == null && !parameters.get(at).contains("=")) {
        throw new SqlException(
            SqlState.UNDEFINED_FUNCTION,
            "function " + function + " needs an argument for " + Names.quote(names.get(at)));
      }
      ordered.add(
          given != null ? given : Parser.parseExpression(parameters.get(at).split("=", 2)[1]));
    }
    return ordered;
  }

  /// Binds a call whose last argument is an array that holds the remaining arguments.
  Scalar variadic(String name, List<Expr> arguments) {
    ExprBinder exprs = new ExprBinder(binder, scope);
    List<Scalar> args = exprs.bindAll(arguments.subList(0, arguments.size() - 1));
    Scalar array =
        binder.types.adopt(
            exprs.bind(((Expr.Operation) arguments.getLast()).operands().getFirst()),
            SqlType.TEXT.array());
    if (!array.type().isArray()) {
      throw new SqlException(SqlState.DATATYPE_MISMATCH, "a VARIADIC argument must be an array");
    }
    List<SqlType> leading = args.stream().map(Scalar::type).toList();
    SqlType element = array.type().element();
    BoundFunction example = binder.functions.resolve(name, Rels.concat(leading, List.of(element)));
    if (!example.overload().traits().contains(ScalarFunction.Trait.VARIADIC)) {
      throw new SqlException(SqlState.UNDEFINED_FUNCTION, "function " + name + " is not variadic");
    }
    Set<ScalarFunction.Trait> traits = new HashSet<>(example.overload().traits());
    traits.remove(ScalarFunction.Trait.VARIADIC);
    traits.add(ACCEPTS_NULL);
    args.add(array);
    ScalarFunction.Body spread =
        a -> {
          if (!(a.values()[leading.size()] instanceof ArrayValue) && !name.equals("format")) {
            return null;
          }
          List<@Nullable Object> values =
              new ArrayList<>(Arrays.asList(a.values()).subList(0, leading.size()));
          if (a.values()[leading.size()] instanceof ArrayValue rest) {
            values.addAll(rest.elements());
          }
          return example.withArgumentCount(values.size()).call(a.context(), values.toArray());
        };
    return Scalars.call(
        name + " VARIADIC",
        example.type(),
        args,
        example.overload().body() instanceof TableFunction rows ? rows.calling(spread) : spread,
        traits.toArray(ScalarFunction.Trait[]::new));
  }
}
