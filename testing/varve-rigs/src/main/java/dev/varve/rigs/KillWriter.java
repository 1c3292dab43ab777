package dev.varve.rigs;

import dev.varve.Varve;
import dev.varve.fs.OsFileSystem;
import dev.varve.kv.ByteSize;
import dev.varve.kv.Counter;
import dev.varve.kv.Durability;
import dev.varve.kv.EngineKind;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.Store;
import dev.varve.kv.StoreFailedException;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.VarveException;
import dev.varve.kv.WriteBatch;
import dev.varve.store.StoreOpener;
import dev.varve.store.state.StoreEnvironment;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;

/// The process that a kill rig kills: some threads write numbered commits to a store on a real
/// directory and print `thread number` when one is acknowledged; and they increment one counter,
/// all of them, and print `-1 number` for each number that they are answered.
///
/// A thread's commit of number n is decided by the seed, the thread and n: it sets a key in each of
/// two keyspaces, takes one away now and then, and sets the thread's own counter to n.
final class KillWriter {
  /// Bugs that a rig must find.
  enum Bug {
    NONE,
    /// Acknowledges a commit before it is made.
    ACKNOWLEDGES_FIRST,
    /// Makes two commits of one.
    SPLITS,
    /// Acknowledges every commit and makes all but each fiftieth.
    FORGETS,
    /// Writes another value now and then.
    GARBLES,
    /// Reads the counter that all increment, and writes it in another commit.
    RACES,
    /// Acknowledges a number of the counter before it is there.
    COUNTS_FIRST,
    /// Increments the counter twice for one number.
    COUNTS_TWICE,
    /// Never syncs, at whatever level it is.
    NEVER_SYNCS,
    /// Takes a write that failed for one that was done.
    SWALLOWS_WRITE_ERRORS
  }

  static final int KEYS = 200;

  /// What the process exits with when its store has failed.
  static final int FAILED = 3;

  /// What stands in the place of a thread for the counter that all increment.
  static final int SHARED = -1;

  /// What stands in the place of a thread for an error that hardship led to.
  static final int MET = -2;

  private static final byte[] SHARED_KEY = "counter of all".getBytes(StandardCharsets.US_ASCII);
  private static final int VALUE_BYTES_MAX = 400;
  private static final ByteSize MEMTABLE = ByteSize.ofKibibytes(64);

  private KillWriter() {}

  /// @param arguments directory, seed, threads, bug, hardship, then the options as `name=value`
  public static void main(String[] arguments) {
    Path directory = Path.of(arguments[0]);
    long seed = Long.parseLong(arguments[1]);
    int threads = Integer.parseInt(arguments[2]);
    Bug bug = Bug.valueOf(arguments[3]);
    Hardship hardship = Hardship.valueOf(arguments[4]);
    StoreOptions options = StoreOptions.defaults();
    for (int i = 5; i < arguments.length; i++) {
      int equals = arguments[i].indexOf('=');
      options = options.with(arguments[i].substring(0, equals), arguments[i].substring(equals + 1));
    }
    Store store = open(directory, options, bug);
    KeyspaceOptions engine = KeyspaceOptions.of(options.defaultEngine());
    if (engine.engine() == EngineKind.LSM) {
      // So that the kill finds it writing files.
      engine = engine.withMemtable(MEMTABLE);
    }
    Keyspace a = store.keyspace("a", engine);
    Keyspace b = store.keyspace("b", engine);
    for (int t = 0; t < threads; t++) {
      int thread = t;
      Writer writer = new Writer(store, a, b, new Source(seed, thread, bug), hardship);
      Thread _ = Thread.ofPlatform().start(writer::run);
    }
    hardship.begin(seed);
  }

  private static Store open(Path directory, StoreOptions options, Bug bug) {
    return switch (bug) {
      case NEVER_SYNCS -> Varve.open(directory, options.withDurability(Durability.NONE));
      case SWALLOWS_WRITE_ERRORS ->
          StoreOpener.open(
              StoreEnvironment.system(
                  new LyingFileSystem(OsFileSystem.INSTANCE, Lie.WRITE_ERROR_SWALLOWED),
                  new TinyEngines(EngineTuning.USUAL, PlantedBug.NONE).engines(),
                  false),
              directory,
              options,
              ProgressListener.NONE);
      default -> Varve.open(directory, options);
    };
  }

