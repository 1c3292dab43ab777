package dev.varve.server.auth;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.Locations;
import dev.varve.kv.UsageException;
import dev.varve.server.config.ServerConfig;
import dev.varve.server.config.Setting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/// Appends security events to a rotating file, one JSON object per line.
///
/// A background thread writes, so a slow disk does not delay commands. Events that do not fit its
/// queue or cannot be written are counted in the field `lost` of the next line.
///
/// @threads safe
public final class AuditLog implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(AuditLog.class.getName());
  private static final int QUEUE_MAX = 8192;
  private static final int FIELD_CHARS_MAX = 512;

  private final @Nullable Path file;
  private final long fileBytes;
  private final long files;
  private final AtomicLong lost = new AtomicLong();
  private final ExecutorService writer =
      new ThreadPoolExecutor(
          1,
          1,
          0,
          TimeUnit.SECONDS,
          new LinkedBlockingQueue<>(QUEUE_MAX),
          Thread.ofPlatform().name("varve-audit").factory(),
          (_, _) -> lost.incrementAndGet());
  private boolean failing;

  public AuditLog(ServerConfig config) {
    this.file = config.path(Setting.AUDIT_FILE);
    this.fileBytes = config.number(Setting.AUDIT_FILE_SIZE);
    this.files = config.number(Setting.AUDIT_FILES);
    if (file != null) {
      try {
        append(file, new byte[0]);
      } catch (IOException e) {
        throw new UsageException("cannot write audit-file " + file + ": " + e);
      }
    }
  }

  /// Records an event. No argument may contain a secret.
  public void record(String event, String user, String address, String detail, String outcome) {
    Path target = file;
    if (target == null) {
      return;
    }
    Map<String, Object> line = new LinkedHashMap<>();
    line.put("time", Instant.now().toString());
    line.put("event", event);
    line.put("user", readable(user));
    line.put("address", address);
    line.put("detail", readable(detail));
    line.put("outcome", outcome);
    writer.execute(() -> write(target, line));
  }

  private static String readable(String bytes) {
    return new String(
        bytes.substring(0, Math.min(bytes.length(), FIELD_CHARS_MAX)).getBytes(ISO_8859_1), UTF_8);
  }

  private void write(Path target, Map<String, Object> line) {
    long missed = lost.getAndSet(0);
    if (missed > 0) {
      line.put("lost", missed);
    }
    try {
      // A failed write may have left part of a line.
      append(
          target,
          ((failing ? "\n" : "") + JsonMapper.shared().writeValueAsString(line) + "\n")
              .getBytes(UTF_8));
      failing = false;
    } catch (IOException e) {
      lost.addAndGet(missed + 1);
      if (!failing) {
        LOG.log(System.Logger.Level.WARNING, "Cannot write the audit log: " + e);
      }
      failing = true;
    }
  }

  private void append(Path target, byte[] line) throws IOException {
    if (Files.isRegularFile(target) && Files.size(target) + line.length > fileBytes) {
      rotate(target);
    }
    if (Files.notExists(target)) {
      Files.createDirectories(target.toAbsolutePath().getParent());
      Files.createFile(target);
      if (Files.getFileStore(target).supportsFileAttributeView("posix")) {
        Files.setPosixFilePermissions(target, PosixFilePermissions.fromString("rw-------"));
      }
    }
    Files.write(target, line, StandardOpenOption.APPEND);
  }

  private void rotate(Path target) throws IOException {
    int last = 0;
    while (last < files - 1 && Files.exists(numbered(target, last))) {
      last++;
    }
    Path oldest = numbered(target, last);
    if (Files.exists(oldest)) {
      Locations.delete(oldest);
    }
    for (int i = last; i > 0; i--) {
      Locations.rename(numbered(target, i - 1), numbered(target, i));
    }
  }

  private static Path numbered(Path target, int number) {
    return number == 0 ? target : target.resolveSibling(target.getFileName() + "." + number);
  }

  /// Writes the queued events.
  @Override
  public void close() {
    writer.close();
  }
}
