package dev.varve.server.redis.script;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;

import dev.varve.lua.value.LuaString;
import dev.varve.lua.value.LuaTable;
import dev.varve.lua.value.Meter;
import dev.varve.lua.value.Numerals;
import dev.varve.lua.value.Values;
import dev.varve.lua.vm.Lua;
import dev.varve.server.command.Numbers;
import dev.varve.server.reply.Reply;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Converts between replies and Lua values as Redis does.
final class Conversions {
  private static final int DEPTH_MAX = 500;
  private static final int REPLY_BYTES = 32;
  private static final LuaString OK = LuaString.of("ok");
  private static final LuaString ERR = LuaString.of("err");
  private static final LuaString DOUBLE = LuaString.of("double");
  private static final LuaString BIG_NUMBER = LuaString.of("big_number");
  private static final LuaString VERBATIM = LuaString.of("verbatim_string");
  private static final LuaString FORMAT = LuaString.of("format");
  private static final LuaString STRING = LuaString.of("string");
  private static final LuaString MAP = LuaString.of("map");
  private static final LuaString SET = LuaString.of("set");

  private final Lua lua;
  private final Meter meter;

  Conversions(Lua lua) {
    this.lua = lua;
    meter = lua.meter();
  }

  LuaTable strings(List<byte[]> values) {
    LuaTable table = new LuaTable(meter, values.size(), 0);
    values.forEach(value -> table.add(share(value)));
    return table;
  }

  private LuaString share(byte[] bytes) {
    meter.allocate((long) LuaString.OVERHEAD + bytes.length);
    return new LuaString(bytes);
  }

  LuaTable status(String text) {
    return wrap(OK, lua.string(text));
  }

  LuaTable error(String text) {
    return wrap(ERR, lua.string(text));
  }

  private LuaTable wrap(LuaString field, Object value) {
    LuaTable table = new LuaTable(meter, 0, 1);
    table.put(field, value);
    return table;
  }

  /// Returns the bytes of a command's argument, or null if the value is no string or number.
  static byte @Nullable [] argument(@Nullable Object value) {
    if (value instanceof Double number) {
      long whole = Values.toLong(number);
      return (double) whole == number ? Numbers.bytes(whole) : decimal(number).getBytes(ISO_8859_1);
    }
    return value instanceof LuaString string ? string.bytes() : null;
  }

  private static String decimal(double number) {
    return Double.isNaN(number)
        ? Numerals.format(number)
        : ((Reply.Decimal) Numbers.reply(number)).text();
  }

  @Nullable Object toLua(Reply reply, boolean resp3) {
    return switch (reply) {
      case Reply.Int(long value) -> (double) value;
      case Reply.Bulk(byte[] bytes, int offset, int length) ->
          length == bytes.length
              ? share(bytes)
              : LuaString.copyOf(meter, bytes, offset, offset + length);
      case Reply.Null _ -> resp3 ? null : Boolean.FALSE;
      case Reply.Simple(String text) -> status(text);
      case Reply.Failure(String text) -> error(text);
      case Reply.Decimal(String text) ->
          resp3
              ? wrap(DOUBLE, requireNonNull(Values.toNumber(meter, LuaString.of(text))))
              : lua.string(text);
      case Reply.Verbatim(String text) ->
          resp3
              ? wrap(VERBATIM, wrap(STRING, lua.string(text)).with("format", lua.string("txt")))
              : lua.string(text);
      case Reply.Array(List<Reply> items) -> list(items, resp3);
      case Reply.MapOf(List<Reply> items) ->
          resp3 ? wrap(MAP, keyed(items, 2)) : list(items, false);
      case Reply.SetOf(List<Reply> items) ->
          resp3 ? wrap(SET, keyed(items, 1)) : list(items, false);
      default -> error("ERR a script cannot receive this command's reply");
    };
  }

  private LuaTable list(List<Reply> items, boolean resp3) {
    LuaTable table = new LuaTable(meter, items.size(), 0);
    int index = 1;
    for (Reply item : items) {
      table.put(index++, toLua(item, resp3));
    }
    return table;
  }

  private LuaTable keyed(List<Reply> items, int width) {
    LuaTable table = new LuaTable(meter, 0, items.size() / width);
    for (Iterator<Reply> rest = items.iterator(); rest.hasNext(); ) {
      table.put(toLua(rest.next(), true), width == 1 ? (Object) true : toLua(rest.next(), true));
    }
    return table;
  }

  /// @param resp3 whether the script chose RESP3, which has booleans
  Reply toReply(@Nullable Object value, boolean resp3) {
    return toReply(value, resp3, 0);
  }

  private Reply toReply(@Nullable Object value, boolean resp3, int depth) {
    meter.allocate(REPLY_BYTES);
    return switch (value) {
      case LuaString string -> Reply.bulk(string.bytes());
      case Double number -> Reply.of(Values.toLong(number));
      case Boolean flag when resp3 -> new Reply.Resp3('#', flag ? "t" : "f", Reply.of(flag));
      case Boolean flag -> flag ? Reply.ONE : Reply.NULL;
      case LuaTable table ->
          depth < DEPTH_MAX
              ? fromTable(table, resp3, depth + 1)
              : Reply.error("ERR reached lua stack limit");
      case null, default -> Reply.NULL;
    };
  }

  private String text(LuaString string) {
    meter.allocate(string.length());
    return string.toString();
  }

  private String line(LuaString string) {
    return text(string).replace('\r', ' ').replace('\n', ' ');
  }

  private Reply fromTable(LuaTable table, boolean resp3, int depth) {
    if (table.get(ERR) instanceof LuaString text) {
      return Reply.error(text(text));
    } else if (table.get(OK) instanceof LuaString text) {
      return new Reply.Simple(line(text).split("\0", 2)[0]);
    } else if (table.get(DOUBLE) instanceof Double number) {
      return new Reply.Decimal(number.isNaN() ? "nan" : decimal(number));
    } else if (table.get(BIG_NUMBER) instanceof LuaString digits) {
      return new Reply.Resp3('(', line(digits), Reply.bulk(line(digits)));
    } else if (table.get(VERBATIM) instanceof LuaTable verbatim
        && verbatim.get(FORMAT) instanceof LuaString format
        && verbatim.get(STRING) instanceof LuaString text) {
      return new Reply.Resp3(
          '=', (line(format) + "   ").substring(0, 3) + ":" + text(text), Reply.bulk(text.bytes()));
    }
    List<Reply> items = new ArrayList<>();
    boolean map = table.get(MAP) instanceof LuaTable;
    if (table.get(map ? MAP : SET) instanceof LuaTable members) {
      for (int at = members.advance(0); at != 0; at = members.advance(at)) {
        items.add(toReply(members.key(at), resp3, depth));
        if (map) {
          items.add(toReply(members.value(at), resp3, depth));
        }
      }
      return map ? new Reply.MapOf(items) : new Reply.SetOf(items);
    }
    for (int index = 1; table.get(index) != null; index++) {
      items.add(toReply(table.get(index), resp3, depth));
    }
    return Reply.array(items);
  }
}
