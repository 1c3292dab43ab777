package dev.varve.sql.function;

import dev.varve.sql.catalog.ExtensionKind;
import dev.varve.sql.function.range.RangeFunctions;
import dev.varve.sql.syntax.Identifiers;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.PseudoType;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import dev.varve.sql.type.WorkMeter;
import dev.varve.sql.type.range.RangeType;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The scalar functions of one database: the built-in ones and those that the application adds.
///
/// @threads safe
public final class FunctionRegistry {

  private static final Pattern PLUGIN_NOTE =
      Pattern.compile(" /\\* (\\w+) is from the plugin ([a-z0-9_-]+) \\*/");

  private final Map<String, List<ScalarFunction>> added = new ConcurrentHashMap<>();
  private final Map<String, List<ScalarFunction>> provided = new ConcurrentHashMap<>();
  private final Map<String, String> pluginOf = new ConcurrentHashMap<>();

  private final AtomicInteger version = new AtomicInteger();
  private final FileDirectory files = new FileDirectory();

  /// Creates a registry of the built-in functions.
  public FunctionRegistry() {}

  /// Returns the files that statements may read.
  public FileDirectory files() {
    return files;
  }

  /// Adds a function or an overload. Its results are converted to the declared type. It takes
  /// precedence over the built-in functions that are not [reserved][ReservedFunctions].
  public synchronized void register(String name, ScalarFunction function) {
    String key = name.toLowerCase(Locale.ROOT);
    List<ScalarFunction> overloads = new ArrayList<>(added.getOrDefault(key, List.of()));
    if (Stream.concat(reserved(key), overloads.stream())
        .anyMatch(f -> f.parameters().equals(function.parameters()))) {
      throw new SqlException(
          SqlState.DUPLICATE_FUNCTION,
          "function " + signature(key, function.parameters()) + " already exists");
    }
    overloads.add(guarded(key, function));
    added.put(key, List.copyOf(overloads));
    version.incrementAndGet();
  }

  /// Returns a number that grows with each function that an application adds.
  public int version() {
    return version.get();
  }

  /// Adds a function of one of Varve's own modules, under a new name in lower case. Like other
  /// built-in functions that are not reserved, it yields to an application's function.
  public void registerBuiltIn(String name, ScalarFunction function) {
    provided.put(name, List.of(guarded(name, function)));
  }

  /// Adds the functions of every [FunctionPlugin] that the service loader finds.
  public void addPlugins() {
    try {
      ServiceLoader.load(FunctionPlugin.class).forEach(this::addPlugin);
    } catch (ServiceConfigurationError | LinkageError e) {
      throw new SqlException(
          SqlState.EXTERNAL_ROUTINE_EXCEPTION, "a function plugin cannot be loaded: " + e, e);
    }
  }

  /// Adds a plugin's functions, and returns their sorted names. A name must not be that of another
  /// added function, or of a reserved scalar function.
  public synchronized Set<String> addPlugin(FunctionPlugin plugin) {
    String owner = plugin.name();
    Set<String> names = new TreeSet<>();
    try {
      checkName(owner, "[a-z0-9_-]+");
      plugin.addFunctions((name, function) -> {
        checkName(name, "[a-z_][a-z0-9_]*");
        if (names.add(name) && (added.containsKey(name) || ReservedFunctions.isScalar(name))) {
          throw new SqlException(
              SqlState.DUPLICATE_FUNCTION, "function " + name + " already exists");
        }
        register(name, function);
        pluginOf.put(name, owner);
      });
    } catch (RuntimeException | LinkageError e) {
      throw new SqlException(
          SqlState.EXTERNAL_ROUTINE_EXCEPTION,
          "plugin %s cannot add its functions: %s"
              .formatted(owner, e instanceof SqlException ? e.getMessage() : e),
          e);
    }
    return names;
  }

  private static void checkName(String name, String pattern) {
    if (!name.matches(pattern)) {
      throw new SqlException(
          SqlState.INVALID_PARAMETER_VALUE, "the name '" + name + "' must match " + pattern);
    }
  }

