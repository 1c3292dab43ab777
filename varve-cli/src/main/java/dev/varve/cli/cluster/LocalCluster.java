package dev.varve.cli.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.cli.command.ExitCode;
import dev.varve.cli.command.KeyChoice;
import dev.varve.cli.command.LocalNodes;
import dev.varve.cli.console.Console;
import dev.varve.cli.console.JsonLine;
import dev.varve.cluster.NodeDirectory;
import dev.varve.cluster.NodeFile;
import dev.varve.cluster.net.Address;
import dev.varve.fs.ObjectStorage;
import dev.varve.kv.StoreIoException;
import dev.varve.kv.UsageException;
import dev.varve.server.config.ServerConfig;
import dev.varve.server.config.Setting;
import dev.varve.server.http.HttpListener;
import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Runs the nodes of a cluster as child processes, in the subdirectories `node-1`, `node-2` and so
/// on.
final class LocalCluster {

  /// A start that takes longer shows the nodes' progress.
  private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(30);

  private record Line(Path node, String text) {
    boolean isProgress() {
      return text.matches("node \\w+ on .*|\\S+ INFO .*");
    }
  }

  private final Console console;
  private final boolean small;
  private final Path directory;
  private final NodeOptions options;
  private final SiteKey siteKey;
  private final KeyChoice keys;
  private final Map<Path, Process> running = new TreeMap<>();
  private final Queue<Line> output = new ConcurrentLinkedQueue<>();
  private final List<CompletableFuture<?>> readers = new ArrayList<>();
  private final Set<Path> voting = new HashSet<>();
  private final List<Line> withheld = new ArrayList<>();
  private boolean showsProgress;

  LocalCluster(
      Console console,
      Path directory,
      NodeOptions options,
      KeyChoice keys,
      SiteKey siteKey,
      boolean small) {
    this.small = small;
    this.keys = keys;
    this.console = console;
    this.directory = directory;
    this.options = options;
    this.siteKey = siteKey;
  }

  /// @param prepare is polled once all nodes vote, until it reports that the cluster is ready
  int run(int count, BooleanSupplier prepare) {
    if (count < 1 || count > LocalNodes.MAX) {
      throw new UsageException("--nodes must be from 1 to " + LocalNodes.MAX);
    }
    if (Files.exists(directory.resolve("CATALOG")) || new NodeDirectory(directory).exists()) {
      throw new UsageException(
          directory
              + " holds a store or a node; use another directory, or move it to the subdirectory"
              + " node-1 of one");
    }
    int firstPort =
        LocalNodes.existing(directory).stream()
            .findFirst()
            .map(node -> new NodeDirectory(node).settings().address().port() - index(node))
            .orElse(NodeOptions.DEFAULT_PORT);
    ServerConfig config = options.config(directory, firstPort, console);
    create(count, config);
    List<Path> nodes = LocalNodes.existing(directory);
    boolean becameReady;
    try {
      String peers = peers(config);
      nodes.forEach(node -> spawn(node, nodes.size(), config, peers));
      becameReady = supervise(nodes, prepare);
    } finally {
      // Process.destroy would also close the output before it is read.
      running.values().forEach(process -> process.toHandle().destroy());
      readers.forEach(CompletableFuture::join);
      showProgress();
      printOutput();
    }
    console.interruption().succeed();
    return becameReady || console.interruption().isAsked() ? ExitCode.DONE : ExitCode.FAILED;
  }

  private static int index(Path node) {
    return node.toString().charAt(node.toString().length() - 1) - '1';
  }

  private void create(int count, ServerConfig config) {
    Map<Path, NodeFile> missing = new TreeMap<>();
    for (int index = 0; index < count; index++) {
      if (!new NodeDirectory(LocalNodes.path(directory, index)).exists()) {
        missing.put(
            LocalNodes.path(directory, index),
            new NodeAddress()
                .settings(
                    config.with("port", "" + (config.number(Setting.PORT) + index)),
                    false,
                    List.of()));
      }
    }
    missing.forEach(
        (path, settings) -> {
          List<NodeDirectory> others =
              LocalNodes.existing(directory).stream().map(NodeDirectory::new).toList();
          if (others.isEmpty()) {
            new NodeDirectory(path, keys.provider()).init(settings, siteKey.get(), count);
          } else {
            List<Address> peers =
                others.stream().map(other -> other.settings().peerAddress()).toList();
            new NodeDirectory(path)
                .join(
                    new NodeFile(settings.address(), settings.peerPort(), false, peers),
                    others.getFirst().keyFile());
          }
        });
  }

