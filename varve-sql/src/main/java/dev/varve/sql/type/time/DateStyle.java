package dev.varve.sql.type.time;

import dev.varve.sql.type.TextCase;
import org.jspecify.annotations.Nullable;

/// The `DateStyle` setting: how dates are written, and how an ambiguous one such as `1/2/3` is
/// read.
public record DateStyle(Format format, Order order) {
  public static final DateStyle DEFAULT = new DateStyle(Format.ISO, Order.MDY);

  /// The output format.
  public enum Format {
    ISO("ISO"),
    SQL("SQL"),
    POSTGRES("Postgres"),
    GERMAN("German");

    private final String label;

    Format(String label) {
      this.label = label;
    }
  }

  /// The order of day, month and year.
  public enum Order {
    MDY,
    DMY,
    YMD
  }

  /// Applies a list such as `SQL, DMY`. Returns null if a word is unknown or contradicts another.
  public @Nullable DateStyle with(String list) {
    Format newFormat = null;
    Order newOrder = null;
    DateStyle base = this;
    for (String part : list.split(",", -1)) {
      String word = TextCase.lower(part.strip().replace("\"", ""));
      Format f = format(word);
      Order o = order(word);
      if (word.equals("default")) {
        base = DEFAULT;
      } else if (f != null && (newFormat == null || newFormat == f)) {
        newFormat = f;
      } else if (o != null && (newOrder == null || newOrder == o)) {
        newOrder = o;
      } else {
        return null;
      }
    }
    return new DateStyle(
        newFormat != null ? newFormat : base.format,
        newOrder != null ? newOrder : newFormat == Format.GERMAN ? Order.DMY : base.order);
  }

  private static @Nullable Format format(String word) {
    return switch (word) {
      case "iso" -> Format.ISO;
      case "sql" -> Format.SQL;
      case "postgres", "postgresql" -> Format.POSTGRES;
      case "german" -> Format.GERMAN;
      default -> null;
    };
  }

  private static @Nullable Order order(String word) {
    return switch (word) {
      case "ymd" -> Order.YMD;
      case "dmy", "euro", "european" -> Order.DMY;
      case "mdy", "us", "noneuro", "noneuropean" -> Order.MDY;
      default -> null;
    };
  }

  @Override
  public String toString() {
    return format.label + ", " + order;
  }
}
