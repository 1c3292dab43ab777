package dev.varve.cli.server;

import dev.varve.cli.console.Console;
import dev.varve.server.config.ConfigSource;
import dev.varve.server.config.ServerConfig;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The server settings that `serve` and the nodes of a cluster accept.
public final class ServerOptions {
  private static final String LOG_FORMAT = "java.util.logging.SimpleFormatter.format";

  private final Map<String, String> flags = new LinkedHashMap<>();

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description = "A file of 'key = value' settings.")
  private @Nullable Path file;

  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      description = "Any setting, such as max-clients=100 or store.memory=1GiB. Repeatable.")
  private Map<String, String> settings = new LinkedHashMap<>();

  @Option(
      names = "--port",
      paramLabel = "N",
      description =
          "The port of the Redis protocol. Default: 6379, or 7000 in a cluster. With --socket, it"
              + " can be 'off'.")
  void port(String value) {
    flags.put("port", value);
  }

  @Option(
      names = "--http-port",
      paramLabel = "N",
      description = "The port of the workbench and metrics, or 'off'. Default: 9090 if it is free.")
  void httpPort(String value) {
    flags.put("http-port", value);
  }

  @Option(
      names = "--pg-port",
      paramLabel = "N",
      description = "The port of the PostgreSQL protocol, such as 5432. Default: off.")
  void pgPort(String value) {
    flags.put("pg-port", value);
  }

  @Option(
      names = "--database",
      paramLabel = "NAME",
      description =
          "A SQL database to create if it is missing. The main one, varve, always exists.")
  void database(String value) {
    flags.put("database", value);
  }

  @Option(
      names = "--socket",
      paramLabel = "FILE",
      description = "A Unix socket for the Redis protocol. Default: none.")
  void socket(String value) {
    flags.put("socket", value);
  }

  @Option(
      names = "--pg-socket-dir",
      paramLabel = "DIR",
      description =
          "The directory of a Unix socket for the PostgreSQL protocol, as in psql -h DIR. Default:"
              + " none.")
  void pgSocketDirectory(String value) {
    flags.put("pg-socket-dir", value);
  }

  @Option(
      names = "--bind",
      paramLabel = "ADDR",
      description =
          "The address to listen on. Default: 127.0.0.1. Any but a loopback address needs a"
              + " password, such as VARVE_PASSWORD.")
  void bind(String value) {
    flags.put("bind", value);
  }

  @Option(
      names = "--backup-dir",
      paramLabel = "DIR",
      description = "The directory for scheduled and requested backups.")
  void backupDirectory(String value) {
    flags.put("backup-dir", value);
  }

  public static void useOneLineLogs() {
    System.getProperties().putIfAbsent(LOG_FORMAT, "%1$tFT%1$tT%1$tz %4$s %5$s%6$s%n");
  }

  public ServerConfig config(ServerConfig defaults, Path directory, Console console) {
    return ConfigSource.load(() -> read(defaults, directory, console));
  }

  private ServerConfig read(ServerConfig defaults, Path directory, Console console) {
    ServerConfig config =
        defaults.with("audit-file", directory.resolve("audit", "audit.jsonl").toString());
    config =
        (file == null ? config : config.withFile(file))
            .withEnvironment(console.streams().environment());
    settings.forEach(flags::putIfAbsent);
    for (Map.Entry<String, String> flag : flags.entrySet()) {
      config = config.with(flag.getKey(), flag.getValue());
    }
    return config;
  }

  /// Returns arguments that pass the settings, with `overrides`, to another process.
  public List<String> arguments(Map<String, String> overrides) {
    Map<String, String> all = new LinkedHashMap<>(settings);
    all.putAll(flags);
    all.putAll(overrides);
    return Stream.concat(
            Stream.ofNullable(file).map(path -> "--config=" + path),
            all.entrySet().stream().map(entry -> "--set=" + entry))
        .toList();
  }
}
