package dev.varve.sql.function.json;

import dev.varve.sql.function.Builtins;
import dev.varve.sql.function.FunctionContext;
import dev.varve.sql.type.JsonValue;
import dev.varve.sql.type.Jsonb;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.Values;
import dev.varve.sql.type.json.JsonbBuilder;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A change to the part of a `jsonb` document at the end of a path.
///
/// @param path keys, and indexes as numbers or text
record JsonbEdit(Action action, List<@Nullable Object> path, Jsonb value, FunctionContext context) {
  enum Action {
    DELETE,
    REPLACE,
    /// Replaces the part, or creates the last step.
    SET,
    INSERT_BEFORE,
    INSERT_AFTER,
    /// Creates every missing step, and pads arrays with nulls.
    ASSIGN
  }

  Jsonb apply(Jsonb document) {
    if (path.size() > JsonValue.DEPTH_MAX && action == Action.ASSIGN) {
      throw new SqlException(SqlState.STATEMENT_TOO_COMPLEX, "the path has too many steps");
    }
    context.chargeScratch(4L * (document.byteSize() + value.byteSize()));
    return path.isEmpty() ? document : edit(document, 0).checkDepth();
  }

  private String step(int level) {
    Object step = path.get(level);
    if (step == null) {
      throw new SqlException(
          SqlState.NULL_VALUE_NOT_ALLOWED, "path element at position " + (level + 1) + " is null");
    }
    return Values.toText(step);
  }

  private boolean isLast(int level) {
    return level == path.size() - 1;
  }

  private boolean inserts() {
    return action == Action.INSERT_BEFORE || action == Action.INSERT_AFTER;
  }

  private boolean creates(int level) {
    return action == Action.ASSIGN || (isLast(level) && (action == Action.SET || inserts()));
  }

  private Jsonb edit(Jsonb old, int level) {
    String step = step(level);
    if (old.shape().isScalar() && action == Action.ASSIGN) {
      throw Builtins.invalid("cannot replace existing key: the path leads through a scalar");
    }
    return switch (old.shape()) {
      case OBJECT -> member(old, Jsonb.of(step), level);
      case ARRAY -> element(old, step, level);
      default -> old;
    };
  }

  /// Returns the new value for a step, at which `old` stands.
  private Jsonb replacement(@Nullable Jsonb old, int level) {
    if (isLast(level)) {
      return value;
    }
    if (old != null) {
      return edit(old, level + 1);
    }
    boolean array = JsonFunctions.index(step(level + 1)) != null;
    return edit((array ? JsonbBuilder.array() : JsonbBuilder.object()).build(), level + 1);
  }

  private Jsonb member(Jsonb object, Jsonb key, int level) {
    int found = object.search(key);
    if (found < 0 && !creates(level)) {
      return object;
    }
    if (found >= 0 && isLast(level) && inserts()) {
      throw Builtins.invalid("cannot replace existing key; use jsonb_set");
    }
    int at = found < 0 ? -found - 1 : found;
    Jsonb changed = replacement(found < 0 ? null : object.value(at), level);
    JsonbBuilder result = JsonbBuilder.object().copy(object, 0, at);
    if (!isLast(level) || action != Action.DELETE) {
      result.put(key, changed);
    }
    return result.copy(object, found < 0 ? at : at + 1, object.size()).build();
  }

  private Jsonb element(Jsonb array, String step, int level) {
    Integer written = JsonFunctions.index(step);
    if (written == null) {
      throw new SqlException(
          SqlState.INVALID_TEXT_REPRESENTATION,
          "path element at position "
              + (level + 1)
              + " is not an integer: "
              + Values.describe(step));
    }
    int index = written < 0 ? written + array.size() : written;
    boolean exists = index >= 0 && index < array.size();
    if (!exists && !creates(level)) {
      return array;
    }
    if (index < 0 && action == Action.ASSIGN) {
      throw Builtins.invalid("path element at position " + (level + 1) + " is out of range");
    }
    boolean inserting = isLast(level) && inserts();
    int at =
        Math.clamp(
            exists && inserting && action == Action.INSERT_AFTER ? index + 1 : index,
            0,
            array.size());
    Jsonb changed = replacement(exists ? array.value(index) : null, level);
    JsonbBuilder result = JsonbBuilder.array().copy(array, 0, at);
    if (action == Action.ASSIGN) {
      context.chargeScratch(16L * index);
      for (int i = at; i < index; i++) {
        result.add(Jsonb.NULL);
      }
    }
    if (!isLast(level) || action != Action.DELETE) {
      result.add(changed);
    }
    return result.copy(array, exists && !inserting ? at + 1 : at, array.size()).build();
  }
}
