package dev.varve.sql.storage.changes;

import dev.varve.sql.catalog.TaggedRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The ways in which a table's changes were published when they were made. The log holds them, so
/// that reading it needs no earlier catalog.
///
/// @param width the number of values in a row
record Routes(int width, List<Relation> relations, List<Route> routes) {
  /// Stands for a publication of everything, which `test_decoding` reads.
  static final String EVERYTHING = "";

  /// @param actions the letters of the published actions
  /// @param height the number of levels of partitions from the table up to the relation
  /// @param relation an index of [Routes#relations]
  record Route(String publication, String actions, int height, int relation) {}

  /// A table as a consumer sees it.
  record Relation(int oid, String schema, String name, char identity, List<Field> fields) {}

  /// @param position that of its value in a row
  /// @param typeSchema null for a type that every consumer knows by its identifier
  record Field(
      String name,
      int position,
      boolean key,
      int type,
      int modifier,
      @Nullable String typeSchema,
      @Nullable String typeName) {}

  byte[] encode() {
    return TaggedRecord.encode(
        out ->
            out.number(1, width)
                .records(2, relations, Routes::writeRelation)
                .records(3, routes, Routes::writeRoute));
  }

  private static void writeRoute(TaggedRecord.Writer out, Route route) {
    out.text(1, route.publication)
        .text(2, route.actions)
        .number(3, route.height)
        .number(4, route.relation);
  }

  private static void writeRelation(TaggedRecord.Writer out, Relation relation) {
    out.number(1, relation.oid)
        .text(2, relation.schema)
        .text(3, relation.name)
        .number(4, relation.identity)
        .records(5, relation.fields, Routes::writeField);
  }

  private static void writeField(TaggedRecord.Writer out, Field field) {
    out.text(1, field.name)
        .number(2, field.position)
        .flag(3, field.key)
        .number(4, field.type)
        .number(5, field.modifier + 1L)
        .text(6, field.typeSchema)
        .text(7, field.typeName);
  }

  static Routes decode(byte[] bytes) {
    return TaggedRecord.decode(
        bytes,
        in ->
            new Routes(
                in.integer(1),
                in.records(2, Routes::readRelation),
                in.records(3, Routes::readRoute)));
  }

  private static Route readRoute(TaggedRecord.Reader in) {
    return new Route(in.text(1), in.text(2), in.integer(3), in.integer(4));
  }

  private static Relation readRelation(TaggedRecord.Reader in) {
    return new Relation(
        in.integer(1),
        in.text(2),
        in.text(3),
        (char) in.integer(4),
        in.records(5, Routes::readField));
  }

  private static Field readField(TaggedRecord.Reader in) {
    return new Field(
        in.text(1),
        in.integer(2),
        in.flag(3),
        in.integer(4),
        in.integer(5) - 1,
        in.optionalText(6),
        in.optionalText(7));
  }
}
