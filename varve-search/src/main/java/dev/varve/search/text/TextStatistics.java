package dev.varve.search.text;

import static java.util.Objects.requireNonNull;

import dev.varve.search.index.Layout;
import dev.varve.search.index.SnapshotDirectory;
import dev.varve.search.index.Tenants;
import dev.varve.sql.type.WorkMeter;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.lucene.index.LeafReader;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.index.Terms;
import org.apache.lucene.index.TermsEnum;
import org.apache.lucene.search.CollectionStatistics;
import org.apache.lucene.util.BytesRef;

/// The statistics of one tenant's rows for one query. They include the tail, so that indexed and
/// recent rows score alike, and all partitions of a table.
final class TextStatistics {
  /// The tail can be the whole table, so its distinct terms are tested this many at a time.
  private static final int RECENT_TERMS_MAX = 1 << 14;

  private final TextQuery query;
  private final String prefix;
  private final Map<String, Long> rowsWithTerm = new HashMap<>();

  /// The stored terms that match each clause with variants.
  final Map<Clause, Set<String>> variants = new HashMap<>();

  private long rows;
  private long length;

  TextStatistics(TextQuery query, String prefix, List<TextSearch> parts) {
    this.query = query;
    this.prefix = prefix;
    query.variants.keySet().forEach(clause -> variants.put(clause, new TreeSet<>()));
    parts.forEach(part -> SnapshotDirectory.at(part.view, () -> findVariants(part)));
    query.clauses.keySet().stream()
        .flatMap(clause -> clause.phrase().stream())
        .forEach(part -> rowsWithTerm.put(part.term(), 0L));
    variants.values().forEach(terms -> terms.forEach(term -> rowsWithTerm.put(term, 0L)));
    parts.forEach(part -> SnapshotDirectory.at(part.view, () -> count(part)));
  }

  private boolean findVariants(TextSearch part) throws IOException {
    for (Map.Entry<Clause, Variants> each : query.variants.entrySet()) {
      part.view.statement().checkCancelled();
      requireNonNull(variants.get(each.getKey())).addAll(each.getValue().find(part.reader, prefix));
    }
    if (variants.keySet().stream().anyMatch(clause -> clause.edits() > 0)) {
      Set<String> recent = new HashSet<>();
      part.tail.forEach(
          part.view,
          prefix,
          (_, document) -> {
            recent.addAll(document.terms());
            if (recent.size() >= RECENT_TERMS_MAX) {
              drainVariants(recent);
            }
          });
      drainVariants(recent);
    }
    return true;
  }

  private void drainVariants(Set<String> terms) {
    query.variants.forEach((clause, near) -> {
      WorkMeter.spend(16L * terms.size());
      terms.stream()
          .filter(term -> near.weight(term) > 0)
          .forEach(requireNonNull(variants.get(clause))::add);
    });
    terms.clear();
  }

  private boolean count(TextSearch part) throws IOException {
    for (LeafReaderContext leaf : part.reader.leaves()) {
      count(leaf.reader());
    }
    part.tail.forEach(part.view, prefix, (_, document) -> count(document));
    return true;
  }

  private void count(LeafReader segment) throws IOException {
    Terms all = Terms.getTerms(segment, Layout.VALUE);
    if (prefix.isEmpty()) {
      rows += all.getDocCount();
      length += all.getSumTotalTermFreq();
    } else {
      TermsEnum tenant = Terms.getTerms(segment, Tenants.FIELD).iterator();
      if (!tenant.seekExact(new BytesRef(prefix))) {
        return;
      }
      rows += tenant.docFreq();
      length += tenant.totalTermFreq();
    }
    TermsEnum terms = all.iterator();
    for (Map.Entry<String, Long> term : rowsWithTerm.entrySet()) {
      if (terms.seekExact(new BytesRef(prefix + term.getKey()))) {
        term.setValue(term.getValue() + terms.docFreq());
      }
    }
  }

  private void count(TextDocument document) {
    rows++;
    length += document.occurrences();
    boolean fewer = rowsWithTerm.size() < document.terms().size();
    for (String term : fewer ? rowsWithTerm.keySet() : document.terms()) {
      if (document.terms().contains(term)) {
        rowsWithTerm.computeIfPresent(term, (_, count) -> count + 1);
      }
    }
  }

  CollectionStatistics collection() {
    long counted = Math.max(1, rows);
    return new CollectionStatistics(
        Layout.VALUE, counted, counted, Math.max(counted, length), counted);
  }

  TextScorer scorer() {
    return new TextScorer(query, collection(), term -> rowsWithTerm.getOrDefault(term, 0L));
  }
}
