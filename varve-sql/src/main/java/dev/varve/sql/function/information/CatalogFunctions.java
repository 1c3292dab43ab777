package dev.varve.sql.function.information;

import static dev.varve.sql.function.ScalarFunction.Trait.STABLE;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.SystemTable;
import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.function.TableFunction;
import dev.varve.sql.setting.SettingTable;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.syntax.Spelling;
import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The functions that describe the session and the objects of `pg_catalog`.
final class CatalogFunctions {
  private CatalogFunctions() {}

  static void addTo(Builtins table) {
    table.add(
        "version() text",
        a -> "PostgreSQL " + a.context().settings().show(SettingTable.SERVER_VERSION) + " (Varve)",
        STABLE);
    table.add("current_user() text", a -> a.context().caller().user(), STABLE);
    table.add("session_user() text", a -> a.context().sessionUser(), STABLE);

    table.add("[](name, bigint) \"char\"", CatalogFunctions::letter);
    table.add(
        "pg_is_in_recovery() boolean",
        a -> a.context().settings().show(SettingTable.IN_HOT_STANDBY).equals("on"),
        STABLE);
    table.add("pg_is_wal_replay_paused() boolean", CatalogFunctions::isReplayPaused, STABLE);
    table.add(
        "pg_get_wal_replay_pause_state() text",
        a -> isReplayPaused(a) ? "paused" : "not paused",
        STABLE);
    table.add(
        "pg_show_all_settings() text",
        TableFunction.rows(
            SystemTable.named("pg_settings").table().columns().stream()
                .map(column -> column.name() + " " + column.type().name())
                .collect(Collectors.joining(", ")),
            CatalogFunctions::settings),
        STABLE);
    table.add("quote_ident(text) text", a -> Spelling.name(a.text(0)));

    DefinitionFunctions.addTo(table);
    table.add(
        "_pg_expandarray(anyarray) anyelement",
        TableFunction.rows("x anyelement, n integer", CatalogFunctions::numbered)
            .estimating(_ -> 3));
    table.add(
        "pg_get_keywords() text",
        TableFunction.rows(
            "word text, catcode \"char\", barelabel boolean, catdesc text, baredesc text",
            _ ->
                new TreeSet<>(Parser.keywords())
                    .stream().map(CatalogFunctions::keyword).iterator()));
    table.add("pg_encoding_to_char(bigint) text", _ -> "UTF8");
  }

  /// The subscripts of a name start at 0.
  private static @Nullable Object letter(Arguments a) {
    String name = a.get(0).toString();
    long at = a.integer(1);
    return at < 0
        ? null
        : Casts.parse(
            name.substring((int) Math.min(at, name.length())), a.resultType(), a.context());
  }

  private static Iterator<?> numbered(Arguments a) {
    ArrayValue array = a.array(0);
    return IntStream.range(0, array.size())
        .mapToObj(i -> new @Nullable Object[] {array.get(i), i + 1L})
        .iterator();
  }

  private static Object[] keyword(String word) {
    return Parser.quote(word).equals(word)
        ? new Object[] {word, "U", true, "unreserved", "can be bare label"}
        : new Object[] {word, "R", false, "reserved", "requires AS"};
  }

  /// A follower never pauses.
  private static boolean isReplayPaused(Arguments a) {
    if (!a.context().settings().show(SettingTable.IN_HOT_STANDBY).equals("on")) {
      throw new SqlException(
          SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE, "recovery is not in progress");
    }
    return false;
  }

  private static Iterator<@Nullable Object[]> settings(Arguments a) {
    List<@Nullable Object[]> rows = new ArrayList<>();
    a.context()
        .query(
            "TABLE pg_catalog.pg_settings",
            SystemTable.named("pg_settings").table().columns().stream().map(Column::type).toList(),
            row -> rows.add(row.clone()));
    return rows.iterator();
  }
}
