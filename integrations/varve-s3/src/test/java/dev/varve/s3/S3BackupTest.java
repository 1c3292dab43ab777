package dev.varve.s3;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Locations;
import dev.varve.Varve;
import dev.varve.fs.DirectoryLock;
import dev.varve.fs.LockHeldException;
import dev.varve.fs.ObjectStorage;
import dev.varve.fs.PendingFile;
import dev.varve.kv.BackupOptions;
import dev.varve.kv.BackupRetention;
import dev.varve.kv.EncryptionKey;
import dev.varve.kv.FormatException;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.RestorePoint;
import dev.varve.kv.Store;
import dev.varve.kv.StoreIoException;
import dev.varve.kv.WriteBatch;
import dev.varve.s3.FaultyProxy.Fault;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.s3.model.MultipartUpload;

/// Backups and archives on SeaweedFS and MinIO, through a proxy that injects faults.
@Tag("acceptance")
@Timeout(300)
@ParameterizedClass
@ValueSource(strings = {"SeaweedFS", "MinIO"})
final class S3BackupTest {
  private static AutoCloseable service;
  private static int port;
  @Parameter String product;
  @TempDir Path root;
  private final String prefix = "a b+ü/" + UUID.randomUUID();
  private FaultyProxy proxy;
  private Path backups;
  private int written;

  @BeforeParameterizedClassInvocation
  static void start(String product, @TempDir Path directory) throws Exception {
    service = product.equals("MinIO") ? new MinIo(directory) : new SeaweedFs(directory);
    port = service instanceof MinIo minIo ? minIo.port() : ((SeaweedFs) service).port();
  }

  @AfterParameterizedClassInvocation
  static void stop() throws Exception {
    service.close();
  }

  @BeforeEach
  void connect() throws IOException {
    proxy = new FaultyProxy(port);
    backups = path(proxy.port(), Lease.TERM);
  }

  @AfterEach
  void disconnect() throws IOException {
    proxy.close();
  }

  private Path path(int target, Duration term) {
    return new S3Storage(SeaweedFs.bucket(target), term).getPath("/", prefix);
  }

  private static byte[] value(int number) {
    byte[] value = new byte[10_000];
    new Random(number).nextBytes(value);
    return value;
  }

  private void write(Store store, int count) {
    WriteBatch batch = new WriteBatch();
    for (int i = 0; i < count; i++, written++) {
      batch.put(
          store.keyspace("confidential"), ("secret" + written).getBytes(UTF_8), value(written));
    }
    store.write(batch);
  }

  private int restored(Path from, RestorePoint point) {
    Path to = root.resolve(UUID.randomUUID().toString());
    Varve.restore(from, to, point, ProgressListener.NONE);
    try (Store store = Varve.open(to)) {
      int count = 0;
      for (byte[] found;
          (found = store.keyspace("confidential").get(("secret" + count).getBytes(UTF_8))) != null;
          count++) {
        assertArrayEquals(value(count), found);
      }
      return count;
    }
  }

  /// A listener gets no report within 100 ms of the previous one.
  private static void outlastReportInterval() {
    assertDoesNotThrow(() -> Thread.sleep(110));
  }

  private int newest() {
    return restored(path(port, Lease.TERM), new RestorePoint.Newest());
  }

  @Test
  void backups_archives_and_restores_survive_a_bad_network() throws Exception {
    Random random = new Random(1);
    proxy.faults =
        _ ->
            random.nextInt(3) == 0
                ? List.of(Fault.values()).get(random.nextInt(Fault.values().length))
                : Fault.NONE;
    Map<Instant, Integer> states = new HashMap<>();
    try (Store store = Varve.open(root.resolve("store"))) {
      for (int i = 0; i < 12; i++) {
        write(store, 100);
      }
      store.flush();
      for (int round = 0; round < 24; round++) {
        write(store, round % 7 == 6 ? 250 : 2);
        if (round % 10 == 5) {
          Thread.sleep(20);
          states.put(Instant.now(), written);
          Thread.sleep(20);
        }
        store.archiveLog(backups, ProgressListener.NONE);
      }
      assertEquals(1, Varve.backups(backups).list().size());
      assertTrue(proxy.requests.stream().anyMatch(line -> line.contains("partNumber=2")));
      assertEquals(written, restored(backups, new RestorePoint.Newest()));
      states.forEach(
          (time, count) -> assertEquals(count, restored(backups, new RestorePoint.Time(time))));
      assertTrue(Varve.backups(backups).check(ProgressListener.NONE).isSound());
      store.backup(backups, BackupOptions.defaults().withFull(true), ProgressListener.NONE);
    }
    assertEquals(
        1, Varve.backups(backups).prune(new BackupRetention(1, Duration.ZERO)).removed().size());
    assertEquals(
        List.of(),
        objects(prefix + "/").stream().filter(key -> key.contains("backup-0000000001")).toList());
    assertEquals(written, newest());
  }

