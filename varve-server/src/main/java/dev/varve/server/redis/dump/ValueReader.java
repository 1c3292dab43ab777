package dev.varve.server.redis.dump;

import static dev.varve.server.redis.dump.DumpReader.check;

import dev.varve.server.command.Numbers;
import dev.varve.server.datatype.Entry;
import dev.varve.server.datatype.JsonValue;
import dev.varve.server.datatype.ListValue;
import dev.varve.server.datatype.Members;
import dev.varve.server.datatype.SortedSetValue;
import dev.varve.server.datatype.StringValue;
import dev.varve.server.datatype.json.Node;
import dev.varve.server.reply.CommandException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/// Reads one value in any encoding.
final class ValueReader {
  private static final String MODULE_LETTERS =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";

  private record Field(byte[] name, byte[] value, long expiresAt) {}

  private record Ranked(byte[] member, double score) {}

  private final DumpReader in;
  private final Pieces pieces;

  ValueReader(DumpReader in, Pieces pieces) {
    this.in = in;
    this.pieces = pieces;
  }

  /// Returns the nine characters in the high bits of a module type's id.
  static String moduleName(long id) {
    StringBuilder name = new StringBuilder();
    for (int shift = 58; shift >= 10; shift -= 6) {
      name.append(MODULE_LETTERS.charAt((int) (id >>> shift) & 63));
    }
    return name.toString();
  }

  void read(int code) {
    switch (code) {
      case Codes.STRING -> string();
      case Codes.LIST -> list(this::strings);
      case Codes.ZIPLIST_LIST -> list(in::ziplist);
      case Codes.ZIPLISTS_LIST -> list(items -> in.repeat(() -> in.ziplist(items)));
      case Codes.PACKED_LIST -> list(items -> in.repeat(() -> listNode(items)));
      case Codes.SET -> set(this::strings);
      case Codes.INTEGER_SET -> set(in::integerSet);
      case Codes.PACKED_SET -> set(in::listpack);
      case Codes.HASH ->
          hash(add ->
              in.repeat(() -> add.accept(new Field(in.string(), in.string(), Codes.NO_EXPIRY))));
      case Codes.ZIPMAP_HASH -> packedHash(in::zipmap);
      case Codes.ZIPLIST_HASH -> packedHash(in::ziplist);
      case Codes.PACKED_HASH -> packedHash(in::listpack);
      case Codes.VALKEY_EXPIRING_HASH ->
          hash(add ->
              in.repeat(() -> add.accept(new Field(in.string(), in.string(), in.little(8)))));
      case Codes.REDIS_EXPIRING_HASH -> hash(this::fieldsWithOffsets);
      case Codes.REDIS_PACKED_EXPIRING_HASH -> hash(this::packedFieldsWithTimes);
      case Codes.TEXT_ZSET ->
          sortedSet(add -> in.repeat(() -> add.accept(new Ranked(in.string(), textScore()))));
      case Codes.ZSET ->
          sortedSet(add ->
              in.repeat(() ->
                  add.accept(new Ranked(in.string(), Double.longBitsToDouble(in.little(8))))));
      case Codes.ZIPLIST_ZSET -> packedSortedSet(in::ziplist);
      case Codes.PACKED_ZSET -> packedSortedSet(in::listpack);
      case Codes.STREAM_5_0, Codes.STREAM_7_0, Codes.STREAM, Codes.STREAM_8_6, Codes.STREAM_8_8 ->
          new StreamReader(in, pieces, code).read();
      case Codes.EARLY_MODULE, Codes.MODULE -> module(code, in.number());
      default ->
          throw CommandException.error(DumpReader.MALFORMED + ": unsupported RDB type " + code);
    }
  }

  private void module(int code, long id) {
    if (code != Codes.MODULE || !JsonModule.hasId(id)) {
      throw CommandException.error(
          "the value has the type '"
              + moduleName(id)
              + "' of a Redis module, which Varve cannot load");
    }
    Node document = new JsonModule(in).read(id);
    pieces.add(document.length(), entry -> new JsonValue(entry).set(document));
  }

  private void string() {
    long[] length = {0};
    in.string(
        Pieces.BYTES,
        piece -> {
          long offset = length[0];
          length[0] += piece.length;
          pieces.add(
              piece.length,
              entry -> {
                if (offset == 0) {
                  entry.setString(piece, 0);
                } else {
                  new StringValue(entry).write(offset, piece);
                }
              });
        });
  }

