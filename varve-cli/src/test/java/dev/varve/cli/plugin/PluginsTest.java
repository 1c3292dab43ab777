package dev.varve.cli.plugin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.cli.Ran;
import dev.varve.kv.Store;
import dev.varve.server.VarveServer;
import dev.varve.server.config.ServerConfig;
import dev.varve.server.redis.client.RespClient;
import dev.varve.server.reply.Reply;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Builds the example plugin and some faulty ones, and installs them as the launcher does.
final class PluginsTest {
  private static final Path EXAMPLE = Path.of("../examples/plugin/src");
  private static final String FUNCTIONS = "dev.varve.sql.function.FunctionPlugin";
  private static final String ANALYZERS = "dev.varve.search.AnalyzerPlugin";
  private static final String COMMANDS = "dev.varve.server.command.CommandPlugin";
  private static final String FAULTY =
      """
      import dev.varve.server.command.*;
      import dev.varve.server.datatype.StringValue;
      import dev.varve.sql.function.*;
      import dev.varve.sql.type.SqlType;
      import java.util.*;
      import org.apache.lucene.analysis.core.KeywordAnalyzer;

      public class Faulty implements FunctionPlugin, dev.varve.search.AnalyzerPlugin, CommandPlugin {
        String word() { return "boom"; }
        public String name() { return "faulty"; }
        public void addFunctions(java.util.function.BiConsumer<String, ScalarFunction> to) {
          to.accept(word(), ScalarFunction.of(SqlType.TEXT, List.of(), a -> { throw new NoClassDefFoundError("x"); }));
        }
        public Map<String, org.apache.lucene.analysis.Analyzer> analyzers() {
          return Map.of("whole", new KeywordAnalyzer());
        }
        public List<Command<Handler>> commands() {
          return List.of(Command.of(word() + " key", 2, "write", Keys.at(1, Keys.Access.WRITE), "", (c, a) -> {
            new StringValue(c.db().entry(a.get(1))).set(new byte[1]);
            throw new IllegalStateException("on purpose");
          }));
        }
        public static class Clash extends Faulty { String word() { return "substr"; } }
        public static class Throws extends Faulty { public Throws() { throw new IllegalStateException("no licence"); } }
      }
      """;

  @TempDir static Path classes;
  @TempDir Path store;
  @TempDir Path plugins;
  private final ClassLoader original = Thread.currentThread().getContextClassLoader();

  @BeforeAll
  static void compile() throws IOException {
    tool(
        "javac",
        "-proc:none",
        "-cp",
        System.getProperty("java.class.path"),
        "-d",
        classes,
        EXAMPLE.resolve("example/ExamplePlugin.java"),
        EXAMPLE.resolve("example/CommandKeys.java"),
        Files.writeString(classes.resolve("Faulty.java"), FAULTY));
  }

  private static void tool(String name, Object... arguments) {
    String[] words = Stream.of(arguments).map(Object::toString).toArray(String[]::new);
    assertEquals(0, ToolProvider.findFirst(name).orElseThrow().run(System.out, System.err, words));
  }

  private void installExample(String jar) throws IOException {
    install(jar, EXAMPLE);
  }

  private void install(String jar, Map<String, String> services) throws IOException {
    Path resources = Files.createTempDirectory(plugins, "resources");
    Path folder = Files.createDirectories(resources.resolve("META-INF/services"));
    for (var service : services.entrySet()) {
      Files.writeString(folder.resolve(service.getKey()), service.getValue());
    }
    install(jar, resources);
  }

  private void install(String jar, Path resources) throws IOException {
    tool("jar", "cf", plugins.resolve(jar), "-C", classes, ".", "-C", resources, "META-INF");
    List<URL> jars = new ArrayList<>();
    try (var files = Files.newDirectoryStream(plugins, "*.jar")) {
      for (Path file : files) {
        jars.add(file.toUri().toURL());
      }
    }
    Thread.currentThread()
        .setContextClassLoader(new URLClassLoader(jars.toArray(URL[]::new), original));
    System.setProperty(PluginJars.DIRECTORY, plugins.toString());
  }

  @AfterEach
  void uninstall() {
    Thread.currentThread().setContextClassLoader(original);
    System.clearProperty(PluginJars.DIRECTORY);
  }

  private void expect(int code, String part, String... arguments) {
    Ran ran =
        Ran.varve(
            Stream.concat(Stream.of("-d", store.toString()), Stream.of(arguments))
                .toArray(String[]::new));
    assertEquals(code, ran.code(), ran.toString());
    assertTrue(ran.toString().replaceAll(" +", " ").contains(part), ran.toString());
  }

  @Test
  void plugins_are_listed() throws IOException {
    expect(0, "there are no plugins", "plugins");
    installExample("example.jar");
    install("helper.jar", Map.of());
    expect(
        0,
        """
        example.jar example function slug
        example.jar example analyzer example.german
        example.jar example command setmax
        example.jar command key provider command
        helper.jar library
        """,
        "plugins");
    expect(
        0, "\"plugin\":\"example\",\"adds\":\"function\",\"name\":\"slug\"", "plugins", "--json");
  }

