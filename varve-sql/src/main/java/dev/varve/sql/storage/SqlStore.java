package dev.varve.sql.storage;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.Isolation;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceView;
import dev.varve.kv.Store;
import dev.varve.kv.StoreFailedException;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Role;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.SearchPath;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.TableEngine;
import dev.varve.sql.function.PinAccess;
import dev.varve.sql.shard.ShardAccess;
import dev.varve.sql.shard.ShardRole;
import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.storage.row.PieceReference;
import dev.varve.sql.tuning.Tuning;
import dev.varve.sql.txn.Activities;
import dev.varve.sql.txn.AdvisoryLocks;
import dev.varve.sql.txn.Channels;
import dev.varve.sql.txn.LockWaits;
import dev.varve.sql.txn.TransactionIds;
import dev.varve.sql.txn.UnsyncedCommits;
import dev.varve.sql.txn.WriteSet;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The committed SQL state of one store. A store must have only one instance at a time.
///
/// @threads safe
public final class SqlStore {
  private static final Space CATALOG = new Space(0, TableEngine.RBTREE);

  public final ExportedSnapshots exportedSnapshots = new ExportedSnapshots();
  public final Storage storage;
  public final Tuning tuning;
  public final OlderFormats older;
  volatile Supplier<Routines> routines =
      () -> {
        throw new SqlException(SqlState.FEATURE_NOT_SUPPORTED, "routines cannot run here");
      };
  public volatile @Nullable Function<StatementContext, ShardAccess.Handler> handlers;
  private final Function<Schema, RowRules.Compiler> compiler;
  public final LockWaits lockWaits = new LockWaits();
  final AdvisoryLocks.Table advisoryLocks = new AdvisoryLocks.Table(lockWaits);
  private final Activities activities = new Activities(lockWaits);
  final TransactionIds ids = new TransactionIds();
  private final Channels channels;

  /// The number of transactions that keep readers out of a table.
  final AtomicInteger readBlockers = new AtomicInteger();

  final UnsyncedCommits unsynced;
  final DerivedIndexes derivedIndexes = new DerivedIndexes(this);

  /// The number of open transactions that hold a lock.
  public final AtomicInteger writers = new AtomicInteger();

  /// The number of tables that `ANALYZE` has read.
  public final AtomicInteger analyses = new AtomicInteger();

  final SubmittedCommits pipeline;
  final RowVersions versions;

  /// Guarded by the commit lock.
  final List<ChangedRows> followedTables = new ArrayList<>();

  /// The reads of committing transactions, to which each commit reports its writes.
  final Set<ReadSet> watchedReads = ConcurrentHashMap.newKeySet();

  public final PreparedTransactions prepared = new PreparedTransactions(this);

  /// Null unless this node can coordinate transactions on data shards.
  volatile ShardWork.@Nullable Source shards;

  public final RetentionClock clock;

  volatile List<Feature> features = List.of();
  volatile @Nullable Function<StatementContext, PinAccess> pins;

  /// Null unless this is a follower's copy.
  final @Nullable FollowedLog followed;

  public final StagedCommits staged;
  public final ColumnStore columns;
  final BorrowedSpaces borrowed = new BorrowedSpaces(this);
  private final SqlMemory memory;

  private final Map<TableEngine, Keyspace> keyspaces = new ConcurrentHashMap<>();
  private final Map<String, Keyspace> namedKeyspaces = new ConcurrentHashMap<>();
  private final Map<Space, SpaceState> spaces = new ConcurrentHashMap<>();
  private final Map<String, IndexKind> indexKinds = new ConcurrentHashMap<>();
  final WorkerPool workers = new WorkerPool();
  private final AtomicInteger lastId = new AtomicInteger();
  private volatile Schema schema = new Schema(Catalog.initial(), SearchPath.PUBLIC);
  private @Nullable Supplier<SystemRows> systemSources;
  private volatile @Nullable SystemRows systemRows;
  private volatile boolean changingSchema;
  private CompletableFuture<Void> lastDurable = CompletableFuture.completedFuture(null);

