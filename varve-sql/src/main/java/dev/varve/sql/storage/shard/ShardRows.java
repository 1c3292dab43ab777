package dev.varve.sql.storage.shard;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Check;
import dev.varve.sql.catalog.Distribution;
import dev.varve.sql.catalog.EntryCodec;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.TableCodec;
import dev.varve.sql.catalog.UserTypes;
import dev.varve.sql.catalog.Validity;
import dev.varve.sql.shard.MessageReader;
import dev.varve.sql.shard.MessageWriter;
import dev.varve.sql.storage.RowCursor;
import dev.varve.sql.storage.RowRules;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.StatementWrites;
import dev.varve.sql.storage.remote.PlacedRows;
import dev.varve.sql.storage.remote.RowConflict;
import dev.varve.sql.storage.remote.RowOperation;
import dev.varve.sql.storage.row.RowCodec;
import dev.varve.sql.storage.schema.SchemaEditor;
import dev.varve.sql.storage.schema.ShardSchema;
import dev.varve.sql.storage.transfer.Arrival;
import dev.varve.sql.storage.transfer.Departure;
import dev.varve.sql.storage.write.RowLocks;
import dev.varve.sql.storage.write.TableWriter;
import dev.varve.sql.storage.write.VectorInsert;
import dev.varve.sql.syntax.Locking;
import dev.varve.sql.txn.RowChanged;
import dev.varve.sql.txn.WriteSet;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Runs the operations of a statement's `RemoteRows` on a data shard.
///
/// @threads one at a time
public final class ShardRows {
  private final StatementContext context;

  /// The tables that the statement has given new spaces, by the id of the old one.
  private final Map<Integer, Table> replaced = new HashMap<>();

  /// The rules of the rewritten tables, by the id of the new space.
  private final Map<Integer, RowRules.Rewrite> rewrites = new HashMap<>();

  private @Nullable RowCursor scanning;

  /// Set if the scan returns rows as stored. Their types may no longer be in the catalog.
  private @Nullable Table scanned;

  private @Nullable RowTransfer transfer;

  /// Creates the counterpart of one statement.
  public ShardRows(StatementContext context) {
    this.context = context;
  }

  /// Runs the rest of a request, and returns the result of its last operation.
  public byte[] run(MessageReader in) {
    MessageWriter out = new MessageWriter();
    while (in.hasMore()) {
      context.checkCancelled();
      RowOperation operation = RowOperation.of(in.integer());
      int table = in.integer();
      switch (operation) {
        case DEPART -> {
          RowTransfer.declareMove(context);
          Departure.of(context.transaction(), BitSet.valueOf(in.bytes()), in.integer())
              .nextPage(context)
              .write(out);
        }
        case ARRIVE -> {
          RowTransfer.declareMove(context);
          Arrival.apply(context, Departure.Page.read(in));
        }
        case SEAL_EARLY -> context.transaction().sealing().sealEarly();
        case VERIFY -> ShardVerifier.answer(context, in, out);
        case SETTLE -> context.advance();
        case EXPECT_PARENTS -> context.writes().expectSeveralChanges();
        case SET_ENTRIES ->
            ShardSchema.apply(context, in, old -> replaced.put(old.space().id(), old));
        default -> run(operation, context.schema().table(table), in, out);
      }
    }
    return out.toBytes();
  }

  private void run(RowOperation operation, Table table, MessageReader in, MessageWriter out) {
    switch (operation) {
      case INSERT -> TableWriter.of(context, table).insert(in.values());
      case INSERT_STORED -> VectorInsert.addStored(context, table, in.list(in::bytes));
      case INSERT_OR_CONFLICT -> {
        RowConflict conflict =
            TableWriter.of(context, table)
                .insertOrConflict(in.values(), in.list(() -> table.index(in.integer())), null);
        out.flag(conflict == null);
        if (conflict != null) {
          out.bytes(conflict.key()).values(conflict.row()).flag(conflict.writtenByThisStatement());
        }
      }
      case INSERT_UNLESS_PRESENT ->
          out.flag(
              TableWriter.of(context, table)
                  .insertUnlessPresent(
                      in.values(), in.list(() -> table.index(in.integer())), null));
      case ON_CHANGE -> lockAndReport(table, in, out);
      case CLAIM -> {
        TableWriter writer = TableWriter.of(context, table);
        WriteSet.Node node = writer.claim(in.bytes(), in.integer());
        out.flag(context.isStale());
        if (node != null) {
          out.bytes(new RowCodec().encode(table, requireNonNull(writer.read(node)), true));
        }
      }
      case UPDATE, DELETE ->
          change(
              TableWriter.of(context, table),
              in.bytes(),
              operation == RowOperation.UPDATE ? in.values() : null);
      case PLACE_DISPLACED -> TableWriter.of(context, table).placeDisplaced();
      case RUN_ACTIONS -> TableWriter.of(context, table).runDeferred();
      case LOCK -> {
        byte[] key = in.bytes();
        out.flag(
            new RowLocks(
                    context,
                    table,
                    in.choice(Locking.Strength.class),
                    in.choice(Locking.Policy.class))
                .lock(key));
      }
      case SCAN -> scan(replaced.getOrDefault(in.integer(), table), table);
      case SIZE -> out.number(context.sizes().bytes(table.spaces().get(in.integer())));
      case FIND -> out.value(new PlacedRows(context, table, 0L).find(in.values()));
      case GET -> out.values(new PlacedRows(context, table, 0L).get(in.bytes()));
      case OPEN_TIMES ->
          start(
              PlacedRows.open(
                  context,
                  table,
                  in.value(),
                  in.value(),
                  in.flag(),
                  in.list(in::integer).stream().mapToInt(i -> i).toArray()),
              null);
      case NEXT_PAGE -> writePage(in.integer(), out);
      case TAKE -> transfer().take(table, BitSet.valueOf(in.bytes())).write(out);
      case COUNT -> transfer().count(table, BitSet.valueOf(in.bytes())).write(out);
      case PUT -> transfer().put(table, in.bytes());
      default -> define(operation, table, in);
    }
  }

