package dev.varve.sql.storage.changes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import dev.varve.kv.Cursor;
import dev.varve.kv.KeyRange;
import dev.varve.sql.catalog.Publication;
import dev.varve.sql.function.SlotAccess.Message;
import dev.varve.sql.setting.Options;
import dev.varve.sql.storage.Interrupts;
import dev.varve.sql.type.Lsn;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Decodes the change log for one slot. It holds no snapshot between calls.
///
/// @threads one at a time, except for [#confirm]
/// @lifetime reserves the slot until [#close]
public final class SlotReader implements AutoCloseable {
  /// The routes of a table, and what the consumer's publications make of them.
  ///
  /// @param chosen the indexes of the routes whose filters apply
  private record Selected(byte[] description, Routes routes, String actions, List<Integer> chosen) {
    Routes.Route first() {
      return routes.routes().get(chosen.getFirst());
    }

    Routes.Relation relation() {
      return routes.relations().get(first().relation());
    }
  }

  public final Slot slot;
  private final ChangeLog log;
  private final Interrupts session;
  private final OutputPlugin plugin;
  private final boolean streams;
  private final Map<Integer, Selected> tables = new HashMap<>();
  private final Queue<LoggedCommit> commits = new ArrayDeque<>();
  private final Queue<Message> messages = new ArrayDeque<>();
  private @Nullable RecordInput input;
  private boolean begun;
  private boolean closed;
  private long recordPosition;
  private volatile long position;

  /// Starts at the slot's position, or at `start` if that is later.
  ///
  /// @param streams whether the messages go to a replication connection
  public SlotReader(
      ChangeLog log,
      Interrupts session,
      String name,
      long start,
      Map<String, String> options,
      boolean streams) {
    this.log = log;
    this.session = session;
    this.streams = streams;
    slot = log.slots.acquire(session, name);
    try {
      long end = log.position();
      if (streams) {
        log.slots.resume(slot, start, end);
      }
      position = Math.max(Math.min(start, end), slot.confirmed);
      Options given = new Options(options, SqlState.INVALID_PARAMETER_VALUE);
      ValueFormat values = new ValueFormat(session.settings());
      plugin =
          slot.plugin.equals(PgOutput.NAME)
              ? new PgOutput(given, values)
              : new TestDecoding(given, values);
      given.finish();
      if (plugin instanceof PgOutput) {
        plugin
            .selection()
            .publications()
            .forEach(each -> Publication.named(log.store.schema().catalog(), slot.database, each));
      } else {
        TestDecoding.requireComplete(log.store.schema().catalog(), slot.database);
      }
    } catch (RuntimeException e) {
      log.slots.release(slot);
      throw e;
    }
  }

  /// Returns the position up to which all messages have been returned.
  public long position() {
    return position;
  }

  /// Returns whether the last message has ended its transaction.
  boolean isBetweenTransactions() {
    return !begun && messages.isEmpty();
  }

  /// Returns the next message of the commits up to a durable position, or null.
  public @Nullable Message next(long limit) {
    while (messages.isEmpty()) {
      session.check();
      if (input == null && !startCommit(limit)) {
        return null;
      }
      RecordInput in = requireNonNull(input);
      if (in.hasNext()) {
        read(in);
      } else if (begun) {
        begun = false;
        add(in.commit.end(), plugin.commit(in.commit));
      }
      if (!in.hasNext() && !begun) {
        position = in.commit.end();
        input = null;
      }
    }
    return messages.remove();
  }

  private boolean startCommit(long limit) {
    while (!commits.isEmpty() || fetch(limit)) {
      LoggedCommit commit = commits.remove();
      if (commit.database() == slot.database
          && !(commit.replicated() && plugin.selection().localOnly())) {
        input = new RecordInput(log.keyspace(), slot, commit);
        return true;
      }
      position = commit.end();
    }
    position = Math.max(position, limit);
    return false;
  }

  /// Reads some commits whose own positions are from [#position] on and before the limit.
  private boolean fetch(long limit) {
    if (position < limit) {
      KeyRange range =
          KeyRange.of(
              LogKey.COMMIT.of(position + LoggedCommit.COMMIT_BYTES),
              LogKey.COMMIT.of(limit + LoggedCommit.COMMIT_BYTES));
      try (Cursor cursor = log.keyspace().cursor(range)) {
        long bytes = 0;
        for (boolean valid = cursor.seekToFirst();
            valid && bytes < LoggedCommit.CHUNK_BYTES;
            valid = cursor.next()) {
          byte[] value = cursor.value();
          bytes += value.length;
          commits.add(LoggedCommit.decode(cursor.key(), value));
        }
      }
    }
    // A slot is invalidated before its commits are deleted, so no gap goes unnoticed.
    slot.requireValid();
    return !commits.isEmpty();
  }