  /// Loads the catalog. Nothing is written until the first schema change.
  public SqlStore(
      Storage storage, OlderFormats older, Function<Schema, RowRules.Compiler> compiler) {
    this.storage = storage;
    this.older = older;
    clock = storage.clock();
    tuning = storage.tuning();
    unsynced = new UnsyncedCommits(tuning);
    this.compiler = compiler;
    pipeline = new SubmittedCommits(storage);
    memory = storage.memory();
    columns = new ColumnStore(this);
    staged = new StagedCommits(this);
    versions = new RowVersions(this, storage.store().options().memory().bytes());
    channels = new Channels(storage.store().options().memory().bytes());
    Optional<CatalogRecords> records = CatalogRecords.of(storage.store());
    records.ifPresent(catalog -> ids.startAt(catalog.readTransactionLimit()));
    if (storage.role() == ShardRole.FOLLOWER) {
      followed = new FollowedLog(this, storage::requireReadable);
      storage.follow(followed);
    } else {
      followed = null;
      records.ifPresent(this::load);
    }
  }

  /// Adds a feature, before the first transaction. Features take their steps in this order, and
  /// close in the opposite one.
  public void install(Feature feature) {
    features = Stream.concat(features.stream(), Stream.of(feature)).toList();
    shards = feature instanceof ShardWork.Source source ? source : shards;
  }

  /// Returns the feature of a class, or null if it is not installed.
  public <F extends Feature> @Nullable F findFeature(Class<F> type) {
    for (Feature feature : features) {
      if (type.isInstance(feature)) {
        return type.cast(feature);
      }
    }
    return null;
  }

  /// Returns an installed feature.
  public <F extends Feature> F feature(Class<F> type) {
    return requireNonNull(findFeature(type));
  }

  /// Tells the features that a statement which reads `source` has inserted rows into `target`.
  public void filled(StatementContext context, Table target, Table source) {
    features.forEach(feature -> feature.filled(context, target, source));
  }

  /// Returns the rows of a time series that have yet to be sent.
  public Backlog backlog(Table table) {
    for (Feature feature : features) {
      Backlog backlog = feature.backlog(this, table);
      if (backlog != null) {
        return backlog;
      }
    }
    return Backlog.NONE;
  }

  @Nullable RowWatcher watch(SqlTransaction transaction, Table table, WriteSet rows) {
    for (Feature feature : features) {
      RowWatcher watcher = feature.watch(transaction, table, rows);
      if (watcher != null) {
        return watcher;
      }
    }
    return null;
  }

  /// Tells the features that a table's rows will be in another space, which starts empty.
  public void replacing(StatementContext context, Table table, SpaceState next) {
    features.forEach(feature -> feature.replacing(context, table, next));
  }

  /// Reads a role from a store whose tables need not be open, or returns null.
  public static @Nullable Role readRole(Store store, String name) {
    return CatalogRecords.of(store).map(records -> records.readRole(name)).orElse(null);
  }

  /// Uses other forms of some entries without storing them. It must precede the first session.
  public synchronized void assume(List<Entry> entries) {
    Catalog catalog = schema.catalog();
    for (Entry entry : entries) {
      catalog = catalog.with(entry.id(), entry);
    }
    schema = entries.isEmpty() ? schema : new Schema(catalog.committed(), SearchPath.PUBLIC);
  }

  void load(CatalogRecords catalog) {
    lastId.set(catalog.readLastId());
    borrowed.load(catalog.keyspace());
    var _ = reserveIds(columns.uploads.recover(catalog.keyspace()));
    schema = new Schema(older.catalog(catalog, this::nextId), SearchPath.PUBLIC);
    for (Entry entry : schema.catalog().entries()) {
      entry.definition().spaces().forEach(space -> catalog.readCounters(open(space)));
      if (entry.definition() instanceof Table table
          && PieceReference.isPossibleIn(table.space())
          && catalog.hasCounters(PieceReference.spaceOf(table.space()))) {
        catalog.readCounters(open(PieceReference.spaceOf(table.space())));
      }
    }
    new SequenceRecords(this).load(catalog);
    storage
        .store()
        .findLayerKeyspace(Storage.LAYER, StagedCommits.KEYSPACE)
        .ifPresent(staging -> staged.load(catalog, staging));
  }

