package dev.varve.lua.library;

import static dev.varve.lua.library.Libraries.define;

import dev.varve.lua.value.LuaError;
import dev.varve.lua.value.LuaTable;
import dev.varve.lua.value.Meter;
import dev.varve.lua.value.Values;
import dev.varve.lua.vm.Arguments;
import dev.varve.lua.vm.Builtin;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.DoubleUnaryOperator;

/// The table `math`.
final class MathLibrary {
  private static final long MULTIPLIER = 0x5DEECE66DL;

  /// The state of POSIX's `lrand48`, so that a seed gives the same numbers as in Redis.
  private long state = ThreadLocalRandom.current().nextLong();

  private MathLibrary() {}

  /// @param resets receives the action that forgets a seed
  static LuaTable create(Meter meter, Consumer<Runnable> resets) {
    LuaTable library =
        new LuaTable(meter).with("pi", Math.PI).with("huge", Double.POSITIVE_INFINITY);
    unary(library, "abs", Math::abs);
    unary(library, "ceil", Math::ceil);
    unary(library, "floor", Math::floor);
    unary(library, "sqrt", Math::sqrt);
    unary(library, "exp", Math::exp);
    unary(library, "log", Math::log);
    unary(library, "log10", Math::log10);
    unary(library, "sin", Math::sin);
    unary(library, "cos", Math::cos);
    unary(library, "tan", Math::tan);
    unary(library, "asin", Math::asin);
    unary(library, "acos", Math::acos);
    unary(library, "atan", Math::atan);
    unary(library, "sinh", Math::sinh);
    unary(library, "cosh", Math::cosh);
    unary(library, "tanh", Math::tanh);
    unary(library, "deg", x -> x / (Math.PI / 180));
    unary(library, "rad", x -> x * (Math.PI / 180));
    define(library, "atan2", args -> Math.atan2(args.number(1), args.number(2)));
    define(library, "pow", args -> Values.power(args.number(1), args.number(2)));
    define(library, "fmod", args -> args.number(1) % args.number(2));
    define(library, "mod", args -> args.number(1) % args.number(2));
    define(library, "ldexp", args -> Math.scalb(args.number(1), args.integer(2)));
    define(library, "frexp", args -> splitExponent(args.number(1)));
    define(library, "modf", args -> splitFraction(args.number(1)));
    define(library, "min", args -> extreme(args, -1));
    define(library, "max", args -> extreme(args, 1));
    MathLibrary generator = new MathLibrary();
    resets.accept(() -> generator.state = ThreadLocalRandom.current().nextLong());
    define(library, "random", generator::random);
    define(library, "randomseed", generator::seed);
    return library;
  }

  private static void unary(LuaTable library, String name, DoubleUnaryOperator function) {
    define(library, name, args -> function.applyAsDouble(args.number(1)));
  }

  private static Object splitExponent(double number) {
    if (number == 0 || !Double.isFinite(number)) {
      return Builtin.values(number, 0.0);
    }
    int scale = Math.abs(number) < Double.MIN_NORMAL ? 64 : 0;
    int exponent = Math.getExponent(Math.scalb(number, scale)) + 1 - scale;
    return Builtin.values(Math.scalb(number, -exponent), (double) exponent);
  }

  private static Object splitFraction(double number) {
    double whole = number < 0 ? Math.ceil(number) : Math.floor(number);
    return Builtin.values(
        whole, Math.copySign(Double.isInfinite(number) ? 0 : number - whole, number));
  }

  private static Object extreme(Arguments args, int sign) {
    double best = args.number(1);
    for (int i = 2; i <= args.count(); i++) {
      double number = args.number(i);
      best = sign * number > sign * best ? number : best;
    }
    return best;
  }

  private Object seed(Arguments args) {
    state = ((long) args.integer(1) << 16) | 0x330E;
    return Builtin.NOTHING;
  }

  private Object random(Arguments args) {
    state = state * MULTIPLIER + 11;
    double fraction =
        (double) (((state >>> 17) & Integer.MAX_VALUE) % Integer.MAX_VALUE) / Integer.MAX_VALUE;
    if (args.count() == 0) {
      return fraction;
    } else if (args.count() > 2) {
      throw LuaError.of("wrong number of arguments");
    }
    double low = args.count() == 1 ? 1 : args.integer(1);
    double high = args.integer(args.count());
    args.check(low <= high, args.count(), "interval is empty");
    return Math.floor(fraction * (high - low + 1)) + low;
  }
}
