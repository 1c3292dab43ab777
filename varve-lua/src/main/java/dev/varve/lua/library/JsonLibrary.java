package dev.varve.lua.library;

import static dev.varve.lua.library.Libraries.define;

import dev.varve.lua.value.Buffer;
import dev.varve.lua.value.LuaError;
import dev.varve.lua.value.LuaString;
import dev.varve.lua.value.LuaTable;
import dev.varve.lua.value.Meter;
import dev.varve.lua.value.Numerals;
import dev.varve.lua.value.Userdata;
import dev.varve.lua.value.Values;
import dev.varve.lua.vm.Arguments;
import dev.varve.lua.vm.Builtin;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The table `cjson`, with its settings and its encoder.
final class JsonLibrary {
  /// Bounds the use of the Java stack, whatever the settings are.
  private static final int DEPTH_MAX = 1000;

  private static final int OFF = 0;
  private static final int ON = 1;
  private static final int AS_NULL = 2;
  private static final List<String> CHOICES = List.of("off", "on", "null");

  private int sparseAsObject;
  private int sparseRatio;
  private int sparseSafe;
  private final Setting encodeDepth = new Setting();
  private final Setting decodeDepth = new Setting();
  private final Setting precision = new Setting();
  private final Setting keepBuffer = new Setting();
  private final Setting encodeInvalid = new Setting();
  private final Setting decodeInvalid = new Setting();

  /// A value that a function of the library changes and returns.
  private static final class Setting {
    int value;

    void define(LuaTable library, String name, int max) {
      Libraries.define(
          library,
          name,
          args -> {
            value = number(args, 1, value, 1, max);
            return (double) value;
          });
    }

    void defineChoice(LuaTable library, String name, int highest) {
      Libraries.define(
          library,
          name,
          args -> {
            value = choice(args, value, highest);
            return show(value);
          });
    }
  }

  private JsonLibrary() {
    reset();
  }

  private void reset() {
    sparseAsObject = OFF;
    sparseRatio = 2;
    sparseSafe = 10;
    encodeDepth.value = DEPTH_MAX;
    decodeDepth.value = DEPTH_MAX;
    precision.value = 14;
    keepBuffer.value = ON;
    encodeInvalid.value = OFF;
    decodeInvalid.value = ON;
  }

  /// @param resets receives the action that restores the default settings
  static LuaTable create(Meter meter, Consumer<Runnable> resets) {
    meter.allocate(4096);
    JsonLibrary json = new JsonLibrary();
    resets.accept(json::reset);
    LuaTable library =
        new LuaTable(meter)
            .with("null", Userdata.NULL)
            .with("_NAME", LuaString.of("cjson"))
            .with("_VERSION", LuaString.of("2.1.0"));
    define(library, "new", _ -> create(meter, _ -> {}));
    define(library, "encode", json::encode);
    define(library, "decode", json::decode);
    define(library, "encode_sparse_array", json::configureSparse);
    json.encodeDepth.define(library, "encode_max_depth", Integer.MAX_VALUE);
    json.decodeDepth.define(library, "decode_max_depth", Integer.MAX_VALUE);
    json.precision.define(library, "encode_number_precision", 14);
    json.keepBuffer.defineChoice(library, "encode_keep_buffer", ON);
    json.encodeInvalid.defineChoice(library, "encode_invalid_numbers", AS_NULL);
    json.decodeInvalid.defineChoice(library, "decode_invalid_numbers", ON);
    return library;
  }

  private static int number(Arguments args, int index, int current, int min, int max) {
    int value = args.integer(index, current);
    args.check(value >= min && value <= max, 1, "expected integer between " + min + " and " + max);
    return value;
  }

  private static int choice(Arguments args, int current, int highest) {
    if (args.get(1) == null || args.get(1) instanceof Boolean) {
      return args.get(1) == null ? current : Values.isTrue(args.get(1)) ? ON : OFF;
    }
    int chosen = CHOICES.indexOf(args.string(1).toString());
    args.check(chosen >= 0 && chosen <= highest, 1, "invalid option '" + args.string(1) + "'");
    return chosen;
  }

  private static Object show(int choice) {
    return choice == AS_NULL ? LuaString.of("null") : (Object) (choice == ON);
  }

