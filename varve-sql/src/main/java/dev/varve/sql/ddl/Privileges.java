package dev.varve.sql.ddl;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Grants;
import dev.varve.sql.catalog.Privilege;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.View;
import dev.varve.sql.exec.Prepared;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.plan.Use;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.syntax.Ddl;
import dev.varve.sql.syntax.Expr;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.syntax.Query;
import dev.varve.sql.syntax.Statement;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Checks that the caller may run a statement. A view reads its tables with its owner's privileges.
///
/// Names are resolved in the statement's schema, but grants and owners come from the latest one, so
/// `GRANT` and `REVOKE` reach a transaction with an older snapshot.
public final class Privileges {
  private final StatementContext context;
  private final Schema schema;
  private final Schema latest;
  private final String user;

  private Privileges(StatementContext context) {
    this.context = context;
    schema = context.schema();
    latest = context.latestSchema();
    user = context.caller().user();
  }

  /// Checks a query, DML or `EXPLAIN`.
  public static void check(StatementContext context, Statement statement, Prepared plan) {
    if (!context.caller().isAdministrator()) {
      Privileges privileges = new Privileges(context);
      Statement inner =
          statement instanceof Statement.Explain explain ? explain.statement() : statement;
      privileges.reads(plan, Privilege.SELECT);
      if (inner instanceof Statement.Dml dml) {
        privileges.change(dml);
      } else if (((Query) inner).forUpdate()) {
        privileges.reads(plan, Privilege.UPDATE);
      }
    }
  }

  static void check(StatementContext context, FunctionRegistry functions, Ddl statement) {
    if (!context.caller().isAdministrator()) {
      new Privileges(context).definition(functions, statement);
    }
  }

  private void reads(Prepared plan, Privilege privilege) {
    for (Use use : plan.uses()) {
      String reader =
          use.through() == null ? user : latest.grants().owner(schema.grantKey(use.through()));
      require(reader, privilege, use.relation());
    }
  }

  private void change(Statement.Dml dml) {
    Name table = dml.target().name();
    boolean readsTarget = !dml.returning().isEmpty();
    switch (dml) {
      case Statement.Insert insert -> {
        require(Privilege.INSERT, table);
        if (insert.onConflict() != null && !insert.onConflict().assignments().isEmpty()) {
          require(Privilege.UPDATE, table);
          readsTarget = true;
        }
      }
      case Statement.Update update -> {
        require(Privilege.UPDATE, table);
        readsTarget |=
            update.where() != null
                || !update.assignments().stream().allMatch(each -> isConstant(each.value()));
      }
      case Statement.Delete delete -> {
        require(Privilege.DELETE, table);
        readsTarget |= delete.where() != null;
      }
    }
    if (readsTarget) {
      require(Privilege.SELECT, table);
    }
  }

  private static boolean isConstant(Expr value) {
    return value instanceof Expr.Literal
        || value instanceof Expr.Parameter
        || value instanceof Expr.Default;
  }

  private void definition(FunctionRegistry functions, Ddl statement) {
    switch (statement) {
      case Ddl.CreateTable create -> {
        create(functions, create.asQuery());
        create.constraints().forEach(this::reference);
      }
      case Ddl.CreateView create -> {
        create(functions, create.query());
        if (create.orReplace()) {
          require(Privilege.OWNER, create.name());
        }
      }
      case Ddl.CreateIndex create -> require(Privilege.OWNER, create.table());
      case Ddl.Drop drop -> drop.names().forEach(name -> require(Privilege.OWNER, name));
      case Ddl.Alter alter -> alter(alter);
      case Ddl.Truncate truncate ->
          truncate.tables().forEach(name -> require(Privilege.TRUNCATE, name));
      case Ddl.Grant grant when grant.relations().isEmpty() ->
          throw denied(
              "only an administrator may change privileges on the schema or on all tables");
      case Ddl.Grant grant -> grant.relations().forEach(name -> require(Privilege.OWNER, name));
      // It takes the catalog lock, which an open transaction could hold against everyone.
      case Ddl.Analyze analyze when analyze.table() != null ->
          require(Privilege.OWNER, requireNonNull(analyze.table()));
      case Ddl.Analyze _ -> create(functions, null);
    }
  }

  private void alter(Ddl.Alter alter) {
    require(Privilege.OWNER, alter.name());
    for (Ddl.Change change : alter.changes()) {
      if (change instanceof Ddl.AddConstraint add) {
        reference(add.constraint());
      } else if (change instanceof Ddl.AddColumn add) {
        add.constraints().forEach(this::reference);
      }
    }
  }

  private void create(FunctionRegistry functions, Ddl.@Nullable Source query) {
    if (!latest.grants().allows(Grants.SCHEMA, user, Privilege.CREATE)) {
      throw denied("user " + Names.quote(user) + " lacks CREATE on the schema public");
    }
    if (query != null) {
      reads(
          DdlContext.at(
              query.position(),
              () ->
                  Prepared.prepare(
                      Parser.parse(query.text()).statement(), context, functions, List.of())),
          Privilege.SELECT);
    }
  }

  private void reference(Ddl.Constraint constraint) {
    if (constraint instanceof Ddl.ForeignKey key) {
      require(Privilege.REFERENCES, key.parent());
    }
  }

  private void require(Privilege privilege, Name relation) {
    require(user, privilege, relation.text());
  }

  /// Passes if the object does not exist, which the statement itself reports. An index belongs to
  /// its table. A null holder is an administrator.
  private void require(@Nullable String holder, Privilege privilege, String name) {
    View view = schema.findView(name);
    Table table = view != null ? null : schema.findTable(name);
    table = view == null && table == null ? schema.findIndexOwner(name) : table;
    String key =
        view != null
            ? Grants.key(view)
            : table != null && !table.isVirtual() ? Grants.key(table) : null;
    // The latest grants say nothing about an object that no longer exists in this form.
    if (view != null
        ? latest.findView(name) != view
        : key != null && latest.findTable(requireNonNull(table).id()) == null) {
      throw new SqlException(
          SqlState.SERIALIZATION_FAILURE,
          Names.quote(name)
              + " was dropped or replaced after this transaction's snapshot; the transaction was"
              + " rolled back and can be retried");
    }
    if (key != null && holder != null && !latest.grants().allows(key, holder, privilege)) {
      throw denied(
          "user "
              + Names.quote(holder)
              + (privilege == Privilege.OWNER ? " does not own " : " lacks " + privilege + " on ")
              + Names.quote(name));
    }
  }

  private static SqlException denied(String reason) {
    return new SqlException(SqlState.INSUFFICIENT_PRIVILEGE, "permission denied: " + reason);
  }
}
