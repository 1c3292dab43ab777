package dev.varve.search.text;

import dev.varve.sql.plan.TextOptions;
import dev.varve.sql.type.WorkMeter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.lucene.analysis.CharArraySet;

/// A parsed search, which decides from a row alone whether it matches.
///
/// @threads safe
final class TextQuery {
  final TextAnalyzer analyzer;

  /// Each clause with the number of its occurrences.
  final Map<Clause, Integer> clauses;

  final Map<Clause, Variants> variants = new HashMap<>();
  private final CharArraySet terms = new CharArraySet(16, false);

  /// Whether terms that the query does not name can match.
  private final boolean open;

  TextQuery(TextAnalyzer analyzer, TextOptions options, String text) {
    this.analyzer = analyzer;
    clauses = QueryParser.parse(analyzer, options, text);
    for (Clause clause : clauses.keySet()) {
      clause.phrase().forEach(part -> terms.add(part.term()));
      if (clause.sibling() != null) {
        terms.add(clause.sibling());
      }
      if (clause.hasVariants()) {
        WorkMeter.spend(1L << 16);
        variants.put(clause, new Variants(clause));
      }
    }
    open = clauses.keySet().stream().anyMatch(each -> each.prefix() != null || each.edits() > 0);
  }

  /// Analyzes a row, keeping only the terms that can matter to this query.
  TextDocument analyze(List<String> texts) {
    return new TextDocument(
        analyzer, texts, term -> open || terms.contains(term.buffer(), 0, term.length()));
  }
}
