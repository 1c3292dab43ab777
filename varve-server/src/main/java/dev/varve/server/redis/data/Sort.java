package dev.varve.server.redis.data;

import static dev.varve.server.command.Keys.Access.WRITE;
import static dev.varve.server.redis.data.Family.READS;
import static dev.varve.server.reply.CommandException.error;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.varve.server.command.Args;
import dev.varve.server.command.Context;
import dev.varve.server.command.Keys;
import dev.varve.server.command.Numbers;
import dev.varve.server.datatype.Entry;
import dev.varve.server.datatype.EventClass;
import dev.varve.server.datatype.ListValue;
import dev.varve.server.datatype.Members;
import dev.varve.server.datatype.Scored;
import dev.varve.server.datatype.SortedSetValue;
import dev.varve.server.datatype.StringValue;
import dev.varve.server.datatype.Type;
import dev.varve.server.reply.Reply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// One call of `SORT` or `SORT_RO`.
final class Sort {
  private final Context context;
  private final List<String> outputs = new ArrayList<>();
  private String by = "#";
  private boolean unsorted;
  private boolean descending;
  private boolean alpha;
  private long offset;
  private long count = -1;
  private byte @Nullable [] destination;

  private record Row(byte[] element, double number, byte @Nullable [] text) {}

  private Sort(Context context) {
    this.context = context;
  }

  static void register(Family table) {
    String usage = " key [BY pattern] [LIMIT offset count] [GET pattern ...] [ASC|DESC] [ALPHA]";
    table.add(
        "sort" + usage + " [STORE destination]",
        -2,
        "write denyoom",
        READS.and(Keys.foundBy(Sort::findDestination)),
        "Sorts a list, set or sorted set.",
        (c, a) -> new Sort(c).run(a, true));
    table.add(
        "sort_ro" + usage,
        -2,
        "readonly movablekeys",
        READS,
        "Read-only SORT.",
        (c, a) -> new Sort(c).run(a, false));
  }

  private static void findDestination(Args args, List<Keys.Use> found) {
    int destination = 0;
    for (int i = 2; i + 1 < args.size(); i++) {
      if (args.is(i, "store")) {
        destination = ++i;
      } else if (args.is(i, "by") || args.is(i, "get")) {
        i++;
      }
    }
    if (destination > 0) {
      found.add(new Keys.Use(destination, WRITE));
    }
  }

  private Reply run(Args args, boolean mayStore) {
    parse(args, mayStore);
    List<byte[]> elements = select(context.db().entry(args.get(1)));
    if (destination == null) {
      List<Reply> items = new ArrayList<>();
      elements.forEach(
          element -> outputs.forEach(pattern -> items.add(Reply.bulk(lookUp(pattern, element)))));
      return Reply.array(items);
    }
    Entry target = context.db().entry(destination).reset();
    ListValue list = new ListValue(target);
    for (byte[] element : elements) {
      outputs.forEach(pattern ->
          list.push(false, Objects.requireNonNullElse(lookUp(pattern, element), new byte[0])));
    }
    list.save();
    target.announceStored(EventClass.LIST, "sortstore");
    return Reply.of(list.size());
  }

  private void parse(Args args, boolean mayStore) {
    for (int i = 2; i < args.size(); i++) {
      if (args.is(i, "alpha")) {
        alpha = true;
      } else if (args.is(i, "limit") && i + 2 < args.size()) {
        offset = Math.max(0, args.integer(++i));
        count = args.integer(++i);
      } else if (args.is(i, "store") && mayStore) {
        destination = args.get(++i);
      } else if (args.is(i, "by")) {
        by = permitted("BY", args.text(++i));
        unsorted |= !by.contains("*");
      } else if (args.is(i, "get")) {
        outputs.add(permitted("GET", args.text(++i)));
      } else {
        descending = Pops.either(args, i, "desc", "asc");
      }
    }
    if (outputs.isEmpty()) {
      outputs.add("#");
    }
  }

  private String permitted(String option, String pattern) {
    if (pattern.contains("*") && !context.mayReadAllKeys()) {
      throw error(option + " option of SORT denied due to insufficient ACL permissions.");
    }
    return pattern;
  }

  private List<byte[]> select(Entry entry) {
    List<byte[]> elements = read(entry);
    if (unsorted && entry.type() == Type.SET && (destination != null || context.inScript())) {
      elements.sort(Arrays::compareUnsigned); // A stored result must be deterministic.
    }
    if (!unsorted) {
      Comparator<Row> order =
          Comparator.comparingDouble(Row::number)
              .thenComparing((a, b) -> Arrays.compareUnsigned(a.text, b.text));
      elements =
          elements.stream()
              .map(this::row)
              .sorted(descending ? order.reversed() : order)
              .map(Row::element)
              .toList();
    } else if (descending) {
      elements = elements.reversed();
    }
    Span span = new Span(0, elements.size()).limit(offset, count, false);
    return elements.subList((int) span.from(), (int) span.to());
  }

  private static List<byte[]> read(Entry entry) {
    if (entry.type() == Type.LIST) {
      ListValue list = new ListValue(entry);
      return list.range(0, list.size(), false);
    }
    if (entry.type() == Type.ZSET) {
      SortedSetValue set = new SortedSetValue(entry);
      return set.range(0, set.size(), false).stream().map(Scored::member).toList();
    }
    return Members.set(entry).all(true, false);
  }

  private Row row(byte[] element) {
    byte[] weight = lookUp(by, element);
    if (alpha) {
      return new Row(element, 0, weight);
    }
    double number =
        weight == null
            ? 0
            : Numbers.parseLeniently(weight, "One or more scores can't be converted into double");
    return new Row(element, number + 0.0, element);
  }

  /// Resolves `#`, `key*` or `key*->field` for an element.
  private byte @Nullable [] lookUp(String pattern, byte[] element) {
    byte[] value =
        pattern.equals("#")
            ? element
            : pattern.contains("*") ? readPattern(pattern, element) : null;
    context.db().allowance().charge(value == null ? 0 : value.length);
    return value;
  }

  private byte @Nullable [] readPattern(String pattern, byte[] element) {
    int star = pattern.indexOf('*');
    int arrow = pattern.indexOf("->", star);
    boolean field = arrow >= 0 && arrow + 2 < pattern.length();
    String key =
        pattern.substring(0, star)
            + new String(element, ISO_8859_1)
            + pattern.substring(star + 1, field ? arrow : pattern.length());
    Entry entry = context.db().entry(key.getBytes(ISO_8859_1));
    if (entry.type() != (field ? Type.HASH : Type.STRING)) {
      return null;
    }
    return field
        ? Members.hash(entry).get(pattern.substring(arrow + 2).getBytes(ISO_8859_1))
        : new StringValue(entry).bytes();
  }
}
