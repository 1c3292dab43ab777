package dev.varve.sql.storage;

import dev.varve.sql.catalog.Check;
import dev.varve.sql.catalog.Domain;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Oids;
import dev.varve.sql.type.DomainType;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Applies the constraints of domains, which it compiles on first use.
///
/// @threads the session's
final class DomainChecks {
  private static final int CACHED_MAX = 256;

  /// A check can cast to a domain, so checks can nest.
  private static final int DEPTH_MAX = 64;

  private record Compiled(
      Domain domain, List<Check> checks, List<RowRules.Expression> conditions) {}

  private final Map<Integer, Compiled> cache = new HashMap<>();
  private int depth;

  /// Checks the base domains first.
  void check(StatementContext context, DomainType type, DomainType target, @Nullable Object value) {
    DomainType base = type.base().domain();
    if (base != null) {
      check(context, base, target, value);
    }
    Compiled compiled = compiled(context, Oids.id(type.oid()));
    if (value == null && compiled.domain.notNull() != null) {
      throw violation(
          context, target, SqlState.NOT_NULL_VIOLATION, "domain %s does not allow null values");
    }
    if (depth == DEPTH_MAX) {
      throw violation(
          context,
          target,
          SqlState.STATEMENT_TOO_COMPLEX,
          "the checks of domain %s are nested too deeply");
    }
    // A check on the time or the session cannot tell whether a stored value was valid when written.
    boolean stored = context.transaction.purpose() == SqlTransaction.Purpose.MOVE;
    depth++;
    try {
      for (int i = 0; i < compiled.checks.size(); i++) {
        RowRules.Expression condition = compiled.conditions.get(i);
        if ((!stored || condition.isImmutable())
            && condition.evaluate(context, new Object[] {value}) instanceof Boolean holds
            && !holds) {
          String name = compiled.checks.get(i).name();
          throw violation(
                  context,
                  target,
                  SqlState.CHECK_VIOLATION,
                  "value for domain %s violates check constraint "
                      + Names.quote(name).replace("%", "%%"))
              .withConstraint(name);
        }
      }
    } finally {
      depth--;
    }
  }

  private static SqlException violation(
      StatementContext context, DomainType type, SqlState state, String message) {
    Entry entry = context.schema().entry(Oids.id(type.oid()));
    return new SqlException(state, message.formatted(type.name()))
        .withDataType(context.schema().namespace(entry).name(), entry.name());
  }

  @SuppressWarnings("ReferenceEquality") // An unchanged definition keeps its instance.
  private Compiled compiled(StatementContext context, int id) {
    Domain domain = (Domain) context.schema().entry(id).definition();
    Compiled known = cache.get(id);
    if (known == null || known.domain != domain) {
      RowRules.Compiler compiler =
          context.transaction.store.compiler(context.schema().homeOf(domain));
      List<Check> checks =
          domain.checks().stream().sorted(Comparator.comparing(Check::name)).toList();
      known =
          new Compiled(
              domain,
              checks,
              checks.stream().map(check -> compiler.compile(check.sql(), domain.value())).toList());
      if (cache.size() == CACHED_MAX) {
        cache.clear();
      }
      cache.put(id, known);
    }
    return known;
  }
}
