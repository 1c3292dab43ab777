package dev.varve.sql.ddl;

import static dev.varve.sql.ddl.DdlContext.error;

import dev.varve.sql.catalog.CommentKey;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.setting.Notice;
import dev.varve.sql.syntax.CatalogCommand;
import dev.varve.sql.syntax.Ddl;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Executes `COMMENT ON`, and keeps comments with the parts of an object as it changes.
record Comments(DdlContext ddl) {
  /// The most characters in a comment. The catalog is held in memory.
  private static final int LENGTH_MAX = 65_535;

  static void checkLength(@Nullable String text) {
    if (text != null && text.length() > LENGTH_MAX) {
      throw new SqlException(
          SqlState.PROGRAM_LIMIT_EXCEEDED,
          "a comment may have at most " + LENGTH_MAX + " characters");
    }
  }

  /// Sets the comment on an entry that the caller owns.
  void set(Entry entry, @Nullable String text) {
    checkLength(text);
    ddl.put(entry.withComment(Entry.SELF, text));
  }

  void set(CatalogCommand.Comment comment) {
    checkLength(comment.text());
    Targets targets = new Targets(ddl);
    Name column = comment.column();
    Entry entry =
        column != null
            ? targets.relation(comment.name())
            : comment.kind() == Ddl.ObjectKind.INDEX
                ? targets.tableOfIndex(comment.name())
                : targets.owned(comment.kind(), comment.name());
    ddl.put(entry.withComment(part(entry, comment), comment.text()));
  }

  /// Changes or moves comments, and returns their number. A comment is stored with its object, so
  /// one that is moved to no object is dropped.
  long change(CatalogCommand.ChangeComments change) {
    if (!ddl.statement().rights().isSuperuser(ddl.statement().caller().user())) {
      throw new SqlException(
          SqlState.INSUFFICIENT_PRIVILEGE, "permission denied for table pg_description");
    }
    List<SqlType> types = new ArrayList<>(Collections.nCopies(6, SqlType.BIGINT));
    types.add(SqlType.TEXT);
    Set<CommentKey> removed = new HashSet<>();
    Map<CommentKey, String> added = new HashMap<>();
    ddl.statement()
        .query(
            change.query(),
            types,
            row -> {
              removed.add(key(row, 0));
              if (change.tag().equals("UPDATE")
                  && added.put(key(row, 3), (String) required(row[6])) != null) {
                throw commentedTwice();
              }
            });
    for (Entry entry : List.copyOf(ddl.schema().catalog().entries())) {
      CommentKey.partsOf(entry)
          .forEach(
              (key, part) -> {
                String text = added.remove(key);
                if (text != null && !removed.contains(key) && entry.comments().containsKey(part)) {
                  throw commentedTwice();
                }
                if (text != null || removed.contains(key)) {
                  checkLength(text);
                  ddl.put(ddl.schema().entry(entry.id()).withComment(part, text));
                }
              });
    }
    added
        .values()
        .forEach(
            text ->
                ddl.statement()
                    .notice(
                        Notice.warning(
                            SqlState.WARNING,
                            "the comment "
                                + Values.describe(text)
                                + " belongs to no object, and is dropped")));
    return removed.size();
  }

  private static CommentKey key(@Nullable Object[] row, int at) {
    return new CommentKey(
        (Long) required(row[at]), (Long) required(row[at + 1]), (Long) required(row[at + 2]));
  }

  private static Object required(@Nullable Object value) {
    if (value == null) {
      throw new SqlException(
          SqlState.NOT_NULL_VIOLATION, "pg_description cannot hold a null value");
    }
    return value;
  }

  private static SqlException commentedTwice() {
    return new SqlException(SqlState.UNIQUE_VIOLATION, "an object can have only one comment");
  }

  private String part(Entry entry, CatalogCommand.Comment comment) {
    Name column = comment.column();
    Name constraint = comment.constraint();
    String absent = "does not exist in " + ddl.describe(entry);
    if (column != null) {
      return entry.definition().columns().stream()
          .filter(each -> each.name().equals(column.text()))
          .map(Entry::part)
          .findAny()
          .orElseThrow(() -> error(SqlState.UNDEFINED_COLUMN, "column", column, absent));
    }
    if (constraint != null) {
      if (!entry.constraintNames().contains(constraint.text())) {
        throw error(SqlState.UNDEFINED_OBJECT, "constraint", constraint, absent);
      }
      return Entry.constraintPart(constraint.text());
    }
    if (comment.kind() != Ddl.ObjectKind.INDEX) {
      return Entry.SELF;
    }
    return ((Table) entry.definition())
        .indexes().stream()
            .filter(index -> index.name().equals(comment.name().text()))
            .map(Entry::part)
            .findAny()
            .orElseThrow();
  }

  /// Removes the comments on the parts that a change has dropped. A step that replaces just one
  /// constraint's name is a rename, and keeps its comment.
  static Entry carriedOver(Entry before, Entry after) {
    if (after.comments().isEmpty()) {
      return after;
    }
    Entry result = after;
    List<String> gone = new ArrayList<>(before.constraintNames());
    List<String> added = new ArrayList<>(after.constraintNames());
    gone.removeAll(after.constraintNames());
    added.removeAll(before.constraintNames());
    if (gone.size() == 1 && added.size() == 1) {
      result =
          result.withComment(
              Entry.constraintPart(added.getFirst()),
              after.comments().get(Entry.constraintPart(gone.getFirst())));
    }
    Set<String> stale = new HashSet<>(after.comments().keySet());
    stale.remove(Entry.SELF);
    after.definition().columns().forEach(column -> stale.remove(Entry.part(column)));
    after.constraintNames().forEach(name -> stale.remove(Entry.constraintPart(name)));
    if (after.definition() instanceof Table table) {
      table.indexes().forEach(index -> stale.remove(Entry.part(index)));
    }
    for (String part : stale) {
      result = result.withComment(part, null);
    }
    return result;
  }
}
