package dev.varve.sql.storage.changes;

import dev.varve.kv.VarveException;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.DatabaseSettings;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Role;
import dev.varve.sql.catalog.TaggedRecord;
import dev.varve.sql.setting.Setting;
import dev.varve.sql.setting.SettingTable;
import dev.varve.sql.setting.Settings;
import dev.varve.sql.storage.Interrupts;
import dev.varve.sql.storage.ReadView;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.txn.Activity;
import dev.varve.sql.type.Lsn;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/// The replication slots of a store, which decide how much of its [ChangeLog] is kept. Their
/// changes belong to no transaction.
///
/// @threads safe; the monitor is taken before the commit lock
public final class Slots {
  /// The log is trimmed in steps of this size, because each deletion has files rewritten.
  private static final long TRIM_BYTES = 4 << 20;

  private static final long POLL_NANOS = 10_000_000;

  /// A new slot's position, and a snapshot of exactly the commits before it, which the caller
  /// releases.
  public record Start(long position, ReadView view) {}

  private final ChangeLog log;
  private volatile List<Slot> slots = List.of();

  /// The position after which the first slot exceeds its limit.
  private volatile long deadline = Long.MAX_VALUE;

  private volatile Instant limitsLoaded = Instant.EPOCH;

  private long trimmed;

  Slots(ChangeLog log) {
    this.log = log;
  }

  void load() {
    slots =
        log.keyspace().entries(LogKey.SLOT.all(), Integer.MAX_VALUE).stream()
            .map(entry -> TaggedRecord.decode(entry.value(), Slot::read))
            .toList();
  }

  /// Notes the end of the log at opening, when the store may be a copy without knowing it.
  synchronized void limitResumption() {
    slots.forEach(slot -> limitResumption(slot, log.visible()));
  }

  private static void limitResumption(Slot slot, long end) {
    if (slot.ceiling == 0 && slot.retains()) {
      slot.ceiling = end;
      slot.dirty = true;
    }
  }

  /// Throws unless this store can have sent a consumer everything before `start`. The rejection
  /// lasts when the log grows past that position.
  synchronized void resume(Slot slot, long start, long end) {
    long reached = slot.ceiling == 0 ? end : Math.max(slot.ceiling, slot.confirmed);
    if (start > reached + LoggedCommit.GAP) {
      limitResumption(slot, end);
      throw new SqlException(
              SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
              "the position %s belongs to another history: replication slot %s has sent nothing after %s"
                  .formatted(Lsn.text(start), Names.quote(slot.name), Lsn.text(reached)))
          .withHint(
              "This store was restored or copied, or the consumer has followed another one. Start"
                  + " again from a new snapshot. To skip changes on purpose, use"
                  + " pg_replication_slot_advance.");
    }
    if (slot.ceiling != 0) {
      slot.ceiling = 0;
      slot.dirty = true;
    }
    save();
    log.sync();
  }

  /// Returns the slots of all databases.
  public List<Slot> all() {
    log.refresh();
    return slots;
  }

  /// Returns whether a database's changes have a consumer.
  boolean exist(int database) {
    for (Slot slot : slots) {
      if (slot.database == database && !slot.lost) {
        return true;
      }
    }
    return false;
  }

  /// Throws if a changed catalog has a table that a consumer of all tables would miss.
  public void validate(Catalog catalog) {
    slots.stream()
        .filter(slot -> slot.plugin.equals(TestDecoding.NAME))
        .forEach(slot -> TestDecoding.requireComplete(catalog, slot.database));
  }

  /// Returns whether a consumer reads the tables that no publication includes.
  boolean readEverything(int database) {
    for (Slot slot : slots) {
      if (slot.database == database && !slot.lost && slot.plugin.equals(TestDecoding.NAME)) {
        return true;
      }
    }
    return false;
  }

  /// Throws unless a session's role has `REPLICATION`.
  public void requirePrivilege(Interrupts session) {
    if (!session
        .identity(log.store)
        .rights()
        .has(session.caller().user(), Role.Attribute.REPLICATION)) {
      throw new SqlException(
          SqlState.INSUFFICIENT_PRIVILEGE,
          "permission denied: only a role with REPLICATION may use replication slots and"
              + " connections");
    }
  }