  /// Takes a backup without the proxy, and has the service discard its first uploads once they have
  /// a part.
  private void backUpLosingUploads(Store store, int losses) {
    Bucket bucket = SeaweedFs.bucket(port);
    AtomicInteger left = new AtomicInteger(losses);
    store.backup(
        path(port, Lease.TERM),
        BackupOptions.defaults(),
        progress -> {
          assertTrue(progress.done() <= progress.total());
          assertDoesNotThrow(() -> {
            // MinIO lists no uploads for a prefix that is not a whole key.
            for (MultipartUpload upload :
                bucket
                    .send("", client -> client.listMultipartUploads(to -> to.bucket("test")))
                    .uploads()) {
              if (upload.key().startsWith(prefix) && left.getAndDecrement() > 0) {
                bucket.abort(upload.key(), upload.uploadId());
              }
            }
          });
          outlastReportInterval();
          return true;
        });
    assertTrue(left.get() < 0);
  }

  /// The next part is short in one case, and exceeds the socket's buffer in the other.
  @ParameterizedTest
  @ValueSource(ints = {530, 1200})
  void a_backup_repeats_an_upload_that_the_service_discards(int values) {
    try (Store store = Varve.open(root.resolve("store"))) {
      write(store, values);
      StoreIoException failure =
          assertThrows(StoreIoException.class, () -> backUpLosingUploads(store, 3));
      assertTrue(failure.getMessage().contains("discarded"), failure.getMessage());
      backUpLosingUploads(store, 2);
    }
    assertEquals(written, newest());
  }

  private static List<String> objects(String below) throws IOException {
    List<String> keys = new ArrayList<>();
    for (Entry entry : SeaweedFs.bucket(port).list(below).values()) {
      keys.addAll(entry.isDirectory() ? objects(entry.key() + "/") : List.of(entry.key()));
    }
    return keys;
  }

  @Test
  void a_round_of_archiving_takes_four_writes_and_no_read() {
    try (Store store = Varve.open(root.resolve("store"))) {
      for (int round = 0; round < 4; round++) {
        proxy.requests.clear();
        write(store, 1);
        store.archiveLog(backups, ProgressListener.NONE);
      }
      assertEquals(
          List.of("PUT", "PUT", "PUT", "PUT"),
          proxy.requests.stream().map(line -> line.substring(0, 3)).toList());
      // The cache must notice the work of another process.
      for (int round = 0; round < 4; round++) {
        write(store, 4);
        store.archiveLog(round % 2 == 0 ? path(port, Lease.TERM) : backups, ProgressListener.NONE);
      }
    }
    assertEquals(1, Varve.backups(backups).list().size());
    assertEquals(written, newest());
  }

  @Test
  void flushes_and_archiving_continue_during_a_slow_backup() {
    try (Store store = Varve.open(root.resolve("store"))) {
      for (int round = 0; round < 2; round++) {
        write(store, 200);
        store.archiveLog(backups, ProgressListener.NONE);
      }
      List<Integer> lost = new ArrayList<>();
      ProgressListener slow =
          progress -> {
            if (progress.done() > 0 && lost.size() % 4 < 3) {
              lost.add(written - newest());
              CompletableFuture.runAsync(
                      () -> {
                        write(store, 110);
                        store.flush();
                      })
                  .join();
              CompletableFuture.runAsync(
                      () -> {}, CompletableFuture.delayedExecutor(1100, TimeUnit.MILLISECONDS))
                  .join();
            }
            outlastReportInterval();
            return true;
          };
      store.backup(backups, BackupOptions.defaults().withFull(true).withEveryCommit(true), slow);
      lost.add(written - newest());
      store.archiveLog(backups, slow);
      assertEquals(List.of(0, 0, 0, 0, 0, 0), lost.subList(0, 6));
    }
  }