  /// Where a thread's commits come from.
  ///
  /// @param seed the same in every process of a directory
  /// @param thread its number
  /// @param bug what it does wrong
  record Source(long seed, int thread, Bug bug) {
    SplittableRandom random(long number) {
      return new SplittableRandom(seed + number * 31 + thread * 1_000_003L);
    }

    byte[] counterKey() {
      return ("counter of " + thread).getBytes(StandardCharsets.US_ASCII);
    }

    byte[] key(long number) {
      return key(random(number).nextInt(KEYS));
    }

    byte[] key(int of) {
      return ("thread " + thread + " key " + of).getBytes(StandardCharsets.US_ASCII);
    }

    boolean deletes(long number) {
      return number % 7 == 0;
    }

    byte[] value(long number) {
      SplittableRandom random = random(-number);
      byte[] value = new byte[Long.BYTES + random.nextInt(VALUE_BYTES_MAX)];
      Arrays.fill(value, (byte) number);
      return ByteBuffer.wrap(value).putLong(number).array();
    }
  }

  /// The counter that all threads increment.
  static byte[] sharedKey() {
    return SHARED_KEY.clone();
  }

  private static long count(Keyspace keyspace, Bug bug) {
    Counter counter = keyspace.counter(SHARED_KEY);
    return switch (bug) {
      case RACES -> {
        long next = counter.get() + 1;
        // As long as a slow reader takes, so that another gets in between.
        LockSupport.parkNanos(100_000);
        long _ = counter.getAndSet(next);
        yield next;
      }
      case COUNTS_FIRST -> counter.increment() + 50;
      case COUNTS_TWICE -> {
        long _ = counter.increment();
        yield counter.increment() / 2;
      }
      default -> counter.increment();
    };
  }

  /** One thread's commits. */
  private record Writer(Store store, Keyspace a, Keyspace b, Source source, Hardship hardship) {
    void run() {
      Executor executor = hardship.executor(new SplittableRandom(source.seed + source.thread));
      while (true) {
        try {
          for (long n = last() + 1; ; n++) {
            long next = n;
            executor.execute(() -> write(next));
          }
        } catch (StoreFailedException e) {
          // It says so to everybody; what it acknowledged must be in its files.
          Runtime.getRuntime().halt(FAILED);
        } catch (VarveException | VirtualMachineError | LinkageError e) {
          if (hardship == Hardship.NONE) {
            throw e;
          }
          // Whether the commit was made, only the store knows: the next round asks it.
          met();
        }
      }
    }

    private static void met() {
      try {
        System.out.println(MET + " 1");
      } catch (VirtualMachineError e) {
        // There is not even enough to say so.
        Thread.onSpinWait();
      }
    }

    private long last() {
      byte[] counter = a.get(source.counterKey());
      return counter == null ? 0 : ByteBuffer.wrap(counter).getLong();
    }

    private void write(long n) {
      PrintStream out = System.out;
      if (source.bug == Bug.ACKNOWLEDGES_FIRST) {
        out.println(source.thread + " " + n);
        // As long as a slow device takes, so that the kill comes between.
        LockSupport.parkNanos(100_000);
      }
      byte[] value = source.value(n);
      if (source.bug == Bug.GARBLES && n % 20 == 0) {
        value[value.length - 1] ^= 1;
      }
      WriteBatch batch = new WriteBatch().put(a, source.key(n), value);
      if (source.bug == Bug.SPLITS) {
        store.write(batch);
        batch = new WriteBatch();
      }
      if (source.deletes(n)) {
        batch.delete(b, source.key(n));
      } else {
        batch.put(b, source.key(n), value);
      }
      batch.put(a, source.counterKey(), ByteBuffer.allocate(Long.BYTES).putLong(n).array());
      if (source.bug != Bug.FORGETS || n % 50 != 0) {
        store.write(batch);
      }
      if (source.bug != Bug.ACKNOWLEDGES_FIRST) {
        out.println(source.thread + " " + n);
      }
      out.println(SHARED + " " + count(a, source.bug));
    }
  }
}
