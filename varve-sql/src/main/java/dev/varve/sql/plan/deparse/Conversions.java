package dev.varve.sql.plan.deparse;

import static dev.varve.sql.type.hstore.HstoreType.HSTORE;

import dev.varve.sql.catalog.ExtensionKind;
import dev.varve.sql.catalog.Namespace;
import dev.varve.sql.catalog.PgType;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.UserTypes;
import dev.varve.sql.function.CatalogNames;
import dev.varve.sql.plan.deparse.Term.Form;
import dev.varve.sql.syntax.Spelling;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.CharType;
import dev.varve.sql.type.NameType;
import dev.varve.sql.type.ObjectIdType;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.SqlType.Kind;
import dev.varve.sql.type.TypeContext;
import dev.varve.sql.type.Values;
import dev.varve.sql.type.cube.CubeType;
import dev.varve.sql.type.textsearch.LanguageType;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Writes constants and casts, including the implicit casts that PostgreSQL shows.
record Conversions(Schema schema, TypeContext session, Layout layout) {
  private static final Pattern RELATIVE_TIME = Pattern.compile("(?i)now|today|tomorrow|yesterday");

  static Term untyped(@Nullable String contents) {
    return new Term(
        contents == null ? "NULL" : quote(contents), SqlType.NULL, Form.UNTYPED, contents);
  }

  static String quote(String contents) {
    if (contents.indexOf(Layout.BREAK) >= 0) {
      throw new Unwritable();
    }
    return "'" + contents.replace("'", "''") + "'";
  }

  String name(SqlType type) {
    if (UserTypes.id(type) != 0) {
      return UserTypes.declaration(schema, type);
    }
    return prefix(schema, ExtensionKind.of(type)) + PgType.of(type).format(PgType.modifier(type));
  }

  /// Returns the name of a function or operator class, with the schema of its extension if needed.
  static String member(Schema schema, String name) {
    return prefix(schema, ExtensionKind.owning(name)) + Spelling.name(name);
  }

  /// Returns an operator, with the schema of its extension if needed.
  String operator(String symbol, SqlType left, SqlType right) {
    ExtensionKind owner = left.isSame(right) || left.isString() ? ExtensionKind.of(left) : null;
    if (symbol.matches("<[~%]>")) {
      owner = ExtensionKind.VECTOR;
    }
    if (owner == null && left.isString() && right.isString() && symbol.matches("<*%>*|<+->+")) {
      owner = ExtensionKind.PG_TRGM;
    }
    if (symbol.matches("->?|\\?[|&]?|#=") && (left.isSame(HSTORE) || right.isSame(HSTORE))) {
      owner = ExtensionKind.HSTORE;
    }
    if (!left.isSame(right)
        && (ExtensionKind.of(left) == ExtensionKind.LTREE
            || ExtensionKind.of(right) == ExtensionKind.LTREE)
        && symbol.matches("[~?@]|@>|<@" + (left.isArray() || right.isArray() ? "" : "|\\|\\|"))) {
      return operator(symbol, ExtensionKind.LTREE);
    }
    if (left.isSame(SqlType.INTEGER.array())
        && symbol.matches("[-+|&#]|@@")
        && ExtensionKind.INTARRAY.find(schema) != null) {
      return operator(symbol, ExtensionKind.INTARRAY);
    }
    if (symbol.equals("<@>") || left.isSame(CubeType.CUBE)) {
      owner = symbol.equals("<@>") ? ExtensionKind.EARTHDISTANCE : ExtensionKind.CUBE;
    }
    return symbol.startsWith("IS") || left.isArray() ? symbol : operator(symbol, owner);
  }

  /// Returns a prefix operator, with the schema of its extension if needed.
  String operator(String symbol) {
    return operator(
        symbol,
        symbol.startsWith("%")
            ? ExtensionKind.HSTORE
            : symbol.equals("#") ? ExtensionKind.INTARRAY : null);
  }

  private String operator(String symbol, @Nullable ExtensionKind owner) {
    return qualified(schema, symbol, owner);
  }

  static String qualified(Schema schema, String symbol, @Nullable ExtensionKind owner) {
    String prefix = prefix(schema, owner);
    return prefix.isEmpty() ? symbol : "OPERATOR(" + prefix + symbol + ")";
  }

  /// Returns the schema of an extension and a dot, unless the search path has that schema.
  static String prefix(Schema schema, @Nullable ExtensionKind owner) {
    Namespace home = owner == null ? Namespace.PG_CATALOG : owner.home(schema);
    return schema.searchedSchemas(true).contains(home) ? "" : Spelling.name(home.name()) + ".";
  }

  Term constant(Object value, SqlType type) {
    String text =
        value.equals(LanguageType.UNACCENT)
            ? member(schema, value.toString())
            : Values.output(value, type, session);
    boolean unsigned = !text.isEmpty() && Character.isDigit(text.charAt(0));
    boolean bare =
        (type.kind() == Kind.INTEGER && unsigned)
            || (type.kind() == Kind.DECIMAL && unsigned && text.contains("."));
    return new Term(
        value instanceof Boolean ? value.toString() : bare ? text : quote(text) + "::" + name(type),
        type,
        Form.CONSTANT);
  }

  /// Gives a literal a type.
  private Term read(Term term, SqlType type) {
    String contents = term.literal();
    if (contents != null && type.definition() instanceof ObjectIdType kind) {
      return new Term(quote(findable(kind, contents)) + "::" + name(type), type, Form.CONSTANT);
    }
    if (contents != null && !type.isString() && !RELATIVE_TIME.matcher(contents).find()) {
      try {
        return constant(Casts.parse(contents, type, TypeContext.DEFAULT), type);
      } catch (SqlException _) {
        // Only a running statement can read this literal, so it keeps its spelling.
      }
    }
    return new Term(term.text() + "::" + name(type), type, Form.CONSTANT);
  }

