package dev.varve.sql.syntax;

import dev.varve.sql.syntax.CatalogCommand.Persistence;
import dev.varve.sql.syntax.Ddl.ObjectKind;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Parses `DROP`, `COMMENT`, the statements about schemas, and the clauses of `CREATE` and `ALTER`
/// that apply to any kind of object. It leaves the rest of `CREATE` to the parser of each kind.
record CatalogParser(Tokens in, QueryParser queries) {
  private static final Set<String> TEMPORARY = Tokens.words("temp temporary");

  /// The kinds of object that Varve does not have.
  private static final Set<String> ABSENT =
      Tokens.words(
          """
          cast conversion database foreign language operator role rule server
          statistics tablespace user\
          """);

  /// Parses a statement, or returns null if the next one is of another kind.
  @Nullable Ddl statement() {
    rejectAdministration();
    CatalogCommand extension = new ExtensionParser(in).statement();
    if (extension != null) {
      return new Ddl.OfCatalog(extension);
    }
    CatalogCommand ofDump = new DumpParser(in).statement();
    if (ofDump != null) {
      return new Ddl.OfCatalog(ofDump);
    }

    if (in.at("create")) {
      return create();
    }
    if (in.accept("alter", "system")) {
      return new Ddl.OfCatalog(
          new CatalogCommand.SetSystem(
              new SessionParser(in).storedSetting(new Name(Parser.DATABASE, in.position()))));
    }
    if (in.accept("alter", "database")) {
      return new Ddl.OfCatalog(new SessionParser(in).storedSetting(in.name()));
    }
    if (in.at("alter")) {
      return alter();
    }
    if (in.accept("drop")) {
      return drop();
    }
    if (in.accept("comment", "on")) {
      return new Ddl.OfCatalog(comment());
    }
    if (in.accept("reindex")) {
      return new Ddl.OfCatalog(new IndexParser(in, queries).reindex());
    }
    if (in.accept("refresh")) {
      return new Ddl.OfCatalog(new QueryTableParser(in, queries).refresh());
    }
    Name here = new Name("pg_temp", in.position());
    return in.accept("discard", "temp") || in.accept("discard", "temporary")
        ? new Ddl.OfCatalog(new CatalogCommand.DiscardTemporary(here))
        : null;
  }

  private Ddl create() {
    in.expect("create");
    if (in.accept("schema")) {
      return new Ddl.OfCatalog(createSchema());
    }
    if (in.accept("collation")) {
      return new Ddl.OfCatalog(new CollationParser(in).create(queries));
    }
    if (in.at("type") || in.at("domain")) {
      return new Ddl.OfCatalog(new UserTypeParser(in, queries.exprs).create());
    }
    boolean orReplace = in.accept("or", "replace");
    Persistence persistence = persistence();
    int at = in.position();
    ObjectKind kind = kindAt(0);
    int afterName = afterName(in.peek(1).is("if") && in.peek(2).is("not") ? 4 : 1);
    QueryTableParser filled = new QueryTableParser(in, queries);
    if (!orReplace
        && (kind == ObjectKind.TABLE
            ? filled.atTableAs(afterName)
            : kind == ObjectKind.MATERIALIZED_VIEW && persistence == Persistence.PERMANENT)) {
      return new Ddl.OfCatalog(filled.create(persistence));
    }
    Name name = new Name(in.peek(afterName - 1).text(), at);
    Ddl create;
    if (orReplace || in.at("view") || in.at("recursive")) {
      if (persistence == Persistence.UNLOGGED) {
        throw in.error(SqlState.SYNTAX_ERROR, "a view has no rows, so it cannot be unlogged");
      }
      Ddl.CreateView view = new ViewParser(in, queries).create(orReplace);
      kind = ObjectKind.VIEW;
      name = view.name();
      create = view;
    } else {
      if (persistence != Persistence.PERMANENT
          && kind != ObjectKind.TABLE
          && kind != ObjectKind.SEQUENCE) {
        throw in.expected("TABLE, VIEW or SEQUENCE");
      }
      rejectAbsentKind();

      create = new DdlParser(in, queries).create();
      if (kind == ObjectKind.TABLE) {
        persistence = onCommit(persistence);
        new TableParser(in, queries).tablespace();
      }
    }
    return persistence == Persistence.PERMANENT || kind == null
        ? create
        : new Ddl.OfCatalog(
            new CatalogCommand.CreateWith(persistence, create, "CREATE " + kind.sql(), name));
  }

