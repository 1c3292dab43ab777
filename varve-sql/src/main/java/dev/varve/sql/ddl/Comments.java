package dev.varve.sql.ddl;

import static dev.varve.sql.ddl.DdlContext.error;

import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.syntax.CatalogCommand;
import dev.varve.sql.syntax.Ddl;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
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