  @Test
  void a_holder_that_lost_its_lock_cannot_write() throws Exception {
    Path cutOff = path(proxy.port(), Duration.ofSeconds(3));
    Path other = path(port, Duration.ofSeconds(3));
    ObjectStorage storage = ObjectStorage.of(cutOff);
    try (DirectoryLock _ = storage.lock(cutOff);
        PendingFile data = storage.create(cutOff.resolve("data"), 6 << 20)) {
      data.write(new byte[(5 << 20) + 1]);
      assertThrows(LockHeldException.class, () -> ObjectStorage.of(other).lock(other));
      proxy.faults = _ -> Fault.LOSE_REQUEST;
      ObjectStorage.of(other).lock(other).close();
      proxy.faults = _ -> Fault.NONE;
      assertTrue(
          assertThrows(
                  IOException.class, () -> storage.replace(cutOff.resolve("manifest"), new byte[1]))
              .getMessage()
              .contains("expired"));
      assertThrows(IOException.class, data::commit);
    }
    assertEquals(List.of("LOCK"), storage.list(cutOff));
  }

  @Test
  void a_growing_file_equals_its_model_after_interrupted_appends() throws IOException {
    Random random = new Random(2);
    byte[] model = {};
    Path file = backups.resolve("log");
    ObjectStorage storage = ObjectStorage.of(file);
    for (int step = 0; step < 25; step++) {
      byte[] more = new byte[1 + random.nextInt(1 << random.nextInt(12, 22))];
      random.nextBytes(more);
      int offset = random.nextInt(4) == 0 ? random.nextInt(model.length + 1) : model.length;
      model = ByteBuffer.allocate(offset + more.length).put(model, 0, offset).put(more).array();
      try (PendingFile out = storage.append(file, offset)) {
        out.write(more);
        assertEquals(model.length, out.commit());
      }
      int from = random.nextInt(model.length);
      try (InputStream in = Channels.newInputStream(storage.open(file).position(from))) {
        assertArrayEquals(Arrays.copyOfRange(model, from, model.length), in.readAllBytes());
      }
    }
    assertThrows(NoSuchFileException.class, () -> storage.append(file, 1L << 30));
  }

  @Test
  void listings_are_paged_and_no_file_is_overwritten() throws IOException {
    Path direct = path(port, Lease.TERM);
    ObjectStorage storage = ObjectStorage.of(direct);
    List<String> names = IntStream.range(1000, 2050).mapToObj(Integer::toString).toList();
    for (String name : names) {
      try (PendingFile out = storage.create(direct.resolve(name))) {
        out.write(1);
        out.commit();
      }
    }
    for (int size : List.of(2, 6 << 20)) {
      try (PendingFile out = storage.create(direct.resolve("1000"), size)) {
        out.write(new byte[size]);
        assertThrows(FileAlreadyExistsException.class, out::commit);
      }
    }
    assertEquals(names, storage.list(direct));
    assertEquals(names.size(), storage.delete(direct, names));
    assertEquals(List.of(), storage.list(direct));
  }

  @Test
  void an_encrypted_store_uploads_only_ciphertext() throws IOException {
    try (Store store = Varve.builder(root.resolve("store")).key(EncryptionKey.generate()).open()) {
      for (int round = 0; round < 3; round++) {
        write(store, 20);
        store.flush();
        store.archiveLog(backups, ProgressListener.NONE);
      }
    }
    Bucket bucket = SeaweedFs.bucket(port);
    assertTrue(objects(prefix + "/").size() > 5);
    for (String key : objects(prefix + "/")) {
      assertFalse(
          new String(bucket.read(key, 1 << 24).bytes(), ISO_8859_1)
              .matches("(?s).*(secret|confidential).*"),
          key);
    }
  }

  @Test
  void credentials_come_from_a_file_and_mistakes_are_named() throws IOException {
    Map.of("test-secret", "the bucket does not exist", "wrong", "check the credentials")
        .forEach((secret, error) -> {
          Path file =
              assertDoesNotThrow(() ->
                  Files.writeString(
                      root.resolve(secret),
                      "[default]\naws_access_key_id=test-id\naws_secret_access_key=" + secret));
          Path path =
              Locations.parse(
                  "s3://missing/x",
                  Map.of(
                      "s3-endpoint",
                      "http://127.0.0.1:" + port,
                      "s3-credentials-file",
                      file.toString()));
          String message =
              assertThrows(StoreIoException.class, () -> Varve.backups(path).list()).getMessage();
          assertTrue(message.contains(error), message);
        });
    assertThrows(FormatException.class, () -> Varve.backups(backups).check(ProgressListener.NONE));
    proxy.close();
    backups = path(proxy.port(), Lease.TERM);
    assertTrue(
        assertThrows(StoreIoException.class, () -> Varve.backups(backups).list())
            .getMessage()
            .contains("127.0.0.1"));
  }
}
