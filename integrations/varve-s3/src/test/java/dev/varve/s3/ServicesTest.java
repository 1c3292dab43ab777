package dev.varve.s3;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.fs.DirectoryLock;
import dev.varve.fs.LockHeldException;
import dev.varve.fs.ObjectStorage;
import dev.varve.fs.PendingFile;
import dev.varve.kv.BackupRetention;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.RestorePoint;
import dev.varve.kv.Store;
import dev.varve.kv.StoreIoException;
import dev.varve.s3.MockS3.Reply;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Backups on a mock with the habits of services that the tests cannot run.
@Tag("slow")
@Timeout(300)
final class ServicesTest {
  @TempDir Path root;
  private MockS3 service;
  private Store store;
  private int written;

  @BeforeEach
  void start() throws IOException {
    service = new MockS3();
    store = Varve.open(root.resolve("store"));
  }

  @AfterEach
  void stop() {
    store.close();
    service.close();
  }

  /// Returns the prefix as a new process sees it.
  private Path prefix(Duration term, Duration stall) {
    Settings settings = Settings.of(Map.of(), SeaweedFs.environment(service.port()));
    return new S3Storage(new Bucket(new Requests(settings, stall), "test"), term).getPath("/db");
  }

  private Path prefix() {
    return prefix(Lease.TERM, Duration.ofSeconds(20));
  }

  private static byte[] bytes(int seed, int length) {
    byte[] bytes = new byte[length];
    new Random(seed).nextBytes(bytes);
    return bytes;
  }

  private void write(int values) {
    for (int i = 0; i < values; i++, written++) {
      store.keyspace("k").put(bytes(written, 8), bytes(written, 100_000));
    }
  }

  private void assertRestores() {
    Path to = root.resolve(UUID.randomUUID().toString());
    Varve.restore(prefix(), to, new RestorePoint.Newest(), ProgressListener.NONE);
    try (Store copy = Varve.open(to)) {
      for (int i = 0; i < written; i++) {
        assertArrayEquals(bytes(i, 100_000), copy.keyspace("k").get(bytes(i, 8)));
      }
    }
  }

