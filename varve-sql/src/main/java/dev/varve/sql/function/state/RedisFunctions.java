package dev.varve.sql.function.state;

import static dev.varve.sql.function.ScalarFunction.Trait.STABLE;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.function.RedisAccess;
import dev.varve.sql.function.RedisAccess.Source;
import dev.varve.sql.function.TableFunction;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;

/// The table functions that read a server's Redis data.
final class RedisFunctions {
  private RedisFunctions() {}

  static void addTo(Builtins table) {
    for (Source source : Source.values()) {
      for (String key : List.of("text", "bytea")) {
        table.add(
            "redis_%s(%s, %sbigint?) text"
                .formatted(
                    source.name().toLowerCase(Locale.ROOT),
                    key,
                    hasOption(source) ? "text?, " : ""),
            TableFunction.rows(source.columns, a -> read(source, a)),
            STABLE);
      }
    }
  }

  private static boolean hasOption(Source source) {
    return source == Source.STREAM || source == Source.JSON;
  }

  private static Iterator<?> read(Source source, Arguments a) {
    if (!(a.context().caller().accounts() instanceof RedisAccess redis)) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED, "Redis data can be read only in a session of a server");
    }
    int databaseAt = hasOption(source) ? 2 : 1;
    return redis.read(
        a.context(),
        source,
        a.count() > databaseAt ? a.integer(databaseAt) : 0,
        a.get(0) instanceof byte[] bytes ? bytes : a.text(0).getBytes(UTF_8),
        hasOption(source) && a.count() > 1 ? a.text(1) : null);
  }
}
