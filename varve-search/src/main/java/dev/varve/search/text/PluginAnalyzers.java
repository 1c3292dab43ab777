package dev.varve.search.text;

import dev.varve.search.AnalyzerPlugin;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.Locale;
import java.util.Map;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.lucene.analysis.Analyzer;

/// The analyzers that plugins provide to one database. A plugin is loaded when an index needs it.
public final class PluginAnalyzers {
  private final ServiceLoader<AnalyzerPlugin> plugins = ServiceLoader.load(AnalyzerPlugin.class);
  private final Map<String, TextAnalyzer> loaded = new ConcurrentHashMap<>();

  /// Returns the analyzer `PLUGIN.ANALYZER`, or throws an error that names its user and the plugin.
  TextAnalyzer get(String user, String qualified) {
    return loaded.computeIfAbsent(qualified.toLowerCase(Locale.ROOT), name -> load(user, name));
  }

  private synchronized TextAnalyzer load(String user, String qualified) {
    String[] parts = qualified.split("\\.", 2);
    String needs =
        "%s needs the analyzer %s of the plugin %s"
            .formatted(user, Names.quote(parts[1]), Names.quote(parts[0]));
    Map<String, Analyzer> analyzers;
    try {
      analyzers =
          plugins.stream()
              .map(ServiceLoader.Provider::get)
              .filter(plugin -> plugin.name().equals(parts[0]))
              .findFirst()
              .map(AnalyzerPlugin::analyzers)
              .orElse(null);
    } catch (RuntimeException | LinkageError | ServiceConfigurationError e) {
      plugins.reload();
      throw new SqlException(
          SqlState.EXTERNAL_ROUTINE_EXCEPTION, needs + ", but loading failed: " + e, e);
    }
    if (analyzers == null) {
      throw new SqlException(
          SqlState.UNDEFINED_OBJECT,
          needs + ", which is not installed; install it, or drop the index");
    }
    Analyzer analyzer = analyzers.get(parts[1]);
    if (analyzer == null) {
      throw new SqlException(
          SqlState.UNDEFINED_OBJECT, needs + ", which has only " + analyzers.keySet());
    }
    return new TextAnalyzer(qualified, analyzer);
  }
}
