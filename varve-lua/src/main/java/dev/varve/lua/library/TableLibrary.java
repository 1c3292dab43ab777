package dev.varve.lua.library;

import static dev.varve.lua.library.Libraries.define;

import dev.varve.lua.value.Buffer;
import dev.varve.lua.value.LuaError;
import dev.varve.lua.value.LuaFunction;
import dev.varve.lua.value.LuaString;
import dev.varve.lua.value.LuaTable;
import dev.varve.lua.value.Meter;
import dev.varve.lua.value.Values;
import dev.varve.lua.vm.Arguments;
import dev.varve.lua.vm.Builtin;
import dev.varve.lua.vm.Lua;
import org.jspecify.annotations.Nullable;

/// The table `table`.
final class TableLibrary {
  private TableLibrary() {}

  static LuaTable create(Meter meter) {
    LuaTable library = new LuaTable(meter);
    define(library, "concat", TableLibrary::concat);
    define(library, "insert", TableLibrary::insert);
    define(library, "remove", TableLibrary::remove);
    define(library, "sort", TableLibrary::sort);
    define(library, "maxn", TableLibrary::highestKey);
    define(library, "getn", args -> (double) args.table(1).length());
    define(library, "foreach", TableLibrary::forEach);
    define(library, "foreachi", TableLibrary::forEachElement);
    define(
        library,
        "setn",
        _ -> {
          throw LuaError.of("'setn' is obsolete");
        });
    return library;
  }

  private static Object concat(Arguments args) {
    LuaString separator = args.get(2) == null ? LuaString.of("") : args.string(2);
    LuaTable table = args.table(1);
    int first = args.integer(3, 1);
    int last = args.integer(4, table.length());
    Buffer out = new Buffer(args.meter());
    for (long i = first; i <= last; i++) {
      args.meter().step(2);
      LuaString text = Values.toText(table.get((int) i));
      if (text == null) {
        throw LuaError.of(
            "invalid value ("
                + Values.typeName(table.get((int) i))
                + ") at index "
                + i
                + " in table for 'concat'");
      }
      (i > first ? out.add(separator) : out).add(text);
    }
    return out.build();
  }

  private static Object insert(Arguments args) {
    LuaTable table = args.table(1);
    if (args.count() == 2) {
      table.add(args.get(2));
      return Builtin.NOTHING;
    } else if (args.count() != 3) {
      throw LuaError.of("wrong number of arguments to 'insert'");
    }
    int position = args.integer(2);
    if (position >= 1 && position <= table.length()) {
      table.insert(position, args.get(3));
    } else {
      for (int i = table.length() + 1; i > position; i--) {
        args.meter().step(4);
        table.put(i, table.get(i - 1));
      }
      table.put(position, args.get(3));
    }
    return Builtin.NOTHING;
  }

  private static @Nullable Object remove(Arguments args) {
    LuaTable table = args.table(1);
    int position = args.integer(2, table.length());
    return position >= 1 && position <= table.length() ? table.remove(position) : Builtin.NOTHING;
  }

  private static Object highestKey(Arguments args) {
    LuaTable table = args.table(1);
    double highest = 0;
    for (int at = table.advance(0); at != 0; at = table.advance(at)) {
      highest = table.key(at) instanceof Double key ? Math.max(highest, key) : highest;
    }
    return highest;
  }

  private static Object forEach(Arguments args) {
    LuaTable table = args.table(1);
    LuaFunction visitor = args.function(2);
    for (int at = table.advance(0); at != 0; at = table.advance(at)) {
      Object result = args.lua().call(visitor, table.key(at), table.value(at));
      if (result != null) {
        return result;
      }
    }
    return Builtin.NOTHING;
  }

  private static Object forEachElement(Arguments args) {
    LuaTable table = args.table(1);
    LuaFunction visitor = args.function(2);
    for (int i = 1, length = table.length(); i <= length; i++) {
      Object result = args.lua().call(visitor, (double) i, table.get(i));
      if (result != null) {
        return result;
      }
    }
    return Builtin.NOTHING;
  }

  /// A merge sort, which ends whatever the comparison returns.
  private static Object sort(Arguments args) {
    LuaTable table = args.table(1);
    LuaFunction order = args.get(2) == null ? null : args.function(2);
    int length = table.length();
    LuaTable spare = new LuaTable(args.meter());
    args.lua().hold(spare);
    try {
      for (int width = 1; width < length; width *= 2) {
        for (int start = 1; start + width <= length; start += 2 * width) {
          merge(
              args.lua(),
              order,
              table,
              spare,
              start,
              width,
              Math.min(start + 2 * width, length + 1));
        }
      }
    } catch (LuaError e) {
      e.locate("", "?", false);
      throw e;
    } finally {
      args.lua().release();
    }
    return Builtin.NOTHING;
  }

  private static void merge(
      Lua lua,
      @Nullable LuaFunction order,
      LuaTable table,
      LuaTable spare,
      int start,
      int width,
      int end) {
    int middle = start + width;
    for (int left = start, right = middle, out = 1; left < middle || right < end; out++) {
      lua.meter().step(4);
      boolean fromRight =
          left == middle
              || (right < end
                  && (order == null
                      ? lua.less(table.get(right), table.get(left))
                      : Values.isTrue(lua.call(order, table.get(right), table.get(left)))));
      spare.put(out, table.get(fromRight ? right++ : left++));
    }
    for (int i = start; i < end; i++) {
      table.put(i, spare.get(i - start + 1));
    }
  }
}