  /// Reads `TEMPORARY` or `UNLOGGED`, if either is next.
  Persistence persistence() {
    if ((in.at("global") || in.at("local")) && TEMPORARY.contains(in.peek(1).text())) {
      in.next();
    }
    if (in.acceptAny("temp", "temporary")) {
      return Persistence.TEMPORARY;
    }
    return in.accept("unlogged") ? Persistence.UNLOGGED : Persistence.PERMANENT;
  }

  /// Reads `ON COMMIT`, if it is next.
  Persistence onCommit(Persistence declared) {
    int at = in.position();
    if (!in.accept("on", "commit")) {
      return declared;
    }
    Persistence result = Persistence.DROP;
    if (!in.accept("drop")) {
      result = in.at("delete") ? Persistence.DELETE_ROWS : Persistence.TEMPORARY;
      in.expect(in.at("delete") ? "delete" : "preserve", "rows");
    }
    if (!declared.isTemporary()) {
      throw new SqlException(
              SqlState.INVALID_TABLE_DEFINITION, "ON COMMIT applies only to temporary tables")
          .at(at);
    }
    return result;
  }

  private CatalogCommand createSchema() {
    boolean ifNotExists = ifNotExists(in);
    int at = in.position();
    Name name = in.at("authorization") ? null : in.name();
    Name owner = in.accept("authorization") ? user() : null;
    List<Ddl> elements = new ArrayList<>();
    while (in.at("create") || in.at("grant")) {
      if (ifNotExists || in.peek(1).is("schema")) {
        throw in.unsupported("this statement inside CREATE SCHEMA");
      }
      elements.add(in.at("create") ? create() : new AccessParser(in).grant());
    }
    return new CatalogCommand.CreateSchema(
        name != null ? name : owner != null ? owner : new Name("", at),
        ifNotExists,
        owner,
        elements);
  }

  static boolean ifNotExists(Tokens in) {
    if (!in.accept("if", "not")) {
      return false;
    }
    in.expect("exists");
    return true;
  }

  private @Nullable Name user() {
    return in.acceptAny("current_user", "current_role") ? null : new AccessParser(in).roleName();
  }

  private Ddl drop() {
    ObjectKind kind = kind();
    boolean concurrently =
        kind == ObjectKind.INDEX
            && in.peek(1).kind() != Token.Kind.END
            && in.accept("concurrently");
    boolean ifExists = in.accept("if", "exists");
    List<Name> names = in.list(in::tableName);
    ifExists |=
        !in.strict && in.accept("if", "exists"); // H2 and HSQLDB also allow it after the names.
    Name table = kind == ObjectKind.INDEX && !in.strict && in.accept("on") ? in.tableName() : null;
    return new Ddl.Drop(
        kind, names, table, ifExists, !in.accept("restrict") && in.accept("cascade"), concurrently);
  }

  private @Nullable Ddl alter() {
    ObjectKind kind = kindAt(1);
    int start = kind == ObjectKind.MATERIALIZED_VIEW ? 3 : 2;
    start += in.peek(start).is("if") && in.peek(start + 1).is("exists") ? 2 : 0;
    boolean only = in.peek(start).is("only") && !in.peek(start + 2).is("to");
    int end = afterName(only ? start + 1 : start);
    String action = in.peek(end).text() + " " + in.peek(end + 1).text();
    boolean single = in.peek(end + 2).kind() == Token.Kind.END || in.peek(end + 2).is(";");
    if (kind == ObjectKind.COLLATION && !action.equals("owner to")) {
      throw in.unsupported("changing a collation");
    }
    boolean type = kind == ObjectKind.TYPE || kind == ObjectKind.DOMAIN;
    boolean common =
        (type && action.equals("rename to"))
            || action.equals("set schema")
            || (action.equals("owner to") && !in.peek(end + 3).is(","))
            || (single && action.matches("set (un)?logged"));
    if (kind == null || !(common || type || kind == ObjectKind.SCHEMA || kind == ObjectKind.VIEW)) {
      return null;
    }
    in.expect("alter");
    var _ = kind();
    boolean ifExists = in.accept("if", "exists");
    if (only) {
      in.next();
    }
    Name name = in.tableName();
    if (type && !common) {
      return new Ddl.OfCatalog(new UserTypeParser(in, queries.exprs).alter(kind, name));
    }
    return kind == ObjectKind.VIEW && !common
        ? new Ddl.Alter(kind, name, ifExists, only, in.list(new ViewParser(in, queries)::change))
        : new Ddl.OfCatalog(action(kind, name, ifExists));
  }

