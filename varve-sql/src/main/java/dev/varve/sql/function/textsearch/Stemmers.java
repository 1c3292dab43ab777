package dev.varve.sql.function.textsearch;

import java.util.Set;
import java.util.function.UnaryOperator;

/// Supplies the languages other than English. [java.util.ServiceLoader] finds the one in
/// `varve-search`.
///
/// @threads safe
public interface Stemmers {
  /// Returns a function from words in lower case to their stems, for use by one thread.
  UnaryOperator<String> stemmer(String language);

  /// Returns the stop words of a language that has some.
  Set<String> stopWords(String language);
}
