package dev.varve.cli.server;

import dev.varve.cli.console.Console;
import dev.varve.kv.ByteSize;
import dev.varve.kv.UsageException;
import dev.varve.sync.Sync;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/// The options of `sync`. `serve` takes the same ones as `--sync-to`, `--sync-as` and so on.
final class SyncChoice {
  private static final String PASSWORD = "VARVE_SYNC_PASSWORD";

  @Option(
      names = "--to",
      paramLabel = "URL",
      description = "The base: postgresql://USER@HOST:PORT/varve. List all nodes of a cluster.")
  private @Nullable String url;

  @Option(names = "--as", paramLabel = "NAME", description = "The name of this device.")
  private @Nullable String device;

  @Option(
      names = "--table",
      paramLabel = "T",
      arity = "1..*",
      description = "The tables to send, or patterns such as 'sensors_*'.")
  private List<String> tables = new ArrayList<>();

  @Option(
      names = "--receive",
      paramLabel = "T",
      arity = "1..*",
      description = "The tables to receive, which the base publishes with sync_publish.")
  private List<String> received = new ArrayList<>();

  @Option(
      names = "--where",
      paramLabel = "[T:]CONDITION",
      description = "Send only the rows that satisfy this, of table T or of every table.")
  private List<String> filters = new ArrayList<>();

  @Option(
      names = "--priority",
      paramLabel = "T=N",
      description = "Sync table T before tables with a lower N. Default: 0.")
  private Map<String, Integer> priorities = new LinkedHashMap<>();

  @Option(
      names = "--bandwidth",
      paramLabel = "SIZE",
      description = "Transfer at most this much per second, such as 100KiB.")
  private @Nullable String bandwidth;

  @Option(
      names = "--tls-ca",
      paramLabel = "FILE",
      description = "Trust the certificates in this PEM file instead of the JVM's.")
  private @Nullable Path trusted;

  @Option(
      names = "--interval-ms",
      paramLabel = "N",
      description = "How long a table that has caught up waits. Default: 1000.")
  private long intervalMillis = 1000;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description = "When a silent connection is dropped, and --once gives up. Default: 30.")
  private int timeoutSeconds = 30;

  /// The options as `serve` spells them.
  static final class Prefixed {
    private final List<String> arguments = new ArrayList<>();

    private void add(String name, List<String> values) {
      arguments.removeIf(argument -> argument.startsWith(name + "="));
      values.forEach(value -> arguments.add(name + "=" + value));
    }

    @Option(
        names = "--sync-to",
        paramLabel = "URL",
        description =
            "Also sync tables with this base. Each option --X of 'varve sync' is --sync-X here, and"
                + " the password is read from VARVE_SYNC_PASSWORD.")
    void to(String value) {
      add("--to", List.of(value));
    }

    @Option(names = "--sync-as", hidden = true)
    void as(String value) {
      add("--as", List.of(value));
    }

    @Option(names = "--sync-table", arity = "1..*", hidden = true)
    void tables(List<String> values) {
      add("--table", values);
    }

    @Option(names = "--sync-receive", arity = "1..*", hidden = true)
    void received(List<String> values) {
      add("--receive", values);
    }

    @Option(names = "--sync-where", hidden = true)
    void filters(List<String> values) {
      add("--where", values);
    }

    @Option(names = "--sync-priority", hidden = true)
    void priorities(List<String> values) {
      add("--priority", values);
    }

    @Option(names = "--sync-bandwidth", hidden = true)
    void bandwidth(String value) {
      add("--bandwidth", List.of(value));
    }

    @Option(names = "--sync-tls-ca", hidden = true)
    void trusted(String value) {
      add("--tls-ca", List.of(value));
    }

    @Option(names = "--sync-interval-ms", hidden = true)
    void interval(long value) {
      add("--interval-ms", List.of(Long.toString(value)));
    }

    @Option(names = "--sync-timeout", hidden = true)
    void timeout(int value) {
      add("--timeout", List.of(Integer.toString(value)));
    }

    /// Returns null if no option was given.
    Sync.@Nullable Builder builder(Console console) {
      return arguments.isEmpty()
          ? null
          : CommandLine.populateCommand(new SyncChoice(), arguments.toArray(String[]::new))
              .builder(console.streams().environment().get(PASSWORD), "--sync-");
    }
  }

  List<String> tables() {
    return tables;
  }

  boolean onlyReceives() {
    return tables.isEmpty();
  }

  boolean hasBase() {
    return url != null || !received.isEmpty();
  }

  Sync.Builder builder(Console console) {
    Map<String, String> environment = console.streams().environment();
    return builder(environment.getOrDefault(PASSWORD, environment.get("VARVE_PASSWORD")), "--");
  }

  private Sync.Builder builder(@Nullable String password, String prefix) {
    if (url == null || device == null || (tables.isEmpty() && received.isEmpty())) {
      throw new UsageException(
          "a sync needs %1$sto postgresql://USER@HOST:PORT/varve %1$sas NAME, and %1$stable T or %1$sreceive T"
              .formatted(prefix));
    }
    Sync.Builder builder = Sync.to(url).as(device).table(tables.toArray(String[]::new));
    received.forEach(builder::receive);
    filters.forEach(filter -> addFilter(builder, filter));
    priorities.forEach(builder::priority);
    if (password != null) {
      builder.password(password);
    }
    if (trusted != null) {
      builder.trust(trusted);
    }
    if (bandwidth != null) {
      builder.bandwidth(ByteSize.parse(bandwidth.replaceFirst("/s$", "")));
    }
    return builder
        .interval(Duration.ofMillis(intervalMillis))
        .timeout(Duration.ofSeconds(timeoutSeconds));
  }

  private void addFilter(Sync.Builder builder, String filter) {
    for (String table : Stream.concat(tables.stream(), received.stream()).toList()) {
      if (filter.startsWith(table + ":") && !filter.startsWith(table + "::")) {
        builder.where(table, filter.substring(table.length() + 1).strip());
        return;
      }
    }
    (tables.isEmpty() ? received : tables).forEach(table -> builder.where(table, filter));
  }
}
