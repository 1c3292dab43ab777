package dev.varve.lua;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.lua.value.LuaError;
import dev.varve.lua.value.LuaString;
import dev.varve.lua.value.LuaTable;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A program cannot outrun its limits, catch their errors, or harm the interpreter.
final class LimitsTest {
  private static void assertStopped(String limit, Sandbox sandbox, String program) {
    String stubborn = "while true do pcall(function() " + program + " end) end";
    assertEquals(
        limit, assertThrows(Sandbox.Stopped.class, () -> sandbox.run(stubborn)).getMessage());
    assertEquals(3.0, sandbox.run("return #('x'):rep(3)"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "while true do end",
        "repeat until false",
        "for i = 1, 1 / 0 do end",
        "local function f() return f() end f()",
        "for _ in math.random, 1, 9 do end for _ in type do end",
        "coroutine.wrap(function() while true do end end)()",
        "xpcall(error, function() while true do end end)",
        "('a'):rep(40):find(('a*'):rep(40) .. 'b')",
        "('a'):rep(1e5):find(('a'):rep(5e4) .. 'b', 1, true)",
        "table.insert({}, -2 ^ 31, 1)",
        "local s = ('1'):rep(1e5) while true do local _ = s + 1 end",
      })
  void endless_work_is_stopped(String program) {
    assertStopped("time", new Sandbox(500_000, 1 << 24), program);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "local s = 'x' while true do s = s .. s end",
        "local t = {} while true do t[#t + 1] = 1 end",
        "local t = {} while true do t[{}] = 1 end",
        "local t while true do t = {t} end",
        "local f while true do local g = f f = function() return g end end",
        "local t = {} while true do t[#t + 1] = ('x'):rep(1e5):gmatch('y') end",
        "local function f(...) return 1 + f(1, ...) end f(unpack({}, 1, 7000))",
        "local function f() coroutine.wrap(function() local s = ('x'):rep(1e5) f() end)() end f()",
        "local s = ('x'):rep(1e5) .. 'y' local function f() s:gsub('y', f) end f()",
        "string.rep('x', 2 ^ 30)",
        "local t = {} for i = 1, 15 do t = {t, t, t, t} end cmsgpack.pack(t)",
        "local t = {} for i = 1, 99 do t = {t, t} end cjson.encode(t)",
        "cjson.decode('[' .. ('{},'):rep(1e5) .. '1]')",
        "loadstring(('f()'):rep(1e5))",
      })
  void growing_memory_is_stopped(String program) {
    assertStopped("memory", new Sandbox(1L << 30, 4 << 20), program);
  }

  @Test
  void garbage_does_not_count() {
    String program =
        "local n = 0 for i = 1, 2000 do local t = {('x'):rep(1e5)} n = n + #t[1] end return n";
    assertEquals(2e8, new Sandbox(1L << 30, 2 << 20).run(program));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "local t = setmetatable({}, {__index = function(t, k) return t[k] + 1 end}) return t.x",
        "local function f() for _ in f do end end f()",
        "local function f() ('x'):gsub('.', f) end f()",
        "local function f() coroutine.wrap(f)() end f()",
        "assert(loadstring(('('):rep(1e4)))",
        "assert(loadstring('return ' .. ('1+'):rep(1e4) .. '1'))",
        "assert(loadstring('x' .. ('.y()'):rep(1e4)))",
        "assert(loadstring('if ' .. ('x or '):rep(1e4) .. 'x then end'))",
        "('a'):rep(1e4):find(('a?'):rep(1e4))",
        "cjson.decode_max_depth(1e9) cjson.decode(('['):rep(1e5))",
        "cjson.encode_max_depth(1e9) local t = {} t[1] = t cjson.encode(t)",
        "cmsgpack.unpack(('\\145'):rep(1e5))",
      })
  void deep_nesting_is_an_error(String program) {
    String message =
        assertThrows(LuaError.class, () -> new Sandbox(1L << 30, 1 << 26).run(program))
            .getMessage();
    assertTrue(message.matches(".*(overflow|too complex|levels|nest).*"), message);
  }

  /// Any other exception fails the test.
  private static void tolerate(Sandbox sandbox, Runnable work) {
    try {
      work.run();
    } catch (LuaError | Sandbox.Stopped e) {
      assertNotNull(e.getMessage());
    }
    assertEquals(1.0, sandbox.run("return 1"));
  }

  private static String mutate(Random random, String original) {
    StringBuilder text = new StringBuilder(original);
    for (int edits = random.nextInt(1, 4); edits > 0 && !text.isEmpty(); edits--) {
      int at = random.nextInt(text.length());
      int from = random.nextInt(original.length());
      switch (random.nextInt(4)) {
        case 0 -> text.delete(at, at + random.nextInt(1, 9));
        case 1 -> text.setCharAt(at, (char) random.nextInt(256));
        case 2 ->
            text.insert(at, original, from, Math.min(original.length(), from + random.nextInt(20)));
        default -> text.setCharAt(at, original.charAt(from));
      }
    }
    return text.toString();
  }

  @Test
  void mutated_source_runs_or_is_rejected() {
    List<String> programs =
        Sandbox.resource("programs.txt")
            .lines()
            .map(line -> line.split("  => ", 2)[0].replace('¶', '\n'))
            .toList();
    Random random = new Random(1);
    Sandbox sandbox = new Sandbox(20_000, 4 << 20);
    for (int i = Integer.getInteger("varve.programs", 10_000); i > 0; i--) {
      String program = mutate(random, programs.get(random.nextInt(programs.size())));
      tolerate(sandbox, () -> sandbox.run(program));
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "cjson.decode, [[{\"a\":[1,-2.5e3,true,null],\"b\\ud83d\\ude00\\n\":{\"c\":0x1F}}]]",
        "cmsgpack.unpack, cmsgpack.pack({1, -200, 2 ^ 40, 0.1, ('x'):rep(40), {a = true}}, 0.5)",
        "function(f) struct.unpack(f, struct.pack(f, 2, 3, 4, 5, 6, 7, 8)) end, '>!4bc0i3 <Hsxdc1'",
        "function(f) f:format(1, -2.5, 'x', 65, 1e300) end, '%-5d %#08.3x %q %c %.20g'",
        "function(p) ('a(b) c=1'):gsub(p, '%1') end, '^(%a+)%b()%s*()[^%d-]-%f[%w](.?)%1$'",
      })
  void mutated_input_is_read_or_rejected(String readerAndInput) {
    Random random = new Random(2);
    Sandbox sandbox = new Sandbox(1L << 20, 4 << 20);
    LuaTable pair = (LuaTable) sandbox.run("return {" + readerAndInput + "}");
    for (int i = Integer.getInteger("varve.programs", 2000); i > 0; i--) {
      LuaString input = LuaString.of(mutate(random, pair.get(2).toString()));
      tolerate(sandbox, () -> sandbox.lua.call(pair.get(1), input));
    }
  }
}
