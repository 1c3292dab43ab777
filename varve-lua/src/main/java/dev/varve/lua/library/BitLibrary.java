package dev.varve.lua.library;

import static dev.varve.lua.library.Libraries.define;

import dev.varve.lua.value.LuaTable;
import dev.varve.lua.value.Meter;
import dev.varve.lua.vm.Arguments;
import java.util.HexFormat;
import java.util.function.IntBinaryOperator;

/// The table `bit`: operations on signed 32-bit integers.
final class BitLibrary {
  /// Adding this rounds a number and leaves it in the low bits of the sum.
  private static final double ROUNDER = 0x1.8p52;

  private BitLibrary() {}

  static LuaTable create(Meter meter) {
    LuaTable library = new LuaTable(meter);
    define(library, "tobit", args -> (double) bits(args, 1));
    define(library, "bnot", args -> (double) ~bits(args, 1));
    define(library, "bswap", args -> (double) Integer.reverseBytes(bits(args, 1)));
    define(library, "band", args -> fold(args, args.count(), (a, b) -> a & b));
    define(library, "bor", args -> fold(args, args.count(), (a, b) -> a | b));
    define(library, "bxor", args -> fold(args, args.count(), (a, b) -> a ^ b));
    define(library, "lshift", args -> fold(args, 2, (a, b) -> a << b));
    define(library, "rshift", args -> fold(args, 2, (a, b) -> a >>> b));
    define(library, "arshift", args -> fold(args, 2, (a, b) -> a >> b));
    define(library, "rol", args -> fold(args, 2, Integer::rotateLeft));
    define(library, "ror", args -> fold(args, 2, Integer::rotateRight));
    define(library, "tohex", BitLibrary::toHex);
    return library;
  }

  private static int bits(Arguments args, int index) {
    return (int) Double.doubleToRawLongBits(args.number(index) + ROUNDER);
  }

  private static double fold(Arguments args, int count, IntBinaryOperator operator) {
    int result = bits(args, 1);
    for (int i = 2; i <= count; i++) {
      result = operator.applyAsInt(result, bits(args, i));
    }
    return result;
  }

  private static Object toHex(Arguments args) {
    int value = bits(args, 1);
    long digits = args.count() < 2 ? 8 : bits(args, 2);
    HexFormat format = digits < 0 ? HexFormat.of().withUpperCase() : HexFormat.of();
    return args.lua().string(format.toHexDigits(value, (int) Math.min(Math.abs(digits), 8)));
  }
}
