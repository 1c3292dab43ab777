package dev.varve.sql.function.textsearch;

import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Oids;
import dev.varve.sql.catalog.SearchConfiguration;
import dev.varve.sql.function.FunctionContext;
import dev.varve.sql.type.textsearch.Language;
import dev.varve.sql.type.textsearch.LanguageType;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/// Finds the dictionaries of a built-in or a user's configuration, as a [SearchConfiguration] has
/// them.
public final class Mappings {
  private static final Map<Integer, Map<Integer, List<Integer>>> BUILT_IN =
      new ConcurrentHashMap<>();

  private Mappings() {}

  /// Returns the mappings, or throws if there is no such configuration.
  public static Map<Integer, List<Integer>> of(
      LanguageType.Value configuration, FunctionContext context) {
    Entry entry =
        configuration.oid() < Oids.FIRST
            ? null
            : SearchConfiguration.find(context.schema(), configuration.oid());
    return entry != null
        ? ((SearchConfiguration) entry.definition()).mappings()
        : BUILT_IN.computeIfAbsent(configuration.oid(), _ -> of(configuration.language()));
  }

  /// Returns the mappings of a built-in configuration.
  public static Map<Integer, List<Integer>> of(Language language) {
    Map<Integer, List<Integer>> mappings = new TreeMap<>();
    for (TokenKind kind : TokenKind.values()) {
      Language dictionary = kind.dictionary(language);
      if (dictionary != null) {
        mappings.put((int) kind.number(), List.of(dictionary.dictionaryOid()));
      }
    }
    return mappings;
  }
}