  /// Returns the settings that nodes on one host cannot share.
  private static Map<String, String> ownSettings(Path node, ServerConfig config) {
    Map<String, String> own = new TreeMap<>();
    for (Setting port : List.of(Setting.PORT, Setting.HTTP_PORT, Setting.PG_PORT)) {
      if (config.number(port) != 0) {
        own.put(port.key(), "" + (config.number(port) + index(node)));
      }
    }
    if (config.text(Setting.HTTP_PORT).startsWith("auto")) {
      long first = config.number(Setting.HTTP_PORT);
      own.put(
          Setting.HTTP_PORT.key(),
          "auto:" + ((first == 0 ? HttpListener.DEFAULT_PORT : first) + index(node)));
    }
    Path socket = config.path(Setting.SOCKET);
    if (socket != null) {
      own.put(
          Setting.SOCKET.key(),
          socket.resolveSibling(node.getFileName() + "-" + socket.getFileName()).toString());
    }
    Path pgSockets = config.path(Setting.PG_SOCKET_DIR);
    // With ports, the nodes' sockets have different names.
    if (pgSockets != null && config.text(Setting.PG_PORT).equals("off")) {
      own.put(Setting.PG_SOCKET_DIR.key(), pgSockets.resolve(node.getFileName()).toString());
    }
    Path backups = config.path(Setting.BACKUP_DIR);
    if (backups != null && ObjectStorage.of(backups) == null) {
      own.put(Setting.BACKUP_DIR.key(), backups.resolve(node.getFileName()).toString());
    }
    Path audit = config.path(Setting.AUDIT_FILE);
    if (audit != null) {
      own.put(
          Setting.AUDIT_FILE.key(),
          audit.resolveSibling(node.getFileName() + "-" + audit.getFileName()).toString());
    }
    return own;
  }

  /// Returns the launcher's tuning among `inherited`, followed by the user's options.
  static List<String> jvmOptions(List<String> inherited, String varveOpts) {
    List<String> users =
        Stream.of(varveOpts.split("\\s+", -1)).filter(word -> !word.isEmpty()).toList();
    return Stream.concat(
            inherited.stream()
                .filter(
                    word ->
                        word.matches(
                            "(-XX:|-Xm[nsx]|-Xlog|-Dvarve\\.(memory|largeValue)=|-Dio\\.netty).*"))
                .filter(word -> !users.contains(word)),
            users.stream())
        .toList();
  }

  private String peers(ServerConfig config) {
    return LocalNodes.existing(directory).stream()
        .map(
            node ->
                new NodeAddress()
                    .changing(
                        new NodeDirectory(node).settings(),
                        config.with("port", "" + (config.number(Setting.PORT) + index(node))))
                    .peerAddress()
                    .toString())
        .collect(Collectors.joining(","));
  }

  private void spawn(Path node, int count, ServerConfig config, String peers) {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-XX:MaxRAMPercentage=" + 50 / count));
    Map<String, String> environment = console.streams().environment();
    boolean tuned = small || System.getProperty("varve.command") != null;
    command.addAll(
        jvmOptions(
            tuned ? ManagementFactory.getRuntimeMXBean().getInputArguments() : List.of(),
            environment.getOrDefault("VARVE_OPTS", "")));
    String classPath =
        Stream.of("jdk.module.path", "java.class.path")
            .map(name -> System.getProperty(name, ""))
            .filter(path -> !path.isEmpty())
            .collect(Collectors.joining(File.pathSeparator));
    command.addAll(
        List.of(
            "-cp",
            classPath,
            "dev.varve.cli.Main",
            "-d",
            node.toString(),
            "cluster",
            "start",
            "--parent=" + ProcessHandle.current().pid()));
    command.addAll(options.arguments(ownSettings(node, config)));
    // Another --port moves all nodes at once.
    command.add("--peers=" + peers);
    command.addAll(keys.arguments());
    try {
      Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
      running.put(node, process);
      output.add(new Line(node, "process " + process.pid()));
      readers.add(
          CompletableFuture.runAsync(
              () ->
                  process
                      .inputReader(UTF_8)
                      .lines()
                      .forEach(text -> output.add(new Line(node, text))),
              Thread.ofPlatform().daemon()::start));
    } catch (IOException e) {
      throw new StoreIoException("cannot start " + node, e);
    }
  }

  /// Waits for an interruption or the end of all nodes, and returns whether the cluster became
  /// ready.
  private boolean supervise(List<Path> nodes, BooleanSupplier prepare) {
    boolean ready = false;
    long began = System.nanoTime();
    while (!console.interruption().isAsked() && !running.isEmpty()) {
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
      if (ready || System.nanoTime() - began > QUIET_NANOS) {
        showProgress();
      }
      printOutput();
      for (Path node : nodes) {
        Process process = running.get(node);
        if (process != null && !process.isAlive()) {
          running.remove(node);
          if (!ready && process.exitValue() != ExitCode.DONE) {
            return false;
          }
          output.add(
              new Line(
                  node,
                  "exited with code "
                      + process.exitValue()
                      + "; to restart it: varve -d "
                      + node
                      + " cluster start"));
        }
      }
      if (!ready
          && !running.isEmpty()
          && voting.containsAll(running.keySet())
          && prepare.getAsBoolean()) {
        ready = true;
        printOutput();
        withheld.clear();
        announce();
      }
    }
    return ready;
  }

  private void printOutput() {
    for (Line line = output.poll(); line != null; line = output.poll()) {
      if (showsProgress || !line.isProgress()) {
        print(line);
      } else {
        withheld.add(line);
      }
      if (line.text.matches(NodeRun.VOTING)) {
        voting.add(line.node);
      }
    }
  }

  private void showProgress() {
    showsProgress = true;
    withheld.forEach(this::print);
    withheld.clear();
  }

  private void print(Line line) {
    console.note(line.node.getFileName() + ": " + line.text);
  }

  private void announce() {
    List<String> addresses =
        running.keySet().stream()
            .map(node -> new NodeDirectory(node).settings().address().toString())
            .toList();
    if (console.isJson()) {
      console.json(new JsonLine().put("nodes", addresses));
    } else {
      console.line("cluster ready on " + String.join(", ", addresses));
    }
    console.flush();
  }
}
