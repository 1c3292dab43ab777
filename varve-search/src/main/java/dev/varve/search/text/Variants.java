package dev.varve.search.text;

import dev.varve.search.index.Layout;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.apache.lucene.index.IndexReader;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.index.Terms;
import org.apache.lucene.index.TermsEnum;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.automaton.Automaton;
import org.apache.lucene.util.automaton.CharacterRunAutomaton;
import org.apache.lucene.util.automaton.CompiledAutomaton;
import org.apache.lucene.util.automaton.LevenshteinAutomata;

/// The terms that match a [Clause] of one word: its stems, and their misspellings.
///
/// @threads safe
final class Variants {
  private final Clause clause;

  /// Element `n` accepts the terms that are at most `n + 1` edits away.
  private final List<CharacterRunAutomaton> near = new ArrayList<>();

  Variants(Clause clause) {
    this.clause = clause;
    for (int edits = 1; edits <= clause.edits(); edits++) {
      near.add(new CharacterRunAutomaton(automaton(edits, "")));
    }
  }

  /// Returns the edits that a word may have. Short words and numbers must be exact.
  static int editsFor(String term) {
    int length = term.codePointCount(0, term.length());
    return length < 3 || length > 64 || term.chars().anyMatch(Character::isDigit)
        ? 0
        : length < 6 ? 1 : 2;
  }

  private Automaton automaton(int edits, String prefix) {
    return new LevenshteinAutomata(clause.term(), true).toAutomaton(edits, prefix);
  }

  /// Returns the share of the score that a term gets, or 0 if it does not match.
  float weight(String term) {
    if (term.equals(clause.term()) || term.equals(clause.sibling())) {
      return 1;
    }
    if (near.isEmpty() || !near.getLast().run(term)) {
      return 0;
    }
    return near.getFirst().run(term) ? 1f / 2 : 1f / 3;
  }

  /// Returns the matching terms of a tenant's rows in Lucene, and the clause's own.
  Set<String> find(IndexReader reader, String prefix) throws IOException {
    Set<String> found = new TreeSet<>(Set.of(clause.term()));
    if (clause.sibling() != null) {
      found.add(clause.sibling());
    }
    if (clause.edits() > 0) {
      CompiledAutomaton wanted =
          new CompiledAutomaton(automaton(clause.edits(), prefix), true, false);
      for (LeafReaderContext leaf : reader.leaves()) {
        TermsEnum terms = wanted.getTermsEnum(Terms.getTerms(leaf.reader(), Layout.VALUE));
        for (BytesRef term = terms.next(); term != null; term = terms.next()) {
          found.add(term.utf8ToString().substring(prefix.length()));
        }
      }
    }
    return found;
  }
}
