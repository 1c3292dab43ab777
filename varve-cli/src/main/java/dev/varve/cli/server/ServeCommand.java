package dev.varve.cli.server;

import dev.varve.cli.command.DirectoryAccess;
import dev.varve.cli.command.ExitCode;
import dev.varve.cli.command.VarveCommand;
import dev.varve.cli.console.Console;
import dev.varve.cli.console.JsonLine;
import dev.varve.cli.record.Recorder;
import dev.varve.cli.record.Subscription;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.UsageException;
import dev.varve.server.VarveServer;
import dev.varve.server.cluster.Addresses;
import dev.varve.server.config.ServerConfig;
import dev.varve.server.config.Setting;
import dev.varve.sql.session.Database;
import dev.varve.sync.Sync;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// Runs the server until it is stopped.
@Command(
    name = "serve",
    header = "Serve the store to Redis and PostgreSQL clients.",
    description =
        "Creates the store if it is missing. Flags override VARVE_* variables, which override the"
            + " configuration file. Stop it with Ctrl-C or SIGTERM. SIGHUP reloads it.")
final class ServeCommand implements Callable<Integer> {
  private static final long POLL_NANOS = 100_000_000;

  private final VarveCommand root;

  @Mixin private ServerOptions options = new ServerOptions();
  @Mixin private LocalMode local = new LocalMode();
  @Mixin private RecordChoice.Prefixed record = new RecordChoice.Prefixed();
  @Mixin private SyncChoice.Prefixed sync = new SyncChoice.Prefixed();

  ServeCommand(VarveCommand root) {
    this.root = root;
  }

  @Override
  public Integer call() {
    Path directory = root.directory();
    if (directory == null) {
      throw new UsageException("no store specified. Run: varve -d DIR serve");
    }
    ServerOptions.useOneLineLogs();
    try (AddressFile address = new AddressFile();
        LocalMode _ = local) {
      return serve(directory, options.config(local.defaults(), directory, root.console()), address);
    }
  }

  private int serve(Path directory, ServerConfig config, AddressFile address) {
    Sync.Builder toBase = sync.builder(root.console());
    Subscription subscription = record.subscription(root.console());
    BooleanSupplier reload = root.console().interruption().reloadRequests();
    Recorder recorder;
    try (Store store = open(directory, config);
        VarveServer server = VarveServer.start(store, config);
        Recorder recording =
            subscription == null ? null : new Recorder(store, directory, subscription);
        Database tables = toBase == null ? null : Database.on(store);
        Sync sending = toBase == null || tables == null ? null : toBase.open(tables)) {
      if (sending != null) {
        sending.start();
      }
      recorder = recording;
      if (recording != null) {
        server.stats().recorded = () -> recording.counts().byOutcome();
        recording.start();
      }
      if (server.pgPort().isPresent() || server.pgSocket().isPresent()) {
        address.publish(directory, addresses(config, server), local.linger());
      }
      local.start(directory);
      announce(directory, config, server);
      while (server.isRunning()
          && !root.console().interruption().isAsked()
          && !local.isOver(server)) {
        if (server.hasFailed()) {
          root.console().interruption().exitSoon(ExitCode.FAILED);
          root.console().error(server.failure().orElseThrow() + " and restart the server");
          return ExitCode.FAILED;
        }
        if (RecordCommand.hasFailed(recorder, root.console())) {
          return ExitCode.FAILED;
        }
        if (reload.getAsBoolean()) {
          server.reload();
        }
        LockSupport.parkNanos(POLL_NANOS);
      }
    }
    if (recorder != null) {
      RecordCommand.print(recorder, root.console());
    }
    root.console().note("stopped");
    root.console().interruption().succeed();
    return ExitCode.DONE;
  }

  /// Opens the store with its saved options, and again if the configuration changes them.
  private Store open(Path directory, ServerConfig config) {
    Store store = root.access().existingOrNew().store();
    StoreOptions wanted = config.storeOptions(store.options());
    if (wanted.equals(store.options())) {
      return store;
    }
    store.close();
    return DirectoryAccess.builder(directory, root.keys().provider()).options(wanted).open();
  }

  private static JsonLine addresses(ServerConfig config, VarveServer server) {
    JsonLine line =
        new JsonLine()
            .put("bind", config.text(Setting.BIND))
            .put("port", server.port())
            .put("tls", config.path(Setting.TLS_CERT) != null);
    server.httpPort().ifPresent(port -> line.put("httpPort", port));
    server.pgPort().ifPresent(port -> line.put("pgPort", port));
    server.socket().ifPresent(file -> line.put("socket", file.toString()));
    server.pgSocket().ifPresent(file -> line.put("pgSocket", file.toString()));
    return line;
  }

  private void announce(Path directory, ServerConfig config, VarveServer server) {
    Console console = root.console();
    String bind = config.text(Setting.BIND);
    boolean tls = config.path(Setting.TLS_CERT) != null;
    if (console.isJson()) {
      console.json(addresses(config, server));
    } else {
      String serving = "serving " + directory + " on ";
      if (server.port() != 0) {
        console.line(serving + Addresses.join(bind, server.port()) + (tls ? " with TLS" : ""));
      }
      server.socket().ifPresent(file -> console.line(serving + file));
      String site = "admin page: " + (tls ? "https://" : "http://");
      server.httpPort().ifPresent(port -> console.line(site + Addresses.join(bind, port) + "/"));
      server
          .pgPort()
          .ifPresent(port -> console.line("PostgreSQL protocol: " + Addresses.join(bind, port)));
      server.pgSocket().ifPresent(file -> console.line("PostgreSQL protocol: " + file));
    }
    if (!tls && !config.bindAddress().isLoopbackAddress()) {
      console.note("passwords and data cross the network unencrypted; set tls-cert and tls-key");
    }
    console.flush();
  }
}
