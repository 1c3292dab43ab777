package dev.varve.cli.record;

import dev.varve.sql.type.Json;
import dev.varve.sql.type.JsonValue;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Reads the members of a bridge's JSON objects. A missing one is empty.
final class Members {
  private Members() {}

  static String text(Json object, String name) {
    Json member = object.member(name);
    return member == null ? "" : Objects.requireNonNullElse(member.unquoted(), "");
  }

  static List<Json> list(@Nullable Json object, String name) {
    Json member = object == null ? null : object.member(name);
    return member == null || member.shape() != JsonValue.Shape.ARRAY
        ? List.of()
        : member.elements();
  }
}
