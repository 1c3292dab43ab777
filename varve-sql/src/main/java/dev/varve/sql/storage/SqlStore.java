package dev.varve.sql.storage;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.Isolation;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceView;
import dev.varve.kv.Store;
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
import dev.varve.sql.memory.SqlMemory;
import dev.varve.sql.shard.ShardAccess;
import dev.varve.sql.shard.ShardRole;
import dev.varve.sql.storage.commit.Committer;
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
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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

  public final Committer committer;
  final RowVersions versions;

  final Set<CommitWatcher> watchers = ConcurrentHashMap.newKeySet();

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

  /// Loads the catalog. Nothing is written until the first schema change.
  public SqlStore(
      Storage storage, OlderFormats older, Function<Schema, RowRules.Compiler> compiler) {
    this.storage = storage;
    this.older = older;
    clock = storage.clock();
    tuning = storage.tuning();
    unsynced = new UnsyncedCommits(tuning);
    this.compiler = compiler;
    committer = new Committer(storage, unsynced, borrowed::prepare);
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
  public void assume(List<Entry> entries) {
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

  /// Replaces the committed schema, under the commit lock.
  void publish(Schema committed) {
    schema = committed;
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
      session.confirmed = session.observed = committer.awaitDurable(session.observed);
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

  /// Applies a small write that no query reads, unless the table has changed.
  public boolean commitFor(Table table, WriteBatch batch) {
    boolean[] current = {false};
    committer.throttled(
        batch,
        () -> {
          current[0] = schema.findTable(table.id()) == table;
          if (current[0]) {
            committer.write(batch.markFreesSpace());
          }
        });
    return current[0];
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
        ? committer.latest(keyspace)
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

  /// Returns the stored catalog and counters.
  CatalogRecords records() {
    return new CatalogRecords(catalog().keyspace);
  }

  int lastId() {
    return lastId.get();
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

  /// Takes a snapshot. This waits only while a schema change or a staged commit is being decided.
  public ReadView view() {
    if (followed != null) {
      return followed.view(this::snapshot);
    }
    ReadView view = tryView();
    if (view != null) {
      return view;
    }
    return committer.computeSerially(this::view);
  }

  /// Like [#view] on a leader, but returns null instead of waiting.
  public @Nullable ReadView tryView() {
    ReadView view = snapshot();
    if (!committer.excludesSnapshots() && view.schema == schema && view.staged == staged.pending) {
      return view;
    }
    view.release();
    return null;
  }

  private ReadView snapshot() {
    return new ReadView(
        this,
        schema,
        committer.visible(),
        staged.pending,
        committer.pending(),
        storage.store().untrackedSnapshot());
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

  /// Forgets spaces that were dropped, or created by a transaction that rolled back.
  void forget(Set<Space> unused) {
    if (!unused.isEmpty()) {
      withPieces(unused).forEach(spaces::remove);
      unused.forEach(versions::forget);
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
