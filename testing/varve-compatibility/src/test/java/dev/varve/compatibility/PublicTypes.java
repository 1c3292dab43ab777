package dev.varve.compatibility;

import dev.varve.Varve;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Decides which types a new release makes public. Names omit `dev.varve.`.
final class PublicTypes {
  static final String PREFIX = "dev.varve.";
  static final List<String> CORE_PACKAGES =
      List.of("dev.varve", "dev.varve.engine", "dev.varve.fs", "dev.varve.kv");

  /// The classes of other modules that the manual and the examples use.
  static final List<String> DOCUMENTED =
      List.of(
          "foreign.LmdbFormat",
          "foreign.MapDbFormat",
          "foreign.MvStoreFormat",
          "foreign.RocksFormat",
          "foreign.XodusFormat",
          "langchain4j.VarveEmbeddingStore",
          "mcap.McapExport",
          "mcap.McapImport",
          "parquet.ParquetExport",
          "parquet.ParquetImport",
          "search.AnalyzerPlugin",
          "server.VarveServer",
          "server.command.CommandPlugin",
          "server.command.Numbers",
          "server.datatype.StringValue",
          "server.reply.CommandException",
          "spring.VarveCacheManager",
          "spring.VarveMetrics",
          "sql.function.FunctionPlugin",
          "sql.jdbc.VarveDataSource",
          "sql.jdbc.VarveDriver",
          "sql.session.Database",
          "sql.txn.Notification",
          "sql.type.Interval",
          "sql.type.Point",
          "sql.type.SqlException",
          "sync.Sync",
          "sync.SyncException",
          "sync.TableStatus");

  /// Types that public classes expose only so that Varve's modules can reach each other. Through
  /// them, signatures lead to nearly every class of the planner, the catalog and the server.
  static final Set<String> INTERNAL =
      Set.of(
          "server.cluster.Cluster",
          "server.datatype.Allowance",
          "server.datatype.KeyListener",
          "server.session.Partitions",
          "server.shard.Committer",
          "server.shard.View",
          "sql.catalog.Caller",
          "sql.catalog.Check",
          "sql.catalog.ForeignKey",
          "sql.catalog.Schema",
          "sql.catalog.Space",
          "sql.catalog.TimeSeries",
          "sql.exec.Prepared",
          "sql.function.BoundFunction",
          "sql.storage.Storage",
          "sql.syntax.Statement");

  private static final Pattern TYPE =
      Pattern.compile("(?<=dev\\.varve\\.)([a-z]\\w*\\.)*[A-Z][\\w$]*");

  private PublicTypes() {}

  /// Returns the signatures of the core's exported packages, and of the documented classes with
  /// their nested classes and the types that they expose.
  static Set<String> signatures() throws Exception {
    Set<String> lines = new TreeSet<>();
    Set<String> seen = new TreeSet<>();
    Deque<String> pending = new ArrayDeque<>(DOCUMENTED);
    for (String name : coreTypes()) {
      if (PublicApi.isPublic(PublicApi.load(name))) {
        PublicApi.describe(PublicApi.load(name))
            .forEach(line -> lines.add(PublicApi.shorten(line)));
        seen.add(name);
      }
    }
    while (!pending.isEmpty()) {
      String name = pending.pop();
      Class<?> type = PublicApi.load(name);
      if (!seen.add(name) || !PublicApi.isPublic(type)) {
        continue;
      }
      for (Class<?> nested : type.getDeclaredClasses()) {
        pending.add(nested.getName().substring(PREFIX.length()));
      }
      for (String line : PublicApi.describe(type)) {
        List<String> named = TYPE.matcher(line).results().map(MatchResult::group).toList();
        // Implementers depend on an abstract method whatever its types are.
        if (line.endsWith(PublicApi.ABSTRACT) || named.stream().noneMatch(INTERNAL::contains)) {
          lines.add(PublicApi.shorten(line));
          named.stream().filter(each -> !INTERNAL.contains(each)).forEach(pending::add);
        }
      }
    }
    return lines;
  }

  private static Set<String> coreTypes() throws Exception {
    Path core = Path.of(Varve.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    Set<String> names = new TreeSet<>();
    try (FileSystem jar = Files.isDirectory(core) ? null : FileSystems.newFileSystem(core)) {
      Path root = jar == null ? core : jar.getPath("/");
      for (String name : CORE_PACKAGES) {
        try (Stream<Path> files = Files.list(root.resolve(name.replace('.', '/')))) {
          files
              .map(file -> name + "." + file.getFileName())
              .filter(file -> file.endsWith(".class"))
              .forEach(file -> names.add(file.substring(PREFIX.length(), file.lastIndexOf('.'))));
        }
      }
    }
    return names;
  }
}
