package dev.varve.sql.syntax;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parses the statements about tables and indexes. [CatalogParser] has the first try.
final class DdlParser {
  private final Tokens in;
  private final QueryParser queries;
  private final TableParser tables;

  DdlParser(Tokens in, QueryParser queries) {
    this.in = in;
    this.queries = queries;
    tables = new TableParser(in, queries);
  }

  /// Parses a statement, or returns null if the next one is not DDL.
  @Nullable Ddl statement() {
    if (in.accept("alter")) {
      Ddl.ObjectKind kind = new CatalogParser(in, queries).kind();
      boolean ifExists = in.accept("if", "exists");
      Name name = tables.relation();
      if (kind == Ddl.ObjectKind.SEQUENCE && !in.at("rename")) {
        return new Ddl.AlterSequence(name, ifExists, new SequenceParser(in, queries.exprs).all());
      }
      AlterTableParser changes = new AlterTableParser(in, queries);
      boolean viewOptions = in.peek(1).is("(") && in.peek(2).text().startsWith("security_");
      return new Ddl.Alter(
          kind,
          name,
          ifExists,
          kind == Ddl.ObjectKind.INDEX
              ? List.of(changes.indexChange())
              : in.list(viewOptions ? new ViewParser(in, queries)::change : changes::change));
    }
    if (in.accept("truncate")) {
      return tables.truncate();
    }
    boolean vacuum = in.accept("vacuum");
    return in.accept("analyze") || vacuum
        ? new Ddl.Analyze(in.atName() ? in.tableName() : null)
        : null;
  }

  /// Parses what follows `CREATE`.
  Ddl create() {
    if (in.accept("table")) {
      return tables.create();
    }
    if (in.accept("sequence")) {
      boolean ifNotExists = tables.ifNotExists();
      return new Ddl.CreateSequence(
          in.tableName(), ifNotExists, new SequenceParser(in, queries.exprs).all());
    }
    boolean unique = in.accept("unique");
    String kind = in.peek(1).is("index") ? in.name().text() : "btree";
    if (!in.accept("index")) {
      throw in.expected("TABLE, VIEW, INDEX, SCHEMA, SEQUENCE, TYPE or DOMAIN");
    }
    return new IndexParser(in, queries).create(unique, kind);
  }
}
