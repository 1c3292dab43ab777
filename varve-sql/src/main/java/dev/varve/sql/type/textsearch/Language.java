package dev.varve.sql.type.textsearch;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.type.TextCase;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A built-in text search configuration, and the dictionary of the same language. The object
/// identifiers are stored in columns, so they never change.
///
/// @param name the configuration's name
/// @param oid the configuration's object identifier
public record Language(String name, int oid) {
  /// Converts words to lower case, and has no stop words.
  public static final Language SIMPLE = new Language("simple", 3748);

  /// All configurations. New ones are appended.
  public static final List<Language> ALL = load();

  public static final Language ENGLISH = requireNonNull(find("english", false));

  private static final Set<String> WITH_STOP_WORDS =
      Set.of(
          """
          danish dutch english finnish french german hungarian italian nepali norwegian portuguese
          russian spanish swedish turkish\
          """
              .split("\\s+"));

  private static List<Language> load() {
    List<Language> all = new ArrayList<>(List.of(SIMPLE));
    for (String name :
        """
        arabic armenian basque catalan danish dutch english estonian finnish french german greek
        hindi hungarian indonesian irish italian lithuanian nepali norwegian portuguese romanian
        russian serbian spanish swedish tamil turkish yiddish\
        """
            .split("\\s+", -1)) {
      all.add(new Language(name, 13_269 + 2 * all.size()));
    }
    return List.copyOf(all);
  }

  /// Returns the language of a configuration or a dictionary that is named as in SQL, or null.
  public static @Nullable Language find(String text, boolean dictionary) {
    String name = text.strip();
    name = name.contains("\"") ? name.replace("\"", "") : TextCase.lower(name);
    name = name.startsWith("pg_catalog.") ? name.substring("pg_catalog.".length()) : name;
    for (Language language : ALL) {
      if (name.equals(dictionary ? language.dictionaryName() : language.name)) {
        return language;
      }
    }
    return null;
  }

  /// Returns the name of the dictionary.
  public String dictionaryName() {
    return equals(SIMPLE) ? name : name + "_stem";
  }

  /// Returns the object identifier of the dictionary.
  public int dictionaryOid() {
    return equals(SIMPLE) ? 3765 : oid - 1;
  }

  /// Returns whether the dictionary drops stop words.
  public boolean hasStopWords() {
    return WITH_STOP_WORDS.contains(name);
  }
}