  private void strings(Consumer<byte[]> items) {
    in.repeat(() -> items.accept(in.string()));
  }

  /// A node of kind 1 is a single element.
  private void listNode(Consumer<byte[]> items) {
    if (in.number() == 1) {
      items.accept(in.string());
    } else {
      in.listpack(items);
    }
  }

  /// Passes on the items of a container in groups of `width`.
  private static void inGroups(
      Consumer<Consumer<byte[]>> container, int width, Consumer<List<byte[]>> groups) {
    List<byte[]> group = new ArrayList<>();
    container.accept(item -> {
      group.add(item);
      if (group.size() == width) {
        groups.accept(group);
        group.clear();
      }
    });
    check(group.isEmpty());
  }

  private <T> void gather(
      Consumer<Consumer<T>> source, Function<T, Integer> size, BiConsumer<Entry, List<T>> saver) {
    Gatherer<T> gatherer = new Gatherer<>(pieces, saver);
    source.accept(element -> gatherer.add(element, size.apply(element)));
    gatherer.flush();
  }

  private void list(Consumer<Consumer<byte[]>> source) {
    gather(
        source,
        element -> element.length,
        (entry, elements) -> {
          ListValue list = new ListValue(entry);
          elements.forEach(element -> list.push(false, element));
          list.save();
        });
  }

  private void set(Consumer<Consumer<byte[]>> source) {
    gather(
        source,
        member -> member.length,
        (entry, members) -> {
          Members set = Members.set(entry);
          members.forEach(member -> check(set.add(member)));
          set.save();
        });
  }

  private void hash(Consumer<Consumer<Field>> source) {
    gather(
        source,
        field -> field.name.length + field.value.length,
        (entry, fields) -> {
          Members hash = Members.hash(entry);
          for (Field field : fields) {
            check(field.expiresAt >= Codes.NO_EXPIRY && hash.put(field.name, field.value));
            if (field.expiresAt != Codes.NO_EXPIRY) {
              hash.expireAt(field.name, field.expiresAt);
            }
          }
          hash.save();
        });
  }

  private void packedHash(Consumer<Consumer<byte[]>> container) {
    hash(add ->
        inGroups(
            container,
            2,
            pair -> add.accept(new Field(pair.get(0), pair.get(1), Codes.NO_EXPIRY))));
  }

  /// Each field starts with its time, counted from 1 at the earliest one; 0 means none.
  private void fieldsWithOffsets(Consumer<Field> add) {
    long earliest = in.little(8);
    in.repeat(() -> {
      long offset = in.number();
      add.accept(
          new Field(
              in.string(), in.string(), offset == 0 ? Codes.NO_EXPIRY : earliest + offset - 1));
    });
  }

  /// The earliest time precedes a listpack of names, values and times; 0 means none.
  private void packedFieldsWithTimes(Consumer<Field> add) {
    var _ = in.little(8);
    inGroups(
        in::listpack,
        3,
        items -> {
          long time = Numbers.parseLong(items.get(2), DumpReader.MALFORMED);
          add.accept(new Field(items.get(0), items.get(1), time == 0 ? Codes.NO_EXPIRY : time));
        });
  }

  private void sortedSet(Consumer<Consumer<Ranked>> source) {
    gather(
        source,
        each -> each.member.length + Pieces.ELEMENT_BYTES,
        (entry, members) -> {
          SortedSetValue set = new SortedSetValue(entry);
          for (Ranked each : members) {
            check(!Double.isNaN(each.score) && Double.isNaN(set.score(each.member)));
            set.put(each.member, Double.NaN, each.score);
          }
          set.save();
        });
  }

  private void packedSortedSet(Consumer<Consumer<byte[]>> container) {
    sortedSet(add ->
        inGroups(
            container,
            2,
            pair ->
                add.accept(
                    new Ranked(
                        pair.get(0), Numbers.parseDouble(pair.get(1), DumpReader.MALFORMED)))));
  }

  private double textScore() {
    int length = in.unsignedByte();
    return switch (length) {
      case 253 -> Double.NaN;
      case 254 -> Double.POSITIVE_INFINITY;
      case 255 -> Double.NEGATIVE_INFINITY;
      default -> Numbers.parseDouble(in.raw(length), DumpReader.MALFORMED);
    };
  }
}