  /// Runs the next operation, which locks a row. Writes its result, or else the changed row.
  private void lockAndReport(Table table, MessageReader in, MessageWriter out) {
    context.writes().onChange = in.choice(StatementWrites.OnChange.class);
    try {
      MessageWriter result = new MessageWriter();
      run(RowOperation.of(in.integer()), context.schema().table(in.integer()), in, result);
      out.flag(false).bytes(result.toBytes());
    } catch (RowChanged changed) {
      out.flag(true);
      @Nullable Object[] row = changed.rowOf(table);
      if (row != null) {
        out.values(row);
      }
    } finally {
      context.writes().onChange = StatementWrites.OnChange.RESTART;
    }
  }

  /// The coordinator holds the row's lock. A referential action may already have deleted the row.
  private void change(TableWriter writer, byte[] key, @Nullable Object @Nullable [] row) {
    WriteSet.Node node = writer.rows.lock(context, writer.rows.writes, key);
    if (!Distribution.isReference(writer.table)) {
      // A `BEFORE` trigger has run since the claim.
      writer.requireUnchangedByRoutines(node);
    }
    Object[] old = writer.read(node);
    if (old != null) {
      var _ = row == null ? writer.remove(node, old) : writer.change(node, old, row);
    }
  }

  private RowTransfer transfer() {
    if (transfer == null) {
      transfer = new RowTransfer(context);
    }
    return transfer;
  }

  private void scan(Table table, Table current) {
    var _ = new SchemaEditor(context).lock(current);
    context.advance();
    start(context.reads().scan(table, table.allColumns()), table);
  }

  private void start(@Nullable RowCursor rows, @Nullable Table stored) {
    if (scanning != null) {
      scanning.close();
    }
    scanning = rows;
    scanned = stored;
  }

  /// Writes the next rows of the scan, or none at its end.
  private void writePage(int bytes, MessageWriter out) {
    RowCodec codec = new RowCodec();
    while (scanning != null && out.size() < bytes) {
      if (!scanning.next()) {
        start(null, null);
      } else if (scanned == null) {
        out.bytes(scanning.key()).values(scanning.row());
      } else {
        out.bytes(scanning.key()).bytes(codec.encode(scanned, scanning.row(), true));
      }
    }
  }

  private Table decodeTable(byte[] entry) {
    return MessageReader.decoding(() ->
        (Table)
            EntryCodec.decode(entry, oid -> UserTypes.find(oid, context.schema().catalog()::find))
                .definition());
  }

  private RowRules rules(Table table) {
    return context.transaction().rows(table, context.schema()).rules;
  }

  private void define(RowOperation operation, Table table, MessageReader in) {
    SchemaEditor editor = new SchemaEditor(context);
    switch (operation) {
      case REWRITE ->
          rewrites.put(table.space().id(), rules(table).rewrite(BitSet.valueOf(in.bytes())));
      case COPY ->
          editor.store(
              table,
              rewrites.computeIfAbsent(table.space().id(), _ -> rules(table).rewriteAll()),
              in.flag() ? in.bytes() : null,
              in.values());
      case CONVERT -> editor.convertHere(table, decodeTable(in.bytes()), in.flag());
      case REKEY -> editor.rekey(requireNonNull(replaced.get(in.integer())), table);
      case FILL_INDEX -> editor.fill(table, table.index(in.integer()));
      case VALIDATE_NOT_NULL -> editor.validateNotNull(table, in.integer());
      case VALIDATE_CHECK ->
          editor.validate(table, new Check(in.text(), in.text(), Validity.VALID));
      case VALIDATE_FOREIGN_KEY -> editor.validate(table, TableCodec.decodeForeignKey(in.bytes()));
      default -> throw MessageReader.malformed();
    }
  }
}
