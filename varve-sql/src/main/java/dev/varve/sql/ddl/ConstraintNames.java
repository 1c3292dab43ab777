package dev.varve.sql.ddl;

import static dev.varve.sql.ddl.DdlContext.error;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.sql.catalog.Check;
import dev.varve.sql.catalog.ForeignKey;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlState;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Names a draft's constraints, indexes and sequences as PostgreSQL does.
record ConstraintNames(TableDraft draft) {
  /// PostgreSQL's limit, to which programs expect generated names to be cut.
  private static final int BYTES_MAX = 63;

  /// Returns the names of all constraints.
  List<String> all() {
    Table table = draft.build();
    return Stream.of(
            draft.indexes.stream().filter(Index::isConstraint).map(Index::name),
            draft.checks.stream().map(Check::name),
            draft.foreignKeys.stream().map(ForeignKey::name),
            draft.columns.stream().flatMap(c -> Stream.ofNullable(table.notNullName(c))))
        .flatMap(names -> names)
        .toList();
  }

  /// Returns the given name of a constraint if it is free, or makes one.
  String choose(@Nullable Name given, List<String> columns, String suffix) {
    List<String> taken = all();
    if (given == null) {
      return generate(columns, suffix, taken::contains);
    }
    if (taken.contains(given.text())) {
      throw error(
          SqlState.DUPLICATE_OBJECT,
          "constraint",
          given,
          "for relation " + Names.quote(draft.name) + " already exists");
    }
    return given.text();
  }

  /// Like [#choose], for an index or a sequence, whose name must also differ from those of tables.
  String chooseRelation(
      @Nullable Name given, List<String> columns, String suffix, boolean constraint) {
    List<String> taken = constraint ? all() : List.of();
    if (given == null) {
      return generate(columns, suffix, name -> taken.contains(name) || isRelation(name));
    }
    if (isRelation(given.text())) {
      throw error(SqlState.DUPLICATE_TABLE, "relation", given, "already exists");
    }
    draft.ddl.newName(draft.namespace, given);
    return constraint ? choose(given, columns, suffix) : given.text();
  }

  private boolean isRelation(String name) {
    return name.equals(draft.name)
        || draft.indexes.stream().anyMatch(index -> index.name().equals(name))
        || draft.ddl.isTaken(draft.namespace, name);
  }

  private String generate(List<String> columns, String suffix, Predicate<String> taken) {
    String middle = String.join("_", columns).replace('.', '_');
    String name = join(draft.name, middle, suffix);
    for (int n = 1; taken.test(name); n++) {
      name = join(draft.name, middle, suffix + n);
    }
    return name;
  }

  /// Shortens the longer of the first two parts until the name fits.
  private static String join(String table, String middle, String suffix) {
    int available = BYTES_MAX - suffix.length() - (middle.isEmpty() ? 1 : 2);
    int first = table.getBytes(UTF_8).length;
    int second = middle.getBytes(UTF_8).length;
    while (first + second > available) {
      if (first > second) {
        first--;
      } else {
        second--;
      }
    }
    return clip(table, first) + (middle.isEmpty() ? "" : "_" + clip(middle, second)) + "_" + suffix;
  }

  private static String clip(String text, int bytes) {
    byte[] utf8 = text.getBytes(UTF_8);
    int end = bytes;
    while (end < utf8.length && (utf8[end] & 0xc0) == 0x80) {
      end--;
    }
    return new String(utf8, 0, end, UTF_8);
  }
}
