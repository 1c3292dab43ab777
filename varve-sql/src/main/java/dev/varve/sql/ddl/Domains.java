package dev.varve.sql.ddl;

import static dev.varve.sql.ddl.DdlContext.at;
import static dev.varve.sql.ddl.DdlContext.error;

import dev.varve.sql.catalog.Check;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Domain;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Hints;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.UserCollation;
import dev.varve.sql.catalog.UserTypes;
import dev.varve.sql.catalog.Validity;
import dev.varve.sql.exec.RowExpression;
import dev.varve.sql.syntax.Ddl;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.TypeCommand;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Collation;
import dev.varve.sql.type.DomainType;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Creates and alters domains.
record Domains(DdlContext ddl) {
  void create(int namespace, int id, String name, TypeCommand.CreateDomain create) {
    SqlType base = ddl.type(create.base());
    int depth = 0;
    for (DomainType each = base.domain(); each != null; each = each.base().domain()) {
      if (++depth == SqlType.NESTING_MAX) {
        throw new SqlException(
            SqlState.PROGRAM_LIMIT_EXCEEDED,
            "at most " + SqlType.NESTING_MAX + " domains can be based on each other");
      }
    }
    ddl.add(
        namespace, new Domain(id, name, base, null, ddl.schema().domainDefault(base), List.of()));
    Name written = create.base().collation();
    Collation collation =
        written == null ? Collation.DEFAULT : UserCollation.resolve(ddl.schema(), written);
    if (collation.id() == 0 && collation.isByCodePoint() && !collation.equals(Collation.DEFAULT)) {
      ddl.put(
          ddl.schema()
              .entry(id)
              .with(Hints.NONE.with(Entry.SELF, Hints.COLLATION, collation.name())));
    }
    create.clauses().forEach(clause -> alter(ddl.schema().entry(id), clause));
  }

  void alter(Entry entry, TypeCommand change) {
    Domain domain = (Domain) entry.definition();
    List<Check> checks = new ArrayList<>(domain.checks());
    String notNull = domain.notNull();
    switch (change) {
      case TypeCommand.SetDefault set -> {
        Ddl.Source value = set.value();
        domain = domain.withDefault(value == null ? null : defaultSql(domain, value));
      }
      case TypeCommand.SetNotNull set when !set.notNull() -> notNull = null;
      case TypeCommand.SetNotNull set -> {
        notNull = notNull != null ? notNull : newName(entry, set.name(), "not_null");
        validate(domain, SqlState.NOT_NULL_VIOLATION, value -> value != null);
      }
      case TypeCommand.AddCheck add -> {
        checks.add(
            new Check(
                newName(entry, add.name(), "check"),
                condition(domain, add.condition()),
                add.valid() ? Validity.VALID : Validity.NOT_VALID));
        if (add.valid()) {
          validate(domain, checks.getLast());
        }
      }
      case TypeCommand.DropConstraint drop -> {
        String name = drop.name().text();
        if (drop.ifExists() && !entry.constraintNames().contains(name)) {
          ddl.skipMissing("constraint", drop.name());
        } else if (name.equals(notNull)) {
          notNull = null;
        } else {
          checks.remove(position(domain, drop.name()));
        }
      }
      case TypeCommand.RenameConstraint rename
          when rename.name().text().equals(((Domain) entry.definition()).notNull()) ->
          notNull = newName(entry, rename.to(), "");
      case TypeCommand.RenameConstraint rename -> {
        int at = position(domain, rename.name());
        Check old = checks.get(at);
        checks.set(at, new Check(newName(entry, rename.to(), ""), old.sql(), old.validity()));
      }
      case TypeCommand.ValidateConstraint validate -> {
        int at = position(domain, validate.name());
        validate(domain, checks.get(at));
        checks.set(at, new Check(validate.name().text(), checks.get(at).sql()));
      }
      default -> throw new IllegalArgumentException(change.toString());
    }
    ddl.put(ddl.schema().entry(entry.id()).with(domain.withConstraints(notNull, checks)));
  }

  private String defaultSql(Domain domain, Ddl.Source source) {
    String sql = ddl.storedDefault(source, domain.base());
    RowExpression value = ddl.compile(sql, List.of());
    if (!ddl.casts().assigns(sql, value.type(), domain.base())) {
      throw new SqlException(
              SqlState.DATATYPE_MISMATCH,
              "the default is of type " + value.type() + ", not " + domain.base())
          .at(source.position());
    }
    if (value.isConstant()) {
      Casts.assign(value.evaluate(ddl.statement(), new Object[0]), domain.base(), ddl.statement());
    }
    return sql;
  }

  private String condition(Domain domain, Ddl.Source source) {
    String sql = ddl.stored(source, domain.value());
    SqlType type = at(source.position(), () -> ddl.compile(sql, domain.value())).type();
    if (SqlType.common(type, SqlType.BOOLEAN) == null) {
      throw new SqlException(SqlState.DATATYPE_MISMATCH, "CHECK needs a boolean, not " + type)
          .at(source.position());
    }
    return sql;
  }

  private static String newName(Entry entry, @Nullable Name given, String suffix) {
    List<String> taken = entry.constraintNames();
    if (given != null && taken.contains(given.text())) {
      throw error(SqlState.DUPLICATE_OBJECT, "constraint", given, "already exists");
    }
    String stem = given != null ? given.text() : entry.name() + "_" + suffix;
    String name = stem;
    for (int n = 1; taken.contains(name); n++) {
      name = stem + n;
    }
    return name;
  }

  private static int position(Domain domain, Name check) {
    int at = domain.checks().stream().map(Check::name).toList().indexOf(check.text());
    if (at < 0) {
      throw error(SqlState.UNDEFINED_OBJECT, "constraint", check, "does not exist");
    }
    return at;
  }

  private void validate(Domain domain, Check check) {
    RowExpression condition = ddl.compile(check.sql(), domain.value());
    validate(
        domain,
        SqlState.CHECK_VIOLATION,
        value ->
            !(condition.evaluate(ddl.statement(), new Object[] {value}) instanceof Boolean holds)
                || holds);
  }

  /// Checks the stored values of a domain and of the domains that are based on it.
  private void validate(Domain domain, SqlState violation, Predicate<@Nullable Object> holds) {
    for (Table user : new TypeChanges(ddl).tablesUsing(domain.id())) {
      Table table = ddl.editor().lock(user);
      for (Column column : table.columns()) {
        if (UserTypes.contains(column.type(), domain.id())) {
          validate(domain, table, column, violation, holds);
        }
      }
    }
  }

  private void validate(
      Domain domain,
      Table table,
      Column column,
      SqlState violation,
      Predicate<@Nullable Object> holds) {
    String where =
        "column " + Names.quote(column.name()) + " of table " + Names.quote(table.name());
    DomainType direct = column.type().domain();
    while (direct != null && UserTypes.id(direct.type()) != domain.id()) {
      direct = direct.base().domain();
    }
    if (direct == null) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED,
          "cannot check the new constraint, because "
              + where
              + " has the domain inside its values");
    }
    int position = table.columnIndex(column.name());
    ddl.editor()
        .forEachOfAllShards(
            table,
            (_, row) -> {
              if (!holds.test(row[position])) {
                throw new SqlException(
                        violation, where + " has values that violate the new constraint")
                    .withTable(ddl.schema().schemaName(table), table.name())
                    .withColumn(column.name());
              }
            });
  }
}