  private CatalogCommand action(ObjectKind kind, Name name, boolean ifExists) {
    if (in.accept("owner", "to")) {
      return new CatalogCommand.SetOwner(kind, name, ifExists, user());
    }
    if (kind == ObjectKind.SCHEMA || in.at("rename")) {
      in.expect("rename", "to");
      return new CatalogCommand.Rename(kind, name, in.name());
    }
    in.expect("set");
    return in.accept("schema")
        ? new CatalogCommand.SetSchema(kind, name, ifExists, in.name())
        : new CatalogCommand.SetLogged(kind, name, ifExists, in.next().is("logged"));
  }

  private CatalogCommand comment() {
    ObjectKind kind = ObjectKind.TABLE;
    Name column = null;
    Name constraint = null;
    Name name;
    if (in.accept("column")) {
      List<Name> parts = new ArrayList<>(List.of(in.name()));
      do {
        in.expect(".");
        parts.add(in.label());
      } while (parts.size() < 4 && in.at("."));
      column = parts.removeLast();
      int at = parts.getFirst().position();
      if (parts.size() == 3) {
        in.requireDatabase(parts.removeFirst());
      }
      name =
          new Name(parts.size() == 2 ? parts.getFirst().text() : null, parts.getLast().text(), at);
    } else if (in.accept("constraint")) {
      constraint = in.name();
      in.expect("on");
      kind = in.at("domain") && !in.peek(1).is("is") ? kind() : kind;
      name = in.tableName();
    } else {
      kind = kind();
      name = in.tableName();
    }
    in.expect("is");
    if (!in.at("null") && in.peek().kind() != Token.Kind.STRING) {
      throw in.expected("a string or NULL");
    }
    Token text = in.next();
    return new CatalogCommand.Comment(
        kind,
        name,
        column,
        constraint,
        text.is("null") || text.text().isEmpty() ? null : text.text());
  }

  /// Returns the distance of the token after a possibly qualified name.
  private int afterName(int start) {
    int end = start + 1;
    while (end < start + 5 && in.peek(end).is(".")) {
      end += 2;
    }
    return end;
  }

  private @Nullable ObjectKind kindAt(int distance) {
    for (ObjectKind kind : ObjectKind.values()) {
      if (in.peek(distance).is(kind.sql().split(" ", 2)[0].toLowerCase(Locale.ROOT))) {
        return kind;
      }
    }
    return null;
  }

  ObjectKind kind() {
    rejectAbsentKind();
    for (ObjectKind kind : ObjectKind.values()) {
      String[] words = kind.sql().toLowerCase(Locale.ROOT).split(" ", 2);
      if (in.at(words[0])) {
        in.expect(words);
        return kind;
      }
    }
    throw in.expected("TABLE, VIEW, INDEX, SCHEMA, SEQUENCE, TYPE or DOMAIN");
  }

  private void rejectAdministration() {
    if (in.at("cluster")) {
      throw in.unsupported("CLUSTER").withHint("A table is kept in the order of its primary key.");
    }
    if (in.at("checkpoint")) {
      throw in.unsupported("CHECKPOINT")
          .withHint(
              "The store flushes by itself. On a server, the Redis command SAVE syncs the log.");
    }
  }

  private void rejectAbsentKind() {
    if (in.at("text") && in.peek(1).is("search")) {
      throw in.unsupported("defining a TEXT SEARCH object");
    }
    if (in.peek().kind() == Token.Kind.WORD
        && ABSENT.contains(in.peek().text())
        && !in.peek(1).is("index")) {
      throw in.unsupported("the kind of object " + in.peek().text().toUpperCase(Locale.ROOT));
    }
  }
}
