package dev.varve.sql.catalog;

import dev.varve.sql.type.CastContext;
import dev.varve.sql.type.SqlType;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The result of `CREATE CAST`.
///
/// @param function null for a cast through text
public record UserCast(
    int id,
    int database,
    SqlType source,
    SqlType target,
    @Nullable Callee function,
    CastContext context)
    implements DatabaseObject {
  /// Returns the casts from a type in the session's database.
  public static List<UserCast> from(Schema schema, SqlType source) {
    List<UserCast> all = schema.catalog().casts();
    return all.isEmpty()
        ? all
        : all.stream()
            .filter(
                each ->
                    each.database == schema.path().database()
                        && Routine.oid(each.source) == Routine.oid(source))
            .toList();
  }

  /// Returns the cast between two types, or null.
  public static @Nullable UserCast find(Schema schema, SqlType source, SqlType target) {
    for (UserCast each : from(schema, source)) {
      if (Routine.oid(each.target) == Routine.oid(target)) {
        return each;
      }
    }
    return null;
  }

  /// Returns the words for a cast in a message.
  public static String describe(SqlType source, SqlType target) {
    return "cast from " + source.standardName() + " to " + target.standardName();
  }

  /// A cast has no name but its types.
  @Override
  public String name() {
    return Routine.oid(source) + " as " + Routine.oid(target);
  }

  @Override
  public UserCast withName(String value) {
    throw new UnsupportedOperationException("a cast has no name");
  }

  @Override
  public EntryKind kind() {
    return EntryKind.CAST;
  }

  @Override
  public List<Dependency> dependencies() {
    return Stream.of(
            DatabaseObject.super.dependencies(),
            UserTypes.dependencies(source),
            UserTypes.dependencies(target),
            function == null ? List.<Dependency>of() : function.dependencies())
        .flatMap(List::stream)
        .toList();
  }

  void write(TaggedRecord.Writer out) {
    out.id(1, id)
        .database(2, database)
        .type(3, source)
        .type(4, target)
        .record(5, function, Callee::write)
        .choice(6, context, CastContext.EXPLICIT);
  }

  static UserCast read(TaggedRecord.Reader in) {
    return new UserCast(
        in.integer(1),
        DatabaseSettings.readId(in, 2),
        in.type(3),
        in.type(4),
        in.optionalRecord(5, Callee::read),
        in.choice(6, CastContext.EXPLICIT));
  }
}
