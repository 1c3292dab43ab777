package dev.varve.sql.plan.typing;

import dev.varve.sql.catalog.UserTypes;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.syntax.Expr;
import dev.varve.sql.syntax.Identifiers;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Interval;
import dev.varve.sql.type.ObjectIdType;
import dev.varve.sql.type.RowType;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.TypeContext;
import dev.varve.sql.type.Values;
import dev.varve.sql.type.time.DateStyle;
import dev.varve.sql.type.time.IntervalStyle;
import dev.varve.sql.type.time.TimeArithmetic;
import dev.varve.sql.type.time.Zone;
import java.time.Instant;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Converts quoted literals, some of which depend on the session's zone, styles or clock.
///
/// A plan is cached and shared, so a statement reads those in each run. SQL that the catalog stores
/// must mean the same to everyone, so there they are replaced with the values that they had for the
/// session that wrote it.
public final class SessionLiterals {
  /// The position of a literal in a view that the statement uses.
  public static final int STORED = -1;

  /// Thrown when the meaning of a literal turns out to depend on the session.
  private static final class NeedsSession extends RuntimeException {
    private static final long serialVersionUID = 1;

    NeedsSession() {
      super(null, null, false, false);
    }
  }

  private static final TypeContext NO_SESSION =
      new TypeContext() {
        @Override
        public Zone zone() {
          throw new NeedsSession();
        }

        @Override
        public Instant now() {
          throw new NeedsSession();
        }

        @Override
        public DateStyle dateStyle() {
          throw new NeedsSession();
        }

        @Override
        public IntervalStyle intervalStyle() {
          throw new NeedsSession();
        }

        @Override
        public boolean requiresXmlDocuments() {
          throw new NeedsSession();
        }
      };

  private final @Nullable TypeContext session;
  private final IdentityHashMap<Scalar, Integer> positions = new IdentityHashMap<>(2);
  private final Map<Integer, String> replacements = new HashMap<>();

  /// Creates a converter that reads literals in this session, or in each run if it is null.
  public SessionLiterals(@Nullable TypeContext session) {
    this.session = session;
  }

  /// Notes where a literal stands in the text.
  public Scalar at(int position, Scalar literal) {
    if ((session != null || position == STORED) && literal.type().kind() == SqlType.Kind.TEXT) {
      positions.put(literal, position);
    }
    return literal;
  }

  Scalar convert(Scalar.Constant literal, SqlType type) {
    Object text = literal.value();
    try {
      return new Scalar.Constant(
          text == null ? null : Casts.convert(text, SqlType.NULL, type, true, NO_SESSION), type);
    } catch (NeedsSession _) {
      Integer position = positions.get(literal);
      if (position != null && position == STORED) {
        // Only an upgraded view has such a literal.
        return new Scalar.Constant(Casts.cast(text, type), type);
      }
      if (session == null || text == null) {
        return Scalars.cast(literal, type);
      }
      Object value = Casts.convert(text, SqlType.NULL, type, true, session);
      if (position != null) {
        replacements.put(position, neutral(value));
      }
      return new Scalar.Constant(value, type);
    }
  }

  /// ISO 8601 is the one form of an interval that every `IntervalStyle` reads alike.
  private static String neutral(Object value) {
    return value instanceof Interval span
        ? IntervalStyle.ISO_8601.format(span)
        : Values.toText(value);
  }

  /// Rewrites an expression that is going to be read as a type, if it is only a literal or a row
  /// constructor with literals.
  public static String rewrite(String sql, SqlType type, TypeContext session) {
    Expr expr = Parser.parseExpression(sql);
    if (expr instanceof Expr.Literal(byte[] bytes, int _) && type.kind() == SqlType.Kind.BYTES) {
      return "'" + Values.toText(bytes) + "'";
    }
    SessionLiterals literals = new SessionLiterals(session);
    literals.read(expr, type);
    return withNameCast(withListType(literals.rewrite(sql), type), type);
  }

  /// Makes an expression that is only a list an array, if its column needs one. See [OpenLiterals].
  public static String withListType(String sql, SqlType type) {
    return (type.isArray() || type.isJson())
            && sql.startsWith("[")
            && Parser.parseExpression(sql) instanceof Expr.Call
        ? "ARRAY" + sql
        : sql;
  }

  /// Casts a default that is only an object's name, so that it depends on that object.
  public static String withNameCast(String sql, SqlType type) {
    return type.definition() instanceof ObjectIdType
            && Parser.parseExpression(sql) instanceof Expr.Literal(String _, int _)
        ? sql + "::" + type.base()
        : sql;
  }

  private void read(Expr expr, SqlType type) {
    if (expr instanceof Expr.Literal(String text, int position)
        && UserTypes.anyPart(type, TimeArithmetic::isTemporal)) {
      Scalar.Constant literal = new Scalar.Constant(text, SqlType.TEXT);
      at(position, literal);
      convert(literal, type.isArray() ? type.element().base().array() : type.base());
    } else if (expr instanceof Expr.Operation row
        && row.operator().equals("row")
        && type.definition() instanceof RowType target
        && target.fields().size() == row.operands().size()) {
      for (int i = 0; i < row.operands().size(); i++) {
        read(row.operands().get(i), target.fields().get(i).type());
      }
    }
  }

  /// Returns the text that was bound, with literals that every session reads alike.
  public String rewrite(String sql) {
    return Identifiers.replaceStrings(sql, replacements);
  }
}
