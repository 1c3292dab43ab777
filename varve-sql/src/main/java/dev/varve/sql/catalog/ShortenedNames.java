package dev.varve.sql.catalog;

import dev.varve.sql.syntax.CatalogCommand;
import dev.varve.sql.syntax.Ddl;
import dev.varve.sql.syntax.LongNames;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.syntax.Query;
import dev.varve.sql.syntax.Statement;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/// Lets a statement find an object by a name that PostgreSQL takes for the same, because both start
/// with the same 63 bytes. Only `varve.strict` cuts names, so either of them can be the long one.
public final class ShortenedNames {
  private static final Set<SqlState> NOT_FOUND =
      Set.of(
          SqlState.UNDEFINED_TABLE,
          SqlState.UNDEFINED_COLUMN,
          SqlState.UNDEFINED_OBJECT,
          SqlState.UNDEFINED_FUNCTION,
          SqlState.INVALID_SCHEMA_NAME);

  private ShortenedNames() {}

  /// Plans or runs a statement. If that finds no object of a name, it does so once more with the
  /// objects' own names. `IF EXISTS` would hide that failure, so its names are replaced at once.
  ///
  /// @param action must have no effect if it throws
  public static <T> T resolve(
      Schema schema, String sql, Statement statement, Function<Statement, T> action) {
    String first =
        statement instanceof Ddl
            ? LongNames.replace(
                sql,
                (name, conditional) ->
                    conditional && name.equals(LongNames.cut(name))
                        ? find(schema, name)
                        : asParsed(schema, name))
            : sql;
    try {
      return action.apply(first.equals(sql) ? statement : reparsed(statement, first));
    } catch (SqlException e) {
      String second =
          NOT_FOUND.contains(e.state())
              ? LongNames.replace(sql, (name, _) -> find(schema, asParsed(schema, name)))
              : null;
      if (second == null
          || second.equals(
              statement instanceof Ddl
                  ? first
                  : LongNames.replace(sql, (name, _) -> asParsed(schema, name)))) {
        throw e;
      }
      return action.apply(reparsed(statement, second));
    }
  }

  private static String asParsed(Schema schema, String name) {
    return schema.isStrict() ? LongNames.cut(name) : name;
  }

  /// Returns the same part of another text, since the caller may have wrapped or unwrapped the
  /// statement.
  private static Statement reparsed(Statement old, String sql) {
    Statement whole = Parser.parse(sql).statement();
    if (old instanceof Statement.Declare cursor && whole instanceof Query query) {
      return new Statement.Declare(
          cursor.name(), cursor.binary(), cursor.scroll(), cursor.hold(), query);
    }
    return old instanceof Query
            && whole instanceof Ddl.OfCatalog(CatalogCommand.CreateFromQuery create)
        ? Parser.parse(create.query().text()).statement()
        : whole;
  }

  /// Returns the only name in the database that is the cut or a longer form of this one, or else
  /// this one.
  public static String find(Schema schema, String name) {
    if (!LongNames.reachesLimit(name)) {
      return name;
    }
    List<String> alike =
        schema.entries().stream()
            .flatMap(ShortenedNames::namesIn)
            .filter(
                each ->
                    LongNames.reachesLimit(each)
                        && (each.equals(name)
                            || each.equals(LongNames.cut(name))
                            || name.equals(LongNames.cut(each))))
            .distinct()
            .toList();
    return alike.size() == 1 ? alike.getFirst() : name;
  }

  private static Stream<String> namesIn(Entry entry) {
    List<String> names = new ArrayList<>(List.of(entry.name()));
    entry.definition().columns().forEach(column -> names.add(column.name()));
    if (entry.definition() instanceof Table table) {
      table.indexes().forEach(index -> names.add(index.name()));
      table.checks().forEach(check -> names.add(check.name()));
      table.foreignKeys().forEach(key -> names.add(key.name()));
    } else if (entry.definition() instanceof Domain domain) {
      domain.checks().forEach(check -> names.add(check.name()));
    }
    return names.stream();
  }
}