  public RowRules.Compiler compiler(Schema names) {
    return compiler.apply(names);
  }

  /// Sets what creates the source of the system tables' rows, when a statement first reads one.
  public void systemSources(Supplier<SystemRows> factory) {
    systemSources = factory;
  }

  SystemRows systemRows() {
    SystemRows known = systemRows;
    if (known == null) {
      systemRows = known = requireNonNull(systemSources).get();
    }
    return known;
  }

  /// Returns whether the store rejects all writes.
  public boolean isReadOnly() {
    return followed != null || storage.store().isReadOnly();
  }

  /// Throws on a follower, whose sessions cannot share locks or messages with the leader's.
  void requireLeader(String feature) {
    if (followed != null) {
      throw new SqlException(SqlState.READ_ONLY_SQL_TRANSACTION, feature + " need the leader");
    }
  }

  /// Returns the memory of statements and transactions.
  public SqlMemory memory() {
    return memory;
  }

  /// Returns the committed schema, without temporary objects and with `public` as its search path.
  public Schema schema() {
    if (followed != null) {
      followed.refresh();
    }
    return schema;
  }

  /// Returns the open sessions.
  public Activities activities() {
    return activities;
  }

  /// Returns the channels of `LISTEN` and `NOTIFY`.
  public Channels channels() {
    return channels;
  }

  /// Returns a session's advisory locks.
  public AdvisoryLocks advisoryLocks(Interrupts session) {
    if (session.advisoryLocks == null) {
      session.advisoryLocks = new AdvisoryLocks(advisoryLocks, session);
    }
    return session.advisoryLocks;
  }

  /// Starts a transaction. Its snapshot is taken by its first statement.
  public SqlTransaction begin(Isolation isolation, boolean readOnly, Interrupts interrupts) {
    return new SqlTransaction(
        this,
        isolation.effective(),
        readOnly || (followed != null && !interrupts.deputy),
        interrupts);
  }

  /// Makes the next [#awaitDurable] of a session wait for every visible commit.
  public void observeAll(Interrupts session) {
    session.observe(unsynced.last);
  }

  /// Waits until no crash can undo what a session with a caller has read since the last call.
  public void awaitDurable(Interrupts session) {
    if (session.observed > session.confirmed) {
      if (session.observed > commits()) {
        synchronized (this) {
          // That commit held the lock until it was applied, or is durable once it is visible.
          session.observed = Math.min(session.observed, commits());
        }
      }
      unsynced.await(session.observed);
      session.confirmed = session.observed;
    }
  }

  /// Makes an index kind available.
  public void register(IndexKind kind) {
    if (kind.name().equals(Index.ORDERED) || indexKinds.putIfAbsent(kind.name(), kind) != null) {
      throw new SqlException(
          SqlState.DUPLICATE_OBJECT, "index kind " + Names.quote(kind.name()) + " already exists");
    }
  }

  /// Returns the registered kind of this name if it is a derived one, or null.
  public @Nullable DerivedKind derivedKind(String name) {
    return indexKinds.get(name) instanceof DerivedKind kind ? kind : null;
  }

  /// Returns the runtime state of an index whose kind is derived.
  public DerivedIndex derived(Table table, Index index) {
    return derivedIndexes.get(table, index);
  }

  /// Stops the background work of indexes. The store stays open.
  public void close() {
    workers.close();
    features.reversed().forEach(Feature::close);
    prepared.close();
    staged.close();
    borrowed.close();
    columns.close();
    derivedIndexes.close(true);
    settleSequences();
  }

  /// Stores the exact positions of sequences, so that a copy of the store skips no values.
  public void settleSequences() {
    if (storage.isLocal()) {
      new SequenceRecords(this).releaseReserved();
    }
  }

  /// Has the features do their upkeep, now and until [#close].
  public void maintain() {
    borrowed.maintain();
    features.forEach(Feature::maintain);
  }