  /// Throws unless a session may use slots on this node.
  public void authorize(Interrupts session) {
    requirePrivilege(session);
    if (log.store.isReadOnly()) {
      throw new SqlException(
          SqlState.READ_ONLY_SQL_TRANSACTION, "replication slots need a store that can be written");
    }
  }

  /// Throws unless a slot can have this name.
  public static void checkName(String name) {
    if (!name.matches("[a-z0-9_]{1,63}")) {
      throw new SqlException(
          SqlState.INVALID_NAME,
          "the name of a replication slot must have 1 to 63 lower-case letters, digits and"
              + " underscores");
    }
  }

  /// Creates a slot. This waits for the transactions that may have changed rows without recording
  /// them.
  public Start create(
      Interrupts session, String name, String plugin, boolean temporary, boolean failover) {
    authorize(session);
    checkName(name);
    if (!plugin.equals(PgOutput.NAME) && !plugin.equals(TestDecoding.NAME)) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED,
          "the output plugin "
              + Names.quote(plugin)
              + " is not supported; use pgoutput or test_decoding");
    }
    if (temporary && failover) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED,
          "cannot enable failover for a temporary replication slot");
    }
    if (plugin.equals(TestDecoding.NAME)) {
      TestDecoding.requireComplete(log.store.schema().catalog(), session.activity().database());
    }
    var _ = log.identifier();
    Slot slot =
        new Slot(
            name,
            plugin,
            session.activity().database(),
            failover,
            session.settings().get(SettingTable.MAX_SLOT_WAL_KEEP_SIZE));
    slot.reader = session.activity();
    slot.owner = temporary ? session.activity() : null;
    add(slot);
    try {
      awaitWriters(session);
      // One of them may have been prepared meanwhile, and so continues as another.
      awaitWriters(session);
      return start(slot);
    } finally {
      if (slot.confirmed == 0) {
        forget(slot);
      }
      release(slot);
    }
  }

  private synchronized void add(Slot slot) {
    if (slots.stream().anyMatch(each -> each.name.equals(slot.name))) {
      throw new SqlException(
          SqlState.DUPLICATE_OBJECT,
          "replication slot " + Names.quote(slot.name) + " already exists");
    }
    if (slots.size() >= SettingTable.MAX_REPLICATION_SLOTS.initial()) {
      throw new SqlException(
              SqlState.PROGRAM_LIMIT_EXCEEDED,
              "all " + slots.size() + " replication slots are in use; drop one")
          .withCode("53400");
    }
    slots = Stream.concat(slots.stream(), Stream.of(slot)).toList();
  }

  private synchronized void forget(Slot slot) {
    slots = slots.stream().filter(each -> each != slot).toList();
  }

  private void awaitWriters(Interrupts session) {
    Set<SqlTransaction> earlier = log.store.rowChangers();
    if (earlier.stream().anyMatch(each -> each.session() == session)) {
      throw new SqlException(
          SqlState.ACTIVE_SQL_TRANSACTION,
          "cannot create logical replication slot in transaction that has performed writes");
    }
    while (!earlier.isEmpty()) {
      pause(session);
      earlier.retainAll(log.store.rowChangers());
    }
  }

  private static void pause(Interrupts session) {
    session.check();
    LockSupport.parkNanos(POLL_NANOS);
  }

  private synchronized Start start(Slot slot) {
    return log.store.committer.computeSerially(() -> {
      slot.confirmed = log.mark(position -> put(new WriteBatch(), slot, position));
      log.sync();
      return new Start(slot.confirmed, log.store.view());
    });
  }

  private WriteBatch put(WriteBatch batch, Slot slot, long position) {
    return slot.isTemporary()
        ? batch
        : batch.put(log.keyspace(), LogKey.SLOT.named(slot.name), slot.encode(position));
  }

  private synchronized Slot take(Interrupts session, String name) {
    Slot slot =
        slots.stream()
            .filter(each -> each.name.equals(name))
            .findAny()
            .orElseThrow(() ->
                new SqlException(
                    SqlState.UNDEFINED_OBJECT,
                    "replication slot " + Names.quote(name) + " does not exist"));
    Activity user = slot.user();
    if (user != null && (slot.reader != null || user != session.activity())) {
      throw new SqlException(
          SqlState.OBJECT_IN_USE,
          "replication slot " + Names.quote(name) + " is active for PID " + user.pid());
    }
    slot.reader = session.activity();
    return slot;
  }

  /// Reserves a slot for reading, until [#release].
  Slot acquire(Interrupts session, String name) {
    authorize(session);
    Slot slot = take(session, name);
    if (slot.lost || slot.database != session.activity().database()) {
      release(slot);
      slot.requireValid();
      throw new SqlException(
          SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
          "replication slot " + Names.quote(name) + " was not created in this database");
    }
    return slot;
  }

  synchronized void release(Slot slot) {
    slot.progress = null;
    slot.released = Instant.now();
    slot.reader = null;
    tidy();
  }

  /// Advances a slot in memory. [#save] stores that.
  synchronized void confirm(Slot slot, long position) {
    if (position > slot.confirmed && !slot.lost) {
      slot.confirmed = position;
      slot.dirty = true;
    }
  }

  /// Drops a slot.
  ///
  /// @param waits whether to wait while another session uses it
  public void drop(Interrupts session, String name, boolean waits) {
    authorize(session);
    while (waits
        && slots.stream()
            .anyMatch(each ->
                each.name.equals(name)
                    && each.user() != null
                    && each.user() != session.activity())) {
      pause(session);
    }
    Slot slot = take(session, name);
    try {
      delete(slot);
    } finally {
      release(slot);
    }
    log.sync();
  }

  private synchronized void delete(Slot slot) {
    log.write(
        new WriteBatch().delete(log.keyspace(), LogKey.SLOT.named(slot.name)).markFreesSpace());
    forget(slot);
  }

  /// Drops the temporary slots of a session that has ended.
  public void ended(Activity session) {
    for (Slot slot : slots) {
      if (slot.owner == session) {
        forget(slot);
        tidy();
      }
    }
  }

  /// Returns the most bytes that a slot retains, or a negative number if there is no limit.
  public long limit(Slot slot) {
    Setting<Long> setting = SettingTable.MAX_SLOT_WAL_KEEP_SIZE;
    Entry database = log.store.schema().catalog().find(slot.database);
    String chosen =
        database == null ? null : DatabaseSettings.of(database).values().get(setting.name());
    chosen =
        chosen != null ? chosen : log.store.activities().defaults().values().get(setting.name());
    if (chosen == null) {
      return slot.keptKilobytes << 10;
    }
    Settings settings = new Settings();
    settings.start(setting.name(), chosen);
    return settings.get(setting) << 10;
  }

  void enforceLimits() {
    // A reload may have lowered the limit.
    Instant loaded = log.store.activities().defaults().loaded();
    if (log.visible() > deadline || !loaded.equals(limitsLoaded)) {
      limitsLoaded = loaded;
      tidy();
    }
  }

  /// Like [#save], for a caller that cannot report a failure.
  void tidy() {
    try {
      save();
    } catch (VarveException | SqlException _) {
      // The stored slots and their log stay as they were, and a later call tries again.
    }
  }

  /// Invalidates the slots beyond their limits, stores all changes of slots, and trims the log.
  synchronized void save() {
    WriteBatch batch = new WriteBatch().markFreesSpace();
    long end = log.visible();
    long needed = Long.MAX_VALUE;
    long next = Long.MAX_VALUE;
    for (Slot slot : slots) {
      if (slot.database != DatabaseSettings.ID
          && log.store.schema().catalog().find(slot.database) == null) {
        delete(slot);
        continue;
      }
      long limit = limit(slot);
      if (slot.retains() && limit >= 0 && end - slot.confirmed > limit) {
        slot.lost = true;
        slot.dirty = true;
        System.getLogger(Slots.class.getName())
            .log(
                System.Logger.Level.WARNING,
                "The replication slot "
                    + slot.name
                    + " has exceeded max_slot_wal_keep_size, and is lost");
      }
      if (slot.retains()) {
        needed = Math.min(needed, slot.confirmed);
        next = limit < 0 ? next : Math.min(next, slot.confirmed + limit);
      }
      if (slot.dirty) {
        put(batch, slot, slot.confirmed);
      }
    }
    long through = needed - trimmed >= TRIM_BYTES ? Math.min(needed, end) : trimmed;
    if (through > trimmed) {
      log.trim(batch, through);
    }
    if (!batch.isEmpty()) {
      log.write(batch);
    }
    slots.forEach(slot -> slot.dirty = false);
    trimmed = through;
    deadline = next;
  }
}
