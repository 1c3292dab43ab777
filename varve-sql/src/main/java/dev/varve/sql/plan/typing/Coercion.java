package dev.varve.sql.plan.typing;

import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.UserTypes;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.Var;
import dev.varve.sql.syntax.LongNames;
import dev.varve.sql.type.Arithmetic;
import dev.varve.sql.type.CastContext;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.CharType;
import dev.varve.sql.type.CitextType;
import dev.varve.sql.type.CollatedType;
import dev.varve.sql.type.NameType;
import dev.varve.sql.type.ObjectIdType;
import dev.varve.sql.type.PseudoType;
import dev.varve.sql.type.RowType;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.textsearch.LanguageType;
import dev.varve.sql.type.time.TimeArithmetic;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Implicit conversions. A string literal, a text parameter or `NULL` takes its context's type.
public final class Coercion {
  /// The given parameter types; unknown ones are filled in from their context.
  public final List<SqlType> inferred;

  /// Whether a string that is assigned to a user's type is converted at once, and so may fail.
  public boolean convertsLabels;

  /// Whether the parameters have their types for certain. A Java string does not: it may stand for
  /// a value of any type.
  public boolean fixedParameters;

  /// Resolves a literal that names a catalog entry, or returns null.
  private final BiFunction<Scalar, SqlType, @Nullable Scalar> objectIds;

  /// The constants that were cast to text, and so are not quoted literals any more.
  private final Set<Scalar> declaredText = Collections.newSetFromMap(new IdentityHashMap<>(2));

  public SessionLiterals literals = new SessionLiterals(null);

  public final NanosecondTimes nanoseconds;
  public final Strictness strict;

  public Coercion(
      List<SqlType> parameterTypes,
      FunctionRegistry functions,
      BiFunction<Scalar, SqlType, @Nullable Scalar> objectIds,
      Schema schema,
      BooleanSupplier inStoredText) {
    strict = new Strictness(schema, this, inStoredText);
    this.objectIds = objectIds;
    nanoseconds = new NanosecondTimes(functions);
    inferred = new ArrayList<>(parameterTypes);
  }

  public static boolean isUntyped(Scalar value) {
    SqlType.Kind kind = value.type().kind();
    return kind == SqlType.Kind.NULL
        || (kind == SqlType.Kind.TEXT
            && (value instanceof Scalar.Constant || value instanceof Scalar.Parameter));
  }

  /// Notes the type that the context expects of a value, in case it is a parameter.
  public void expect(Scalar value, SqlType type) {
    if (value instanceof Scalar.Constant(String text, SqlType given)
        && given.kind() == SqlType.Kind.TEXT
        && !declaredText.contains(value)) {
      strict.literal(text, type);
    }
    if (convertsLabels
        && value instanceof Scalar.Constant(String text, SqlType _)
        && UserTypes.id(type) != 0) {
      var _ = Casts.convert(text, type);
    }
    if (value instanceof Scalar.Parameter parameter
        && parameter.index() < inferred.size()
        && inferred.get(parameter.index()).kind() == SqlType.Kind.NULL) {
      inferred.set(parameter.index(), strict.declaredParameters ? type.base() : type);
    }
  }

  /// Gives an untyped value the kind of `type`, and leaves any other value alone.
  public Scalar adopt(Scalar value, SqlType type) {
    return isUntyped(value) && type.kind() != SqlType.Kind.NULL
        ? cast(value, type.unconstrained())
        : value;
  }

  public Scalar cast(Scalar given, SqlType type) {
    Scalar value = OpenLiterals.toward(given, type);
    if (type.isDateTime() && NanosecondTimes.isTime(value)) {
      return Scalars.cast(nanoseconds.asInstant(value), type);
    }
    expect(value, type);
    Scalar named =
        (type.definition() instanceof ObjectIdType
                    || type.definition().equals(LanguageType.REGCONFIG))
                && !declaredText.contains(value)
            ? objectIds.apply(value, type)
            : null;
    if (named != null) {
      return named;
    }
    if (value instanceof Scalar.Constant constant && isUntyped(value) && !needsCatalog(type)) {
      return literals.convert(constant, type);
    }
    // A literal is read at once as the base type of a domain.
    boolean literal = value instanceof Scalar.Constant && isUntyped(value) && type.domain() != null;
    return Scalars.cast(literal ? cast(value, type.base()) : withTypedFields(value, type), type);
  }

  /// Reads the literals of a row constructor as the fields of a type, so that a view can pin them.
  private Scalar withTypedFields(Scalar value, SqlType type) {
    if (!(value instanceof Scalar.Call call
        && call.name().equals("ROW")
        && type.definition() instanceof RowType row
        && !row.isAnonymous()
        && !value.type().isSame(type)
        && row.fields().size() == call.args().size())) {
      return value;
    }
    List<Scalar> fields = new ArrayList<>();
    for (RowType.Field field : row.fields()) {
      Scalar given = call.arg(fields.size());
      fields.add(
          given instanceof Scalar.Constant && !field.type().isString()
              ? adopt(given, field.type().base())
              : withTypedFields(given, field.type()));
    }
    return Scalars.row(row.fields().stream().map(RowType.Field::name).toList(), fields);
  }

