package dev.varve.sql.pgcatalog;

import dev.varve.sql.catalog.Check;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.CommentKey;
import dev.varve.sql.catalog.DatabaseObject;
import dev.varve.sql.catalog.Definition;
import dev.varve.sql.catalog.Dependency;
import dev.varve.sql.catalog.Domain;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.EntryKind;
import dev.varve.sql.catalog.ForeignKey;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Namespace;
import dev.varve.sql.catalog.Oids;
import dev.varve.sql.catalog.PgConstraint;
import dev.varve.sql.catalog.PgType;
import dev.varve.sql.catalog.PublicationMember;
import dev.varve.sql.catalog.RollUp;
import dev.varve.sql.catalog.Sequence;
import dev.varve.sql.catalog.StoredQuery;
import dev.varve.sql.catalog.SystemTable;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.UserTypes;
import dev.varve.sql.catalog.View;
import dev.varve.sql.function.CatalogNames;
import dev.varve.sql.syntax.Expr;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.type.Collation;
import dev.varve.sql.type.ObjectIdType;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The rows of `pg_depend` and `pg_description`. An entry of any kind that has a
/// [catalog][Oids#catalogOf] gets its comment and its dependencies here.
final class DependencyRows {
  /// An object, or with a number above 0 one of its columns.
  private record Address(String catalog, long oid, int column) {
    Address(String catalog, long oid) {
      this(catalog, oid, 0);
    }

    long catalogOid() {
      return SystemTable.named(catalog).oid();
    }
  }

  private static final String NORMAL = "n";
  private static final String AUTOMATIC = "a";
  private static final String INTERNAL = "i";

  private final Rows rows;
  private final Entry entry;
  private final Address self;
  private final Set<List<Address>> seen = new HashSet<>();

  private DependencyRows(Rows rows, Entry entry, String catalog) {
    this.rows = rows;
    this.entry = entry;
    self = new Address(catalog, Oids.of(entry));
  }

  static void addTo(SystemCatalog catalog) {
    catalog.perEntry("pg_depend", forListed(DependencyRows::dependencies));
    catalog.perEntry("pg_description", forListed(DependencyRows::comments));
  }

  private static BiConsumer<Rows, Entry> forListed(Consumer<DependencyRows> source) {
    return (rows, entry) -> {
      String catalog =
          entry.definition() instanceof PublicationMember member
              ? PublicationRows.catalogOf(entry, member)
              : Oids.catalogOf(entry.kind());
      if (catalog != null) {
        source.accept(new DependencyRows(rows, entry, catalog));
      }
    };
  }

  private static Address column(Definition relation, int position) {
    return new Address("pg_class", Oids.of(relation.id()), Oids.attnum(relation, position));
  }

  private void comments() {
    if (entry.kind() == EntryKind.SCHEMA
        && entry.name().equals(Namespace.PUBLIC.name())
        && entry.comments().isEmpty()) {
      // A dump clears this comment unless it finds it.
      rows.add(
          "objoid classoid objsubid description",
          self.oid,
          self.catalogOid(),
          0,
          "standard public schema");
    }
    if (entry.comments().isEmpty()) {
      return;
    }
    CommentKey.partsOf(entry).forEach(this::comment);
  }

  private void comment(CommentKey key, String part) {
    String text = entry.comments().get(part);
    if (text != null) {
      rows.add(
          "objoid classoid objsubid description", key.object(), key.catalog(), key.column(), text);
    }
  }

  private void dependencies() {
    if (entry.namespace() != Namespace.ROOT
        && !(entry.definition() instanceof DatabaseObject)
        && entry.kind() != EntryKind.PUBLICATION_MEMBER) {
      add(self, new Address("pg_namespace", Oids.of(entry.namespace())), NORMAL);
    }
    if (entry.kind().isType()) {
      rowType();
    }
    Definition definition = entry.definition();
    for (int i = 0; i < definition.columns().size(); i++) {
      onType(column(definition, i), definition.columns().get(i).type());
    }
    StoredQuery query = entry.query();
    if (query != null) {
      rule(query);
      Table state = RollUp.stateOf(rows.schema().catalog(), entry);
      if (state != null) {
        // A dump creates the state first, as an ordinary table that the view then replaces.
        on(self, Dependency.on(state.id()), NORMAL);
      }
      if (definition instanceof View) {
        defaults(definition);
      }
    } else if (definition instanceof Sequence sequence && sequence.owner() != null) {
      on(self, sequence.owner(), sequence.isIdentity(rows.schema()) ? INTERNAL : AUTOMATIC);
    } else if (definition instanceof Domain domain) {
      onType(self, domain.base());
      onNamesIn(self, domain.defaultSql());
    } else if (!(definition instanceof Table)) {
      definition.dependencies().forEach(d -> on(self, d, d.owned() ? AUTOMATIC : NORMAL));
    }
    PgConstraint.of(entry).forEach(this::constraint);
    if (definition instanceof Table table) {
      if (table.bound() != null) {
        add(self, new Address("pg_class", Oids.of(table.bound().parent())), AUTOMATIC);
      }
      table
          .ancestry()
          .parents()
          .forEach(id -> add(self, new Address("pg_class", Oids.of(id)), NORMAL));
      if (table.partitionKey() != null) {
        table.partitionKey().expressions().forEach(sql -> onNamesIn(self, sql));
      }
      defaults(table);
      table.indexes().forEach(index -> index(table, index));
    }
  }

  private void rowType() {
    Address type = new Address("pg_type", Oids.ofType(entry.id()));
    add(new Address("pg_type", type.oid + 1), type, INTERNAL);
    if (entry.kind() == EntryKind.COMPOSITE) {
      add(new Address("pg_class", Oids.of(entry.id())), type, INTERNAL);
    } else if (entry.kind().isRelation()) {
      add(type, self, INTERNAL);
    }
  }

