package dev.varve.rigs;

import dev.varve.Varve;
import dev.varve.isolation.ListAppend;
import dev.varve.isolation.Recorded;
import dev.varve.kv.EngineKind;
import dev.varve.kv.Isolation;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;

/// The process that the transaction rig kills: threads append to lists and read them, and move
/// money, in transactions over a keyspace of every engine.
///
/// It prints `tries …` with all that a transaction did ([TransactionText]) before it is committed,
/// `ended number moment committed` when its client knows how it ended, `moved thread number` for
/// each transfer that was acknowledged, `found thread number` for the last one that the store had
/// when the process began, and `VIOLATION …` when something is wrong.
final class TransactionWriter {
  /// What is wrong with the writer, for the rig to find.
  ///
  /// @param lists with the transactions of lists
  /// @param acknowledgesFirst whether it says that a transaction is committed before it is
  record Planted(ListAppend.Bug lists, boolean acknowledgesFirst) {
    static final Planted NOTHING = new Planted(ListAppend.Bug.NONE, false);
  }

  private TransactionWriter() {}

  /// @param arguments directory, seed, threads, isolation, the two parts of [Planted], the greatest
  ///   number so far, then the options of the store as `name=value`
  public static void main(String[] arguments) {
    StoreOptions options = StoreOptions.defaults();
    for (int i = 7; i < arguments.length; i++) {
      int equals = arguments[i].indexOf('=');
      options = options.with(arguments[i].substring(0, equals), arguments[i].substring(equals + 1));
    }
    Store store = Varve.open(Path.of(arguments[0]), options);
    long seed = Long.parseLong(arguments[1]);
    int threads = Integer.parseInt(arguments[2]);
    Isolation level = Isolation.valueOf(arguments[3]);
    boolean acknowledgesFirst = Boolean.parseBoolean(arguments[5]);
    List<Keyspace> keyspaces = keyspaces(store);
    ListAppend lists =
        new ListAppend(
            store,
            keyspaces,
            level,
            ListAppend.Bug.valueOf(arguments[4]),
            Integer.parseInt(arguments[6]),
            new Printed(System.out, acknowledgesFirst));
    Bank bank = new Bank(store, keyspaces, level);
    for (int thread = 0; thread < threads; thread++) {
      System.out.println("found " + thread + " " + bank.moved(thread));
    }
    lists.resolveOld(new SplittableRandom(seed));
    bank.open();
    for (int t = 0; t < threads; t++) {
      int thread = t;
      SplittableRandom random = new SplittableRandom(seed + t);
      Thread _ = Thread.ofPlatform().start(() -> run(lists, bank, thread, random));
    }
  }

  /// One of each engine, in the order of these.
  static List<Keyspace> keyspaces(Store store) {
    return Arrays.stream(EngineKind.values())
        .map(kind -> store.keyspace(kind.name().toLowerCase(Locale.ROOT), KeyspaceOptions.of(kind)))
        .toList();
  }

  private static void run(ListAppend lists, Bank bank, int thread, SplittableRandom random) {
    try {
      while (true) {
        if (random.nextInt(4) > 0) {
          lists.one(random);
        } else if (random.nextInt(8) == 0) {
          long total = bank.total();
          if (total != Bank.MONEY) {
            System.out.println("VIOLATION the accounts have " + total);
          }
        } else {
          System.out.println("moved " + thread + " " + bank.move(thread, random));
        }
      }
    } catch (Throwable e) {
      // Nothing but the kill may end it.
      System.out.println("VIOLATION a call failed: " + e);
      throw e;
    }
  }

  /** Prints the transactions of lists. */
  private record Printed(PrintStream out, boolean acknowledgesFirst) implements ListAppend.Journal {
    @Override
    public void tries(Recorded transaction) {
      out.println("tries " + TransactionText.of(transaction));
      if (acknowledgesFirst) {
        ended(transaction.number(), Long.MAX_VALUE, true);
      }
    }

    @Override
    public void ended(int number, long end, boolean committed) {
      out.println("ended " + number + " " + end + " " + committed);
    }
  }
}
