package dev.varve.cli.sql;

import dev.varve.cli.console.Console;
import dev.varve.cli.console.Pager;
import dev.varve.cli.console.Pager.Screen;
import dev.varve.cli.sql.ResultPrinter.Format;
import dev.varve.cli.text.Amounts;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.type.TypeContext;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// How results are shown: the state that `\x`, `\timing` and `\pset pager` change.
final class Display {
  /// Whether each column of a row gets a line. `AUTO` does so for a table that is too wide.
  enum Expanded {
    OFF,
    ON,
    AUTO
  }

  Expanded expanded = Expanded.OFF;
  boolean timing;
  boolean paging = true;

  /// Returns the terminal's current size. It is null outside the shell, where nothing is paged.
  @Nullable Supplier<Screen> screen;

  private final Console console;
  private final Format format;
  private long started;

  Display(Console console, Format format) {
    this.console = console;
    this.format = format;
  }

  void startClock() {
    started = System.nanoTime();
  }

  /// Shows the time since [#startClock], without the time spent in the pager.
  void showClock() {
    if (timing) {
      console.note("Time: " + Amounts.nanos(System.nanoTime() - started));
    }
  }

  void print(SqlResult result, TypeContext formats) {
    String command = screen != null && paging ? Pager.command(console.streams().environment()) : "";
    Screen size = screen == null ? new Screen(0, console.width()) : screen.get();
    int widthMax =
        switch (expanded) {
          case OFF -> Integer.MAX_VALUE;
          case ON -> -1;
          case AUTO -> size.columns();
        };
    long count;
    if (command.isEmpty() || size.rows() == 0) {
      count = new ResultPrinter(console, result, formats).print(format, widthMax);
    } else {
      Pager pager = new Pager(console, command, size);
      try (pager) {
        count = new ResultPrinter(pager.console(), result, formats).print(format, widthMax);
      }
      started += pager.waited();
    }
    if (format == Format.TABLE && count >= 0) {
      console.note("(" + Amounts.count(count, "row") + ")");
    }
  }
}
