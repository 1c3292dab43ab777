package dev.varve.sql.plan.bind;

import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.SystemTable;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.plan.Command;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.Var;
import dev.varve.sql.syntax.Expr;
import dev.varve.sql.syntax.Statement;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Binds `UPDATE pg_settings`, which calls `set_config` for each row that it finds.
final class SettingsUpdate {
  private SettingsUpdate() {}

  /// Returns null if the statement is any other.
  static @Nullable Command bind(Binder binder, Statement.Dml statement, Scope enclosing) {
    if (!(statement instanceof Statement.Update update)) {
      return null;
    }
    Entry entry = binder.resolver.relation(update.target().name());
    if (entry.id() != 0
        || !SystemTable.of((Table) entry.definition()).equals(SystemTable.named("pg_settings"))) {
      return null;
    }
    Statement.Assignment assignment = update.assignments().getFirst();
    if (update.assignments().size() > 1
        || !assignment.column().text().equals("setting")
        || !assignment.path().isEmpty()
        || assignment.value() instanceof Expr.Default
        || !update.returning().isEmpty()
        || update.from() != null) {
      throw new SqlException(
              SqlState.FEATURE_NOT_SUPPORTED,
              "an UPDATE of pg_settings can only give the column setting a value, without FROM or"
                  + " RETURNING")
          .at(assignment.column().position());
    }
    Scope outer = binder.queries().with(update.with(), enclosing);
    FromBinder from = new FromBinder(binder);
    FromBinder.Source settings =
        from.source(update.target().alias(), new RelationBinder(binder).read(update.target()));
    ExprBinder exprs = new ExprBinder(binder, new Scope(outer, settings.fields()));
    Rel rows = Rels.filter(settings.plan(), exprs.conditions(update.where()));
    Scalar value = exprs.bind(assignment.value());
    binder.types.expect(value, SqlType.TEXT);
    Scalar set =
        binder.call(
            "set_config",
            List.of(
                settings.fields().getFirst().column(),
                Scalars.cast(value, SqlType.TEXT),
                Scalars.FALSE));
    return new Command(
        new Rel.Compute(rows, List.of(new Var("set_config", SqlType.TEXT)), List.of(set)),
        new Command.Lock(),
        List.of(),
        List.of());
  }
}