  /// Applies a write to a derived index's own data.
  synchronized void commitDerived(Space space, WriteBatch batch) {
    long number = pipeline.upcoming();
    open(space).lastCommit = number;
    watchedReads.forEach(reads -> reads.noteWrites(space));
    try {
      commitUnawaited(batch);
    } finally {
      pipeline.ended(number);
    }
  }

  /// Applies a small write that no query reads, unless the table has changed.
  public boolean commitFor(Table table, WriteBatch batch) {
    deferThrottling(batch);
    synchronized (this) {
      if (schema.findTable(table.id()) != table) {
        return false;
      }
      commitUnawaited(batch.markFreesSpace());
    }
    throttle(batch);
    return true;
  }

  /// Applies a write that belongs to no transaction and that no snapshot reads.
  public void commitAside(WriteBatch batch) {
    boolean nested = Thread.holdsLock(this);
    if (!nested) {
      deferThrottling(batch);
    }
    synchronized (this) {
      commitUnawaited(batch);
    }
    if (!nested) {
      throttle(batch);
    }
  }

  /// Keeps a writer that outpaces the disk from waiting under the commit lock, where it would hold
  /// up all other writers and a server's readers. The caller must then call [#throttle].
  void deferThrottling(WriteBatch batch) {
    if (storage.isLocal()) {
      batch.deferThrottling();
    }
  }

  /// Waits for the delay that a written batch has deferred. Call it without the commit lock.
  void throttle(WriteBatch batch) {
    storage.store().throttle(batch);
  }

  /// Like [#commitAside], for a batch that is built under the commit lock. It shares its round of
  /// replication with other commits, and is durable on return.
  public void commitRecords(Supplier<WriteBatch> batch) {
    CompletableFuture<Void> durable;
    synchronized (this) {
      durable =
          storage.mayPipeline() ? storage.submit(batch.get()) : storage.commit(batch.get(), false);
    }
    SubmittedCommits.await(durable);
  }

  /// The caller may not wait for this write. Copying the future starts a sync in the background.
  private void commitUnawaited(WriteBatch batch) {
    lastDurable = storage.commit(borrowed.prepare(batch), false).copy();
  }

  /// Returns a future that completes when all applied commits are durable.
  synchronized CompletableFuture<Void> lastDurable() {
    return lastDurable;
  }

  IndexKind indexKind(Index index) {
    IndexKind kind = indexKinds.get(index.kind());
    if (kind == null) {
      throw new SqlException(
          SqlState.UNDEFINED_OBJECT,
          "index "
              + Names.quote(index.name())
              + " needs the index kind "
              + Names.quote(index.kind())
              + ", which is not registered"
              + (Set.of("text", "vector").contains(index.kind())
                  ? "; add dev.varve:varve-search to the class path"
                  : Names.suggest(index.kind(), indexKinds.keySet())));
    }
    return kind;
  }

  public @Nullable IndexKind findIndexKind(String name) {
    return indexKinds.get(name);
  }

  public Keyspace keyspace(TableEngine engine) {
    Keyspace known = keyspaces.get(engine);
    if (known == null) {
      known = keyspaces.computeIfAbsent(engine, _ -> keyspace(engine.keyspace()));
      DefaultTables.watch(storage.store());
    }
    return known;
  }

  /// Returns the latest stored entries of a space, with those that it borrows.
  public KeyspaceView latest(Space space) {
    Keyspace keyspace = keyspace(space.engine());
    return borrowed.current.of(space.id()) == null
        ? pipeline.latest(keyspace)
        : borrowed.latest(space, keyspace);
  }

  public Keyspace keyspace(String name) {
    Keyspace known = namedKeyspaces.get(name);
    if (known == null) {
      known =
          storage
              .store()
              .findLayerKeyspace(Storage.LAYER, name)
              .orElseGet(() -> storage.keyspace(name));
      namedKeyspaces.put(name, known);
    }
    return known;
  }

  /// Returns the space in which schema changes take their locks.
  public SpaceState catalog() {
    SpaceState known = spaces.get(CATALOG);
    return known != null
        ? known
        : spaces.computeIfAbsent(
            CATALOG, _ -> new SpaceState(this, CATALOG, keyspace(CatalogRecords.NAME)));
  }

