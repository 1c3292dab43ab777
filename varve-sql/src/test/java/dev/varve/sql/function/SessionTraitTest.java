package dev.varve.sql.function;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sql.function.ScalarFunction.Trait;
import dev.varve.sql.setting.Settings;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.ObjectIdType;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlType;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A shard calls the functions without [Trait#SESSION], so they may use only what it has.
@Tag("slow")
final class SessionTraitTest {
  private static final Set<String> ON_SHARDS =
      Set.of(
          "charge",
          "chargeScratch",
          "dateStyle",
          "escapesBytes",
          "extraFloatDigits",
          "intervalStyle",
          "notice",
          "requiresXmlDocuments",
          "statementStart",
          "zone");
  private static final List<String> TEXTS =
      List.of("1", "{1}", "2026-01-01", "12:00", "[1,2)", "[1]", "(1,1)", "10.0.0.1", "empty");

  private final Map<String, String> misuses = new TreeMap<>();
  private final Settings settings = new Settings();
  private String running = "";
  private final FunctionContext context =
      (FunctionContext)
          Proxy.newProxyInstance(
              getClass().getClassLoader(),
              new Class<?>[] {FunctionContext.class},
              (proxy, method, arguments) ->
                  switch (method.getName()) {
                    case "now" -> Instant.EPOCH;
                    case "settings" -> settings;
                    case "checkCancelled" -> null;
                    case String name when ON_SHARDS.contains(name) ->
                        InvocationHandler.invokeDefault(proxy, method, arguments);
                    case String name -> {
                      misuses.put(running, name);
                      throw new UnsupportedOperationException(name);
                    }
                  });

  @Test
  void other_functions_neither_read_the_session_nor_change_it() {
    int answered = 0;
    for (String name : BuiltinIndex.names()) {
      for (ScalarFunction function : BuiltinIndex.overloads(name)) {
        if (!function.traits().contains(Trait.SESSION)
            && !(function.body() instanceof AggregateFunction)
            && function.parameters().stream().noneMatch(ObjectIdType::isIn)) {
          running = name + function.parameters();
          answered += call(function) ? 1 : 0;
          if (!settings.changed().isEmpty()) {
            misuses.put(running, "a setting");
            settings.rollback();
          }
        }
      }
    }
    assertEquals(Map.of(), misuses);
    assertTrue(answered > 500, answered + " functions took the sample arguments");
  }

  private boolean call(ScalarFunction function) {
    try {
      Object[] values = function.parameters().stream().map(this::sample).toArray();
      Object result = function.body().apply(new Arguments(context, function.result(), values));
      if (result instanceof TableFunction.Invocation rows) {
        var _ = rows.open(List.of());
      }
      return true;
    } catch (RuntimeException _) {
      return false;
    }
  }

  private Object sample(SqlType type) {
    for (String text : TEXTS) {
      try {
        return Casts.parse(text, type, settings);
      } catch (SqlException _) {
        // The next text may fit.
      }
    }
    return 1L;
  }
}
