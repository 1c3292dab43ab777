package dev.varve.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.Varve;
import dev.varve.kv.ByteSize;
import dev.varve.kv.Durability;
import dev.varve.kv.EngineKind;
import dev.varve.kv.Isolation;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.LimitException;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.Transaction;
import dev.varve.kv.WriteBatch;
import java.io.File;
import java.net.URISyntaxException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.ObjIntConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A commit of a few bytes may be about more leaves than the JVM has memory for.
@Tag("slow")
final class BtreeSmallJvmTest {
  /// Has twice as much in a tree as its JVM has memory.
  static final class Child {
    private static final int ENTRIES = 32_000;

    private Child() {}

    private static byte[] key(int number) {
      return ByteBuffer.allocate(4).putInt(number).array();
    }

    private static byte[] behind(int number) {
      return Arrays.copyOf(key(number), 5);
    }

    private static void every(int step, IntConsumer write) {
      for (int i = 0; i < ENTRIES; i += step) {
        write.accept(i);
      }
    }

    private static void attempt(String what, Runnable commit) {
      try {
        commit.run();
        IO.println(what + " taken");
      } catch (LimitException e) {
        IO.println(what + " refused");
      }
    }

    private static void write(Store store, String what, int step, ObjIntConsumer<WriteBatch> each) {
      WriteBatch batch = new WriteBatch();
      every(step, i -> each.accept(batch, i));
      attempt(what, () -> store.write(batch));
    }

    public static void main(String[] args) {
      StoreOptions options =
          StoreOptions.defaults()
              .withDurability(Durability.NONE)
              .withMemory(ByteSize.ofMebibytes(12));
      try (Store store = Varve.open(Path.of(args[0]), options)) {
        Keyspace tree = store.keyspace("k", KeyspaceOptions.of(EngineKind.BTREE));
        for (int i = 0; i < ENTRIES; i++) {
          tree.put(key(i), new byte[3000]);
        }
        write(store, "deletes", 4, (batch, i) -> batch.delete(tree, key(i)));
        write(store, "ranges", 4, (batch, i) -> batch.deleteRange(tree, KeyRange.prefix(key(i))));
        write(store, "splits", 25, (batch, i) -> batch.put(tree, behind(i), new byte[2000]));
        write(store, "absent", 4, (batch, i) -> batch.delete(tree, behind(i)));
        write(store, "fewer", 64, (batch, i) -> batch.delete(tree, key(i)));
        try (Transaction transaction = store.begin(Isolation.SNAPSHOT)) {
          every(8, i -> transaction.delete(tree, key(i)));
          attempt("prepare", () -> transaction.prepare("id"));
        }
        IO.println("left " + tree.count());
        store.flush();
        IO.println("problems " + store.verify(true, ProgressListener.NONE).problems());
        tree.deleteRange(KeyRange.all());
        IO.println("cleared " + tree.count());
      }
    }
  }

  private static Path classes(Class<?> of) throws URISyntaxException {
    return Path.of(of.getProtectionDomain().getCodeSource().getLocation().toURI());
  }

  @Test
  void a_batch_is_refused_before_it_is_logged_and_a_range_delete_is_done(@TempDir Path directory)
      throws Exception {
    Process child =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx48m",
                "-XX:+ExitOnOutOfMemoryError",
                "-cp",
                classes(Varve.class) + File.pathSeparator + classes(Child.class),
                Child.class.getName(),
                directory.toString())
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    assertEquals(
        List.of(
            "deletes refused",
            "ranges refused",
            "splits refused",
            "absent taken",
            "fewer taken",
            "prepare refused",
            "left 31500",
            "problems []",
            "cleared 0"),
        new String(child.getInputStream().readAllBytes(), UTF_8).lines().toList());
    assertEquals(0, child.waitFor());
  }
}
