package dev.varve.sql.storage.changes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.SearchPath;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.setting.Options;
import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.syntax.Spelling;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The readable lines of PostgreSQL's plugin `test_decoding`, for all tables.
final class TestDecoding implements OutputPlugin {
  static final String NAME = "test_decoding";

  private final ValueFormat values;
  private final Selection selection;
  private final boolean withIds;
  private final boolean withTimes;

  /// Throws if a database has a table whose changes this plugin would miss.
  static void requireComplete(Catalog catalog, int database) {
    Schema schema = new Schema(catalog, SearchPath.PUBLIC);
    for (Table table : catalog.distributed()) {
      if (schema.namespace(schema.entry(table.id())).database() == database) {
        throw new SqlException(
                SqlState.FEATURE_NOT_SUPPORTED,
                "a slot of test_decoding cannot include the distributed table "
                    + Names.quote(table.name()))
            .withHint("Use pgoutput, with a publication of the other tables.");
      }
    }
  }

  TestDecoding(Options options, ValueFormat values) {
    this.values = values;
    withIds = options.flag("include-xids", true);
    withTimes = options.flag("include-timestamp", false);
    var _ = options.flag("skip-empty-xacts", true); // The log has none.
    selection = new Selection(Set.of(Routes.EVERYTHING), options.flag("only-local", false), true);
  }

  @Override
  public Selection selection() {
    return selection;
  }

  @Override
  public byte[] begin(LoggedCommit commit) {
    return ("BEGIN" + id(commit)).getBytes(UTF_8);
  }

  @Override
  public byte[] commit(LoggedCommit commit) {
    Instant time = Instant.EPOCH.plus(commit.micros(), ChronoUnit.MICROS);
    String at =
        withTimes ? " (at " + Values.output(time, SqlType.TIMESTAMPTZ, values.settings) + ")" : "";
    return ("COMMIT" + id(commit) + at).getBytes(UTF_8);
  }

  private String id(LoggedCommit commit) {
    return withIds ? " " + Integer.toUnsignedString(commit.xid()) : "";
  }

  @Override
  public byte[] change(RowChange change) {
    Routes.Relation relation = change.relation();
    String old = change.oldKind() == 0 ? null : tuple(change, false);
    String text =
        switch (change.action()) {
          case 'I' -> "INSERT:" + tuple(change, true);
          case 'U' ->
              "UPDATE:"
                  + (old == null ? "" : " old-key:" + old + " new-tuple:")
                  + tuple(change, true);
          default -> "DELETE:" + requireNonNullElse(old, " (no-tuple-data)");
        };
    return ("table " + name(relation) + ": " + text).getBytes(UTF_8);
  }

  private static String name(Routes.Relation relation) {
    return Spelling.name(relation.schema()) + "." + Spelling.name(relation.name());
  }

  private String tuple(RowChange change, boolean isNew) {
    List<byte @Nullable []> row = isNew ? change.row() : change.old();
    StringBuilder text = new StringBuilder();
    for (Routes.Field field : change.relation().fields()) {
      byte[] value = row.get(field.position());
      if (value != null || isNew) {
        text.append(' ').append(Spelling.name(field.name())).append('[').append(field.typeName());
        String absent = change.unchanged().get(field.position()) ? "unchanged-toast-datum" : "null";
        text.append("]:").append(value == null ? absent : literal(field, value));
      }
    }
    return text.toString();
  }

  private String literal(Routes.Field field, byte[] value) {
    String text = new String(values.text(field, value), UTF_8);
    return switch (requireNonNull(field.typeName())) {
      case "smallint", "integer", "bigint", "oid", "real", "double precision", "numeric" -> text;
      case "boolean" -> String.valueOf(text.equals("t"));
      case "bit", "bit varying" -> "B'" + text + "'";
      default -> "'" + text.replace("'", "''") + "'";
    };
  }

  @Override
  public byte[] truncate(List<Routes.Relation> relations, int options) {
    String flags =
        List.of("(no-flags)", "cascade", "restart_seqs", "restart_seqs cascade").get(options);
    return relations.stream()
        .map(TestDecoding::name)
        .collect(Collectors.joining(", ", "table ", ": TRUNCATE: " + flags))
        .getBytes(UTF_8);
  }

  @Override
  public byte[] message(long position, boolean transactional, String prefix, byte[] content) {
    String head = "message: transactional: " + (transactional ? 1 : 0) + " prefix: " + prefix;
    return Keys.concat((head + ", sz: " + content.length + " content:").getBytes(UTF_8), content);
  }
}
