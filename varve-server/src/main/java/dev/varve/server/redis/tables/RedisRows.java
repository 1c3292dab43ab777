package dev.varve.server.redis.tables;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.server.command.Args;
import dev.varve.server.datatype.Database;
import dev.varve.server.datatype.Entry;
import dev.varve.server.datatype.JsonValue;
import dev.varve.server.datatype.ListValue;
import dev.varve.server.datatype.Members;
import dev.varve.server.datatype.SortedSetValue;
import dev.varve.server.datatype.StreamId;
import dev.varve.server.datatype.StreamValue;
import dev.varve.server.datatype.StringValue;
import dev.varve.server.datatype.Type;
import dev.varve.server.datatype.json.Node;
import dev.varve.server.datatype.json.Path;
import dev.varve.server.redis.data.ScanPage;
import dev.varve.server.redis.data.StreamIds;
import dev.varve.server.reply.CommandException;
import dev.varve.sql.function.FunctionContext;
import dev.varve.sql.function.RedisAccess.Source;
import dev.varve.sql.type.Json;
import dev.varve.sql.type.Jsonb;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.json.JsonbBuilder;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The rows of one call of a `redis_*` function. They are read in pages, and no cursor stays open
/// in between.
final class RedisRows implements Iterator<@Nullable Object[]> {
  private static final int PAGE_BYTES = 64 << 10;
  private static final int ROW_BYTES = 128;
  private static final int KEYS_PER_PAGE = 64;

  /// The last millisecond of the year 9999. Later times, which Redis allows, are shown as null.
  private static final long MILLIS_MAX = 253_402_300_799_999L;

  private final FunctionContext context;
  private final Database db;
  private final Queue<@Nullable Object[]> page = new ArrayDeque<>();

  /// Fills the page, and returns whether more may follow.
  private BooleanSupplier reader = () -> false;

  private boolean more = true;
  private long pageBytes;

  /// The cursor, index or name at which the next page continues.
  private long position;

  private byte @Nullable [] lastName;

  RedisRows(FunctionContext context, Database db) {
    this.context = context;
    this.db = db;
  }

  static SqlException translate(CommandException e) {
    return new SqlException(
        SqlState.INVALID_PARAMETER_VALUE, String.valueOf(e.getMessage()).replaceFirst("^ERR ", ""));
  }

  @Override
  public boolean hasNext() {
    while (page.isEmpty() && more) {
      context.checkCancelled();
      pageBytes = 0;
      try {
        more = reader.getAsBoolean();
      } catch (CommandException e) {
        throw translate(e);
      }
    }
    return !page.isEmpty();
  }

  @Override
  public @Nullable Object[] next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    return page.remove();
  }

  /// Adds a row, and returns whether the page has space for another.
  private boolean add(@Nullable Object... row) {
    page.add(row);
    pageBytes += ROW_BYTES;
    return pageBytes < PAGE_BYTES;
  }

  private void hold(long bytes) {
    pageBytes += bytes;
    context.chargeScratch(4 * pageBytes);
  }

  /// Returns UTF-8 as it is, and other bytes in the hexadecimal notation of PostgreSQL.
  private String text(byte[] bytes) {
    hold(bytes.length);
    try {
      String text = UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
      return text.indexOf(0) < 0 ? text : hex(bytes);
    } catch (CharacterCodingException _) {
      return hex(bytes);
    }
  }

  private static String hex(byte[] bytes) {
    return "\\x" + HexFormat.of().formatHex(bytes);
  }

  private static @Nullable Instant time(long millis) {
    return millis < 0 || millis > MILLIS_MAX ? null : Instant.ofEpochMilli(millis);
  }

  RedisRows ofKeys(byte[] pattern, Predicate<byte[]> visible) {
    reader =
        () -> {
          position =
              db.scan(
                  position,
                  KEYS_PER_PAGE,
                  (key, type) -> {
                    if (ScanPage.matches(pattern, key) && visible.test(key)) {
                      long expiresAt = db.expiring() == 0 ? 0 : db.expiresAt(key);
                      var _ = add(text(key), type.label(), expiresAt == 0 ? null : time(expiresAt));
                    }
                  });
          return position != 0;
        };
    return this;
  }

  /// A key of another type has no rows, so that a query need not filter keys before it reads them.
  RedisRows ofValue(Source source, byte[] key, @Nullable String option) {
    Path path = Path.of((source == Source.JSON && option != null ? option : "$").getBytes(UTF_8));
    String first = source == Source.STREAM && option != null ? option : "-";
    StreamId start = StreamIds.bound(Args.of(first), 0, false);
    Entry entry = db.entry(key);
    if (entry.type() == Type.valueOf(source.name())) {
      reader =
          switch (source) {
            case STRING -> () -> string(new StringValue(entry));
            case HASH -> members(Members.hash(entry), true);
            case SET -> members(Members.set(entry), false);
            case LIST -> list(new ListValue(entry));
            case ZSET -> () -> sortedSet(new SortedSetValue(entry));
            case STREAM -> stream(new StreamValue(entry), start);
            case JSON -> json(new JsonValue(entry), path);
            case KEYS -> throw new IllegalArgumentException("keys are no value");
          };
    }
    return this;
  }

  private boolean string(StringValue value) {
    context.chargeScratch(4L * value.length());
    var _ = add(text(value.read(0, value.length())));
    return false;
  }

  private BooleanSupplier members(Members members, boolean withValues) {
    return () -> {
      members.visitAfter(
          lastName,
          (name, value) -> {
            lastName = name;
            return withValues ? add(text(name), text(value)) : add(text(name));
          });
      return pageBytes >= PAGE_BYTES;
    };
  }

  private BooleanSupplier list(ListValue list) {
    return () -> {
      list.visit(position, list.size(), false, value -> add(position++, text(value)));
      return position < list.size();
    };
  }

  private boolean sortedSet(SortedSetValue set) {
    set.visit(position, set.size(), each -> add(position++, text(each.member()), each.score()));
    return position < set.size();
  }

  private BooleanSupplier stream(StreamValue stream, StreamId start) {
    position = stream.countBefore(start);
    more = position < stream.size();
    return () -> {
      stream.visit(
          position,
          stream.size(),
          false,
          message -> {
            position++;
            JsonbBuilder fields = JsonbBuilder.object();
            for (int i = 0; i < message.fields().size(); i += 2) {
              fields.put(
                  text(message.fields().get(i)), Jsonb.of(text(message.fields().get(i + 1))));
            }
            return add(message.id().toString(), time(message.id().millis()), fields.build());
          });
      return position < stream.size();
    };
  }

  private BooleanSupplier json(JsonValue document, Path path) {
    long[] held = {document.length()};
    context.chargeScratch(held[0]);
    Iterator<Node> matches =
        path.select(
                document.root(), bytes -> context.chargeScratch(held[0] += bytes + ROW_BYTES / 2))
            .iterator();
    return () -> {
      for (boolean space = true; space && matches.hasNext(); ) {
        Node match = matches.next();
        hold(match.length());
        space = add(new Json(new String(match.bytes(), UTF_8)));
      }
      return matches.hasNext();
    };
  }
}
