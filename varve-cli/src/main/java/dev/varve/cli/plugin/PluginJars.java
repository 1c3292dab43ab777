package dev.varve.cli.plugin;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.fs.Clutter;
import dev.varve.kv.KeyProviderFactory;
import dev.varve.kv.UsageException;
import dev.varve.search.AnalyzerPlugin;
import dev.varve.server.command.CommandPlugin;
import dev.varve.server.redis.admin.Commands;
import dev.varve.server.redis.session.CommandTable;
import dev.varve.sql.function.FunctionPlugin;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.type.SqlException;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ParseResult;

/// Inspects the jars in the plugin directory.
///
/// The launcher puts them on the class path, where each layer finds its services. The JVM skips an
/// unreadable jar silently, and a layer cannot name a jar, so this class loads every plugin first.
public final class PluginJars {
  /// The system property by which the launcher passes the directory.
  static final String DIRECTORY = "varve.plugins";

  /// Something that a plugin adds.
  record Item(String plugin, String kind, String name) {}

  /// A jar without items or a problem is a library that plugins use.
  record Jar(Path file, String version, List<Item> items, @Nullable String problem) {
    String error() {
      return "the plugin " + file + " is broken: " + problem + "; repair or remove it";
    }
  }

  private final FunctionRegistry functions = new FunctionRegistry();
  private final Map<String, Path> owners = new HashMap<>();
  private @Nullable CommandTable commands;

  private PluginJars() {}

  static @Nullable Path directory() {
    String directory = System.getProperty(DIRECTORY, "");
    return directory.isEmpty() ? null : Path.of(directory);
  }

  /// Throws if any plugin is broken, unless the command helps to repair it.
  public static void checkBefore(ParseResult parsed) {
    ParseResult command = parsed.subcommand();
    if (command == null
        || command.isUsageHelpRequested()
        || List.of("plugins", "help", "version").contains(command.commandSpec().name())) {
      return;
    }
    for (Jar jar : inspectAll()) {
      if (jar.problem() != null) {
        throw new UsageException(jar.error());
      }
    }
  }

  static List<Jar> inspectAll() {
    Path directory = directory();
    if (directory == null) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .filter(file -> file.toString().toLowerCase(Locale.ROOT).endsWith(".jar"))
          .filter(file -> !Clutter.matches(file))
          .sorted()
          .map(new PluginJars()::inspect)
          .toList();
    } catch (IOException e) {
      throw new UsageException(
          "the plugin directory " + directory + " is missing or unreadable", e);
    }
  }

  private Jar inspect(Path file) {
    String version = "";
    List<Item> items = new ArrayList<>();
    try (JarFile jar = new JarFile(file.toFile())) {
      Manifest manifest = jar.getManifest();
      if (manifest != null) {
        Attributes attributes = manifest.getMainAttributes();
        version = (String) attributes.getOrDefault(Attributes.Name.IMPLEMENTATION_VERSION, "");
      }
      for (FunctionPlugin plugin : services(jar, FunctionPlugin.class)) {
        String name = claim(plugin.name(), file);
        for (String each : functions.addPlugin(plugin)) {
          items.add(new Item(name, "function", each));
        }
      }
      for (AnalyzerPlugin plugin : services(jar, AnalyzerPlugin.class)) {
        String name = claim(plugin.name(), file);
        for (String each : new TreeSet<>(plugin.analyzers().keySet())) {
          items.add(new Item(name, "analyzer", name + "." + checked(each)));
        }
      }
      for (CommandPlugin plugin : services(jar, CommandPlugin.class)) {
        String name = claim(plugin.name(), file);
        commands = commands == null ? Commands.builtIn() : commands;
        Commands.addPlugin(commands, plugin);
        plugin.commands().forEach(each -> items.add(new Item(name, "command", each.name())));
      }
      for (KeyProviderFactory factory : services(jar, KeyProviderFactory.class)) {
        String name = claim(factory.name(), file);
        if (name.equals("file") || name.equals("env")) {
          throw new UsageException("the key provider " + name + " is built in");
        }
        items.add(new Item(name, "key provider", name));
      }
      return new Jar(file, version, items, null);
    } catch (IOException e) {
      return new Jar(file, version, List.of(), "it is not a readable jar (" + e.getMessage() + ")");
    } catch (ReflectiveOperationException | RuntimeException | LinkageError e) {
      return new Jar(file, version, List.of(), describe(e));
    }
  }

  private String claim(String name, Path file) {
    Path owner = owners.computeIfAbsent(checked(name), _ -> file);
    if (!owner.equals(file)) {
      throw new UsageException(owner.getFileName() + " also has a plugin named " + name);
    }
    return name;
  }

  private static String checked(String name) {
    if (!name.matches("[a-z0-9_-]+")) {
      throw new UsageException(
          "the name '" + name + "' may contain only lower-case letters, digits, _ and -");
    }
    return name;
  }

  private static <T> List<T> services(JarFile jar, Class<T> type)
      throws IOException, ReflectiveOperationException {
    JarEntry entry = jar.getJarEntry("META-INF/services/" + type.getName());
    List<T> services = new ArrayList<>();
    if (entry != null) {
      try (InputStream in = jar.getInputStream(entry)) {
        for (String line : new String(in.readAllBytes(), UTF_8).lines().distinct().toList()) {
          String name = line.split("#", 2)[0].strip();
          if (!name.isEmpty()) {
            services.add(create(name, type));
          }
        }
      }
    }
    return services;
  }

  private static <T> T create(String name, Class<T> type) throws ReflectiveOperationException {
    Class<?> found = Class.forName(name, true, Thread.currentThread().getContextClassLoader());
    if (!type.isAssignableFrom(found)) {
      throw new UsageException(name + " does not implement " + type.getSimpleName());
    }
    return type.cast(found.getConstructor().newInstance());
  }

  private static String describe(Throwable failure) {
    Throwable cause = failure.getCause();
    return switch (failure) {
      case InvocationTargetException _, ExceptionInInitializerError _ when cause != null ->
          describe(cause);
      case ClassNotFoundException _, NoClassDefFoundError _ ->
          "the class " + String.valueOf(failure.getMessage()).replace('/', '.') + " is missing";
      case NoSuchMethodException _, IllegalAccessException _ ->
          "its class must be public, with a public constructor without parameters: "
              + failure.getMessage();
      case IncompatibleClassChangeError _ -> "it was built for another version: " + failure;
      case UsageException _, SqlException _ -> String.valueOf(failure.getMessage());
      default -> failure.toString();
    };
  }
}
