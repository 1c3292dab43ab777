package dev.varve.sql.plan.typing;

import dev.varve.sql.catalog.Enumeration;
import dev.varve.sql.catalog.ExtensionKind;
import dev.varve.sql.catalog.PgType;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.UserTypes;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Var;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.syntax.TypeName;
import dev.varve.sql.type.CastContext;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.EnumType;
import dev.varve.sql.type.EnumValue;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.PseudoType;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.TextCase;
import dev.varve.sql.type.Types;
import dev.varve.sql.type.time.CalendarUnit;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Rejects the expressions that PostgreSQL would, if `varve.strict` is on. It only checks, so a
/// statement that passes has the same plan in both modes.
public final class Strictness {
  /// The functions of other databases that Varve has for convenience.
  private static final Pattern FOREIGN_FUNCTIONS =
      Pattern.compile(
          "if|ifnull|nvl|instr|[lu]case|len|(left|right)str|str_(left|right)|rand|group_concat|last_insert_id|date_diff|datediff|dateadd|year|month|day|day_of_month|day_of_week|dow|hour|minute|second");

  private static final Pattern FOREIGN_TYPES =
      Pattern.compile("binary|blob|bytes|clob|datetime|double|nvarchar|string|tinyint|varbinary");

  /// Whether the parameters have the types that a client or a routine has declared. Otherwise they
  /// follow from Java's classes or from an earlier plan, and are not checked.
  public boolean declaredParameters;

  private final Schema schema;
  private final StrictCasts casts;
  private final Coercion types;
  private final BooleanSupplier inStoredText;

  /// Creates the checks of one statement. A stored text is exempt, since it may be older than the
  /// setting.
  public Strictness(Schema schema, Coercion types, BooleanSupplier inStoredText) {
    this.schema = schema;
    this.types = types;
    this.inStoredText = inStoredText;
    casts = new StrictCasts(schema);
  }

  /// Returns whether the text that is being bound is checked.
  public boolean isOn() {
    return schema.isStrict() && !inStoredText.getAsBoolean();
  }

  /// Throws if the text is checked.
  public void reject(SqlState state, String message) {
    if (isOn()) {
      throw new SqlException(state, message);
    }
  }

  /// Returns a value's type, [PseudoType#LITERAL] if its context decides, or [SqlType#NULL] if its
  /// type in PostgreSQL is uncertain.
  private SqlType typeOf(Scalar value) {
    if (value instanceof Scalar.Parameter parameter
        && declaredParameters
        && value.type().kind() == SqlType.Kind.NULL) {
      return isOpen(parameter) ? PseudoType.LITERAL : SqlType.NULL;
    }
    if (value instanceof Scalar.Constant) {
      return value.type().kind() == SqlType.Kind.NULL
          ? PseudoType.LITERAL
          : types.argumentTypes(List.of(value)).getFirst();
    }
    return NanosecondTimes.isTime(value) || isUncertain(value) ? SqlType.NULL : value.type();
  }

  private boolean isOpen(Scalar.Parameter parameter) {
    return parameter.index() < types.inferred.size()
        && types.inferred.get(parameter.index()).kind() == SqlType.Kind.NULL;
  }

  private boolean isUncertain(Scalar value) {
    return value instanceof Var column
        ? column.table() != null && column.table().isVirtual()
        : !declaredParameters
            && !types.inferred.isEmpty()
            && (value instanceof Scalar.Parameter
                || value.args().stream().anyMatch(this::isUncertain));
  }

  /// Checks that an operator exists for its operands.
  public void operator(String symbol, List<Scalar> operands) {
    if (isOn()) {
      resolve(symbol, operands.stream().map(this::typeOf).toList(), true);
      requireSameArrays(symbol, operands);
    }
  }

  /// Returns whether PostgreSQL has an operator that takes these operands, or with `exactly` one
  /// that is declared for them.
  public boolean hasOperator(String symbol, List<SqlType> given, boolean exactly) {
    List<List<String>> all = candidates(symbol, given);
    return exactly
        ? all.contains(
            given.stream()
                .map(type ->
                    type.equals(SqlType.VARCHAR) || type.domain() != null
                        ? ""
                        : String.valueOf(StrictCasts.nameOf(type)))
                .toList())
        : new StrictOverloads(casts, given, true).choose(all) > 0;
  }

