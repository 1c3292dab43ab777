package dev.varve.search.text;

import java.util.List;
import org.apache.lucene.search.BooleanClause.Occur;
import org.jspecify.annotations.Nullable;

/// One part of a text query: a term, a phrase, or a term with others that may stand in for it.
///
/// @param phrase the terms by their positions, which start at 0
/// @param prefix if not null, the terms that start with it match too, and the score is constant
/// @param sibling another stem of the same word
/// @param edits the most edits by which another term may differ, and still match
record Clause(
    Occur occur, List<Part> phrase, @Nullable String prefix, @Nullable String sibling, int edits) {
  record Part(String term, int position) {}

  String term() {
    return phrase.getFirst().term();
  }

  boolean hasVariants() {
    return sibling != null || edits > 0;
  }
}