  /// Prepares SQL for the catalog: a comment names the plugin of each function that has one.
  public String withPluginNotes(String sql) {
    StringBuilder noted = new StringBuilder(sql);
    for (String name : pluginOf.isEmpty() ? Set.<String>of() : Identifiers.calls(sql)) {
      if (pluginOf.containsKey(name)) {
        noted.append(" /* %s is from the plugin %s */".formatted(name, pluginOf.get(name)));
      }
    }
    return noted.toString();
  }

  /// Throws if the result of [#withPluginNotes] needs a plugin that is missing now.
  public void requirePlugins(String storedSql) {
    if (!storedSql.endsWith("*/")) {
      return;
    }
    for (Matcher note = PLUGIN_NOTE.matcher(storedSql); note.find(); ) {
      if (!added.containsKey(note.group(1))) {
        throw new SqlException(
            SqlState.UNDEFINED_FUNCTION,
            "a constraint, default or view needs the function %s of the plugin %s, which is not installed; install it, or drop what needs it"
                .formatted(note.group(1), Names.quote(note.group(2))));
      }
    }
  }

  private ScalarFunction guarded(String name, ScalarFunction function) {
    return new ScalarFunction(
        function.result(),
        function.parameters(),
        function.required(),
        function.traits(),
        a -> guarded(name, function, a));
  }

  private @Nullable Object guarded(String name, ScalarFunction function, Arguments arguments) {
    Values.export(arguments.values(), arguments.context());
    try {
      return Casts.assign(Values.of(function.body().apply(arguments)), arguments.resultType());
    } catch (SqlException e) {
      throw e;
    } catch (RuntimeException | LinkageError e) {
      WorkMeter.check();
      String origin = pluginOf.containsKey(name) ? " of plugin " + pluginOf.get(name) : "";
      throw new SqlException(
          SqlState.EXTERNAL_ROUTINE_EXCEPTION, "function " + name + origin + " failed: " + e, e);
    }
  }

  /// Returns whether a function or operator has this name.
  public boolean contains(String name) {
    return !overloads(name).isEmpty();
  }

  /// Returns whether users' routines come before the built-in functions with this name.
  public static boolean yields(String name) {
    return ExtensionKind.yieldsFunction(name) || BuiltinIndex.isRecent(name);
  }

  /// Returns whether an aggregate or window function has this name.
  public boolean isAggregate(String name) {
    return overloads(name).stream().anyMatch(f -> f.body() instanceof AggregateFunction);
  }

  /// Returns whether the overloads with this many arguments are scalar, though others may be
  /// aggregates.
  public boolean isScalar(String name, int arguments) {
    List<ScalarFunction> fitting =
        overloads(name).stream().filter(f -> f.accepts(arguments)).toList();
    return !fitting.isEmpty()
        && fitting.stream().noneMatch(f -> f.body() instanceof AggregateFunction);
  }

  /// Returns the sorted names of all functions, without operators.
  public Set<String> names() {
    Set<String> names = new TreeSet<>(BuiltinIndex.names());
    names.addAll(provided.keySet());
    names.addAll(added.keySet());
    names.removeIf(name -> !isWord(name));
    return names;
  }

  /// Returns the functions that the application and other modules have added, sorted by name.
  public Map<String, List<ScalarFunction>> registered() {
    Map<String, List<ScalarFunction>> all = new TreeMap<>(provided);
    all.putAll(added);
    return all;
  }

  /// Returns whether the application has added a function that statements call by this name.
  public boolean isAdded(String name) {
    return added.containsKey(name) && !ReservedFunctions.isAggregate(name);
  }

  private List<ScalarFunction> builtIn(String name) {
    List<ScalarFunction> ofModule = provided.get(name);
    return ofModule != null ? ofModule : BuiltinIndex.overloads(name);
  }

  private Stream<ScalarFunction> reserved(String name) {
    if (!ReservedFunctions.isScalar(name) && !ReservedFunctions.isAggregate(name)) {
      // Opening must not wait for built-in functions to load.
      return Stream.empty();
    }
    return builtIn(name).stream().filter(f -> ReservedFunctions.contains(name, f.parameters()));
  }

  /// Returns the name of a built-in aggregate or window function, or null.
  public @Nullable String nameOf(AggregateFunction function) {
    return Stream.concat(BuiltinIndex.usedNames().stream(), BuiltinIndex.names().stream())
        .filter(name -> overloads(name).stream().anyMatch(f -> f.body().equals(function)))
        .findFirst()
        .orElse(null);
  }

