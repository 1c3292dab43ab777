package dev.varve.search;

import java.util.Map;
import org.apache.lucene.analysis.Analyzer;

/// A plugin that adds text analyzers. An index selects one as `'PLUGIN.ANALYZER'`.
/// [java.util.ServiceLoader] finds it with the context class loader of the thread that opens the
/// database.
public interface AnalyzerPlugin {
  /// Returns the plugin's name: lower-case letters, digits, `_` and `-`.
  String name();

  /// Returns the analyzers by their lower-case names. Stored indexes depend on the terms that an
  /// analyzer produces, so a change needs a new name.
  Map<String, Analyzer> analyzers();
}