  private List<List<String>> candidates(String name, List<SqlType> given) {
    return Signatures.of(name).stream()
        .filter(each -> isAvailable(each.extension(), given))
        .map(each -> each.forArguments(given.size()))
        .filter(Objects::nonNull)
        .distinct()
        .toList();
  }

  /// Checks `value symbol ANY (array)`.
  public void quantified(String symbol, Scalar value, Scalar array) {
    if (isOn()) {
      SqlType type = typeOf(array);
      if (type.isString()) {
        reject(SqlState.WRONG_OBJECT_TYPE, "op ANY/ALL (array) requires array on right side");
      }
      resolve(symbol, List.of(typeOf(value), type.isArray() ? type.element() : type), true);
    }
  }

  /// Varve computes with `varchar` as `text`, so it can tell their arrays apart only where they are
  /// declared.
  private void requireSameArrays(String symbol, List<Scalar> operands) {
    List<SqlType> declared =
        operands.stream()
            .filter(each ->
                each instanceof Scalar.Parameter
                    || (each instanceof Var column && column.table() != null)
                    || (each instanceof Scalar.Call call
                        && call.name().equals("ARRAY")
                        && !call.args().isEmpty()
                        && call.args().stream()
                            .allMatch(arg -> typeOf(arg).equals(PseudoType.LITERAL))))
            .map(this::typeOf)
            .filter(type -> type.isArray() && type.element().kind() == SqlType.Kind.TEXT)
            .toList();
    if (declared.size() == 2
        && !symbol.equals("||")
        && PgType.of(declared.getFirst().base()).oid()
            != PgType.of(declared.getLast().base()).oid()) {
      throw unresolved(symbol, declared, 0);
    }
  }

  /// Checks that a built-in function exists for its arguments.
  public void function(String name, List<Scalar> arguments) {
    if (!isOn()) {
      return;
    }
    List<SqlType> given = arguments.stream().map(this::typeOf).toList();
    if (FOREIGN_FUNCTIONS.matcher(name).matches()) {
      throw unresolved(name, given, 0);
    }
    // The name of a type is also a cast.
    if (given.size() != 1 || Types.find(name) == null) {
      resolve(
          name.equals("trim") ? "btrim" : name.equals("strpos") ? "position" : name, given, false);
    }
    if (name.equals("extract")
        && given.getLast().kind() == SqlType.Kind.DATE
        && arguments.getFirst() instanceof Scalar.Constant(String field, SqlType _)) {
      CalendarUnit unit = CalendarUnit.named(TextCase.lower(field));
      if (unit != null && unit.micros() != 0) {
        reject(
            SqlState.FEATURE_NOT_SUPPORTED,
            "unit " + Names.quote(field) + " not supported for type date");
      }
    }
  }

  private void resolve(String name, List<SqlType> given, boolean operator) {
    List<Signatures.Signature> all = Signatures.of(name);
    if (all.isEmpty()
        || !given.stream()
            .allMatch(type -> Polymorphism.isUnknown(type) || StrictCasts.covers(type))) {
      return;
    }
    int found = new StrictOverloads(casts, given, operator).choose(candidates(name, given));
    if (found != 1) {
      SqlException error = unresolved(name, given, found);
      ExtensionKind owner = operator ? null : all.getFirst().extension();
      throw owner == null || isAvailable(owner, given) ? error : error.withHint(installing(owner));
    }
  }

  /// A column of an extension's type may be older than the setting.
  private boolean isAvailable(@Nullable ExtensionKind extension, List<SqlType> given) {
    return extension == null
        || extension.find(schema) != null
        || given.stream().anyMatch(type -> ExtensionKind.of(type.base()) == extension);
  }

  private static String installing(ExtensionKind extension) {
    return "Run CREATE EXTENSION " + Parser.quote(extension.sqlName()) + " first.";
  }