  /// Returns the functions that a call of a name chooses from.
  public List<ScalarFunction> overloads(String name) {
    if (!isAdded(name)) {
      return builtIn(name);
    }
    return Stream.concat(
            builtIn(name).stream().filter(f -> !(f.body() instanceof AggregateFunction)),
            added.getOrDefault(name, List.of()).stream())
        .toList();
  }

  /// Chooses the overload that needs the least conversion; on a tie, the first registered.
  public BoundFunction resolve(String name, List<SqlType> arguments) {
    if (isAdded(name)) {
      List<ScalarFunction> own = added.getOrDefault(name, List.of());
      List<ScalarFunction> preferred = Stream.concat(reserved(name), own.stream()).toList();
      int best = Overloads.choose(preferred, arguments, !isWord(name));
      if (best >= preferred.size() - own.size()) {
        return Overloads.bind(name, preferred.get(best), arguments);
      }
    }
    List<ScalarFunction> overloads = overloads(name);
    for (SqlType argument : arguments) {
      RangeType range = RangeType.of(argument);
      if (range != null && !RangeType.ALL.contains(range)) {
        overloads =
            Stream.concat(RangeFunctions.of(range, name).stream(), overloads.stream()).toList();
      }
    }
    int best = Overloads.choose(overloads, arguments, !isWord(name));
    if (best < 0
        && !arguments.isEmpty()
        && arguments.getFirst().isArray()
        && Casts.canCast(arguments.getFirst(), SqlType.JSON)) {
      // Queries from the time when a recording's arrays were JSON.
      List<SqlType> asJson = new ArrayList<>(arguments);
      asJson.set(0, SqlType.JSON);
      int other = Overloads.choose(overloads, asJson, !isWord(name));
      if (other >= 0 && overloads.get(other).parameter(0).isJson()) {
        BoundFunction call = Overloads.bind(name, overloads.get(other), asJson);
        return new BoundFunction(
            call.overload(),
            call.type(),
            call.parameterTypes(),
            arguments.stream()
                .map(type -> type == PseudoType.LITERAL ? SqlType.TEXT : type)
                .toList());
      }
    }
    if (best < 0) {
      throw undefined(name, arguments);
    }
    return Overloads.bind(name, overloads.get(best), arguments);
  }

  /// Resolves a call of the name of a user's range or multirange type.
  public BoundFunction resolveConstructor(String name, SqlType type, List<SqlType> arguments) {
    List<ScalarFunction> overloads = RangeFunctions.constructors(type);
    int best = Overloads.choose(overloads, arguments, false);
    if (best < 0) {
      throw new SqlException(
          SqlState.UNDEFINED_FUNCTION,
          "function " + signature(name, arguments) + " does not exist");
    }
    return Overloads.bind(name, overloads.get(best), arguments);
  }

  private SqlException undefined(String name, List<SqlType> arguments) {
    String hint =
        overloads(name).isEmpty()
            ? Names.suggest(name, names())
            : overloads(name).stream()
                .map(f -> signature(name, f.parameters()).replace("unknown", "any"))
                .collect(Collectors.joining(" or ", "; expected ", ""));
    return new SqlException(SqlState.UNDEFINED_FUNCTION, describeMissing(name, arguments) + hint);
  }

  /// Returns PostgreSQL's message for a function or operator that does not exist.
  public static String describeMissing(String name, List<SqlType> arguments) {
    List<String> types = arguments.stream().map(SqlType::standardName).toList();
    return isWord(name) || types.isEmpty()
        ? "function " + name + "(" + String.join(", ", types) + ") does not exist"
        : "operator does not exist: "
            + (types.size() == 2 ? types.getFirst() + " " : "")
            + name
            + " "
            + types.getLast();
  }

  private static boolean isWord(String name) {
    return !name.isEmpty() && Character.isJavaIdentifierStart(name.charAt(0));
  }

  private static String signature(String name, List<SqlType> types) {
    return types.stream().map(SqlType::name).collect(Collectors.joining(", ", name + "(", ")"));
  }
}
