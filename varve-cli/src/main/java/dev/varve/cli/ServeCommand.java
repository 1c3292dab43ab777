package dev.varve.cli;

import dev.varve.Varve;
import dev.varve.cli.console.Console;
import dev.varve.cli.console.JsonLine;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.UsageException;
import dev.varve.server.VarveServer;
import dev.varve.server.config.ServerConfig;
import dev.varve.server.config.Setting;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Runs the server until it is stopped.
@Command(
    name = "serve",
    header = "Serve the store to Redis clients.",
    description =
        "Creates the store if it is missing. Flags override VARVE_* variables, which override the"
            + " configuration file. Stop it with Ctrl-C or SIGTERM.")
final class ServeCommand implements Callable<Integer> {
  private static final String LOG_FORMAT = "java.util.logging.SimpleFormatter.format";
  private static final long POLL_NANOS = 100_000_000;

  private final VarveCommand root;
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

  ServeCommand(VarveCommand root) {
    this.root = root;
  }

  @Option(
      names = "--port",
      paramLabel = "N",
      description = "The port of the Redis protocol. Default: 6379.")
  void port(String value) {
    flags.put("port", value);
  }

  @Option(
      names = "--http-port",
      paramLabel = "N",
      description =
          "The port of the admin page and metrics, or 'off'. Default: 9090 if it is free.")
  void httpPort(String value) {
    flags.put("http-port", value);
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

  @Override
  public Integer call() {
    Path directory = root.directory();
    if (directory == null) {
      throw new UsageException("no store specified. Run: varve -d DIR serve");
    }
    System.getProperties().putIfAbsent(LOG_FORMAT, "%1$tFT%1$tT%1$tz %4$s %5$s%6$s%n");
    ServerConfig config = config(directory);
    try (Store store = open(directory, config);
        VarveServer server = VarveServer.start(store, config)) {
      announce(directory, config, server);
      while (server.isRunning() && !root.console().interruption().isAsked()) {
        if (server.hasFailed()) {
          root.console().error("the store has failed; check the disk and restart the server");
          return ExitCode.FAILED;
        }
        LockSupport.parkNanos(POLL_NANOS);
      }
    }
    root.console().note("stopped");
    root.console().interruption().succeed();
    return ExitCode.DONE;
  }

  private ServerConfig config(Path directory) {
    ServerConfig config =
        ServerConfig.defaults()
            .with("audit-file", directory.resolve("audit", "audit.jsonl").toString());
    config =
        (file == null ? config : config.withFile(file))
            .withEnvironment(root.console().streams().environment());
    settings.forEach(flags::putIfAbsent);
    for (Map.Entry<String, String> flag : flags.entrySet()) {
      config = config.with(flag.getKey(), flag.getValue());
    }
    return config;
  }

  /// Opens the store with its saved options, and again if the configuration changes them.
  private Store open(Path directory, ServerConfig config) {
    Store store = root.access().existingOrNew().store();
    StoreOptions wanted = config.storeOptions(store.options());
    if (wanted.equals(store.options())) {
      return store;
    }
    store.close();
    return Varve.open(directory, wanted);
  }

  private void announce(Path directory, ServerConfig config, VarveServer server) {
    Console console = root.console();
    String bind = config.text(Setting.BIND);
    boolean tls = config.path(Setting.TLS_CERT) != null;
    if (console.isJson()) {
      JsonLine line = new JsonLine().put("bind", bind).put("port", server.port()).put("tls", tls);
      server.httpPort().ifPresent(port -> line.put("httpPort", port));
      console.json(line);
    } else {
      console.line(
          "serving " + directory + " on " + bind + ":" + server.port() + (tls ? " with TLS" : ""));
      String site = (tls ? "https://" : "http://") + (bind.contains(":") ? "[" + bind + "]" : bind);
      server.httpPort().ifPresent(port -> console.line("admin page: " + site + ":" + port + "/"));
    }
    if (!tls && !config.bindAddress().isLoopbackAddress()) {
      console.note("passwords and data cross the network unencrypted; set tls-cert and tls-key");
    }
    console.flush();
  }
}
