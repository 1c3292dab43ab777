package dev.varve.sync.device;

import dev.varve.kv.Isolation;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.session.ToolSession;
import dev.varve.sql.storage.outbox.Outbox;
import dev.varve.sql.storage.outbox.RejectedRows;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sync.protocol.Address;
import dev.varve.sync.tables.ChangeStamps;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Keeps a device's table equal to its publication, by a [Reconciliation] whenever either side's
/// [stamp][ChangeStamps] has changed.
public final class TableFetcher extends Flow {
  private static final long REPORT_NANOS = 10_000_000_000L;
  private static final long RETRY_NANOS_MIN = 1_000_000_000L;
  private static final long RETRY_NANOS_MAX = 300_000_000_000L;

  /// A table rests this many times as long as its surveys took, which bounds their share of the
  /// CPU.
  private static final int REST_FACTOR = 4;

  /// The state of both tables when a pass began.
  private record Start(long baseStamp, long ownStamp, long nanos) {
    boolean isUnchangedSince(@Nullable Start earlier) {
      return earlier != null
          && baseStamp != ChangeStamps.UNKNOWN
          && ownStamp != ChangeStamps.UNKNOWN
          && baseStamp == earlier.baseStamp
          && ownStamp == earlier.ownStamp;
    }
  }

  private record Pass(Start start, Reconciliation work) {}

  private final Session session;
  private final FunctionRegistry functions;
  private final CopyDefinition definition;
  private final Subscription base;
  private final BatchSize size;
  private final int rangeRows;
  private final String baseName;
  private boolean noteChecked;
  private final ChangeStamps stamps = new ChangeStamps();
  private final AtomicLong received = new AtomicLong();
  private @Nullable Pass pass;

  /// The start of the last pass that has ended since [#hurry].
  private @Nullable Start completed;

  private volatile RejectedRows rejected = RejectedRows.NONE;

  /// The device has every change from before this [System#nanoTime].
  private volatile long completeNanos = System.nanoTime();

  private long reported;
  private long retryNanos = RETRY_NANOS_MIN;
  private long retryDue;
  private long restNanos;

  public TableFetcher(
      Database database,
      String device,
      String name,
      int priority,
      long bytesPerSecond,
      int rangeRows) {
    super(name, priority);
    this.rangeRows = rangeRows;
    functions = database.functions();
    size = new BatchSize(bytesPerSecond);
    session = ToolSession.open(database);
    try {
      session.modes(Isolation.READ_COMMITTED, false);
      session.execute("SET search_path = public").close();
      // The other tables wait while this one does.
      session.execute("SET lock_timeout = '1s'").close();
      Address address = Address.of(device, session.schema().typedName(name));
      baseName = address.name();
      definition = new CopyDefinition(session, address);
      base = new Subscription(session, address);
      Instant time = definition.find() == null ? null : definition.completeAt();
      if (time != null) {
        completeNanos =
            System.nanoTime() - Math.max(0, Duration.between(time, Instant.now()).toNanos());
      }
    } catch (RuntimeException e) {
      session.close();
      throw e;
    }
  }

  @Override
  String baseName() {
    return baseName;
  }

  @Override
  boolean takeStaleNote() {
    boolean first = !noteChecked;
    noteChecked = true;
    return first;
  }

  boolean writesTo(Table table) {
    Table own = definition.find();
    return own != null && own.id() == table.id();
  }

  @Override
  void hurry(long now) {
    super.hurry(now);
    pass = null;
    completed = null;
  }

  @Override
  public boolean step(Link link, Outbox.Scope scope) throws SQLException {
    if (pass == null) {
      Pass next = begin(link, false);
      if (next.start.isUnchangedSince(completed)
          && (rejected() == 0 || retryDue - System.nanoTime() > 0)) {
        completeNanos = next.start.nanos;
        restNanos = 0;
        report(link, false);
        return false;
      }
      pass = next;
    }
    Pass current = pass;
    if (!advance(link, current.work)) {
      pass = null;
    } else if (current.work.isDone()) {
      end(link, current);
      return false;
    }
    return true;
  }

