package dev.varve.sql.exec.eval;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.sql.exec.batch.Batch;
import dev.varve.sql.function.json.JsonFunctions;
import dev.varve.sql.tuning.Shortcut;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.Dictionary;
import dev.varve.sql.type.Json;
import dev.varve.sql.type.JsonValue;
import dev.varve.sql.type.Jsonb;
import dev.varve.sql.type.SqlType;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// A chain of `->` and `->>` with fixed keys on a column. It reads a column table's documents in
/// place, and copies only the result.
@NullMarked
final class JsonField extends Evaluator {
  private final Evaluator general;
  private final Evaluator document;
  private final Evaluator key;
  private final int column;

  /// The last key that was a text, and its form within a `jsonb`.
  private @Nullable Object name;

  private Jsonb encoded = Jsonb.NULL;

  private JsonField(Evaluator general, Evaluator document, Evaluator key, int column) {
    super(general.type);
    this.general = general;
    this.document = document;
    this.key = key;
    this.column = column;
  }

  /// Returns this kind of evaluator for a built-in function where it applies, and otherwise the
  /// general one.
  static Evaluator orGeneral(String name, Evaluator general, Evaluator[] args) {
    if (!(name.equals("->") || name.equals("->>"))
        || !args[0].type.isJson()
        || !args[1].invariant
        || !args[1].pure) {
      return general;
    }
    Evaluator document = PerValue.inner(args[0]);
    int column = document instanceof JsonField field ? field.column : document.column();
    return column >= 0 && general.tuning().allows(Shortcut.BATCH_FUNCTIONS)
        ? new JsonField(general, document, args[1], column)
        : general;
  }

  @Override
  public @Nullable Object value(Batch batch, int row) {
    JsonValue whole = read(batch.columns[column], row);
    // The general function charges the memory of large documents.
    if (whole == null
        || (whole instanceof Jsonb binary ? binary.byteSize() : whole.toString().length())
            > LARGE_BYTES / 8) {
      return general.value(batch, row);
    }
    JsonValue part = find(whole, batch, row);
    if (part == null || type.kind() != SqlType.Kind.TEXT) {
      return part instanceof Jsonb binary ? binary.detached() : part;
    }
    return part.shape().isScalar() ? part.unquoted() : general.value(batch, row);
  }

  private static @Nullable JsonValue read(ColumnVector documents, int row) {
    Dictionary entries = documents.dictionary;
    byte[] stored = entries == null || documents.nulls[row] ? null : entries.stored();
    if (entries == null || stored == null) {
      return (JsonValue) documents.get(row);
    }
    int from = entries.offset(documents.codes[row]);
    int to = entries.offset(documents.codes[row] + 1);
    return documents.type.kind() == SqlType.Kind.JSON
        ? new Json(new String(stored, from, to - from, UTF_8))
        : Jsonb.fromStored(stored, from, to);
  }

  private @Nullable JsonValue find(JsonValue whole, Batch batch, int row) {
    JsonValue parent = document instanceof JsonField field ? field.find(whole, batch, row) : whole;
    Object wanted = key.value(batch, row);
    if (parent instanceof Jsonb binary && wanted instanceof String text) {
      if (wanted != name) {
        encoded = Jsonb.of(text);
        name = wanted;
      }
      return binary.member(encoded);
    }
    return parent == null || wanted == null ? null : JsonFunctions.child(parent, wanted);
  }
}
