package dev.varve.lifetime.site;

import dev.varve.lifetime.report.Journal;
import dev.varve.s3.SeaweedFs;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/// The unpacked distribution, the object storage, and every process that a run starts.
public final class Site implements AutoCloseable {
  public final Journal journal;
  public final Path directory;
  final List<Daemon> daemons = new CopyOnWriteArrayList<>();
  private final SeaweedFs storage;
  private final Map<File, Long> syncedBytes = new HashMap<>();
  private final boolean favoursBase;
  private final AtomicInteger lastPort = new AtomicInteger(new Random().nextInt(13_000, 15_000));

  /// @param favoursBase whether the base gets the start-up cache of an installed server, and
  ///   processes that stand for other machines get a low priority
  public Site(Journal journal, Path directory, Path archive, boolean favoursBase) throws Exception {
    this.favoursBase = favoursBase;
    this.journal = journal;
    this.directory = directory;
    Path unpacked = Files.createDirectories(directory.resolve("varve"));
    run(
        new ProcessBuilder(
            "tar", "-xzf", archive.toString(), "-C", unpacked.toString(), "--strip-components=1"));
    // A vacuum takes ten seconds for each batch of volumes, and large batches occupy the disk.
    storage =
        new SeaweedFs(
            Files.createDirectories(directory.resolve("objects")),
            "-master.maxParallelVacuumPerServer=" + (favoursBase ? 1 : 16));
    if (favoursBase) {
      ProcessBuilder install = varve(null, "serve", "");
      install.environment().put("VARVE_AOT", "install");
      run(install);
    }
  }

  /// Returns a free port below the ephemeral range, so that no client takes it during a restart.
  public int port() {
    try (ServerSocket socket =
        new ServerSocket(lastPort.incrementAndGet(), 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    } catch (IOException _) {
      return port();
    }
  }

  /// Returns a `varve` command for a store. The arguments are separated by spaces.
  ProcessBuilder varve(Path store, String arguments, String jvmOptions) {
    ProcessBuilder builder = new ProcessBuilder(directory.resolve("varve/bin/varve").toString());
    builder.command().addAll(List.of(arguments.split(" ", -1)));
    if (store != null) {
      builder.command().addAll(List.of("-d", store.toString()));
    }
    builder.environment().keySet().removeIf(name -> name.matches("(AWS|VARVE)_.*"));
    builder.environment().putAll(SeaweedFs.environment(storage.port()));
    builder
        .environment()
        .putAll(
            Map.of(
                "VARVE_JAVA",
                System.getProperty("java.home"),
                "VARVE_AOT",
                favoursBase ? "installed" : "off",
                "VARVE_SYNC_PASSWORD",
                "secret",
                "VARVE_OPTS",
                jvmOptions));
    return builder.directory(directory.toFile());
  }

  /// Runs a `varve` command to its end, as from another machine, and returns its output.
  public String command(Path store, String arguments) throws IOException, InterruptedException {
    ProcessBuilder builder = varve(store, arguments, "-Xmx128m -XX:TieredStopAtLevel=1");
    markRemote(builder);
    return run(builder);
  }

  void markRemote(ProcessBuilder builder) {
    if (favoursBase) {
      builder.command().addFirst("nice");
      builder.environment().put("VARVE_AOT", "off");
    }
  }

  public static String run(ProcessBuilder builder) throws IOException, InterruptedException {
    Process process = builder.redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.waitFor() != 0) {
      throw new IOException(
          builder.command() + " exited with " + process.exitValue() + ": " + output);
    }
    return output;
  }

  /// Waits for a condition, which may throw an exception meanwhile.
  public static void await(String what, Callable<Boolean> condition) throws InterruptedException {
    Exception last = null;
    for (long start = System.nanoTime(); System.nanoTime() - start < 600e9; Thread.sleep(200)) {
      try {
        if (condition.call()) {
          return;
        }
      } catch (Exception e) {
        last = e;
      }
    }
    throw new AssertionError("waited ten minutes for " + what + "; " + last);
  }

  /// Syncs those files of the object storage whose size has changed by a mebibyte.
  public void syncObjects() throws IOException {
    for (File file : directory.resolve("objects").toFile().listFiles()) {
      long bytes = file.length();
      if (Math.abs(bytes - syncedBytes.getOrDefault(file, 0L)) >= 1 << 20) {
        syncedBytes.put(file, bytes);
        try (FileChannel channel = FileChannel.open(file.toPath())) {
          channel.force(false);
        } catch (NoSuchFileException _) {
          // A vacuum has just renamed it.
        }
      }
    }
  }

  /// Starts to free the space of the backups that have been pruned.
  public void vacuumObjects() {
    storage.startVacuum();
  }

  /// Records the resources of all processes, and reports those that have ended by themselves.
  public void sample() {
    daemons.forEach(Daemon::sample);
  }

  @Override
  public void close() {
    daemons.forEach(Daemon::close);
    storage.close();
  }
}
