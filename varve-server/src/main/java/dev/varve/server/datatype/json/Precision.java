package dev.varve.server.datatype.json;

import dev.varve.server.reply.CommandException;

/// The floating-point types of `JSON.SET … FPHA`.
public enum Precision {
  BF16,
  FP16,
  FP32,
  FP64;

  double round(double value) {
    float single = (float) value;
    int bits = Float.floatToRawIntBits(single);
    double rounded =
        switch (this) {
          case BF16 -> Float.intBitsToFloat((bits + 0x7fff + ((bits >> 16) & 1)) & 0xffff0000);
          case FP16 -> Float.float16ToFloat(Float.floatToFloat16(single));
          case FP32 -> Double.parseDouble(Float.toString(single));
          case FP64 -> value;
        };
    if (!Double.isFinite(rounded)) {
      throw CommandException.error("value out of range for " + name());
    }
    return rounded;
  }
}
