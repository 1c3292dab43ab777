package dev.varve.sql.session;

import dev.varve.sql.memory.SqlMemory;
import dev.varve.sql.storage.Cancellation;
import dev.varve.sql.storage.Interrupts;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Parsed;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.syntax.RoutineCommand;
import dev.varve.sql.syntax.Statement;
import dev.varve.sql.type.Values;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Parses a session's commands, and limits the memory of their syntax trees and plans.
///
/// A command's tree and plan are *cached* if they fit the session's share. Otherwise the command is
/// the one *current* command until it has run or another is parsed. Any other command has only its
/// text, and is parsed again when needed, so a caller can keep or abandon commands freely.
///
/// @threads the holder of the session's monitor
final class Commands {
  private static final int BY_TEXT_COUNT = 128;
  private static final int BY_TEXT_LENGTH = 4096;

  /// A session without memory must be able to parse what frees some, such as `ROLLBACK TO name`.
  private static final int ALWAYS_PARSED_LENGTH = 100;

  final PreparedStatements named;
  private final Session monitor;
  private final Interrupts interrupts;
  private final SqlMemory.Account memory;
  private final LinkedHashMap<String, Command> byText = new LinkedHashMap<>(16, 0.75f, true);
  private final LinkedHashSet<Command> cached = new LinkedHashSet<>();
  private long cachedBytes;
  private long routineBytes;
  private @Nullable Command current;
  private long currentBytes;
  private boolean closed;

  /// Whether the commands in `byText` were parsed as strict ones.
  private boolean strict;

  Commands(Session monitor, Interrupts interrupts, SqlMemory.Account memory) {
    this.monitor = monitor;
    this.interrupts = interrupts;
    this.memory = memory;
    named = new PreparedStatements(monitor, this, interrupts.activity(), memory);
  }

  Command prepare(String sql) {
    if (strict != interrupts.settings().isStrict()) {
      strict = !strict;
      byText.clear();
    }
    boolean isShort = sql.length() <= BY_TEXT_LENGTH;
    Command command = isShort ? byText.get(sql) : null;
    if (command != null) {
      return command;
    }
    command = create(sql);
    if (isShort) {
      byText.put(sql, command);
      if (byText.size() > BY_TEXT_COUNT) {
        evict(byText.pollFirstEntry().getValue());
      }
    }
    return command;
  }

  /// Parses a command that no other caller shares.
  Command create(String sql) {
    Command command;
    try {
      command = new Command(parse(sql), currentBytes);
    } catch (RuntimeException e) {
      releaseCurrent();
      throw e;
    }
    command.owner = this;
    command.hasStrictSyntax = interrupts.settings().isStrict();
    current = command;
    offer(command);
    return command;
  }

  /// Parses a command again, and returns its tree. The caller need not hold the monitor.
  Statement restore(Command command) {
    synchronized (monitor) {
      Statement tree = parse(command.sql()).statement();
      command.tree = tree;
      command.hasStrictSyntax = interrupts.settings().isStrict();
      current = command;
      if (closed) {
        releaseCurrent();
      } else {
        offer(command);
      }
      return tree;
    }
  }

  private Parsed parse(String sql) {
    releaseCurrent();
    boolean outside = !interrupts.isWorking();
    if (outside) {
      interrupts.enter(new Cancellation(0));
    }
    try {
      LongConsumer meter = bytes -> charge(bytes, sql.length() <= ALWAYS_PARSED_LENGTH);
      meter.accept(Values.size(sql));
      return Parser.parse(sql, meter, interrupts.settings().isStrict());
    } catch (RuntimeException | StackOverflowError | OutOfMemoryError e) {
      releaseCurrent();
      throw Failures.translate(e).in(sql);
    } finally {
      if (outside) {
        interrupts.exit();
      }
    }
  }

  private void charge(long bytes, boolean always) {
    if (closed) {
      return; // A command that outlives its session can still be parsed again.
    }
    if (always) {
      memory.overdraw(bytes);
    } else {
      memory.charge(bytes);
    }
    currentBytes += bytes;
  }

  /// Caches a command that was parsed or planned, if it fits. A long one must have run before,
  /// because most run only once.
  void offer(Command command) {
    if (command.owner == null) {
      command.owner = this;
    }
    if (command.owner != this || command.cachedBytes == command.bytes()) {
      return;
    }
    forget(command);
    long bytes = command.bytes();
    if ((command.hasRun || command.sql().length() <= BY_TEXT_LENGTH) && makeSpace(bytes)) {
      cached.add(command);
      cachedBytes += bytes;
      command.cachedBytes = bytes;
      if (command == current) {
        current = null;
        releaseCurrent();
      }
    } else if (command != current) {
      command.shed();
    }
  }

  private boolean makeSpace(long bytes) {
    while (!memory.tryCache(routineBytes + cachedBytes + bytes)) {
      if (cached.isEmpty() || (cachedBytes < bytes && bytes > SqlMemory.FREE_BYTES)) {
        return false;
      }
      evict(cached.getFirst());
    }
    return true;
  }

  /// Counts the compiled routines as part of the cache, and returns whether they fit.
  boolean keepForRoutines(long bytes) {
    boolean fits = memory.tryCache(cachedBytes + bytes);
    routineBytes = fits ? bytes : 0;
    return fits;
  }

  /// Returns whether a procedure that may take this many arguments has output parameters.
  boolean hasOutputs(Name procedure, int arguments) {
    return !closed
        && monitor.schema().unchecked().routines(procedure).stream()
            .filter(each ->
                each.parameters().size() >= arguments
                    || each.parameters().stream()
                        .anyMatch(p -> p.mode() == RoutineCommand.Mode.VARIADIC))
            .min(Comparator.comparingInt(each -> each.parameters().size()))
            .filter(each -> !each.outputs().isEmpty())
            .isPresent();
  }

  void evict(Command command) {
    if (command.cachedBytes > 0) {
      forget(command);
      command.shed();
    }
  }

  private void forget(Command command) {
    cached.remove(command);
    cachedBytes -= command.cachedBytes;
    command.cachedBytes = 0;
  }

  /// Releases the tree and the plan of the current command.
  void releaseCurrent() {
    if (current != null) {
      current.shed();
      current = null;
    }
    memory.charge(-currentBytes);
    currentBytes = 0;
  }

  void close() {
    closed = true;
    named.close();
    releaseCurrent();
    byText.clear();
    cached.clear();
    var _ = memory.tryCache(0);
  }
}
