package dev.varve.sql.upgrade;

import dev.varve.kv.VarveException;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.shard.ShardRole;
import dev.varve.sql.storage.CatalogRecords;
import dev.varve.sql.storage.OlderFormats;
import dev.varve.sql.storage.SqlStore;
import dev.varve.sql.storage.Storage;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlType;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// Brings the tables of a store to today's format.
///
/// [#convertRecords] precedes the opening of the tables, and converts each kind of record in one
/// batch. [#runSteps] then runs the numbered steps, which need statements or many batches. The
/// catalog counts the steps that are complete, and a step can start again after a crash. A store
/// that cannot be written stays as it is, and is read through [OlderFormats].
///
/// @threads safe
public final class Upgrade implements OlderFormats {
  private record Step(String subject, Consumer<SqlStore> action) {}

  private final Storage storage;
  private final FunctionRegistry functions;

  /// The first is number 1. A new step goes to the end, and raises [CatalogRecords#UPGRADE_STEPS].
  private final List<Step> steps;

  private volatile boolean tried;

  /// Creates the upgrade of a store's tables.
  public Upgrade(Storage storage, FunctionRegistry functions) {
    this.storage = storage;
    this.functions = functions;
    steps =
        List.of(
            new Step("stored definitions", store -> DefinitionUpgrade.run(store, functions)),
            new Step("sequences", SequenceRepair::run),
            new Step("time series", SegmentUpgrade::run));
    assert steps.size() == CatalogRecords.UPGRADE_STEPS;
  }

  /// Converts the catalog and the records of distributed commits, while the tables are closed. Each
  /// shard's leader does so for itself.
  public static void convertRecords(Storage storage) {
    if (storage.role() != ShardRole.FOLLOWER && !storage.store().isReadOnly()) {
      convertCommits(storage);
      CatalogUpgrade.convert(storage);
    }
  }

  /// Converts only the records of distributed commits. An intent may change the catalog in its old
  /// format, so it is resolved between this and [#convertRecords].
  public static void convertCommits(Storage storage) {
    UnnumberedCommits.convert(storage);
  }

  /// Runs the steps that are due at its first call, while other callers wait. Followers and data
  /// shards get the results from the leader of shard 0.
  public void runSteps(SqlStore store) {
    if (tried || storage.role() == ShardRole.FOLLOWER || storage.role() == ShardRole.DATA_SHARD) {
      return;
    }
    synchronized (this) {
      if (!tried) {
        CatalogRecords.of(storage.store()).ifPresent(records -> run(store, records));
        tried = true;
      }
    }
  }

  /// A step that fails runs again at the next opening, with all later ones.
  private void run(SqlStore store, CatalogRecords records) {
    int complete = records.readUpgrades();
    if (store.isReadOnly()) {
      if (complete < DefinitionUpgrade.STEP) {
        store.assume(ExplicitDefinitions.of(store.schema().catalog(), functions));
      }
      return;
    }
    for (int number = complete + 1; number <= steps.size(); number++) {
      Step step = steps.get(number - 1);
      try {
        step.action.accept(store);
        if (complete == number - 1) {
          WriteBatch batch = new WriteBatch().markFreesSpace();
          records.putUpgrades(batch, number);
          store.committer.write(batch);
          complete = number;
        }
      } catch (SqlException | VarveException e) {
        log(
            System.Logger.Level.WARNING,
            "The upgrade of %s is incomplete, and runs again at the next opening: %s"
                .formatted(step.subject, e.getMessage()));
      }
    }
    OutdatedIndexes.rebuild(store, functions);
  }

  /// Logging is slow to start, so a store does not start it until there is a message.
  static void log(System.Logger.Level level, String message) {
    System.getLogger(Upgrade.class.getName()).log(level, message);
  }

  @Override
  public Catalog catalog(CatalogRecords records, IntSupplier ids) {
    Catalog catalog = CatalogUpgrade.read(records, ids);
    // A follower reads its catalog again after each change, so it cannot assume entries once.
    if (storage.role() == ShardRole.FOLLOWER && records.readUpgrades() < DefinitionUpgrade.STEP) {
      for (Entry entry : ExplicitDefinitions.of(catalog, functions)) {
        catalog = catalog.with(entry.id(), entry);
      }
      return catalog.committed();
    }
    return catalog;
  }

  @Override
  public Entry entry(byte[] record, LongFunction<@Nullable SqlType> types) {
    return CatalogUpgrade.decode(record, types);
  }

  @Override
  public byte[] segment(byte[] header) {
    return FirstSegmentFormat.convert(header);
  }

  @Override
  public byte[] expiryClock(byte[] record) {
    return FirstExpiryClock.convert(record);
  }

  @Override
  public byte[] syncLosses(byte[] record) {
    return SyncRecords.losses(record);
  }

  @Override
  public byte[] syncName(byte[] record) {
    return SyncRecords.name(record);
  }

  @Override
  public byte[] syncSelection(byte[] record, Table table) {
    return SyncRecords.selection(record, table);
  }
}