  private void behave(String habit) {
    service.ignoresConditions = habit.startsWith("ignores");
    service.ignoresRanges = habit.startsWith("ignores");
    service.rule =
        request -> {
          String tag = request.header("If-Match");
          boolean conditional = tag != null || request.header("If-None-Match") != null;
          return switch (habit) {
            case "bare tags" ->
                tag != null && tag.contains("\"") ? Reply.error(412, "PreconditionFailed") : null;
            case "no tag matches" -> tag != null ? Reply.error(412, "PreconditionFailed") : null;
            case "requires conditions" ->
                !conditional && request.method().equals("PUT") && request.query().containsKey("")
                    ? Reply.error(403, "AccessDenied")
                    : null;
            case "rejects conditions" -> conditional ? Reply.error(501, "NotImplemented") : null;
            case "rejects them for parts" ->
                conditional && request.method().equals("POST")
                    ? Reply.error(501, "NotImplemented")
                    : null;
            default -> null;
          };
        };
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "bare tags",
        "no tag matches",
        "rejects conditions",
        "requires conditions",
        "rejects them for parts",
        "ignores conditions and ranges"
      })
  void backups_work_and_nothing_is_overwritten_whatever_the_conditions(String habit)
      throws IOException {
    behave(habit);
    write(60);
    store.flush();
    Path same = prefix();
    for (int round = 0; round < 4; round++) {
      write(1);
      store.archiveLog(round == 2 ? prefix() : same, ProgressListener.NONE);
    }
    store.backup(prefix());
    assertRestores();
    service.put("db/taken", new byte[1]);
    for (int size : List.of(2, 6 << 20)) {
      Path file = prefix().resolve("taken");
      try (PendingFile out = ObjectStorage.of(file).create(file, size)) {
        out.write(new byte[size]);
        assertThrows(FileAlreadyExistsException.class, out::commit);
      }
      assertEquals(1, ObjectStorage.of(file).size(file));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"rejects conditions", "ignores conditions"})
  void two_processes_never_hold_the_lock_together_without_conditions(String habit)
      throws Exception {
    behave(habit);
    MockS3.Rule habits = service.rule;
    Random delays = new Random(1);
    service.rule =
        request -> {
          Thread.sleep(delays.nextInt(15));
          return habits.apply(request);
        };
    // From before the request for the lock, to before and after the write under it.
    record Hold(long asked, long taken, long writing, long ended, boolean wrote) {}
    Queue<Hold> holds = new ConcurrentLinkedQueue<>();
    Duration term = Duration.ofSeconds(4);
    List<Future<?>> contenders = new ArrayList<>();
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      for (int i = 0; i < 3; i++) {
        Path directory = prefix(term, Duration.ofSeconds(20));
        contenders.add(
            threads.submit(() -> {
              for (boolean held = false; !held; ) {
                long asked = System.nanoTime();
                try (DirectoryLock _ = ObjectStorage.of(directory).lock(directory)) {
                  long taken = System.nanoTime();
                  Thread.sleep(200);
                  long writing = System.nanoTime();
                  try {
                    ObjectStorage.of(directory).replace(directory.resolve("manifest"), new byte[1]);
                    held = true;
                  } catch (IOException _) {
                    // It tries again.
                  }
                  holds.add(new Hold(asked, taken, writing, System.nanoTime(), held));
                } catch (LockHeldException _) {
                  // It tries again.
                }
              }
              return null;
            }));
      }
      for (Future<?> contender : contenders) {
        contender.get();
      }
    }
    for (Hold a : holds) {
      for (Hold b : holds) {
        if (a.taken < b.taken && b.taken < a.ended) {
          // A holder that a busy machine stalls for a term may lose its lock, and then cannot
          // write.
          assertTrue(
              Math.max(a.ended - a.asked, b.ended - b.asked) > term.toNanos()
                  && !(a.wrote && b.wrote && b.taken < a.writing),
              holds::toString);
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"GLACIER .*data", "INTELLIGENT_TIERING .*data", "DEEP_ARCHIVE .*"})
  void a_new_backup_needs_no_archived_object(String classAndKeys) {
    String[] parts = classAndKeys.split(" ", -1);
    write(10);
    store.flush();
    store.backup(prefix());
    service.keys().stream()
        .filter(key -> key.matches(parts[1]))
        .forEach(key -> service.cold.put(key, parts[0]));
    String error = assertThrows(RuntimeException.class, this::assertRestores).getMessage();
    assertTrue(error.contains("archive storage class"), error);
    write(1);
    store.backup(prefix());
    assertRestores();
  }

  @Test
  void archiving_takes_a_new_backup_once_its_own_is_in_an_archive_class() {
    write(10);
    store.flush();
    store.archiveLog(prefix(), ProgressListener.NONE);
    service.keys().stream()
        .filter(key -> key.endsWith("data"))
        .forEach(key -> service.cold.put(key, "GLACIER"));
    for (int round = 0; round < 3; round++) {
      write(1);
      store.archiveLog(prefix(), ProgressListener.NONE);
    }
    assertRestores();
    assertEquals(2, Varve.backups(prefix()).list().size());
  }

  @Test
  void failed_backups_and_rounds_block_no_later_ones_without_the_right_to_delete() {
    AtomicBoolean broken = new AtomicBoolean();
    service.rule =
        request ->
            request.query().containsKey("delete")
                    || (broken.get()
                        && request.method().equals("PUT")
                        && request.key().matches(".*(manifest|archive)"))
                ? Reply.error(403, "AccessDenied")
                : null;
    for (int round = 0; round < 4; round++) {
      Runnable work =
          round % 2 == 0
              ? () -> store.archiveLog(prefix(), ProgressListener.NONE)
              : () -> store.backup(prefix());
      for (int failures = 0; failures < 2; failures++) {
        write(12);
        broken.set(true);
        assertThrows(StoreIoException.class, work::run);
        broken.set(false);
        write(1);
        work.run();
        assertRestores();
      }
    }
    assertThrows(
        StoreIoException.class, () -> Varve.backups(prefix()).prune(BackupRetention.ofLast(1)));
    assertTrue(Varve.backups(prefix()).check(ProgressListener.NONE).isSound());
  }

  @Test
  void a_growing_file_equals_its_model_without_the_right_to_delete() throws IOException {
    service.rule =
        request -> request.query().containsKey("delete") ? Reply.error(403, "AccessDenied") : null;
    Random random = new Random(2);
    Path file = prefix().resolve("log");
    ObjectStorage storage = ObjectStorage.of(file);
    byte[] model = {};
    List<Integer> ends = new ArrayList<>(List.of(0));
    for (int step = 0; step < 60; step++) {
      byte[] more = bytes(step, List.of(100, 1 << 16, 1 << 20, 1_500_000).get(random.nextInt(4)));
      if (random.nextInt(3) == 0) {
        ends.subList(1 + random.nextInt(ends.size()), ends.size()).clear();
      }
      int offset = ends.getLast();
      model = ByteBuffer.allocate(offset + more.length).put(model, 0, offset).put(more).array();
      ends.add(model.length);
      try (PendingFile out = storage.append(file, offset)) {
        out.write(more);
        assertEquals(model.length, out.commit());
      }
      try (InputStream in = Channels.newInputStream(storage.open(file))) {
        assertTrue(Arrays.equals(model, in.readAllBytes()), "step " + step);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"200 InternalError", "200 Unheard", "200 ", "400 ExpiredToken", "408 Timeout"})
  void every_kind_of_request_is_repeated_after_a_passing_error(String error) {
    int status = Integer.parseInt(error.substring(0, 3));
    Set<String> failed = ConcurrentHashMap.newKeySet();
    service.rule =
        request -> {
          // The body of an object is its content, whatever it says.
          boolean isContent =
              request.query().containsKey("") && request.method().matches("GET|HEAD");
          String kind =
              request.method() + request.query().keySet() + request.key().replaceAll("\\d", "");
          return (status == 200 && isContent) || !failed.add(kind)
              ? null
              : error.endsWith(" ")
                  ? new Reply(200, "  ")
                  : Reply.error(status, error.substring(4));
        };
    write(60);
    store.flush();
    store.backup(prefix());
    failed.clear();
    assertRestores();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void a_stalled_upload_and_a_trickling_reply_are_sent_again(boolean upload) {
    AtomicBoolean stalled = new AtomicBoolean();
    service.rule =
        request -> {
          if (request.query().containsKey(upload ? "partNumber" : "list-type")
              && !stalled.getAndSet(true)) {
            if (upload) {
              Thread.sleep(Long.MAX_VALUE);
            }
            request.http().sendResponseHeaders(200, 0);
            while (true) {
              request.http().getResponseBody().write(' ');
              request.http().getResponseBody().flush();
              Thread.sleep(100);
            }
          }
          return null;
        };
    write(60);
    store.flush();
    store.backup(prefix(Lease.TERM, Duration.ofSeconds(2)));
    assertTrue(stalled.get());
    assertRestores();
  }

  @Test
  void the_parts_of_a_file_have_one_size_that_suits_its_length() throws IOException {
    Path file = prefix().resolve("large");
    try (PendingFile out = ObjectStorage.of(file).create(file, 58L << 30)) {
      out.write(new byte[13 << 20]);
      out.commit();
    }
    assertEquals(
        List.of(6 << 20, 6 << 20, 1 << 20),
        service.requests.stream()
            .filter(request -> request.query().containsKey("partNumber"))
            .map(request -> Integer.valueOf(request.header("Content-Length")))
            .toList());
  }
}
