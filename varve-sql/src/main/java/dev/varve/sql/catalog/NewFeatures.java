package dev.varve.sql.catalog;

import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Types;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the parts of an entry that a node of release 0.2.0 cannot decode or would misread.
public final class NewFeatures {
  private static final Set<String> EXTENSIONS =
      Set.of("citext", "pg_trgm", "pgcrypto", "plpgsql", "postgis", "uuid-ossp", "vector");

  private static final Pattern NEW_TYPES =
      Pattern.compile(
          "box(2d|3d)?|circle|line|lseg|path|polygon|geography|hstore|ltree|lquery|ltxtquery"
              + "|macaddr8|xml|.*multirange");

  private NewFeatures() {}

  /// Returns the name of such a part, if there is one.
  public static Optional<String> in(Entry entry) {
    return Optional.ofNullable(feature(entry))
        .or(
            () ->
                types(entry.definition())
                    .map(type -> (type.isArray() ? type.element() : type).definition().identity())
                    .filter(
                        type ->
                            Types.find(type.oid()) != null
                                && NEW_TYPES.matcher(type.name()).matches())
                    .map(type -> "the type " + type.name())
                    .findFirst());
  }

  /// Like [#in], for a node of release 0.3.0.
  public static Optional<String> ofVersion4(Entry entry) {
    if (entry.kind().compareTo(EntryKind.SUBSCRIPTION) > 0) {
      return Optional.of(entry.kind().noun() + "s");
    }
    if (entry.definition() instanceof InstalledExtension extension
        && extension.name().matches("cube|earthdistance|fuzzystrmatch|intarray")) {
      return Optional.of("the extension " + extension.name());
    }
    return types(entry.definition())
        .map(type -> (type.isArray() ? type.element() : type).definition().identity())
        .filter(
            type ->
                Types.find(type.oid()) != null
                    && type.name().matches("cube|query_int|(pg|txid)_snapshot"))
        .map(type -> "the type " + type.name())
        .findFirst();
  }

  private static @Nullable String feature(Entry entry) {
    if (entry.flags().contains(Entry.Flag.TEMPLATE)) {
      return "IS_TEMPLATE";
    }
    if (entry.flags().contains(Entry.Flag.FORCE_ROW_SECURITY)) {
      return "FORCE ROW LEVEL SECURITY";
    }
    return switch (entry.definition()) {
      case Table table -> feature(table);
      case Policy _ -> "policies";
      case UserRange _ -> "user-defined ranges";
      case EventTrigger _ -> "event triggers";
      case Publication _, PublicationMember _, Subscription _ -> "logical replication";
      case InstalledExtension extension when !EXTENSIONS.contains(extension.name()) ->
          "the extension " + extension.name();
      case View view when view.columns().stream().anyMatch(column -> column.defaultSql() != null) ->
          "defaults in views";
      default -> null;
    };
  }

  private static @Nullable String feature(Table table) {
    if (table.isPartitioned() || table.bound() != null) {
      return "partitions";
    }
    if (!table.ancestry().equals(Ancestry.NONE)) {
      return "inheritance";
    }
    if (table.indexes().stream().anyMatch(index -> index.shape().exclusion() != null)) {
      return "exclusion constraints";
    }
    if (table.series() != null && table.timeType().kind() == SqlType.Kind.BIGINT) {
      return "times in nanoseconds";
    }
    RollUp rollUp = RollUp.of(table);
    return rollUp != null && rollUp.finer() != 0 ? "roll-ups of roll-ups" : null;
  }

  private static Stream<SqlType> types(Definition definition) {
    return switch (definition) {
      case Table table ->
          Stream.concat(
              table.columns().stream().map(Column::type),
              table.indexes().stream()
                  .flatMap(index -> index.shape().expressions().values().stream())
                  .map(IndexShape.Expression::type));
      case View view -> view.columns().stream().map(Column::type);
      case Composite composite -> composite.columns().stream().map(Column::type);
      case Domain domain -> Stream.of(domain.base());
      case Routine routine ->
          Stream.concat(
              Stream.of(routine.result()),
              routine.parameters().stream().map(Routine.Parameter::type));
      default -> Stream.empty();
    };
  }
}