  /// Domains and object names are applied when the statement runs, with its catalog.
  private static boolean needsCatalog(SqlType type) {
    return type.domain() != null
        || (type.kind() == SqlType.Kind.OTHER
            && UserTypes.anyPart(type, part -> part.domain() != null || ObjectIdType.isIn(part)));
  }

  /// Evaluates `CAST`.
  public Scalar castExplicitly(Scalar given, SqlType target) {
    Scalar value = strict.isOn() ? given : OpenLiterals.toward(given, target);
    // A cast among text types keeps the collation.
    SqlType type =
        value.type().definition() instanceof CollatedType text
                && target.kind() == SqlType.Kind.TEXT
                && target.domain() == null
            ? text.collation().apply(target)
            : target;
    if (!Casts.canCast(value.type(), type) || !strict.converts(value, type, CastContext.EXPLICIT)) {
      throw new SqlException(
          SqlState.CANNOT_COERCE, "cannot cast type " + value.type() + " to " + type);
    }
    // Only a cast makes a client's parameter a domain. A comparison must accept any value.
    if (type.domain() != null
        && value instanceof Scalar.Parameter parameter
        && parameter.index() < inferred.size()
        && inferred.get(parameter.index()).kind() == SqlType.Kind.NULL) {
      inferred.set(parameter.index(), type);
    }
    Scalar result = cast(TextOperands.beforeCast(value, type), type);
    if (result instanceof Scalar.Constant && type.kind() == SqlType.Kind.TEXT) {
      declaredText.add(result);
    }
    return OpenLiterals.closed(result);
  }

  /// Returns the types by which an overload is chosen, with quoted literals marked.
  public List<SqlType> argumentTypes(List<Scalar> arguments) {
    List<SqlType> types = new ArrayList<>(arguments.size());
    for (Scalar value : arguments) {
      boolean literal =
          value instanceof Scalar.Constant
              && value.type().kind() == SqlType.Kind.TEXT
              && !declaredText.contains(value);
      types.add(literal ? PseudoType.LITERAL : value.type());
    }
    return types;
  }

  /// Converts a value that must be of the same family as `type`.
  public Scalar require(Scalar value, SqlType type, String what) {
    if ((!isUntyped(value) && SqlType.common(value.type(), type) == null)
        || !strict.converts(value, type, CastContext.ASSIGNMENT)) {
      throw new SqlException(
          SqlState.DATATYPE_MISMATCH, what + " must be of type " + type + ", not " + value.type());
    }
    return value.type().isSame(type) ? value : cast(value, type);
  }

  /// Returns the type to which all values convert.
  public static SqlType common(List<Scalar> values, String what) {
    SqlType common = SqlType.NULL;
    boolean untyped = false;
    boolean text = false;
    for (Scalar value : OpenLiterals.beside(values)) {
      if (isUntyped(value)) {
        untyped = true;
        text |= value.type().kind() == SqlType.Kind.TEXT;
        continue;
      }
      SqlType wider = SqlType.unified(common, value.type());
      if (wider == null) {
        throw new SqlException(
            SqlState.DATATYPE_MISMATCH,
            what + " cannot combine the types " + common + " and " + value.type() + "; add a cast");
      }
      common = wider;
    }
    if (text && common.kind() == SqlType.Kind.NULL) {
      return SqlType.TEXT;
    }
    return untyped ? common.unconstrained() : common;
  }

  /// Converts all values to their common type.
  public List<Scalar> unify(List<Scalar> values, String what) {
    strict.common(values, what);
    SqlType type = common(keepingText(values), what);
    return values.stream().map(value -> cast(value, type)).toList();
  }

