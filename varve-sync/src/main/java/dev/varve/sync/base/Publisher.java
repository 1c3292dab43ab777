package dev.varve.sync.base;

import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sync.protocol.Address;
import dev.varve.sync.protocol.Bytes;
import dev.varve.sync.protocol.Layout;
import dev.varve.sync.protocol.Messages;
import dev.varve.sync.protocol.RowFormat;
import dev.varve.sync.protocol.RowFormat.RowKey;
import dev.varve.sync.protocol.SurveyRange;
import dev.varve.sync.tables.ChangeStamps;
import dev.varve.sync.tables.OrderedRows;
import dev.varve.sync.tables.Statements;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Answers a device's requests for a published table. The base keeps no state between them.
///
/// @threads safe
final class Publisher {
  /// One request reads at most this many of the device's rows, and stops after this many bytes.
  private static final int SCANNED_ROWS_MAX = 20_000;

  private static final long SCANNED_BYTES_MAX = 32 << 20;
  private static final int ANALYSES_MAX = 1024;

  /// The classes of errors whose messages cannot quote a row.
  private static final Set<String> SHOWN = Set.of("08", "25", "40", "53", "54", "55", "57", "58");

  /// A publication apart from its device.
  private record Selection(String table, String condition, String meaning) {}

  /// What a selection reads under one schema.
  private record Analysis(long layout, List<Table> sources) {}

  private record Analyses(Schema schema, Map<Selection, Analysis> known) {}

  /// Idle devices ask for a stamp in each interval, so a condition is bound once for each schema.
  private volatile @Nullable Analyses analyses;

  private final FunctionRegistry functions;
  private final ChangeStamps stamps = new ChangeStamps();

  Publisher(FunctionRegistry functions) {
    this.functions = functions;
  }

  byte[] answer(StatementContext caller, Messages.Opened message) {
    Statements statements = new Statements(caller);
    Bytes.In body = message.body();
    Publication publication = Publication.authorized(statements, Address.read(body));
    long layout = body.number();
    if (message.kind() == Messages.REPORT) {
      publication.report(statements, body.upTo(Messages.COUNT_MAX), body.upTo(Messages.COUNT_MAX));
      body.requireEnd();
      return Messages.seal(message.kind(), new Bytes.Out());
    }
    if (message.kind() == Messages.STAMP) {
      body.requireEnd();
      Analysis analysis = analysis(statements, publication);
      if (analysis.layout == layout) {
        long stamp =
            analysis.sources.isEmpty()
                ? ChangeStamps.UNKNOWN
                : stamps.of(caller, analysis.sources, publication.condition());
        return Messages.seal(message.kind(), new Bytes.Out().number(0).number(stamp));
      }
    }
    return publication.asOwner(
        statements,
        context -> {
          publication.requireSameMeaning(context, functions);
          OrderedRows rows = publication.rows(context, functions);
          // The statement may run again.
          Bytes.In in = new Bytes.In(body.buffer().duplicate());
          Layout current = rows.format().layout;
          Bytes.Out out = new Bytes.Out();
          if (current.id() != layout || message.kind() == Messages.STAMP) {
            current.write(out.number(1));

          } else if (message.kind() == Messages.SURVEY) {
            new Survey(rows, in).answer(out.number(0));
          } else {
            new Fetch(rows, in).answer(out.number(0));
          }
          return Messages.seal(message.kind(), out);
        });
  }

  @SuppressWarnings("ReferenceEquality") // An unchanged schema keeps its instance.
  private Analysis analysis(Statements statements, Publication publication) {
    Schema schema = statements.caller().view().schema;
    Analyses current = analyses;
    if (current == null || current.schema != schema || current.known.size() >= ANALYSES_MAX) {
      current = new Analyses(schema, new ConcurrentHashMap<>());
      analyses = current;
    }
    Selection selection =
        new Selection(publication.address().name(), publication.condition(), publication.meaning());
    Analysis analysis = current.known.get(selection);
    if (analysis == null) {
      analysis =
          publication.asOwner(
              statements,
              context -> {
                publication.requireSameMeaning(context, functions);
                return new Analysis(
                    publication.rows(context, functions).format().layout.id(),
                    publication.sources(context, functions));
              });
      current.known.put(selection, analysis);
    }
    return analysis;
  }

