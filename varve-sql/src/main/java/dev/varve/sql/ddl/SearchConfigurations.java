package dev.varve.sql.ddl;

import static dev.varve.sql.ddl.DdlContext.error;

import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.EntryKind;
import dev.varve.sql.catalog.SearchConfiguration;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.function.textsearch.Mappings;
import dev.varve.sql.function.textsearch.TokenKind;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.ObjectCommand;
import dev.varve.sql.syntax.ObjectCommand.MappingChange;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.textsearch.LanguageType;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Creates and changes users' text search configurations.
record SearchConfigurations(DdlContext ddl) {
  private static final String NOUN = EntryKind.TEXT_SEARCH_CONFIGURATION.noun();

  void create(ObjectCommand.CreateConfiguration create) {
    int namespace = ddl.home(create.name());
    if (ddl.schema().catalog().find(SearchConfiguration.key(namespace, create.name().text()))
        != null) {
      throw error(SqlState.UNIQUE_VIOLATION, NOUN, create.name(), "already exists");
    }
    ddl.add(
        namespace,
        new SearchConfiguration(
            ddl.editor().newId(),
            create.name().text(),
            create.source() == null
                ? Map.of()
                : Mappings.of(named(LanguageType.REGCONFIG, create.source()), ddl.statement())));
  }

  private LanguageType.Value named(LanguageType type, Name name) {
    return (LanguageType.Value) type.parse(name.sql(), ddl.statement());
  }

  Entry find(Name name) {
    Entry entry = SearchConfiguration.find(ddl.schema(), named(LanguageType.REGCONFIG, name).oid());
    if (entry == null) {
      throw error(SqlState.FEATURE_NOT_SUPPORTED, NOUN, name, "is built in")
          .withHint("Change a copy of it.");
    }
    return entry;
  }

  void change(Entry entry, ObjectCommand.ChangeMapping command) {
    Map<Integer, List<Integer>> mappings =
        new TreeMap<>(((SearchConfiguration) entry.definition()).mappings());
    List<Integer> dictionaries =
        command.dictionaries().stream()
            .map(name -> named(LanguageType.REGDICTIONARY, name).oid())
            .toList();
    Map<Integer, Name> tokens = new TreeMap<>();
    command.tokens().forEach(name -> tokens.put(number(name), name));
    if (command.change() == MappingChange.REPLACE) {
      mappings.replaceAll(
          (token, old) ->
              tokens.isEmpty() || tokens.containsKey(token)
                  ? old.stream()
                      .map(
                          each ->
                              each.equals(dictionaries.getFirst()) ? dictionaries.getLast() : each)
                      .toList()
                  : old);
    } else {
      tokens.forEach(
          (token, name) -> {
            boolean existed =
                (dictionaries.isEmpty()
                        ? mappings.remove(token)
                        : mappings.put(token, dictionaries))
                    != null;
            if (command.change() == (existed ? MappingChange.ADD : MappingChange.DROP)) {
              throw error(
                  existed ? SqlState.UNIQUE_VIOLATION : SqlState.UNDEFINED_OBJECT,
                  "mapping for token type",
                  name,
                  existed ? "already exists" : "does not exist");
            }
          });
    }
    ddl.put(entry.with(new SearchConfiguration(entry.id(), entry.name(), mappings)));
    rebuildIndexes(entry.id());
  }

  private static int number(Name token) {
    return Stream.of(TokenKind.values())
        .filter(kind -> kind.alias().equals(token.text()))
        .map(kind -> (int) kind.number())
        .findAny()
        .orElseThrow(
            () -> error(SqlState.INVALID_PARAMETER_VALUE, "token type", token, "does not exist"));
  }

  /// Their entries would no longer match their rows.
  private void rebuildIndexes(int configuration) {
    for (int id : ddl.schema().catalog().dependents(configuration).keySet()) {
      Entry user = ddl.schema().entry(id);
      if (user.definition() instanceof Table table) {
        new Reindexing(ddl)
            .rebuild(
                table,
                index ->
                    index.shape().texts().stream()
                        .anyMatch(
                            sql -> StoredExpressions.names(user, sql, Set.of(configuration))));
      }
    }
  }
}
