package dev.varve.server.redis.script;

import dev.varve.kv.ByteSize;
import dev.varve.kv.MemoryReservation;
import dev.varve.lua.library.Libraries;
import dev.varve.lua.value.Governor;
import dev.varve.lua.value.HeapObject;
import dev.varve.lua.value.LuaError;
import dev.varve.lua.value.LuaString;
import dev.varve.lua.value.LuaTable;
import dev.varve.lua.value.Meter;
import dev.varve.lua.value.Values;
import dev.varve.lua.vm.Arguments;
import dev.varve.lua.vm.Closure;
import dev.varve.lua.vm.Lua;
import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Reply;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The interpreter of a server, with its share of the store's memory.
///
/// A limit ends a script with a [CommandException], so that the dispatcher undoes its writes.
///
/// @threads the shard's thread only, except [#close]
public final class Engine implements AutoCloseable {
  /// The version of Redis that the server reports.
  public static final String REDIS_VERSION = "7.2.4";

  /// Loading counts steps instead of time, so that a library that loaded once loads on every node.
  private static final int LOAD_POLLS_MAX = 50_000_000 / Meter.POLL_STEPS;

  private static final LuaString KEYS = LuaString.of("KEYS");
  private static final LuaString ARGV = LuaString.of("ARGV");
  private static final LuaString ERR = LuaString.of("err");

  private final MemoryReservation reservation;
  private final LongSupplier memoryLimit;
  private final Lua lua;
  private final ServerApi api;
  private final LuaTable globals;
  private final LuaTable loadGlobals;

  /// Keeps what the libraries hold in view of the meter.
  private final LuaTable retained;

  private Runnable poll = () -> {};
  private long heapGrant;
  private long cacheBytes;

  public Engine(MemoryReservation reservation, LongSupplier memoryLimit) {
    this.reservation = reservation;
    this.memoryLimit = memoryLimit;
    lua = new Lua(new Limits());
    api = new ServerApi(lua, REDIS_VERSION);
    LuaTable standard = Libraries.open(lua);
    Libraries.define(standard, "pcall", Engine::protectedCall);
    globals = sandbox(standard, api.forScripts());
    loadGlobals = sandbox(new LuaTable(lua.meter()), api.forLoading());
    retained = new LuaTable(lua.meter());
    lua.hold(retained);
  }

  private final class Limits implements Governor {
    @Override
    public void poll() {
      poll.run();
    }

    @Override
    public long reserve(long needed, long wanted) {
      // Without some slack, every allocation would take a census.
      long least = Math.max(Meter.FREE_BYTES, needed + needed / 16);
      long most = Math.max(least, Math.min(wanted, memoryLimit()));
      if (least > Math.max(Meter.FREE_BYTES, memoryLimit())) {
        throw new CommandException(
            "OOM the script needs more than script-memory ("
                + ByteSize.ofBytes(memoryLimit()).rounded()
                + "); nothing was changed");
      } else if (!grant(most, false) && !grant(least, true)) {
        throw new CommandException(
            "OOM the store's memory budget has too little left for the script; nothing was"
                + " changed");
      }
      return heapGrant + Meter.FREE_BYTES;
    }

    private boolean grant(long bytes, boolean insist) {
      long growth = bytes - Meter.FREE_BYTES - heapGrant;
      if (growth <= 0) {
        reservation.release(-growth);
      } else if (!(insist ? reservation.awaitReserve(growth) : reservation.tryReserve(growth))) {
        return false;
      }
      heapGrant += growth;
      return true;
    }
  }

  long memoryLimit() {
    return memoryLimit.getAsLong();
  }

  void chargeCache(long bytes) {
    if (bytes > cacheBytes) {
      reservation.reserve(bytes - cacheBytes);
    } else {
      reservation.release(cacheBytes - bytes);
    }
    cacheBytes = bytes;
  }

  /// Returns the memory of the live values.
  public long usedBytes() {
    return lua.meter().measure();
  }

  private LuaTable sandbox(LuaTable table, LuaTable server) {
    return ServerApi.strict(
        lua, table.with("_G", table).with("redis", server).with("server", server));
  }

  /// Like Lua's `pcall`, but an error reply becomes its text.
  private static Object protectedCall(Arguments args) {
    @Nullable Object[] results = Libraries.protectedCall(args);
    if (!Values.isTrue(results[0])
        && results[1] instanceof LuaTable error
        && error.get(ERR) instanceof LuaString text) {
      results[1] = text;
    }
    return results;
  }

  /// @param failure the start of the error if the source is not valid
  Closure compile(String chunk, byte[] source, String failure) {
    try {
      return lua.load(chunk, source);
    } catch (LuaError e) {
      throw CommandException.error(failure + e.getMessage());
    } finally {
      shrink();
    }
  }

  /// Runs the top level of a library, which passes its functions to `registry`.
  void runLibrary(Closure library, Consumer<Program> registry) {
    int[] polls = {0};
    poll =
        () -> {
          if (++polls[0] > LOAD_POLLS_MAX) {
            throw CommandException.error("Error registering functions: ERR FUNCTION LOAD timeout");
          }
        };
    api.registry =
        program -> {
          registry.accept(program);
          retained.add(program.body());
        };
    lua.setGlobals(loadGlobals);
    try {
      var _ = lua.call(library);
    } catch (LuaError e) {
      throw CommandException.error("Error registering functions: " + text(e));
    } finally {
      finish();
    }
  }

  /// Names the functions that stay loaded.
  void retain(Collection<Program> functions) {
    while (retained.length() > 0) {
      var _ = retained.remove(retained.length());
    }
    functions.forEach(function -> retained.add(function.body()));
    shrink();
  }

  /// Runs a script. An error in it is a reply.
  public Reply run(Program program, List<byte[]> keys, List<byte[]> arguments, Caller caller) {
    poll = caller::poll;
    api.caller = caller;
    api.resp3 = false;
    lua.setGlobals(globals);
    try {
      LuaTable keyTable = api.conversions.strings(keys);
      LuaTable argumentTable = api.conversions.strings(arguments);
      Object result;
      if (program.function()) {
        result = lua.call(program.body(), keyTable, argumentTable);
      } else {
        globals.force(KEYS, keyTable);
        globals.force(ARGV, argumentTable);
        result = lua.call(program.body());
      }
      return api.conversions.toReply(result, api.resp3);
    } catch (LuaError e) {
      return Reply.error(text(e) + " script: " + program.name() + ", on @" + e.origin() + ".");
    } finally {
      globals.force(KEYS, null);
      globals.force(ARGV, null);
      finish();
    }
  }

  private static String text(LuaError error) {
    if (error.value() instanceof LuaTable table) {
      return Objects.toString(Values.toText(table.get(ERR)), "ERR unknown error");
    }
    return "ERR "
        + (error.value() instanceof HeapObject && !(error.value() instanceof LuaString)
            ? Values.typeName(error.value())
            : error.getMessage());
  }

  private void finish() {
    poll = () -> {};
    api.caller = null;
    api.registry = null;
    lua.resetLibraries();
    shrink();
  }

  /// Returns the memory of finished work to the store.
  private void shrink() {
    lua.meter().settle();
    lua.meter().shrink();
  }

  @Override
  public void close() {
    reservation.close();
  }
}