  @Test
  @Tag("slow")
  void a_missing_plugin_is_named_and_nothing_is_lost() throws IOException {
    installExample("example.jar");
    expect(
        0,
        "",
        "sql",
        """
        CREATE TABLE notes (id INT PRIMARY KEY, body TEXT);
        CREATE TEXT INDEX words ON notes (body) WITH (analyzer = 'example.german');
        CREATE TABLE tags (tag TEXT CHECK (tag = slug(tag)) -- a comment
          );
        CREATE TABLE pages (id INT, path TEXT DEFAULT slug('New Page'));
        CREATE VIEW paths AS SELECT slug(body) AS path FROM notes;
        CREATE INDEX slugs ON tags (slug(tag));
        ALTER TABLE tags RENAME tag TO word;
        INSERT INTO notes VALUES (1, 'Alte Häuser'), (2, 'Ein Baum');
        INSERT INTO tags VALUES ('a-b');
        """);
    uninstall();
    String search = "SELECT body FROM notes WHERE MATCH(body) AGAINST('Haus')";
    for (String statement :
        List.of(
            search,
            "INSERT INTO notes VALUES (3, 'Das Haus')",
            "DELETE FROM notes WHERE id = 1",
            "INSERT INTO tags VALUES ('c')",
            "INSERT INTO pages (id) VALUES (1)",
            "SELECT * FROM paths")) {
      expect(2, "plugin \"example\", which is not installed", "sql", statement);
    }
    expect(0, "2,1", "sql", "--csv", "SELECT count(*), (SELECT count(*) FROM tags) FROM notes");
    expect(0, "not checked: index \"words\"", "verify", "--deep");
    expect(0, "not checked: index \"slugs\"", "verify", "--deep");
    expect(
        0,
        "",
        "sql",
        "ALTER TABLE pages ALTER path DROP DEFAULT; INSERT INTO pages VALUES (1, '')");

    installExample("example.jar");
    expect(0, "Alte Häuser", "sql", search);
    expect(0, "ein-baum", "sql", "SELECT * FROM paths");
    expect(2, "violates check", "sql", "INSERT INTO tags VALUES ('A B')");
    expect(0, "valid", "verify", "--deep");
    expect(
        2, "only [german]", "sql", "CREATE TEXT INDEX ON tags (word) WITH (analyzer='example.x')");
    uninstall();
    expect(0, "", "sql", "DROP INDEX words; DROP VIEW paths; DROP TABLE tags; DELETE FROM notes");
  }

  @Test
  void a_broken_plugin_is_named_and_stops_other_commands() throws IOException {
    installExample("a.jar");
    Files.writeString(plugins.resolve("cut.jar"), "PK");
    expect(2, "cut.jar is broken: it is not a readable jar", "sql", "SELECT 1");
    installExample("duplicate.jar");
    install("gone.jar", Map.of(ANALYZERS, "com.example.Gone"));
    install("throws.jar", Map.of(FUNCTIONS, "Faulty$Throws"));
    install("wrong.jar", Map.of(COMMANDS, "java.lang.String"));
    for (String line :
        List.of(
            "a.jar example function slug",
            "duplicate.jar is broken: a.jar also has a plugin named example",
            "gone.jar is broken: the class com.example.Gone is missing",
            "throws.jar is broken: java.lang.IllegalStateException: no licence",
            "wrong.jar is broken: java.lang.String does not implement CommandPlugin")) {
      expect(1, line, "plugins");
    }
    expect(0, "varve", "version");
  }

  @Test
  void a_plugin_cannot_replace_a_built_in() throws IOException {
    install("function.jar", Map.of(FUNCTIONS, "Faulty$Clash"));
    expect(1, "plugin faulty cannot add its functions: function substr already", "plugins");
    Files.delete(plugins.resolve("function.jar"));
    install("command.jar", Map.of(COMMANDS, "Faulty$Clash"));
    expect(1, "plugin faulty cannot add its commands: the command substr already", "plugins");
  }

  @Test
  @Tag("slow")
  void a_failing_function_or_analyzer_fails_only_its_statement() throws IOException {
    install("faulty.jar", Map.of(FUNCTIONS, "Faulty", ANALYZERS, "Faulty"));
    expect(2, "function boom of plugin faulty failed", "sql", "SELECT boom()");
    String index = "CREATE TEXT INDEX i ON t (s) WITH (analyzer = 'faulty.whole')";
    String insert = "INSERT INTO t VALUES (repeat('x', 40000))";
    expect(
        2,
        "the analyzer faulty.whole failed",
        "sql",
        "CREATE TABLE t (s TEXT);" + insert + ";" + index);
    expect(2, "the analyzer faulty.whole failed", "sql", "DELETE FROM t;" + index + ";" + insert);
    expect(0, "A-1", "sql", "INSERT INTO t VALUES ('A-1'); SELECT s FROM t WHERE MATCH(s, 'A-1')");
  }

  @Test
  void commands_are_served_and_a_failing_one_writes_nothing() throws IOException {
    installExample("example.jar");
    install("faulty.jar", Map.of(COMMANDS, "Faulty"));
    ServerConfig config = ServerConfig.defaults().with("port", "0").with("http-port", "off");
    try (Store data = Varve.inMemory();
        VarveServer server = VarveServer.start(data, config);
        RespClient client = RespClient.connect("127.0.0.1", server.port())) {
      assertEquals(Reply.of(7), client.call("SETMAX", "k", "7"));
      assertEquals(Reply.of(7), client.call("setmax", "k", "3"));
      assertTrue(client.call("SETMAX", "k", "x").toString().contains("not an integer"));
      assertTrue(client.call("BOOM", "k").toString().contains("boom of plugin faulty failed"));
      assertEquals(Reply.of(8), client.call("INCR", "k"));
    }
  }
}