  /// Checks that values can be compared. Typed values stay as they are, so that indexes apply. An
  /// integer compared with a timestamp counts microseconds, and a boolean compared with an integer
  /// is 0 or 1.
  public List<Scalar> comparable(List<Scalar> values, String what) {
    if (comparesSystemName(values)) {
      return values.stream()
          .map(value ->
              strict.isOn()
                      && value instanceof Scalar.Constant(String name, SqlType text)
                      && !declaredText.contains(value)
                      && LongNames.reachesLimit(name)
                  ? new Scalar.Constant(LongNames.cut(name), text)
                  : adopt(value, SqlType.TEXT))
          .collect(Collectors.toCollection(ArrayList::new));
    }
    List<Scalar> result = new ArrayList<>(OpenLiterals.beside(values));
    // Beside `char(n)`, the cast decides whether trailing spaces count.
    Scalar padded = null;
    for (Scalar value : values) {
      padded = value.type().isSame(CharType.CHAR) ? value : padded;
    }
    if (padded == null) {
      result.replaceAll(TextOperands::unlabelled);
    } else if (result.stream().noneMatch(Coercion::isTypedText)) {
      // PostgreSQL gives a longer list the type of its left operand.
      boolean isList = values.size() > 2 && what.equals("IN") && !isUntyped(values.getFirst());
      result.replaceAll(value -> isList || fitsPadded(value) ? adopt(value, CharType.CHAR) : value);
    }
    result = new ArrayList<>(keepingText(result));
    for (Scalar value : values) {
      if (value.type().isInteger()) {
        result.replaceAll(IntegerOperands::counted);
        break;
      }
    }
    if (values.stream().anyMatch(NanosecondTimes::isTime)) {
      result.replaceAll(nanoseconds::asNanoseconds);
    }
    for (Scalar value : result) {
      if (value.type().isDateTime() && value.type().kind() != SqlType.Kind.DATE) {
        result.replaceAll(other -> other.type().isInteger() ? cast(other, value.type()) : other);
        break;
      }
    }
    SqlType type = common(padded == null ? result : withDecisiveFirst(padded, result), what);
    boolean mixes =
        type.isNumeric() || (type.isDateTime() && type.kind() != SqlType.Kind.TIMESTAMPTZ);
    result.replaceAll(value ->
        (mixes && value.type().kind() != SqlType.Kind.OTHER) || value.type().isSame(type)
            ? adopt(value, type)
            : cast(value, type.unconstrained()));
    return result;
  }

  /// Returns whether a value compares alike as a `char(n)`, which lets an index apply.
  private static boolean fitsPadded(Scalar value) {
    return isVarchar(value)
        || (value instanceof Scalar.Constant(String text, SqlType _) && !text.endsWith(" "));
  }

  private static boolean isVarchar(Scalar value) {
    return value.type().base().name().equals("varchar");
  }

  /// In a comparison, `text` wins over `char(n)`, and that over `varchar`, on either side.
  private static List<Scalar> withDecisiveFirst(Scalar padded, List<Scalar> values) {
    return Rels.concat(
        List.of(values.stream().filter(Coercion::isTypedText).findFirst().orElse(padded)), values);
  }

  /// Returns whether a value is a `text` in every context.
  private static boolean isTypedText(Scalar value) {
    return value.type().kind() == SqlType.Kind.TEXT && !isVarchar(value) && !isUntyped(value);
  }

  /// Keeps the constants and parameters that were declared as text from taking the type `citext` or
  /// `char(n)` of another value, which would ignore their case or their trailing spaces.
  public List<Scalar> keepingText(List<Scalar> values) {
    boolean needed = false;
    for (Scalar value : values) {
      needed |= value.type().isSame(CitextType.CITEXT) || value.type().isSame(CharType.CHAR);
    }
    return needed ? values.stream().map(this::keepingText).toList() : values;
  }

  private Scalar keepingText(Scalar value) {
    return value.type().kind() == SqlType.Kind.TEXT
            && (value instanceof Scalar.Parameter ? fixedParameters : declaredText.contains(value))
        ? new Scalar.Apply(Op.CAST, List.of(value), value.type())
        : value;
  }

  /// Identifiers are not cut to the length of a `name`, so neither is text that is compared with
  /// one.
  private static boolean comparesSystemName(List<Scalar> values) {
    boolean found = false;
    for (Scalar value : values) {
      if (value.type().isSame(NameType.NAME)) {
        found |= isSystemName(value);
      } else if (value.type().kind() != SqlType.Kind.TEXT && !isUntyped(value)) {
        return false;
      }
    }
    return found;
  }

  public static boolean isSystemName(Scalar value) {
    return value instanceof Var column
        && column.type().isSame(NameType.NAME)
        && column.table() != null
        && column.table().isVirtual();
  }

  public Scalar compare(Op op, Scalar left, Scalar right) {
    List<Scalar> operands = comparable(List.of(left, right), "a comparison");
    return FigureOperands.isFigure(operands.getFirst())
        ? FigureOperands.compare(op, operands)
        : new Scalar.Apply(op, operands, SqlType.BOOLEAN);
  }

  public Scalar arithmetic(Op op, Scalar left, Scalar right) {
    Scalar a = adopt(left, partner(op, right.type(), left));
    Scalar b = adopt(right, partner(op, left.type(), right));
    return new Scalar.Apply(
        op, List.of(a, b), Arithmetic.resultType(op.symbol().charAt(0), a.type(), b.type()));
  }

  private SqlType partner(Op op, SqlType known, Scalar untyped) {
    if (known.isDateTime() || TimeArithmetic.isTime(known)) {
      boolean duration =
          untyped instanceof Scalar.Constant(String text, SqlType _)
              && text.matches("\\d+ ?[a-zA-Z].*");
      return op == Op.ADD || (duration && !(strict.isOn() && known.isDateTime()))
          ? SqlType.INTERVAL
          : known;
    }
    return known.kind() == SqlType.Kind.INTERVAL && op != Op.ADD && op != Op.SUBTRACT
        ? SqlType.DOUBLE
        : known;
  }
}
