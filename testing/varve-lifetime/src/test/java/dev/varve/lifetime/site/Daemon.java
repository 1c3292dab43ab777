package dev.varve.lifetime.site;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.lifetime.report.Journal;
import dev.varve.lifetime.report.Measure;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// A Varve process that can be killed and started again. Its output goes to `NAME.log`.
public final class Daemon implements AutoCloseable {
  /// What the process stands for.
  public enum Role {
    /// A part of the base.
    MAIN,
    /// Another machine.
    REMOTE,
    /// Like [#REMOTE], but too brief to chart.
    TEMPORARY
  }

  private static final Pattern COLLECTION = Pattern.compile("->(\\d+)M\\(");
  private static final Pattern ALARM =
      Pattern.compile(
          "OutOfMemoryError|AssertionError|NullPointerException|Exception in"
              + " thread|\\[internal_error]");

  public final String name;
  public final Path store;
  private final Site site;
  private final Role role;
  private final String jvmOptions;
  private Process process;
  private long collectionsRead;

  public Daemon(Site site, Path store, Role role, String jvmOptions) {
    this.site = site;
    this.name = store.getFileName().toString();
    this.store = store;
    this.role = role;
    this.jvmOptions = jvmOptions + " -Xlog:gc:file=" + name + ".gc:time:filecount=0";
    site.daemons.add(this);
  }

  public synchronized void start(String arguments) throws IOException {
    ProcessBuilder builder = site.varve(store, arguments, jvmOptions);
    if (role != Role.MAIN) {
      site.markRemote(builder);
    }
    Files.deleteIfExists(file(".gc"));
    collectionsRead = 0;
    process =
        builder
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(file(".log").toFile()))
            .start();
  }

  private Path file(String suffix) {
    return site.directory.resolve(name + suffix);
  }

  public synchronized void kill() {
    if (isRunning()) {
      process.destroyForcibly().onExit().join();
      process = null;
    }
  }

  synchronized void requireRunning() {
    assertTrue(isRunning(), name + " is not running");
  }

  private boolean isRunning() {
    if (process != null && !process.isAlive()) {
      site.journal.find(name + " exited with " + process.exitValue());
      process = null;
    }
    return process != null;
  }

  /// Has the process write the stacks of its threads to its log.
  public synchronized void dumpThreads() throws IOException, InterruptedException {
    if (isRunning()) {
      Site.run(new ProcessBuilder("sh", "-c", "kill -QUIT " + process.pid()));
    }
  }

  public long diskBytes() {
    return sizeOf(store.toFile());
  }

  private static long sizeOf(File file) {
    File[] children = file.listFiles();
    return children == null ? file.length() : Stream.of(children).mapToLong(Daemon::sizeOf).sum();
  }

  synchronized void sample() {
    if (!isRunning() || role == Role.TEMPORARY) {
      return;
    }
    Journal journal = site.journal;
    Path proc = Path.of("/proc/" + process.pid());
    try (Stream<Path> descriptors = Files.list(proc.resolve("fd"));
        InputStream log = Files.newInputStream(file(".gc"))) {
      journal.sample(Measure.DESCRIPTORS, name, (double) descriptors.count());
      journal.sample(Measure.DISK, name, diskBytes() / 1e6);
      for (String line : Files.readAllLines(proc.resolve("status"))) {
        String[] words = line.split("\\s+", -1);
        switch (words[0]) {
          case "VmRSS:" ->
              journal.sample(Measure.RESIDENT, name, Double.parseDouble(words[1]) / 1024);
          case "Threads:" -> journal.sample(Measure.THREADS, name, Double.parseDouble(words[1]));
          default -> {}
        }
      }
      log.skipNBytes(collectionsRead);
      String added = new String(log.readAllBytes(), StandardCharsets.US_ASCII);
      collectionsRead += added.length();
      COLLECTION
          .matcher(added)
          .results()
          .mapToInt(each -> Integer.parseInt(each.group(1)))
          .min()
          .ifPresent(heap -> journal.sample(Measure.HEAP, name, heap));
    } catch (IOException | UncheckedIOException _) {
      // The process is starting, or the next sample reports its end.
    }
  }

  @Override
  public void close() {
    kill();
    site.daemons.remove(this);
    if (Files.exists(file(".log"))) {
      try (Stream<String> lines = Files.lines(file(".log"), StandardCharsets.ISO_8859_1)) {
        lines
            .filter(ALARM.asPredicate())
            .limit(3)
            .forEach(line -> site.journal.find(name + " logged " + line));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