  private Pass begin(Link link, boolean adopts) throws SQLException {
    long now = System.nanoTime();
    long stamp = base.stamp(link);
    CopyRows copy = rows(definition.follow(base.format(), adopts));
    return new Pass(
        new Start(stamp, copy.stamp(stamps), now),
        new Reconciliation(base, copy, size, true, rangeRows));
  }

  private CopyRows rows(Table table) {
    return new CopyRows(session, functions, table, base.format());
  }

  private boolean advance(Link link, Reconciliation work) throws SQLException {
    long before = work.applied();
    boolean valid = work.step(link, session.schema());
    received.addAndGet(work.applied() - before);
    return valid;
  }

  private void end(Link link, Pass ended) throws SQLException {
    pass = null;
    Reconciliation work = ended.work;
    boolean news = completed == null || work.applied() > 0 || !work.rejected.equals(rejected);
    rejected = work.rejected;
    completeNanos = ended.start.nanos;
    if (rejected() == 0 && (news || definition.completeAt() == null)) {
      definition.completeAt(Instant.now().minus(lag()));
    }
    completed = ended.start;
    retryNanos = news ? RETRY_NANOS_MIN : Math.min(RETRY_NANOS_MAX, 2 * retryNanos);
    retryDue = System.nanoTime() + retryNanos;
    restNanos = REST_FACTOR * work.surveyNanos;
    report(link, news);
  }

  private void report(Link link, boolean news) throws SQLException {
    if (news || System.nanoTime() - reported > REPORT_NANOS) {
      reported = System.nanoTime();
      base.report(link, lag(), rejected());
    }
  }

  private Duration lag() {
    return Duration.ofNanos(System.nanoTime() - completeNanos);
  }

  @Override
  public Differences compare(Link link, Comparison.Mode mode) throws SQLException {
    pass = null;
    if (mode == Comparison.Mode.REPAIR) {
      return runPass(link, true).result(name, 0);
    }
    var _ = base.stamp(link);
    Table table = definition.find();
    CopyRows copy = table != null && CopyDefinition.fits(table, base.format()) ? rows(table) : null;
    Reconciliation work = new Reconciliation(base, copy, size, false, rangeRows);
    finish(link, work);
    return work.result(
        name, table != null && copy == null ? session.runStatement(c -> c.rowCount(table)) : 0);
  }

  private Reconciliation runPass(Link link, boolean adopts) throws SQLException {
    pass = null;
    Pass whole = begin(link, adopts);
    finish(link, whole.work);
    end(link, whole);
    return whole.work;
  }

  private void finish(Link link, Reconciliation work) throws SQLException {
    while (!work.isDone()) {
      if (!advance(link, work)) {
        throw new SqlException(SqlState.SERIALIZATION_FAILURE, "the table was altered meanwhile");
      }
    }
  }

  @Override
  void retryRejected(Link link) throws SQLException {
    if (rejected() > 0) {
      var _ = runPass(link, false);
    }
  }

  @Override
  boolean isCompleteSince(long nanos) {
    return completed != null && completeNanos - nanos >= 0;
  }

  @Override
  boolean isAwaited() {
    return completed == null;
  }

  @Override
  long restNanos() {
    return restNanos;
  }

  @Override
  boolean shrink() {
    return size.shrink();
  }

  @Override
  long delivered() {
    return received.get();
  }

  @Override
  long rejected() {
    return rejected.count();
  }

  @Override
  TableProgress status(@Nullable Failure ofLink) {
    Failure known = ofLink != null ? ofLink : failure;
    return new TableProgress(
        name,
        received.get(),
        base.bytes.get(),
        new Outbox.Progress(0, 0, lag()),
        known == null ? null : known.message(),
        rejected,
        true);
  }

  @Override
  public void close() {
    session.close();
  }
}
