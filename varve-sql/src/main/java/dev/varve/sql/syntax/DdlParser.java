package dev.varve.sql.syntax;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Parses the statements about tables and indexes. [CatalogParser] has the first try.
final class DdlParser {
  private static final Set<String> MAINTENANCE_OPTIONS =
      Tokens.words(
          "analyze buffer_usage_limit disable_page_skipping freeze full index_cleanup"
              + " only_database_stats parallel process_main process_toast skip_database_stats"
              + " skip_locked truncate verbose");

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
      boolean only = tables.only();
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
          only,
          kind == Ddl.ObjectKind.INDEX
              ? List.of(changes.indexChange())
              : in.list(viewOptions ? new ViewParser(in, queries)::change : changes::change));
    }
    if (in.accept("truncate")) {
      return tables.truncate();
    }
    return in.at("vacuum") || in.at("analyze") || in.at("analyse") ? analyze() : null;
  }

  /// The options other than `ANALYZE` and `FULL` only steer PostgreSQL's own maintenance.
  private Ddl analyze() {
    String tag = in.next().is("vacuum") ? "VACUUM" : "ANALYZE";
    boolean samples = tag.equals("ANALYZE");
    boolean full;
    if (in.at("(")) {
      List<String> options = in.parenthesized(this::maintenanceOption);
      samples |= options.contains("analyze");
      full = options.contains("full");
    } else {
      full = in.accept("full");
      List.of("freeze", "verbose").forEach(in::accept);
      samples |= in.acceptAny("analyze", "analyse");
    }
    Map<Name, List<Name>> targets = new LinkedHashMap<>();
    for (boolean more = in.atName(); more; more = in.accept(",")) {
      var _ = tables.only();
      targets.put(tables.relation(), in.optionalNames());
    }
    return new Ddl.Analyze(tag, targets, samples, full && tag.equals("VACUUM"));
  }

  /// Returns the name of an option, or an empty text if it is turned off.
  private String maintenanceOption() {
    if (!MAINTENANCE_OPTIONS.contains(in.peek().text())) {
      throw in.expected("an option of VACUUM or ANALYZE");
    }
    String name = in.next().text();
    String value = in.at(",") || in.at(")") ? "" : in.optionValue();
    return value.matches("(?i)false|off|0") ? "" : name;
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