  /// Keeps [#nextId] from returning an id up to this one, and returns the last that is taken.
  int reserveIds(int last) {
    return lastId.accumulateAndGet(last, Math::max);
  }

  public int nextId() {
    return lastId.updateAndGet(Math::incrementExact);
  }

  public SpaceState open(Space space) {
    return spaces.computeIfAbsent(
        space, _ -> new SpaceState(this, space, keyspace(space.engine())));
  }

  /// Returns null if the space was dropped.
  public @Nullable SpaceState find(Space space) {
    return spaces.get(space);
  }

  /// Returns the open transactions that have begun to change rows.
  public Set<SqlTransaction> rowChangers() {
    Set<SqlTransaction> found = new HashSet<>();
    spaces
        .values()
        .forEach(state -> state.owners().forEach(each -> found.add((SqlTransaction) each)));
    found.removeIf(each -> !each.changesRows);
    return found;
  }

  public long commits() {
    return pipeline.visible();
  }

  /// Takes a snapshot. This waits only while a schema change or a staged commit is being decided.
  public ReadView view() {
    if (followed != null) {
      return followed.view(this::snapshot);
    }
    ReadView view = tryView();
    if (view != null) {
      return view;
    }
    synchronized (this) {
      return view();
    }
  }

  /// Like [#view] on a leader, but returns null instead of waiting.
  public @Nullable ReadView tryView() {
    ReadView view = snapshot();
    if (!changingSchema && view.schema == schema && view.staged == staged.pending) {
      return view;
    }
    view.release();
    return null;
  }

  private ReadView snapshot() {
    return new ReadView(
        this, schema, commits(), staged.pending, pipeline.pending(), storage.store().snapshot());
  }

  /// Reads what a transaction's dropped spaces need, so that the commit lock is held only briefly.
  void prepareDrops(Schema own) {
    Catalog committed = schema.catalog();
    WriteBatch drops = new WriteBatch();
    for (Space space : unused(own.catalog().onto(committed).changesSince(committed), Set.of())) {
      drops.deleteRange(keyspace(space.engine()), Keys.all(space));
    }
    storage.store().prefetch(drops);
  }

  /// Returns the spaces that the changes drop, and those of `created` that they do not use.
  private Set<Space> unused(List<Catalog.Change> changes, Set<Space> created) {
    Set<Space> unused = new HashSet<>(created);
    changes.forEach(change -> unused.addAll(spacesOf(change.before())));
    changes.forEach(change -> spacesOf(change.after()).forEach(unused::remove));
    return withPieces(unused);
  }

  Set<Space> withPieces(Set<Space> some) {
    Set<Space> all = new HashSet<>(some);
    for (Space space : some) {
      if (hasPieces(space)) {
        all.add(PieceReference.spaceOf(space));
      }
    }
    return all;
  }

  /// Returns whether a value has ever been stored in pieces for a space of rows.
  public boolean hasPieces(Space rows) {
    return PieceReference.isPossibleIn(rows) && spaces.containsKey(PieceReference.spaceOf(rows));
  }

  private static List<Space> spacesOf(@Nullable Entry entry) {
    return entry == null ? List.of() : entry.definition().spaces();
  }

  /// Forgets spaces that were dropped, or created by a transaction that rolled back.
  void forget(Set<Space> unused) {
    if (!unused.isEmpty()) {
      withPieces(unused).forEach(spaces::remove);
      unused.forEach(versions::forget);
    }
  }

  /// Throws if a serializable transaction's reads are outdated.
  public void validate(SqlTransaction transaction) {
    transaction.watchReads();
    synchronized (this) {
      pipeline.drain();
      transaction.validateReads();
    }
  }

  /// Waits until the batches of all commits are stored or have failed.
  public synchronized void awaitStored() {
    pipeline.drain();
  }

  /// Waits for the commit that holds the lock.
  public synchronized void awaitCommitLock() {}