  /// Returns a name of a stored text, with its schema if the search path does not find it.
  private String findable(ObjectIdType kind, String name) {
    CatalogNames visible = new CatalogNames(schema);
    for (CatalogNames names : List.of(visible, new CatalogNames(schema.forStoredText()))) {
      try {
        return Objects.requireNonNullElse(visible.name(kind, names.oid(kind, name)), name);
      } catch (SqlException _) {
        // It is a number, or this path does not find it.
      }
    }
    return name;
  }

  /// Writes `CAST`, unless the value has the type already.
  Term cast(Term term, SqlType type) {
    if (term.isUntyped() && type.domain() == null) {
      Term value = read(term, plain(type));
      return type.equals(value.type()) ? value : cast(value, type);
    }
    if (term.isUntyped()) {
      return cast(read(term, plain(type)), type);
    }
    if (term.type().equals(type)) {
      return term;
    }
    String text = term.text();
    if (term.form() == Form.CONSTANT && term.type().equals(plain(type)) && type.domain() == null) {
      String label = "::" + name(term.type());
      text = text.endsWith(label) ? text.substring(0, text.length() - label.length()) : text;
    } else if (!layout.pretty || !term.isClosed()) {
      text = "(" + text + ")";
    }
    boolean relabels = term.type().isString() || type.isString() || term.type().isArray();
    return new Term(text + "::" + name(type), type, relabels ? Form.CLOSED : Form.CALL);
  }

  /// Converts a value to a type, whatever their modifiers.
  Term implicit(Term term, SqlType type) {
    if (type.kind() == Kind.NULL) {
      return term;
    }
    return term.type().equals(type) || (term.type().domain() == null && same(term.type(), type))
        ? term
        : cast(term, type.domain() == null ? plain(type) : type);
  }

  /// Gives an untyped value a type, and leaves other values alone.
  Term adopt(Term term, SqlType type) {
    return term.isUntyped() && type.kind() != Kind.NULL ? read(term, plain(type)) : term;
  }

  /// Removes modifiers and domains. Unlike [SqlType#unconstrained] it keeps `varchar`.
  static SqlType plain(SqlType type) {
    SqlType bare = type.unconstrained();
    boolean varchar =
        (type.isArray() ? type.element() : type).kind() == Kind.TEXT
            && (type.precision() > 0 || type.scale() > 0);
    return !varchar ? bare : type.isArray() ? SqlType.VARCHAR.array() : SqlType.VARCHAR;
  }

  private static boolean same(SqlType a, SqlType b) {
    return (a.isSame(b) || a.isString()) && PgType.of(a).oid() == PgType.of(b).oid();
  }

  /// Converts an argument to its parameter. Integers keep their width, since Varve's functions take
  /// `bigint` where PostgreSQL's take `integer`.
  Term argument(Term term, SqlType parameter) {
    SqlType own = term.type();
    if (term.isUntyped()) {
      return adopt(term, parameter.isInteger() ? SqlType.INTEGER : parameter);
    }
    boolean converts =
        (own.isString() && !own.isSame(NameType.BYTE) && parameter.kind() == Kind.TEXT)
            || (own.isNumeric()
                && parameter.isNumeric()
                && parameter.kind().compareTo(own.kind()) > 0
                && !parameter.isInteger())
            || (own.kind() == Kind.DATE && parameter.kind() == Kind.TIMESTAMPTZ);
    return converts ? implicit(term, plain(parameter)) : based(term);
  }

  /// Converts a value of a domain to the base type.
  Term based(Term term) {
    return term.type().domain() == null ? term : cast(term, plain(term.type()));
  }

  /// Converts an operand of a comparison or of arithmetic to what the operator for both takes.
  Term operand(Term term, Term other) {
    SqlType own = term.isUntyped() ? other.type() : term.type();
    SqlType partner = other.isUntyped() ? own : other.type();
    if (own.kind() == Kind.NULL) {
      return adopt(term, SqlType.TEXT);
    }
    if (own.isString()
        && partner.isString()
        && (ExtensionKind.of(own.base()) == null || !own.isSame(partner))) {
      boolean padded =
          (own.isSame(CharType.CHAR) || partner.isSame(CharType.CHAR))
              && !same(own, SqlType.TEXT)
              && !same(partner, SqlType.TEXT);
      return implicit(
          term,
          own.definition() instanceof NameType
              ? plain(own)
              : padded ? CharType.CHAR : SqlType.TEXT);
    }
    if (own.isNumeric() && !own.isFloat() && partner.isFloat()) {
      return implicit(term, SqlType.DOUBLE);
    }
    return own.isInteger() && partner.kind() == Kind.DECIMAL
        ? implicit(term, SqlType.DECIMAL)
        : based(adopt(term, own));
  }

  /// Returns the type that the alternatives of `CASE` or the like share. Among strings the first
  /// type stays, since each converts to the others.
  static SqlType common(List<Term> terms, SqlType bound) {
    if (bound.isString() && bound.domain() == null) {
      for (Term term : terms) {
        if (term.type().isString()) {
          return plain(term.type());
        }
      }
    }
    return bound.kind() == Kind.NULL ? SqlType.TEXT : bound;
  }

  List<Term> unify(List<Term> terms, SqlType type) {
    return terms.stream().map(term -> implicit(term, type)).toList();
  }
}
