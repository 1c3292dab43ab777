package dev.varve.sql.plan.bind;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.VarveException;
import dev.varve.sql.function.FileDirectory;
import dev.varve.sql.function.TableFunction;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Var;
import dev.varve.sql.plan.compose.Relation;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.syntax.Expr;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.table.FileFormat;
import dev.varve.sql.table.FileOptions;
import dev.varve.sql.table.FileRows;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.Set;

/// Binds `read_csv` and `read_parquet`. It finds the files and reads their columns, so the plan
/// serves one run.
record FileBinder(Binder binder) {
  private static final Map<String, String> FORMATS =
      Map.of(
          "read_csv",
          "csv",
          "read_csv_auto",
          "csv",
          "read_parquet",
          "parquet",
          "parquet_scan",
          "parquet");

  /// Returns whether a call in `FROM` reads files. A user's function of the same name comes first.
  boolean handles(Expr expr) {
    return expr instanceof Expr.Call call
        && call.schema() == null
        && FORMATS.containsKey(call.name())
        && !binder.functions.isAdded(call.name())
        && binder.resolver.routines(call.qualifiedName()).isEmpty();
  }

  Relation bind(Expr.Call call) {
    // Without a statement, only a view is bound, whose creator was allowed to read files.
    // Text that is bound for display may be anyone's, and is then shown as it was written.
    StatementContext statement = binder.statement;
    FileRows.requireAllowed(
        statement != null
            ? statement.caller().isAdministrator()
            : binder.resolver.isInsideStoredText() && binder.meanings == null);
    binder.readsFiles = true;
    Runnable cancellation = statement != null ? statement::checkCancelled : () -> {};
    List<Expr> arguments = call.arguments();
    Object paths =
        arguments.isEmpty() || Composites.is(arguments.getFirst(), "=>")
            ? List.of()
            : value(arguments.getFirst());
    if (!(paths instanceof String || (paths instanceof List<?> list && !list.isEmpty()))) {
      throw invalid(call.name() + " needs a path or a list of paths as its first argument");
    }
    List<String> patterns = FileOptions.strings("path", paths);
    FileOptions options =
        new FileOptions(
            options(arguments.subList(1, arguments.size())),
            name -> binder.resolver.type(Parser.parseType(name)));
    boolean named = options.isSet("filename");
    boolean union = options.isSet("union_by_name");
    List<FileDirectory.Found> files = binder.functions.files().find(patterns, cancellation);
    binder.charge(512L * files.size());
    FileFormat.Layout layout;
    try {
      layout =
          format(requireNonNull(FORMATS.get(call.name())))
              .describe(files, options, union, cancellation);
    } catch (IOException | VarveException e) {
      throw FileRows.failure(String.join(", ", patterns), e);
    }
    String title =
        Values.describe(patterns.getFirst())
            + (files.size() > 1 ? ", " + files.size() + " files" : "");
    return relation(title, new FileRows(files, layout, List.of()), named);
  }

  /// `*` has each column under the file's name. An unquoted name finds it too, in lower case.
  private static Relation relation(String title, FileRows source, boolean named) {
    List<TableFunction.Field> fields = source.layout().columns();
    Binder.checkWidth(fields.size(), -1);
    List<Var> columns = new ArrayList<>();
    List<Integer> positions = new ArrayList<>();
    Set<String> names = new HashSet<>();
    for (TableFunction.Field field : fields) {
      positions.add(columns.size());
      columns.add(new Var(field.name(), field.type()));
      names.add(field.name());
    }
    if (names.add("filename")) {
      positions.add(fields.size());
      columns.add(new Var("filename", SqlType.TEXT));
      if (!named) {
        columns.getLast().markImplicit();
      }
    } else if (named) {
      throw FileOptions.invalid("filename", "cannot be used, because the file has such a column");
    }
    for (int i = 0; i < fields.size(); i++) {
      String lower = fields.get(i).name().toLowerCase(Locale.ROOT);
      if (names.add(lower)) {
        positions.add(i);
        columns.add(new Var(lower, fields.get(i).type()));
        columns.getLast().markImplicit();
      }
    }
    return new Relation(
        new Rel.FileScan(title, source, columns, positions, List.of()),
        columns,
        columns.stream().map(Var::toString).toList());
  }

  private static FileFormat format(String name) {
    for (FileFormat format :
        ServiceLoader.load(FileFormat.class, FileFormat.class.getClassLoader())) {
      if (format.name().equals(name)) {
        return format;
      }
    }
    throw new SqlException(
        SqlState.FEATURE_NOT_SUPPORTED,
        "read_%s needs dev.varve:varve-%s on the class path"
            .formatted(name, name.equals("csv") ? "cli" : name));
  }

  private static Map<String, Object> options(List<Expr> arguments) {
    Map<String, Object> options = new LinkedHashMap<>();
    for (Expr argument : arguments) {
      if (!Composites.is(argument, "=>")) {
        throw invalid("after the path, each argument is written as name = value")
            .at(argument.position());
      }
      List<Expr> parts = ((Expr.Operation) argument).operands();
      String name = value(parts.getFirst()).toString();
      if (options.put(name, value(parts.getLast())) != null) {
        throw FileOptions.invalid(name, "is given twice").at(argument.position());
      }
    }
    return options;
  }

  private static Object value(Expr expr) {
    if (expr instanceof Expr.Literal(Object value, int _) && value != null) {
      return value;
    }
    if (Composites.is(expr, "array")) {
      return ((Expr.Operation) expr).operands().stream().map(FileBinder::value).toList();
    }
    if (!Composites.is(expr, "struct")) {
      throw invalid("paths and options must be literals, because they decide the columns")
          .at(expr.position());
    }
    Map<Object, Object> fields = new LinkedHashMap<>();
    List<Expr> parts = ((Expr.Operation) expr).operands();
    for (int i = 0; i < parts.size(); i += 2) {
      if (fields.put(value(parts.get(i)), value(parts.get(i + 1))) != null) {
        throw invalid("the name " + value(parts.get(i)) + " is listed twice").at(expr.position());
      }
    }
    return fields;
  }

  private static SqlException invalid(String message) {
    return new SqlException(SqlState.INVALID_PARAMETER_VALUE, message);
  }
}
