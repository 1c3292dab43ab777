package dev.varve.sql.wire;

import dev.varve.kv.Store;
import dev.varve.sql.catalog.PgType;
import dev.varve.sql.memory.LargeValues;
import dev.varve.sql.memory.SpooledBytes;
import dev.varve.sql.plan.ResultColumn;
import dev.varve.sql.session.Command;
import dev.varve.sql.session.Failures;
import dev.varve.sql.session.Portals;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.setting.Notice;
import dev.varve.sql.storage.Cancellation;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.syntax.Splitter;
import dev.varve.sql.syntax.Statement;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.Values;
import java.io.IOException;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// Answers a client's messages after the login, with PostgreSQL's rules for transactions.
///
/// The statements of one Query message, or those before one Sync, share an implicit transaction.
/// After an error in an explicit one, only its rollback is accepted.
public final class Backend implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(Backend.class.getName());
  private static final int SMALL_TEXT_BYTES = 16 << 10;

  private final Host host;
  private final Client client;
  private final SessionObjects objects;
  private final ClientInput input;
  private final MessageReader in;
  private final MessageWriter out;
  private final RequestMemory memory;
  private final NamedObjects names;
  private final Reports reports = new Reports();
  private final Notifier notifier;
  private final FunctionCalls functions;
  private final Forwarding forwarding;
  private final Templates templates = new Templates();
  private @Nullable Replication replication;
  private boolean failed;
  private boolean ready;

  /// Why a notice of the running statement could not be sent.
  private @Nullable IOException lostOutput;

  /// The format of the last simple query, whose description holds for as long as its plan.
  private RowFormat lastFormat = RowFormat.of(List.of(), false);

  /// Whether messages are ignored until the next Sync.
  private boolean skipping;

  /// The text that an error's position refers to, and the current statement's offset in it.
  private String text = "";

  private int offset;

  /// What the client's buffers are charged for `text`, until the SQL session has all of it.
  private long textBytes;

  /// Creates the backend of a client that has logged in.
  public Backend(
      Host host,
      Forwarding forwarding,
      Client client,
      ClientInput input,
      MessageReader in,
      MessageWriter out) {
    this.host = host;
    this.forwarding = forwarding;
    this.client = client;
    this.input = input;
    this.in = in;
    this.out = out;
    notifier = new Notifier(client, out, host.workers());
    objects = new SessionObjects(client);
    functions = new FunctionCalls(client);

    memory = new RequestMemory(host, client);
    in.allowLarge(memory);
    Store spool = host.spool();
    if (spool != null) {
      in.streamFrom(SpooledBytes.bytesMin(spool));
    }
    names = new NamedObjects(memory, client, forwarding);
    client.activity().onNotices(this::sendAtOnce);
  }

  /// Makes this a replication connection, or throws if the role may not have one.
  public void replicate() {
    replication = new Replication(client, input, in, out, host.workers());
  }

  /// Returns whether this is a replication connection.
  public boolean replicates() {
    return replication != null;
  }

  /// Returns the messages that create the portals that have not run.
  public List<byte[]> portalMessages() {
    return names.portals().stream().flatMap(portal -> portal.messages.stream()).toList();
  }

  /// Returns the names and types of the statements and portals.
  public List<String> signatures() {
    return List.copyOf(names.bySignature().keySet());
  }

  /// Makes the statements fail whose [#signatures] were different on the node from which they have
  /// moved.
  public void compareWith(List<String> signatures) {
    names.compareWith(signatures);
  }

  /// Creates the statements and portals of a session that has moved here, from its next messages.
  public void repeat(int messages, boolean inTransaction) throws IOException {
    ready = inTransaction;
    for (int i = 0; i < messages; i++) {
      try {
        handle(in.next());
      } catch (SqlException _) {
        // The client learns of it if it uses the statement.
      }
      releaseText();
      out.rewind(0);
    }
  }

  /// Answers messages until the client says goodbye or the session moves.
  public void run() throws IOException {
    boolean open = true;
    while (open) {
      open = answer(next());
    }
  }

  /// Waits for a message, and returns its type.
  public char next() throws IOException {
    try {
      var _ = in.peek();
    } finally {
      notifier.stopIdling();
    }
    return in.next();
  }

  /// Returns whether the client must be able to read or write while the current message runs: it
  /// starts a stream, or a routine that may send notices.
  public boolean converses(char type) {
    try {
      return replication != null
          || switch (type) {
            case 'E' -> converses(names.commandOf(in.peekString()));
            case 'Q' -> {
              String sql = client.standard(in.peekString());
              yield !Splitter.isSingle(sql) || converses(client.prepare(sql));
            }
            default -> false;
          };
    } catch (SqlException _) {
      return false; // The message fails when it runs.
    }
  }

  private static boolean converses(@Nullable Command command) {
    return command != null
        && (command.statement() instanceof Statement.Copy || Portals.mayCallRoutines(command));
  }

  @Override
  public void close() {
    notifier.stopIdling();
    names.portals().forEach(Portal::dropFiles);
    if (replication != null) {
      replication.withdrawSnapshot();
    }
  }

  /// Answers the message of [#next]. Returns false if the client says goodbye or the session moves.
  public boolean answer(char type) throws IOException {
    if (type == 'X') {
      return false;
    }
    ready &= type == 'd' || type == 'c' || type == 'f';
    if (skipping && type != 'S') {
      return true;
    }
    boolean endsRequest = type == 'Q' || type == 'S' || type == 'F';
    try {
      forwarding.received(type);
      handle(type);
    } catch (RuntimeException | StackOverflowError | OutOfMemoryError e) {
      if (lostOutput != null) {
        throw lostOutput;
      }
      SqlException error = Failures.translate(e);
      if (forwarding.attempt(error, text, this)) {
        return false;
      }
      fail(error);
      skipping = !endsRequest;
      if (skipping) {
        out.flush();
      }
    }
    text = "";
    releaseText();
    memory.settle();
    if (!endsRequest) {
      out.flushIfFull();
      return true;
    }
    ready();
    return !forwarding.awaitClient(input, this);
  }

  /// A change of `client_encoding` applies at once, also within a message or a pipeline.
  private void followEncoding() {
    in.encoding = out.encoding = client.settings().encoding();
  }

  private void handle(char type) throws IOException {
    followEncoding();
    switch (type) {
      case 'Q' -> simpleQuery();
      case 'P' -> parse();
      case 'B' -> bind();
      case 'D' -> describe();
      case 'E' -> execute();
      case 'C' -> closeNamed();
      case 'H' -> out.flush();
      case 'S' -> {
        skipping = false;
        client.commitImplicit();
      }
      // The rest of a COPY that has failed.
      case 'd', 'c', 'f' -> {}
      case 'F' -> {
        requireUsable(null);
        requireNotFailed();
        client.leaveDeputy();
        functions.call(in, out);
      }
      default ->
          throw new FatalException(
              SqlState.PROTOCOL_VIOLATION, "unknown message type " + (int) type);
    }
  }

  private void fail(SqlException error) throws FatalException {
    host.countError();
    if (client.isBroken()) {
      throw new FatalException(
          error.state() == SqlState.STATEMENT_COMPLETION_UNKNOWN ? error : client.brokenReason(),
          false);
    }
    if (error.state() == SqlState.INTERNAL_ERROR) {
      LOG.log(System.Logger.Level.ERROR, "A statement failed unexpectedly", error);
    }
    sendNotices();
    int position = offset + error.position();
    out.error(
        "ERROR",
        error,
        error.position() < 0 || position > text.length()
            ? 0
            : text.codePointCount(0, position) + 1);
    client.fail();
    failed = client.inTransaction();
  }

  /// Returns whether no request has begun since the last ReadyForQuery.
  public boolean isReady() {
    return ready;
  }

  /// Tells the client that it can send a request.
  public void ready() throws IOException {
    ready = true;
    client.pause();
    boolean open = client.inTransaction();
    if (!open) {
      names.closePortals();
    }
    in.release();
    memory.settle();
    followEncoding();
    reports.send(client, out);
    boolean listens = !open && client.hasListened();
    if (listens) {
      notifier.send();
    }
    client.activity().endRequest();
    out.begin('Z').int8(failed ? 'E' : open ? 'T' : 'I').end();
    out.flush();
    if (listens) {
      notifier.startIdling();
    }
  }

  private void sendNotices() {
    client.takeNotices().forEach(out::notice);
  }

  /// Sends the notices of a running statement, unless it may yet run again on the leader.
  private boolean sendAtOnce(List<Notice> notices) {
    if (client.mayMove() || out.isWithinMessage()) {
      return false;
    }
    try {
      notices.forEach(out::notice);
      client.noteReads();
      out.flush();
      client.noteReads();
      return true;
    } catch (IOException e) {
      lostOutput = e;
      throw new SqlException(SqlState.QUERY_CANCELED, "a notice could not be sent", e);
    }
  }

  private void complete(String tag) {
    sendNotices();
    out.begin('C').string(tag).end();
  }

  private void holdText() {
    long bytes = Values.size(text);
    if (bytes > SMALL_TEXT_BYTES) {
      host.charge(bytes);
      textBytes = bytes;
    }
  }

  private void releaseText() {
    if (textBytes > 0) {
      host.charge(-textBytes);
      textBytes = 0;
    }
  }

  private void simpleQuery() throws IOException {
    text = client.standard(in.string());
    in.finish();
    in.release();
    client.activity().startRequest(text);
    holdText();
    names.forget("");
    names.closePortal("");
    offset = 0;
    names.openCursors(null);
    ReplicationRequest request = replication == null ? null : ReplicationRequest.parse(text);
    if (replication != null && request != null) {
      requireNotFailed();
      complete(replication.run(request));
      return;
    }
    if (Splitter.isSingle(text)) {
      recordedStatement(text, true);
      return;
    }
    Script.checkSyntax(client, text, start -> offset = start);
    Splitter script = new Splitter(text);
    if (!script.hasNext()) {
      requireSession();
      out.begin('I').end();
    }
    while (script.hasNext()) {
      String sql = script.next();
      offset = script.offset();
      forwarding.startStatement(offset);
      recordedStatement(sql, !script.hasNext());
    }
  }

  private void recordedStatement(String sql, boolean last) throws IOException {
    long began = System.nanoTime();
    boolean succeeded = false;
    try {
      client.start().countFrom(began);
      simpleStatement(sql, last);
      succeeded = true;
    } finally {
      host.record(sql, began, !succeeded);
    }
  }

  private void simpleStatement(String sql, boolean last) throws IOException {
    Templates.Call shared = client.settings().isStrict() ? null : templates.find(sql);
    try {
      simpleStatement(
          shared == null ? client.prepare(sql) : shared.command(),
          shared == null ? Arguments.NONE : new Arguments(shared.values(), List.of()),
          last);
    } catch (SqlException e) {
      if (shared == null || e.position() < 0) {
        throw e;
      }
      // Planning failed. The client's own text gives the error its true position.
      simpleStatement(client.prepare(sql), Arguments.NONE, last);
    }
  }

  private void simpleStatement(Command command, Arguments arguments, boolean last)
      throws IOException {
    if (command.sql().length() == text.length()) {
      releaseText();
    }
    requireUsable(command);
    String tag;
    if (command.returnsRows()) {
      Statement statement = command.target().statement();
      try (SqlResult result = start(command, arguments, last)) {
        boolean binary =
            statement instanceof Statement.Fetch fetch
                && names.isBinaryCursor(fetch.cursor().text());
        RowFormat format =
            binary ? RowFormat.of(result.columns(), true) : textFormat(result.columns());
        format.describe(out, true, client.settings());
        tag = Tags.counting(statement).apply(format.send(out, result, 0, client.settings()));
      }
    } else {
      tag = runWithoutRows(command, arguments, last);
    }
    if (last) {
      client.commitImplicit();
    }
    complete(tag);
    out.flushIfFull();
  }

  private RowFormat textFormat(List<ResultColumn> columns) {
    if (lastFormat.columns() != columns || !host.reusesDescriptions()) {
      lastFormat = RowFormat.of(columns, false);
    }
    return lastFormat;
  }

  /// Pools test a connection with an empty query, which must fail on a former leader.
  private void requireSession() {
    if (client.isBroken()) {
      throw client.brokenReason();
    }
  }

  private void requireUsable(@Nullable Command command) {
    requireSession();
    if (failed
        && command != null
        && !(command.statement() instanceof Statement.Rollback
            || command.statement() instanceof Statement.PrepareTransaction
            || command.statement() instanceof Statement.Commit)) {
      requireNotFailed();
    }
  }

  private void requireNotFailed() {
    if (failed) {
      throw new SqlException(
          SqlState.IN_FAILED_SQL_TRANSACTION,
          "current transaction is aborted, commands ignored until end of transaction block");
    }
  }

  /// @param last whether the implicit transaction would end after this statement
  private SqlResult start(Command command, Arguments arguments, boolean last) {
    Statement statement = command.target().statement();
    // A change commits only after the rows that it returns have been sent.
    boolean returning = command.target().changesRows() && command.returnsRows();
    if (returning || (!last && !client.standsAlone(statement))) {
      client.beginImplicit();
    }
    SqlResult result = arguments.execute(client, command);
    followEncoding();
    return result;
  }

  /// Returns the statement's tag.
  private String runWithoutRows(Command command, Arguments arguments, boolean last)
      throws IOException {
    Statement statement = command.target().statement();
    long count = 0;
    switch (statement) {
      // A pool would pass the connection on as one to its first database.
      case Statement.Use _ ->
          throw new SqlException(
              SqlState.FEATURE_NOT_SUPPORTED, "USE is not available here; connect to the database");
      case Statement.Copy copy -> {
        client.leaveDeputy();
        if (!last || !client.standsAlone(copy)) {
          client.beginImplicit();
        }
        long rowBytesMax = Math.max(host.rowBytesMax(), LargeValues.BYTES_MAX);
        Copy transfer = new Copy(client, out, host.arrow());
        count = copy.in() ? transfer.load(command, in, input, rowBytesMax) : transfer.unload(copy);
      }
      case Statement.PrepareTransaction _ when failed || !client.inTransaction() -> {
        return runWithoutRows(client.prepare("ROLLBACK"), Arguments.NONE, true);
      }
      case Statement.Commit commit when failed -> {
        Command rollback = client.prepare(commit.chain() ? "ROLLBACK AND CHAIN" : "ROLLBACK");
        start(rollback, Arguments.NONE, true).close();
        statement = rollback.statement();
      }
      default -> {
        try (SqlResult result = start(command, arguments, last)) {
          count = result.updateCount();
        }
      }
    }
    if (statement instanceof Statement.CloseCursor || statement instanceof Statement.Rollback) {
      names.dropClosed();
    }
    if (statement instanceof Statement.Commit
        || statement instanceof Statement.Rollback
        || statement instanceof Statement.PrepareTransaction) {
      failed = false;
      if (!(statement instanceof Statement.Rollback rollback && rollback.savepoint() != null)) {
        names.closePortals();
      }
    }
    return Tags.counting(statement).apply(count);
  }

  private void parse() {
    String name = in.string();
    text = client.standard(in.string());
    offset = 0;
    names.clearStatement(name);
    List<@Nullable PgType> given = PreparedQuery.readTypes(in, objects);
    text = PreparedQuery.declareOutputs(text, given);
    holdText();
    Command command =
        Splitter.isSingle(text) || new Splitter(text).hasNext()
            ? client.prepare(PreparedQuery.withoutOutputs(text, given))
            : null;
    if (command != null
        && command.parameterCount() > 0
        && client.settings().isStrict()
        && text.indexOf('$') < 0) {
      throw new SqlException(SqlState.SYNTAX_ERROR, "syntax error at or near \"?\"");
    }
    requireUsable(command);
    findNamed(command);
    PreparedQuery query = PreparedQuery.describe(client::describeForClient, text, command, given);
    releaseText();
    names.add(name, query);
    out.begin('1').end();
  }

  /// `FETCH` has the columns of the cursor that it names, which may be a portal.
  private void findNamed(@Nullable Command command) {
    if (command != null && command.refersByName()) {
      names.openCursors(null);
    }
  }

  private void bind() {
    String name = in.string();
    String statement = in.string();
    PreparedQuery query = names.statement(statement);
    requireUsable(query.command());
    names.requireCurrent(query);
    if (!name.isEmpty()) {
      client.leaveDeputy();
    }
    names.clearPortal(name);
    findNamed(query.command());
    // Only the unnamed portal has files, which bounds their number.
    Portal portal =
        new Portal(
            query.refreshed(client), in, client.settings(), name.isEmpty() ? host.spool() : null);
    try {
      if (query.command() != null && query.command().returnsRows()) {
        portal.checkColumns(client.describe(query.command(), query.declared()));
      }
      portal.messages = forwarding.bound(statement);
      names.add(name, portal);
    } catch (RuntimeException | Error e) {
      portal.close();
      throw e;
    }
    out.begin('2').end();
  }

  private void describe() {
    if (namesPortal()) {
      String name = in.string();
      requireRunnable(name);
      RowFormat cursor = names.findCursor(name);
      boolean rows = cursor != null || names.portal(name).query.isQuery();
      if (rows) {
        requireNotFailed();
      }
      (cursor != null ? cursor : names.portal(name).format).describe(out, rows, client.settings());
      return;
    }
    PreparedQuery query = names.statement(in.string());
    if (query.isQuery()) {
      requireNotFailed();
    }
    out.begin('t').int16(query.parameters().size());
    query
        .parameters()
        .forEach(type -> out.int32(PlanarPoints.described(type, client.settings()).oid()));
    out.end();
    query.textFormat().describe(out, query.isQuery(), client.settings());
  }

  private boolean namesPortal() {
    int kind = in.unsignedByte();
    if (kind != 'P' && kind != 'S') {
      throw new SqlException(SqlState.PROTOCOL_VIOLATION, "expected a statement or a portal");
    }
    return kind == 'P';
  }

  private void execute() throws IOException {
    String name = in.string();
    int limit = in.integer();
    in.finish();
    requireRunnable(name);
    RowFormat declared = names.findCursor(name);
    if (declared != null) {
      requireNotFailed();
      client.activity().startRequest("FETCH FROM " + Parser.quote(name));
      Cancellation cancellation = client.start();
      cancellation.countFrom(System.nanoTime());
      send(objects.readCursor(name, cancellation), declared, limit, count -> "SELECT " + count);
    } else {
      execute(name, names.portal(name), limit);
    }
  }

  /// An error closes the cursors of its transaction, but the client should hear of the error.
  private void requireRunnable(String portal) {
    if (failed && names.hasLostCursor(portal)) {
      requireNotFailed();
    }
  }

  private void execute(String name, Portal portal, int limit) throws IOException {
    Command command = portal.query.command();
    requireUsable(command);
    if (command == null) {
      out.begin('I').end();
      return;
    }
    text = portal.query.sql();
    client.activity().startRequest(text);
    offset = 0;
    // A statement that is alone commits by itself, which lets CREATE INDEX build online.
    boolean alone = !client.inTransaction() && in.peek() == 'S';
    names.requireCurrent(portal.query);
    if (limit > 0 && !alone && command.returnsRows()) {
      client.leaveDeputy();
    }
    boolean outside =
        alone
            || portal.cursor != null
            || name.isEmpty()
            || client.standsAlone(command.target().statement());
    names.openCursors(outside ? portal : null);
    long began = System.nanoTime();
    boolean succeeded = false;
    try {
      client.resume(portal.cancellation).countFrom(began);
      run(name, portal, command, limit, alone && !client.inTransaction());
      portal.messages = List.of();
      succeeded = true;
    } finally {
      host.record(command.sql(), began, !succeeded);
    }
  }

  private void run(String name, Portal portal, Command command, int limit, boolean last)
      throws IOException {
    boolean first = !portal.started;
    portal.started = true;
    names.startsAlone(portal);
    if (!command.returnsRows()) {
      if (!first) {
        throw new SqlException(
            SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE, "the portal has already run");
      }
      complete(runWithoutRows(command, portal.arguments, last));
      return;
    }
    if (first) {
      portal.tag = Tags.counting(command.target().statement());
      portal.result = portal.cursor == null ? start(command, portal.arguments, last) : null;
      if (client.isDeputy()) {
        // Its catalog may have been behind when the portal was bound.
        portal.checkColumns(client.describe(command, portal.query.declared()));
      }
    }
    SqlResult rows =
        portal.cursor == null ? portal.result : objects.readCursor(name, portal.cancellation);
    if (send(rows, portal.format, limit, portal.tag)) {
      portal.close();
    }
  }

  /// Answers an Execute message, and returns whether the rows have ended.
  private boolean send(
      @Nullable SqlResult rows, RowFormat format, int limit, LongFunction<String> tag)
      throws IOException {
    followEncoding();
    long count = rows == null ? 0 : format.send(out, rows, limit, client.settings());
    if (limit > 0 && count == limit) {
      sendNotices();
      out.begin('s').end();
      return false;
    }
    complete(tag.apply(count));
    return true;
  }

  private void closeNamed() {
    if (namesPortal()) {
      names.closePortal(in.string());
    } else {
      names.forget(in.string());
    }
    out.begin('3').end();
  }
}