  private void read(RecordInput in) {
    recordPosition = in.position();
    int kind = in.number();
    switch (kind) {
      case 'R' -> describe(in.number(), requireNonNull(in.value()));
      case 'I', 'U', 'D' -> change(in, kind, new BitSet());
      case 'V' -> change(in, 'U', BitSet.valueOf(requireNonNull(in.value())));
      case 'T' -> truncate(in);
      case 'M' -> message(in);
      default -> throw in.corrupt();
    }
  }

  /// A partition appears as the highest table that any of the publications makes of it.
  private void describe(int table, byte[] description) {
    Selected known = tables.get(table);
    if (known != null && Arrays.equals(known.description, description)) {
      return;
    }
    Routes routes = Routes.decode(description);
    List<Routes.Route> own =
        routes.routes().stream()
            .filter(each -> plugin.selection().publications().contains(each.publication()))
            .toList();
    int height = own.stream().mapToInt(Routes.Route::height).max().orElse(0);
    List<Routes.Route> highest = own.stream().filter(each -> each.height() == height).toList();
    Selected selected =
        new Selected(
            description,
            routes,
            own.stream().map(Routes.Route::actions).collect(Collectors.joining()),
            highest.stream().map(routes.routes()::indexOf).toList());
    if (highest.stream().map(Routes.Route::relation).distinct().count() > 1) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED,
          "cannot use different column lists for table "
              + Names.quote(selected.relation().name())
              + " in different publications");
    }
    tables.put(table, selected);
  }

  /// An update that moves a row into or out of the filters becomes an insert or a deletion.
  private void change(RecordInput in, int kind, BitSet unchanged) {
    Selected table = requireNonNull(tables.get(in.number()));
    int passes = 0;
    for (int i = 0; i < table.routes.routes().size(); i++) {
      int bits = in.number();
      passes |=
          table.chosen.contains(i) && table.routes.routes().get(i).actions().indexOf(kind) >= 0
              ? bits
              : 0;
    }
    int oldKind = in.number();
    List<byte @Nullable []> old = in.row(oldKind == 0 ? 0 : table.routes.width());
    List<byte @Nullable []> row = in.row(kind == 'D' ? 0 : table.routes.width());
    if ((passes & ChangeRecorder.FILTER_FAILED) != 0) {
      throw new SqlException(
              SqlState.DATA_EXCEPTION,
              "a publication's WHERE clause failed on a row of "
                  + Names.quote(table.relation().name()))
          .withHint(
              "To skip the transaction, advance the slot to " + Lsn.text(in.commit.end()) + ".");
    }
    if (passes != 0) {
      int action =
          passes == ChangeRecorder.NEW_PASSES
              ? 'I'
              : passes == ChangeRecorder.OLD_PASSES ? 'D' : 'U';
      introduce(table.relation());
      add(
          recordPosition,
          plugin.change(
              new OutputPlugin.RowChange(
                  action, table.relation(), action == 'I' ? 0 : oldKind, old, row, unchanged)));
    }
  }

  private void truncate(RecordInput in) {
    int options = in.number();
    List<Routes.Relation> relations = new ArrayList<>();
    for (int count = in.number(); count > 0; count--) {
      Selected table = requireNonNull(tables.get(in.number()));
      if (table.actions.contains("T") && table.first().height() == 0) {
        introduce(table.relation());
        relations.add(table.relation());
      }
    }
    if (!relations.isEmpty()) {
      add(recordPosition, plugin.truncate(relations, options));
    }
  }

  private void message(RecordInput in) {
    boolean transactional = in.number() != 0;
    String prefix = new String(requireNonNull(in.value()), UTF_8);
    byte[] content = requireNonNull(in.value());
    if (plugin.selection().messages()) {
      if (transactional) {
        begin();
      }
      long at = transactional ? recordPosition : in.commit.end();
      add(at, plugin.message(at, transactional, prefix, content));
    }
  }

  private void begin() {
    if (!begun) {
      begun = true;
      add(recordPosition, plugin.begin(requireNonNull(input).commit));
    }
  }

  /// As in PostgreSQL, a stream gives these messages no position that a client could confirm.
  private void introduce(Routes.Relation relation) {
    begin();
    plugin.introduce(relation).forEach(data -> add(streams ? 0 : recordPosition, data));
  }

  private void add(long at, byte[] data) {
    messages.add(new Message(at, Integer.toUnsignedLong(requireNonNull(input).commit.xid()), data));
  }

  /// Notes that the consumer needs nothing before a position. What it has not been given stays.
  public void confirm(long flushed) {
    log.slots.confirm(slot, Math.min(flushed, position));
  }

  /// Stores the confirmed position, and deletes the changes that no slot needs.
  public void save() {
    log.slots.tidy();
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      log.slots.release(slot);
    }
  }
}