  /// Hides the errors of the condition, because they can quote the rows of other devices.
  private static boolean scan(
      OrderedRows rows, @Nullable RowKey after, OrderedRows.Visitor visitor) {
    try {
      return rows.scan(after, SCANNED_ROWS_MAX, visitor);
    } catch (SqlException e) {
      throw SHOWN.contains(e.code().substring(0, 2))
          ? e
          : new SqlException(
              SqlState.FEATURE_NOT_SUPPORTED,
              "its condition in varve_sync.publications fails on the base with SQLSTATE "
                  + e.code());
    }
  }

  /// Finds out which of the device's ranges differ. It may decide only the first ones.
  private static final class Survey {
    private final OrderedRows rows;
    private final @Nullable RowKey after;
    private final List<SurveyRange> ranges;
    private final List<Boolean> differ = new ArrayList<>();
    private long count;
    private long sum;
    private long bytes;

    Survey(OrderedRows rows, Bytes.In in) {
      this.rows = rows;
      after = rows.format().readBound(in);
      ranges =
          in.list(
              SurveyRange.RANGES_MAX,
              () -> new SurveyRange(rows.format().readBound(in), in.number(), in.number()));
      in.requireEnd();
    }

    void answer(Bytes.Out out) {
      boolean ended = scan(rows, after, this::add);
      while (ended && isOpen()) {
        endRange();
      }
      if (isOpen()) {
        differ.add(true);
      }
      out.list(differ, each -> out.number(each ? 1 : 0));
    }

    private boolean isOpen() {
      return differ.size() < ranges.size();
    }

    private boolean add(RowKey key, @Nullable Object[] row) {
      while (isOpen() && key.exceeds(ranges.get(differ.size()).through())) {
        endRange();
      }
      count++;
      if (!isOpen() || (differ.size() == ranges.size() - 1 && count > ranges.getLast().count())) {
        return false;
      }
      sum += rows.format().hash(row);
      bytes += RowFormat.size(row);
      return bytes < SCANNED_BYTES_MAX;
    }

    private void endRange() {
      SurveyRange range = ranges.get(differ.size());
      differ.add(range.count() != count || range.sum() != sum);
      count = 0;
      sum = 0;
    }
  }

  /// Returns the rows of a range whose hashes the device has not listed, up to a size.
  private static final class Fetch {
    private final OrderedRows rows;
    private final @Nullable RowKey after;
    private final @Nullable RowKey through;
    private final List<Long> listed;
    private final Set<Long> unmatched;
    private final boolean onlyKeys;
    private final List<@Nullable Object[]> found = new ArrayList<>();
    private long budget;
    private long bytes;

    /// The last key that was read, or null once the range has ended.
    private @Nullable RowKey reached;

    Fetch(OrderedRows rows, Bytes.In in) {
      this.rows = rows;
      after = rows.format().readBound(in);
      through = rows.format().readBound(in);
      listed = in.list(SurveyRange.HASHES_MAX, in::number);
      unmatched = new HashSet<>(listed);
      budget = in.upTo(Messages.BATCH_BYTES_MAX);
      onlyKeys = in.count(1) == 1;
      in.requireEnd();
    }

    void answer(Bytes.Out out) {
      boolean ended = scan(rows, after, this::add);
      rows.format().writeBound(out, ended ? null : reached);
      listed.forEach(hash -> out.number(unmatched.contains(hash) ? 0 : 1));
      rows.format().writeRows(out, found);
    }

    private boolean add(RowKey key, @Nullable Object[] row) {
      if (key.exceeds(through)) {
        reached = null;
        return false;
      }
      reached = key;
      if (unmatched.isEmpty() || !unmatched.remove(rows.format().hash(row))) {
        found.add(onlyKeys ? rows.format().onlyKey(row) : row);
        long size = RowFormat.size(found.getLast());
        // The row is also held encoded and compressed.
        rows.context().charge(3 * size);
        budget -= size;
      }
      bytes += RowFormat.size(row);
      return budget > 0 && bytes < SCANNED_BYTES_MAX;
    }
  }
}
