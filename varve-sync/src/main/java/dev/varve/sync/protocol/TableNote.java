package dev.varve.sync.protocol;

import dev.varve.sql.function.PinAccess;
import dev.varve.sql.storage.series.Pins;
import java.util.List;

/// A table's error, or the empty string, and its pinned ranges in microseconds.
public record TableNote(String error, List<PinAccess.Range> pins) {
  /// The most notes, and the most idle tables, in one message.
  public static final int TABLES_MAX = 4096;

  public static final TableNote NONE = new TableNote("", List.of());

  public void write(Bytes.Out out) {
    out.text(error).list(pins, pin -> out.number(pin.from()).number(pin.to()));
  }

  public static TableNote read(Bytes.In in) {
    return new TableNote(
        in.text(), in.list(Pins.RANGES_MAX, () -> new PinAccess.Range(in.number(), in.number())));
  }
}