  private static SqlException unresolved(String name, List<SqlType> given, int found) {
    String missing = FunctionRegistry.describeMissing(name, given);
    return (found == 0
            ? new SqlException(SqlState.UNDEFINED_FUNCTION, missing)
            : new SqlException(
                SqlState.AMBIGUOUS_FUNCTION, missing.replace("does not exist", "is not unique")))
        .withHint("You might need to add explicit type casts.");
  }

  /// Returns false if the text is checked, and PostgreSQL lacks the conversion.
  public boolean converts(Scalar value, SqlType type, CastContext use) {
    return !isOn()
        || Polymorphism.isUnknown(typeOf(value))
        || casts.converts(value.type(), type, use);
  }

  /// Checks that the alternatives of `CASE`, `UNION` and the like have a common type.
  public void common(List<Scalar> values, String what) {
    if (!isOn()) {
      return;
    }
    List<SqlType> known =
        values.stream()
            .map(this::typeOf)
            .filter(type -> !Polymorphism.isUnknown(type))
            .distinct()
            .toList();
    for (SqlType type : known) {
      SqlType first = known.getFirst();
      if (!casts.converts(first, type, CastContext.IMPLICIT)
          && !casts.converts(type, first, CastContext.IMPLICIT)) {
        reject(
            SqlState.DATATYPE_MISMATCH,
            what.toUpperCase(Locale.ROOT)
                + " types "
                + first.standardName()
                + " and "
                + type.standardName()
                + " cannot be matched");
      }
    }
  }

  /// Checks a value by which rows are sorted or grouped.
  public void key(Scalar value, boolean sorts) {
    if (isOn() && !StrictCasts.isOrdered(value.type())) {
      reject(
          SqlState.UNDEFINED_FUNCTION,
          "could not identify an "
              + (sorts ? "ordering" : "equality")
              + " operator for type "
              + value.type());
    }
  }

  /// Checks a value in a place that gives a parameter no type.
  public void typed(Scalar value) {
    if (declaredParameters
        && value instanceof Scalar.Parameter parameter
        && value.type().kind() == SqlType.Kind.NULL
        && isOpen(parameter)) {
      reject(
          SqlState.INDETERMINATE_DATATYPE,
          "could not determine data type of parameter $" + (parameter.index() + 1));
    }
  }

  /// Checks a literal as PostgreSQL does when it reads the statement, even if no row needs it.
  void literal(String text, SqlType type) {
    if (!isOn() || !(type.isNumeric() || type.definition() instanceof EnumType)) {
      return;
    }
    if (Casts.convert(text, type.unconstrained()) instanceof EnumValue value) {
      Enumeration.requireCommitted(schema, value);
    }
  }

  private static boolean isVisible(Schema schema, ExtensionKind extension, TypeName name) {
    return extension.find(schema) != null
        && (name.schema() != null
            || schema.isForStoredText()
            || schema.searchedSchemas(true).contains(extension.home(schema)));
  }

  /// Returns the type that a name has resolved to, or throws if the schema is strict and PostgreSQL
  /// would not know the name.
  public static SqlType named(Schema schema, TypeName name, SqlType type) {
    if (!schema.isStrict() || UserTypes.id(type) != 0) {
      return type;
    }
    ExtensionKind extension = ExtensionKind.of(type);
    if (extension != null && !StrictCasts.covers(type) && extension.find(schema) == null) {
      extension = null; // A type such as `vector` is Varve's own until its extension is created.
    }
    if (FOREIGN_TYPES.matcher(name.name()).matches()
        || (extension != null && !isVisible(schema, extension, name))) {
      throw new SqlException(
              SqlState.UNDEFINED_OBJECT, "type " + Names.quote(name.name()) + " does not exist")
          .withHint(
              extension == null
                  ? "Use " + type.standardName() + "."
                  : extension.find(schema) == null
                      ? installing(extension)
                      : "Qualify the name, or add its schema to search_path.")
          .at(name.position());
    }
    if (name.name().equals("text") && !name.arguments().isEmpty()) {
      throw new SqlException(
              SqlState.SYNTAX_ERROR, "type modifier is not allowed for type \"text\"")
          .at(name.position());
    }
    return type;
  }
}
