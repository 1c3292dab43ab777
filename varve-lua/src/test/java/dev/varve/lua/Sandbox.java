package dev.varve.lua;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.lua.library.Libraries;
import dev.varve.lua.value.Governor;
import dev.varve.lua.value.LuaString;
import dev.varve.lua.value.Meter;
import dev.varve.lua.vm.Lua;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

/// An interpreter with all libraries and fixed limits.
final class Sandbox implements Governor {
  /// Stops a program.
  static final class Stopped extends RuntimeException {
    private static final long serialVersionUID = 1;

    Stopped(String limit) {
      super(limit);
    }
  }

  final Lua lua = new Lua(this);
  private final long stepsMax;
  private final long bytesMax;
  private long steps;

  Sandbox(long stepsMax, long bytesMax) {
    this.stepsMax = stepsMax;
    this.bytesMax = bytesMax;
    lua.setGlobals(Libraries.open(lua));
  }

  Object run(String source) {
    steps = 0;
    return lua.call(lua.load("p", source.getBytes(ISO_8859_1)));
  }

  /// Runs a program in the harness, which the reference can run too.
  static String describe(String source) {
    Sandbox sandbox = new Sandbox(1L << 30, 1 << 28);
    return sandbox.lua.call(sandbox.run(resource("harness.lua")), LuaString.of(source)).toString();
  }

  static String resource(String name) {
    try (InputStream in = Sandbox.class.getResourceAsStream(name)) {
      return new String(in.readAllBytes(), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void poll() {
    steps += Meter.POLL_STEPS;
    if (steps > stepsMax) {
      throw new Stopped("time");
    }
  }

  @Override
  public long reserve(long needed, long wanted) {
    if (needed + needed / 16 > bytesMax) {
      throw new Stopped("memory");
    }
    return Math.min(wanted, bytesMax);
  }
}
