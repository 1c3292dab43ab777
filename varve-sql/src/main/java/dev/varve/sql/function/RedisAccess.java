package dev.varve.sql.function;

import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/// The Redis data of a server. A caller has it if its accounts implement this interface.
public interface RedisAccess {
  /// A table function, whose name is `redis_` and this name in lower case.
  enum Source {
    KEYS("key text, type text, expires_at timestamptz"),
    STRING("value text"),
    HASH("field text, value text"),
    LIST("index bigint, value text"),
    SET("member text"),
    ZSET("rank bigint, member text, score float8"),
    STREAM("id text, added_at timestamptz, fields jsonb"),
    JSON("value json");

    public final String columns;

    Source(String columns) {
      this.columns = columns;
    }
  }

  /// Returns rows from the statement's snapshot, with the rights of the context's caller.
  ///
  /// @param key a pattern for [Source#KEYS]
  /// @param option the path for [Source#JSON], the first id for [Source#STREAM], or null
  Iterator<@Nullable Object[]> read(
      FunctionContext context, Source source, long database, byte[] key, @Nullable String option);
}