  /// A relation of which the query uses columns is listed only through them.
  private void rule(StoredQuery query) {
    Address rule = new Address("pg_rewrite", Oids.ofRule(entry.id()));
    add(rule, self, INTERNAL);
    List<Dependency> all = query.dependencies();
    for (Dependency each : all) {
      if (each.slot() != Dependency.WHOLE
          || all.stream().noneMatch(other -> other.on() == each.on() && other.slot() >= 0)) {
        on(rule, each, NORMAL);
      }
    }
  }

  private void defaults(Definition table) {
    for (int i = 0; i < table.columns().size(); i++) {
      Column column = table.columns().get(i);
      String sql = AttributeRows.expression(column);
      if (sql != null) {
        Address value = new Address("pg_attrdef", Oids.ofDefault(entry.id(), column));
        boolean generated = column.generatedSql() != null;
        add(value, column(table, i), generated ? INTERNAL : AUTOMATIC);
        if (generated) {
          PgConstraint.columnsIn((Table) table, sql)
              .forEach(c -> add(value, column(table, c), NORMAL));
        }
        if (column.sequenceId() != 0) {
          on(value, Dependency.on(column.sequenceId()), NORMAL);
        }
        onNamesIn(value, sql);
        onNamedObject(value, column.type(), sql);
      }
    }
  }

  /// Covers the names that a stored text does not record: those of routines, and those without a
  /// cast in an upgraded definition.
  private void onNamedObject(Address value, SqlType type, String sql) {
    if (!(type.definition() instanceof ObjectIdType kind)
        || entry.references().stream()
            .anyMatch(each -> each.sql().equals(sql) && !each.dependencies().isEmpty())) {
      return;
    }
    String catalog =
        switch (kind.identity().name()) {
          case "regclass" -> "pg_class";
          case "regtype" -> "pg_type";
          case "regproc", "regprocedure" -> "pg_proc";
          default -> null;
        };
    Expr expr = Parser.parseExpression(sql);
    if (catalog != null
        && (expr instanceof Expr.Cast cast ? cast.operand() : expr)
            instanceof Expr.Literal(String name, int _)) {
      try {
        add(
            value,
            new Address(catalog, new CatalogNames(rows.schema().forStoredText()).oid(kind, name)),
            NORMAL);
      } catch (SqlException _) {
        // The object has been dropped or renamed.
      }
    }
  }

  private void constraint(PgConstraint constraint) {
    Address own = new Address("pg_constraint", constraint.oid());
    List<Integer> columns = constraint.columns().stream().filter(i -> i >= 0).toList();
    columns.forEach(i -> add(own, column(entry.definition(), i), AUTOMATIC));
    if (columns.isEmpty()) {
      add(own, self, AUTOMATIC);
    }
    switch (constraint.source()) {
      case Index index -> {
        add(new Address("pg_class", Oids.of(index)), own, INTERNAL);
        index.shape().texts().forEach(sql -> onNamesIn(own, sql));
      }
      case Check check -> onNamesIn(own, check.sql());
      case ForeignKey key -> {
        Table parent = rows.schema().table(key.parentId());
        Index index = parent.index(key.parentIndexId());
        index.columns().forEach(i -> add(own, column(parent, i), NORMAL));
        add(own, new Address("pg_class", Oids.of(index)), NORMAL);
      }
      default -> {}
    }
  }

  private void index(Table table, Index index) {
    if (index.isConstraint()) {
      return;
    }
    Address own = new Address("pg_class", Oids.of(index));
    List<Integer> columns = new ArrayList<>(index.columns());
    columns.addAll(index.shape().included());
    for (String sql : index.shape().texts()) {
      columns.addAll(PgConstraint.columnsIn(table, sql));
      onNamesIn(own, sql);
    }
    columns.stream().filter(i -> i >= 0).forEach(i -> add(own, column(table, i), AUTOMATIC));
    if (index.columns().stream().allMatch(i -> i == Index.EXPRESSION)) {
      add(own, self, AUTOMATIC);
    }
  }

  private void onNamesIn(Address object, @Nullable String sql) {
    for (StoredQuery expression : entry.references()) {
      if (expression.sql().equals(sql)) {
        expression.dependencies().forEach(each -> on(object, each, NORMAL));
      }
    }
  }

  private void onType(Address object, SqlType type) {
    Collation collation = UserTypes.id(type) == 0 ? Collation.of(type) : null;
    if (collation != null && collation.id() != 0) {
      on(object, Dependency.on(collation.id()), NORMAL);
    }
    if (UserTypes.id(type) != 0) {
      add(object, new Address("pg_type", PgType.of(type).oid()), NORMAL);
    }
  }

  private void on(Address object, Dependency dependency, String type) {
    Entry target = rows.schema().catalog().find(dependency.on());
    String catalog = target == null ? null : Oids.catalogOf(target.kind());
    if (target == null || catalog == null) {
      return;
    }
    if (dependency.slot() == Dependency.TYPE) {
      add(object, new Address("pg_type", Oids.ofType(target.id())), type);
      return;
    }
    int position =
        target.definition().columns().stream()
            .map(Column::slot)
            .toList()
            .indexOf(dependency.slot());
    add(
        object,
        position < 0
            ? new Address(catalog, Oids.of(target))
            : column(target.definition(), position),
        type);
  }

  private void add(Address object, Address target, String type) {
    if (seen.add(List.of(object, target))) {
      rows.add(
          "classid objid objsubid refclassid refobjid refobjsubid deptype",
          object.catalogOid(),
          object.oid,
          object.column,
          target.catalogOid(),
          target.oid,
          target.column,
          type);
    }
  }
}