  private Object configureSparse(Arguments args) {
    sparseAsObject = choice(args, sparseAsObject, ON);
    sparseRatio = number(args, 2, sparseRatio, 0, Integer.MAX_VALUE);
    sparseSafe = number(args, 3, sparseSafe, 0, Integer.MAX_VALUE);
    return Builtin.values(show(sparseAsObject), (double) sparseRatio, (double) sparseSafe);
  }

  private Object decode(Arguments args) {
    args.check(args.count() == 1, 1, "expected 1 argument");
    return new JsonReader(
            args.meter(),
            args.string(1).bytes(),
            Math.min(decodeDepth.value, DEPTH_MAX),
            decodeInvalid.value == ON)
        .document();
  }

  private Object encode(Arguments args) {
    args.check(args.count() == 1, 1, "expected 1 argument");
    Buffer out = new Buffer(args.meter());
    write(out, args.get(1), 1);
    return out.build();
  }

  private static LuaError unsupported(@Nullable Object value, String reason) {
    return LuaError.of("Cannot serialise " + Values.typeName(value) + ": " + reason);
  }

  private void write(Buffer out, @Nullable Object value, int depth) {
    if (value instanceof LuaString text) {
      writeString(out, text.bytes());
    } else if (value instanceof Double number) {
      writeNumber(out, number);
    } else if (value instanceof LuaTable table) {
      if (depth > Math.min(encodeDepth.value, DEPTH_MAX)) {
        throw LuaError.of("Cannot serialise, excessive nesting (" + depth + ")");
      }
      writeTable(out, table, depth + 1);
    } else if (value instanceof Boolean || value == null) {
      out.add(String.valueOf(value));
    } else if (value == Userdata.NULL) {
      out.add("null");
    } else {
      throw unsupported(value, "type not supported");
    }
  }

  private void writeNumber(Buffer out, double number) {
    if (Double.isFinite(number) || encodeInvalid.value == ON) {
      out.add(Double.isNaN(number) ? "nan" : Numerals.format(number, precision.value));
    } else if (encodeInvalid.value == AS_NULL) {
      out.add("null");
    } else {
      throw unsupported(number, "must not be NaN or Inf");
    }
  }

  private static void writeString(Buffer out, byte[] text) {
    out.add('"');
    for (byte c : text) {
      if (c == '"' || c == '\\' || c == '/') {
        out.add('\\').add(c);
      } else if (c < 0 || (c >= ' ' && c != 127)) {
        out.add(c);
      } else {
        int known = "\b\t\n\f\r".indexOf(c);
        out.add('\\')
            .add(
                known < 0
                    ? "u00" + HexFormat.of().toHexDigits(c)
                    : "btnfr".substring(known, known + 1));
      }
    }
    out.add('"');
  }

  /// Returns the length of the array that represents a table, or 0 for an object.
  private int arrayLength(LuaTable table) {
    long count = 0;
    int highest = 0;
    for (int at = table.advance(0); at != 0; at = table.advance(at)) {
      if (!(table.key(at) instanceof Double key) || key < 1 || key != Math.floor(key)) {
        return 0;
      }
      highest = Math.max(highest, key.intValue());
      count++;
    }
    boolean sparse = sparseRatio > 0 && highest > count * sparseRatio && highest > sparseSafe;
    if (sparse && sparseAsObject == OFF) {
      throw unsupported(table, "excessively sparse array");
    }
    return sparse ? 0 : highest;
  }

  private void writeTable(Buffer out, LuaTable table, int depth) {
    int length = arrayLength(table);
    if (length > 0) {
      for (int i = 0; i < length; i++) {
        write(out.add(i == 0 ? '[' : ','), table.get(i + 1), depth);
      }
      out.add(']');
      return;
    }
    int start = out.add('{').length();
    for (int at = table.advance(0); at != 0; at = table.advance(at)) {
      if (out.length() > start) {
        out.add(',');
      }
      switch (table.key(at)) {
        case LuaString name -> writeString(out, name.bytes());
        case Double number -> {
          writeNumber(out.add('"'), number);
          out.add('"');
        }
        case Object other -> throw unsupported(other, "table key must be a number or string");
      }
      write(out.add(':'), table.value(at), depth);
    }
    out.add('}');
  }
}
