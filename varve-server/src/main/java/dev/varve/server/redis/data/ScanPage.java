package dev.varve.server.redis.data;

import static dev.varve.server.reply.CommandException.error;
import static dev.varve.server.reply.CommandException.syntax;

import dev.varve.server.command.Args;
import dev.varve.server.command.Context;
import dev.varve.server.command.Glob;
import dev.varve.server.command.Numbers;
import dev.varve.server.datatype.Allowance;
import dev.varve.server.reply.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The options and results of one call of `SCAN`, `HSCAN`, `SSCAN` or `ZSCAN`.
public final class ScanPage {
  private static final long MATCH_STEPS_MAX = 1 << 26;

  private final List<Reply> items = new ArrayList<>();
  private final Allowance allowance;
  private byte[] pattern = {'*'};
  private long count = 10;
  private @Nullable String type;
  private boolean namesOnly;

  /// Visits member names and returns the next cursor.
  interface Source {
    long scan(long cursor, long count, Consumer<byte[]> visitor);
  }

  private ScanPage(Context context) {
    allowance = context.db().allowance();
  }

  /// Matches a name, unless the worst case would stall the shard for seconds.
  public static boolean matches(byte[] pattern, byte[] name) {
    if ((long) pattern.length * name.length > MATCH_STEPS_MAX) {
      throw error("pattern is too long to match against a name of " + name.length + " bytes");
    }
    return Glob.matches(pattern, name);
  }

  static long cursor(Args args, int at) {
    String text = args.text(at);
    try {
      return text.isEmpty()
          ? 0
          : text.startsWith("-") ? Long.parseLong(text) : Long.parseUnsignedLong(text);
    } catch (NumberFormatException e) {
      throw error("invalid cursor");
    }
  }

  static Reply ofKeys(Context context, Args args) {
    long cursor = cursor(args, 1);
    ScanPage page = new ScanPage(context);
    page.parse(args, true);
    return page.reply(
        context
            .db()
            .scan(
                cursor,
                page.count,
                (key, type) -> {
                  if ((page.type == null || page.type.equalsIgnoreCase(type.label()))
                      && matches(page.pattern, key)) {
                    page.add(key);
                  }
                }));
  }

  /// Scans a collection. `values` returns what follows a name in the reply; it is null for a set.
  static Reply ofMembers(
      Context context,
      Args args,
      long cursor,
      long size,
      Source source,
      @Nullable UnaryOperator<byte[]> values) {
    ScanPage page = new ScanPage(context);
    if (size > 0) {
      page.parse(args, false);
    }
    return page.reply(
        source.scan(
            cursor,
            page.count,
            name -> {
              if (matches(page.pattern, name)) {
                page.add(name);
                if (values != null && !page.namesOnly) {
                  page.add(values.apply(name));
                }
              }
            }));
  }

  private void parse(Args args, boolean keys) {
    for (int i = keys ? 2 : 3; i < args.size(); i += 2) {
      if (args.is(i, "match")) {
        pattern = args.get(i + 1);
      } else if (args.is(i, "count") && args.integer(i + 1) > 0) {
        count = args.integer(i + 1);
      } else if (keys && args.is(i, "type")) {
        type = args.word(i + 1);
      } else if (args.is(i, "novalues") || args.is(i, "noscores")) {
        String command = args.is(i, "novalues") ? "HSCAN" : "ZSCAN";
        if (!args.text(0).equalsIgnoreCase(command)) {
          throw error(
              args.word(i).toUpperCase(Locale.ROOT) + " option can only be used in " + command);
        }
        namesOnly = true;
        i--; // It has no argument.
      } else {
        throw syntax();
      }
    }
  }

  private void add(byte[] item) {
    allowance.charge(item.length);
    items.add(Reply.bulk(item));
  }

  private Reply reply(long next) {
    return Reply.array(Reply.bulk(Numbers.bytes(next)), Reply.array(items));
  }
}
