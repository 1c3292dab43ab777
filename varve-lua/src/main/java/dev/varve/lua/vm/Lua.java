package dev.varve.lua.vm;

import dev.varve.lua.compile.Compiler;
import dev.varve.lua.compile.Op;
import dev.varve.lua.value.Governor;
import dev.varve.lua.value.HeapObject;
import dev.varve.lua.value.LuaError;
import dev.varve.lua.value.LuaString;
import dev.varve.lua.value.LuaTable;
import dev.varve.lua.value.Meter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// An interpreter with its memory. It has no libraries until they are put into its globals.
///
/// @threads one at a time
public final class Lua {
  /// The deepest nesting of Java and Lua calls, which bounds the use of the Java stack.
  private static final int ENTRIES_MAX = 200;

  /// The result of the builtin that suspends a coroutine.
  static final Object YIELD = new Object();

  final Operations operations = new Operations(this);
  LuaTable globals;
  @Nullable LuaTable stringMetatable;
  Coroutine running;
  private final Meter meter;
  private final Coroutine main;
  private final Interpreter interpreter;
  private final List<HeapObject> held = new ArrayList<>();
  private final List<Runnable> resets = new ArrayList<>();
  private @Nullable Object[] yielded = Frame.NO_VALUES;
  int entries;

  public Lua(Governor governor) {
    meter = new Meter(governor, this::visitRoots);
    main = new Coroutine(meter);
    running = main;
    globals = new LuaTable(meter);
    interpreter = new Interpreter(this, meter);
  }

  private void visitRoots(Consumer<@Nullable Object> visitor) {
    visitor.accept(main);
    visitor.accept(running);
    visitor.accept(globals);
    held.forEach(visitor);
  }

  public Meter meter() {
    return meter;
  }

  /// Sets the globals of all functions.
  public void setGlobals(LuaTable table) {
    globals = table;
  }

  public void setStringMetatable(LuaTable table) {
    stringMetatable = table;
  }

  public @Nullable LuaTable metatable(@Nullable Object value) {
    return value instanceof LuaTable table
        ? table.metatable()
        : value instanceof LuaString ? stringMetatable : null;
  }

  /// Counts an object as live although only Java code refers to it, until [#release].
  public void hold(HeapObject object) {
    held.add(object);
  }

  /// Ends the latest [#hold].
  public void release() {
    held.removeLast();
  }

  /// Adds an action to [#resetLibraries].
  public void onReset(Runnable action) {
    resets.add(action);
  }

  /// Undoes what programs have set in the libraries, such as the seed of `math.random`.
  public void resetLibraries() {
    resets.forEach(Runnable::run);
  }

  /// Returns a metered string with one byte per character.
  public LuaString string(String text) {
    meter.allocate((long) LuaString.OVERHEAD + text.length());
    return LuaString.of(text);
  }

  /// Compiles source text into a function.
  ///
  /// @param chunk the name that error messages start with
  /// @throws LuaError if the text is not valid
  public Closure load(String chunk, byte[] source) {
    meter.settle();
    return new Closure(Compiler.compile(meter, chunk, source), new Cell[0]);
  }

  /// Returns `table[key]`, with metamethods.
  public @Nullable Object index(@Nullable Object table, @Nullable Object key) {
    return operations.get(table, key);
  }

  /// Returns `left < right`, with metamethods.
  public boolean less(@Nullable Object left, @Nullable Object right) {
    return operations.less(left, right);
  }

  /// Calls a function and returns its first result.
  public @Nullable Object call(@Nullable Object function, @Nullable Object... arguments) {
    @Nullable Object[] results = callForAll(function, arguments);
    return results.length == 0 ? null : results[0];
  }

  /// Calls a function and returns all its results.
  ///
  /// @throws LuaError if the function fails; the interpreter stays usable after any exception
  public @Nullable Object[] callForAll(@Nullable Object function, @Nullable Object... arguments) {
    try {
      return enter(function, arguments);
    } catch (LuaError e) {
      e.locate("", "?", false);
      throw e;
    }
  }

  /// Like [#call], but a builtin's error gets the position of the running instruction.
  @Nullable Object metamethod(Object function, @Nullable Object... arguments) {
    @Nullable Object[] results = enter(function, arguments);
    return results.length == 0 ? null : results[0];
  }

  private @Nullable Object[] enter(@Nullable Object function, @Nullable Object[] arguments) {
    checkEntries();
    Coroutine thread = running;
    int top = thread.top;
    int depth = thread.depth;
    int slot = thread.free();
    entries++;
    thread.entries++;
    try {
      thread.reserve(slot + 1);
      thread.stack[slot] = function;
      thread.place(arguments, 0, arguments.length, slot + 1, Op.ALL);
      interpreter.enter(thread, slot, arguments.length);
      return Arrays.copyOfRange(thread.stack, slot, thread.top);
    } finally {
      thread.unwind(depth);
      thread.top = top;
      thread.entries--;
      if (--entries == 0) {
        main.clear();
      }
    }
  }

  void checkEntries() {
    if (entries >= ENTRIES_MAX) {
      throw LuaError.of("C stack overflow");
    }
  }

  /// Returns a coroutine that will run `body`.
  public Coroutine coroutine(Closure body) {
    Coroutine thread = new Coroutine(meter);
    meter.allocate(thread.heapBytes());
    thread.reserve(1);
    thread.stack[0] = body;
    return thread;
  }

  /// Returns the running coroutine, or null in the main program.
  public @Nullable Coroutine current() {
    return running == main ? null : running;
  }

  /// Runs a suspended coroutine, and returns the values that it yields or returns.
  public @Nullable Object[] resume(Coroutine thread, @Nullable Object[] arguments) {
    if (thread.status != Coroutine.Status.SUSPENDED) {
      throw LuaError.withValue(
          string("cannot resume " + thread.status.name().toLowerCase(Locale.ROOT) + " coroutine"));
    }
    checkEntries();
    Coroutine resumer = running;
    resumer.status = Coroutine.Status.NORMAL;
    thread.status = Coroutine.Status.RUNNING;
    running = thread;
    entries++;
    try {
      interpreter.resume(thread, arguments);
      return thread.status == Coroutine.Status.SUSPENDED
          ? yielded
          : Arrays.copyOf(thread.stack, thread.top);
    } finally {
      if (thread.status == Coroutine.Status.RUNNING) {
        thread.status = Coroutine.Status.DEAD;
        thread.unwind(0);
        thread.clear();
      }
      yielded = Frame.NO_VALUES;
      entries--;
      running = resumer;
      resumer.status = Coroutine.Status.RUNNING;
    }
  }

  /// Suspends the running coroutine. A builtin must return the result.
  public Object suspend(@Nullable Object[] values) {
    if (running == main || running.entries > 0) {
      throw LuaError.withValue(string("attempt to yield across metamethod/C-call boundary"));
    }
    running.status = Coroutine.Status.SUSPENDED;
    yielded = values;
    return YIELD;
  }
}
