package dev.varve.sql.catalog;

import dev.varve.sql.syntax.Identifiers;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A constraint of a table or a domain: a row of `pg_constraint`.
///
/// @param type `p`, `u`, `x`, `c`, `f`, or `n` for `NOT NULL`
/// @param source the [Index], [Check], [ForeignKey] or [Column] that it stands for, or the [Domain]
///   that is `NOT NULL`
public record PgConstraint(long oid, String name, char type, Entry entry, Object source) {
  private static final int FIRST_CHECK = Oids.PARTS / 2 + 1;
  private static final int FIRST_FOREIGN_KEY = Oids.PARTS * 3 / 4;

  /// Returns the constraints of an entry.
  public static List<PgConstraint> of(Entry entry) {
    List<PgConstraint> all = new ArrayList<>();
    if (entry.definition() instanceof Domain domain) {
      if (domain.notNull() != null) {
        all.add(
            new PgConstraint(Oids.ofNotNull(entry.id(), 0), domain.notNull(), 'n', entry, domain));
      }
      addChecks(all, entry, domain.checks());
    }
    if (entry.definition() instanceof Table table) {
      for (Column column : table.columns()) {
        String name = table.notNullName(column);
        if (name != null) {
          all.add(
              new PgConstraint(
                  Oids.ofNotNull(entry.id(), column.slot()), name, 'n', entry, column));
        }
      }
      addChecks(all, entry, table.checks());
      for (Index index : table.indexes()) {
        if (index.ready() && index.isConstraint()) {
          char type =
              index.origin() == Index.Origin.PRIMARY_KEY ? 'p' : index.isExclusion() ? 'x' : 'u';
          all.add(new PgConstraint(Oids.ofConstraint(index), index.name(), type, entry, index));
        }
      }
      List<String> names = table.foreignKeys().stream().map(ForeignKey::name).toList();
      long[] oids = Oids.ofNamed(entry.id(), names, FIRST_FOREIGN_KEY, Oids.PARTS);
      for (int i = 0; i < oids.length; i++) {
        all.add(new PgConstraint(oids[i], names.get(i), 'f', entry, table.foreignKeys().get(i)));
      }
    }
    return all;
  }

  private static void addChecks(List<PgConstraint> all, Entry entry, List<Check> checks) {
    List<String> names = checks.stream().map(Check::name).toList();
    long[] oids = Oids.ofNamed(entry.id(), names, FIRST_CHECK, FIRST_FOREIGN_KEY);
    for (int i = 0; i < oids.length; i++) {
      all.add(new PgConstraint(oids[i], names.get(i), 'c', entry, checks.get(i)));
    }
  }

  /// Returns the constraint with this identifier, or null.
  public static @Nullable PgConstraint find(Schema schema, long oid) {
    for (Entry entry : Oids.owners(schema, oid)) {
      for (PgConstraint constraint : of(entry)) {
        if (constraint.oid == oid) {
          return constraint;
        }
      }
    }
    return null;
  }

  /// Returns the positions of the constrained columns; none for a domain.
  public List<Integer> columns() {
    if (!(entry.definition() instanceof Table table)) {
      return List.of();
    }
    return switch (source) {
      case Index index -> index.asDeclared().columns();
      case ForeignKey key -> key.asDeclared(key.columns());
      case Check check -> columnsIn(table, check.sql());
      default -> List.of(table.columnIndex(((Column) source).name()));
    };
  }

  /// Returns the positions of the columns that a stored expression reads.
  public static List<Integer> columnsIn(Table table, String sql) {
    return Identifiers.names(sql).stream().map(table::columnIndex).filter(i -> i >= 0).toList();
  }

  /// Returns when the constraint is checked.
  public Deferral deferral() {
    return switch (source) {
      case Index index -> index.deferral();
      case ForeignKey key -> key.deferral();
      default -> Deferral.NOT_DEFERRABLE;
    };
  }

  /// Returns which rows satisfy the constraint.
  public Validity validity() {
    return switch (source) {
      case Check check -> check.validity();
      case ForeignKey key -> key.validity();
      case Column column when !column.notNull() -> Validity.NOT_VALID;
      default -> Validity.VALID;
    };
  }
}