  /// Validates a transaction and applies its batch, adding counters and catalog changes.
  ///
  /// @param decision the transaction's staged writes, if the batch does not hold them
  CompletableFuture<Void> commit(
      SqlTransaction transaction,
      WriteBatch batch,
      List<WriteSet.Node> lastWrites,
      @Nullable Schema own,
      @Nullable StagedCommit decision) {
    try {
      if (transaction.gate != null) {
        transaction.gate.written(batch);
      }
      if (own == null && decision == null) {
        awaitDiskSpace(transaction, batch);
      }
      storage.store().prefetch(batch);
      deferThrottling(batch);
      CompletableFuture<Void> durable;
      boolean pipelined;
      synchronized (this) {
        pipelined =
            decision == null
                && transaction.intent() != CommitGate.Intent.BATCH
                && pipeline.admits(transaction);
        if (!pipelined) {
          pipeline.drain();
        }
        try {
          durable = decide(transaction, batch, lastWrites, own, decision, pipelined);
        } catch (RuntimeException | Error e) {
          // An intent may depend on the commit lock.
          reportFailure(transaction, e);
          throw e;
        }
      }
      if (pipelined) {
        SubmittedCommits.await(durable);
      } else if (decision == null) {
        // A staged commit's caller holds the lock, and the steps that follow are throttled.
        throttle(batch);
      }
      return durable;
    } catch (RuntimeException | Error e) {
      reportFailure(transaction, e);
      throw e;
    }
  }

  /// Under the commit lock, this wait would hold up deletes and a server's readers for seconds.
  private void awaitDiskSpace(SqlTransaction transaction, WriteBatch batch) {
    if (storage.isLocal()
        && transaction.gate == null
        && !transaction.usesReserve
        && !batch.freesSpace()
        && !Removals.mayUseReserve(transaction, List.of())) {
      storage.store().awaitDiskSpace(batch.byteSize());
    }
  }

  private static void reportFailure(SqlTransaction transaction, Throwable cause) {
    if (transaction.gate != null) {
      transaction.gate.failed(cause);
    }
  }

