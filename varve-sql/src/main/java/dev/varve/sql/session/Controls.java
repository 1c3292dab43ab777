package dev.varve.sql.session;

import dev.varve.kv.Isolation;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.View;
import dev.varve.sql.ddl.TableText;
import dev.varve.sql.plan.ResultColumn;
import dev.varve.sql.storage.Interrupts;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Statement;
import dev.varve.sql.type.Interval;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Executes transaction control, `SET`, `SHOW` and `DESCRIBE`.
record Controls(Session session) {
  private static final List<String> SETTINGS =
      List.of("statement_timeout", "lock_timeout", "ef_search");
  private static final List<String> SUBJECTS =
      List.of(
          "tables",
          "views",
          "indexes",
          "columns",
          "statement_timeout",
          "lock_timeout",
          "ef_search",
          "transaction_isolation");

  SqlResult execute(Statement.Control control) {
    switch (control) {
      case Statement.Begin begin -> {
        session.begin();
        session.configure(isolation(begin.isolation()), begin.readOnly());
      }
      case Statement.SetTransaction set when set.session() ->
          session.modes(isolation(set.isolation()), set.readOnly());
      case Statement.SetTransaction set ->
          session.configure(isolation(set.isolation()), set.readOnly());
      case Statement.Commit _ -> session.commit();
      case Statement.Rollback rollback ->
          Optional.ofNullable(rollback.savepoint())
              .map(Name::text)
              .ifPresentOrElse(session::rollbackTo, session::rollback);
      case Statement.Savepoint savepoint -> session.savepoint(savepoint.name().text());
      case Statement.Release release -> session.release(release.name().text());
      case Statement.SetOption option when option.local() -> throw needsServer("SET LOCAL");
      case Statement.SetOption option -> set(option.name(), option.value());
      case Statement.Copy _ -> throw needsServer("COPY");
      case Statement.Deallocate _ -> throw needsServer("DEALLOCATE");
      case Statement.Discard _ -> throw needsServer("DISCARD");
      case Statement.Show show -> {
        return show(show);
      }
    }
    return FixedResult.count(0);
  }

  private static @Nullable Isolation isolation(@Nullable String name) {
    return name == null ? null : Isolation.valueOf(name.toUpperCase(Locale.ROOT).replace(' ', '_'));
  }

  private static SqlException needsServer(String statement) {
    return new SqlException(
        SqlState.FEATURE_NOT_SUPPORTED,
        statement + " needs a connection through the PostgreSQL protocol");
  }

  private void set(Name name, @Nullable String given) {
    if (given == null && name.text().equals("all")) {
      SETTINGS.forEach(each -> set(new Name(each, name.position()), null));
      return;
    }
    String value =
        given != null
            ? given
            : name.text().equals("lock_timeout")
                ? Long.toString(Interrupts.LOCK_TIMEOUT_MILLIS)
                : "0";
    switch (name.text()) {
      case "statement_timeout" -> session.interrupts.statementTimeoutMillis(millis(value));
      case "lock_timeout" -> session.interrupts.lockTimeoutMillis(millis(value));
      case "ef_search" -> session.interrupts.efSearch(candidates(value));
      default -> throw unknown(name, SETTINGS);
    }
  }

  private static int candidates(String value) {
    if (!value.matches("\\d{1,4}|10000")) {
      throw new SqlException(
          SqlState.INVALID_PARAMETER_VALUE,
          "ef_search must be from 1 to 10000, or 0 for each index's own value");
    }
    return Integer.parseInt(value);
  }

  private static long millis(String value) {
    Interval time = Interval.parse(value.matches("[\\d.]+") ? value + "ms" : value);
    if (time.wholeDays() < 0) {
      throw new SqlException(SqlState.INVALID_PARAMETER_VALUE, "a timeout cannot be negative");
    }
    return time.wholeDays() * 86_400_000 + Math.ceilDiv(time.microsOfDay(), 1000);
  }

  private SqlResult show(Statement.Show show) {
    String subject = show.subject().text();
    return switch (subject) {
      case "tables" ->
          session.execute(
              "SELECT table_name AS name, table_type AS type, engine FROM information_schema.tables"
                  + " ORDER BY 1");
      case "views" ->
          session.execute(
              "SELECT table_name AS name, view_definition AS definition FROM"
                  + " information_schema.views");
      case "index", "indexes" ->
          session.execute(
              "SELECT table_name, index_name, index_kind, column_names, is_unique, is_ready FROM"
                  + " information_schema.indexes WHERE table_name = coalesce(?, table_name)",
              show.table() == null ? null : table(show).name());
      case "columns" -> describe(show);
      case "create table" -> single("statement", TableText.of(session.schema(), table(show)));
      case "statement_timeout" ->
          single(subject, session.interrupts.statementTimeoutMillis() + "ms");
      case "lock_timeout" -> single(subject, session.interrupts.lockTimeoutMillis() + "ms");
      case "ef_search" -> single(subject, Integer.toString(session.interrupts.efSearch()));
      case "transaction_isolation" ->
          single(subject, session.isolation().name().toLowerCase(Locale.ROOT).replace('_', ' '));
      default -> throw unknown(show.subject(), SUBJECTS);
    };
  }

  private SqlResult describe(Statement.Show show) {
    View view = show.table() == null ? null : session.schema().findView(show.table().text());
    List<Column> columns = view != null ? view.asColumns() : table(show).columns();
    Index primary = view != null ? null : table(show).primaryKey();
    List<Object[]> rows = new ArrayList<>();
    for (Column c : columns) {
      String key = primary != null && primary.columns().contains(rows.size()) ? "PRIMARY" : null;
      rows.add(
          new Object[] {
            c.name(),
            c.type().toString(),
            c.notNull() ? "NO" : "YES",
            key,
            c.autoIncrement() ? "AUTO_INCREMENT" : c.defaultSql()
          });
    }
    return SqlResult.of(header("name", "type", "nullable", "key", "default"), rows);
  }

  private Table table(Statement.Show show) {
    Name name = show.table();
    if (name == null) {
      throw new SqlException(SqlState.SYNTAX_ERROR, "expected FROM and a table name")
          .at(show.subject().position());
    }
    try {
      return session.schema().table(name.text());
    } catch (SqlException e) {
      throw e.at(name.position());
    }
  }

  private static SqlResult single(String column, String value) {
    return SqlResult.of(header(column), Collections.singletonList(new Object[] {value}));
  }

  private static List<ResultColumn> header(String... names) {
    return Arrays.stream(names)
        .map(name -> new ResultColumn(name, SqlType.TEXT, "", true))
        .toList();
  }

  private static SqlException unknown(Name name, List<String> known) {
    return new SqlException(
            SqlState.UNDEFINED_OBJECT,
            "unknown name "
                + Names.quote(name.text())
                + "; expected one of "
                + String.join(", ", known))
        .at(name.position());
  }
}