  private synchronized CompletableFuture<Void> decide(
      SqlTransaction transaction,
      WriteBatch batch,
      List<WriteSet.Node> lastWrites,
      @Nullable Schema own,
      @Nullable StagedCommit decision,
      boolean pipelined) {
    if (transaction.intent() != CommitGate.Intent.KEYS) {
      transaction.validateReads();
    }
    transaction.tables.validateAppends();
    Catalog merged = own == null ? null : own.catalog().onto(schema.catalog());
    List<Catalog.Change> changes =
        merged == null ? List.of() : merged.changesSince(schema.catalog());
    Schema changed = merged == null ? null : new Schema(merged.committed(), SearchPath.PUBLIC);
    Set<Space> unused = changed == null ? Set.of() : unused(changes, transaction.obsolete);
    transaction.interrupts.zoneLags.write(this, batch, changed == null ? schema : changed);
    transaction.retentionDue |=
        transaction.tables.writeSeries(batch, changed == null ? schema : changed);
    CatalogRecords catalog = new CatalogRecords(catalog().keyspace);
    long number = pipeline.upcoming();
    for (WriteSet.Node last : lastWrites) {
      last.set.space.lastCommit = number;
      last.set.space.raiseCeiling(last.key);
    }
    if (transaction.tables.dropsBands()) {
      transaction.tables.writeDrops(batch, number);
    }
    List<SequenceCounter.Stored> positions =
        new SequenceRecords(this)
            .put(batch, transaction, changed == null ? schema : changed, unused);
    for (WriteSet writes : transaction.counted()) {
      catalog.putCounters(batch, writes);
    }
    long idLimit = putIdLimit(batch);
    if (changed != null) {
      catalog.putChanges(batch, changed.catalog(), changes, lastId.get());
      changes.forEach(change -> ReadSet.noteRegrouping(this, change, number));
    }
    Feature.Commit commit =
        new Feature.Commit(
            transaction, batch, changed == null ? schema : changed, changes, decision);
    for (Feature feature : features) {
      feature.committing(commit);
    }
    for (Space dropped : unused) {
      borrowed.drop(batch, dropped);
      catalog.deleteCounters(batch, dropped);
      open(dropped).lastCommit = number;
      open(dropped).lastRollUpChange = number;
    }

    staged.supersede(batch, transaction.writeSets(), unused);
    if (decision != null) {
      for (Space space : decision.spaces) {
        open(space).lastCommit = number;
        open(space).wasStaged = true;
      }
      unused.forEach(dropped -> decision.supersede(batch, dropped));
      catalog.putStaged(batch, decision);
    }
    transaction.tables.noteRollUpChanges(number);
    if (transaction.usesReserve
        || (decision != null
            ? transaction.onlyRemoves()
            : !transaction.tables.hasAppended() && Removals.mayUseReserve(transaction, changes))) {
      batch.markFreesSpace();
    }
    var _ = borrowed.prepare(batch);
    unsynced.starting(
        number,
        transaction.written(),
        changed != null
            || decision != null
            || transaction.tables.hasAppended()
            || transaction.bulkWrites() > 0);
    versions.committing(transaction, number);
    for (int i = 0; i < followedTables.size(); i++) {
      followedTables.get(i).committing(transaction);
    }
    if (!watchedReads.isEmpty()) {
      watchedReads.forEach(reads -> reads.noteWrites(transaction));
    }
    lastWrites.clear();
    transaction.submit();
    CompletableFuture<Void> flight = null;
    try {
      if (transaction.gate != null) {
        transaction.gate.finished(batch);
      }
      changingSchema = changed != null || decision != null;
      flight = pipelined ? pipeline.submit(number, batch, transaction) : null;
      CompletableFuture<Void> durable = flight;
      if (durable == null) {
        boolean alone = changed == null && writers.get() == 1 && lastDurable.isDone();
        durable = Removals.commit(storage, batch, alone);
        unsynced.applied(number, durable);
      }
      lastDurable = durable;
      SequenceRecords.applied(transaction, positions);
      ids.stored(idLimit);
      for (WriteSet writes : transaction.counted()) {
        writes.space.rows += writes.rowDelta;
      }
      if (changed != null) {
        schema = changed;
        transaction.obsolete = unused;
      }
      return durable;
    } catch (StoreFailedException e) {
      // The batch may be visible although its sync failed.
      unsynced.applied(number, CompletableFuture.failedFuture(e));
      throw e;
    } finally {
      if (decision != null && catalog.hasStaged(decision.writes.id())) {
        staged.publish(decision);
      }
      if (flight == null) {
        pipeline.ended(number);
      }
      changingSchema = false;
    }
  }

  /// Adds the limit of the transaction ids to a batch and returns it, or else 0.
  private long putIdLimit(WriteBatch batch) {
    long limit = ids.dueLimit();
    if (limit == 0) {
      return 0;
    }
    new CatalogRecords(catalog().keyspace).putTransactionLimit(batch, limit);
    return limit;
  }

  /// Keeps a reopened store from repeating the ids so far, even if their transactions never commit.
  void reserveTransactionIds() {
    if (ids.dueLimit() != 0 && !isReadOnly()) {
      synchronized (this) {
        WriteBatch batch = new WriteBatch().markFreesSpace();
        long limit = putIdLimit(batch);
        if (limit != 0) {
          commitAside(batch);
          ids.stored(limit);
        }
      }
      lastDurable().join();
    }
  }

  /// Sets what serves the coordinator's calls to a statement's counterpart on this shard.
  public void serveShardsWith(Function<StatementContext, ShardAccess.Handler> factory) {
    handlers = factory;
  }

  /// Sets what gives a statement the pinned ranges of time series.
  public void pinWith(Function<StatementContext, PinAccess> factory) {
    pins = factory;
  }

  /// Returns what serves the coordinator's calls to a statement's counterpart on this shard.
  public ShardAccess.Handler newHandler(StatementContext context) {
    return requireNonNull(handlers).apply(context);
  }

  /// Sets what runs routines for work that belongs to no session.
  public void runRoutinesWith(Supplier<Routines> source) {
    routines = source;
  }
}
