package dev.varve.parquet;

import dev.varve.sql.function.FileDirectory.Found;
import dev.varve.sql.function.TableFunction.Field;
import dev.varve.sql.load.ExactValues;
import dev.varve.sql.table.FileFormat;
import dev.varve.sql.table.FileOptions;
import dev.varve.sql.table.FileRounding;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.time.Zone;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.apache.parquet.example.data.Group;
import org.apache.parquet.hadoop.metadata.BlockMetaData;
import org.apache.parquet.hadoop.metadata.ParquetMetadata;
import org.apache.parquet.io.api.Binary;
import org.apache.parquet.schema.MessageType;
import org.apache.parquet.schema.Type;
import org.jspecify.annotations.Nullable;

/// `read_parquet`. It reads only the wanted columns, of the row groups that a query can want.
public final class ParquetTables implements FileFormat {
  /// Creates the service.
  public ParquetTables() {}

  @Override
  public String name() {
    return "parquet";
  }

  @Override
  public Layout describe(
      List<Found> files, FileOptions options, boolean unionByName, Runnable cancellation)
      throws IOException {
    boolean text = options.isSet("binary_as_string");
    FileRounding rounding = options.rounding();
    options.requireNoOthers();
    Map<String, SqlType> types = new LinkedHashMap<>();
    List<Found> described = unionByName ? files : files.subList(0, 1);
    double count = 0;
    Footers footers = new Footers();
    for (Found file : described) {
      cancellation.run();
      try (ParquetRows rows = new ParquetRows(file.path(), footers.of(file.path()))) {
        count += (double) rows.count();
        for (Type field : rows.schema().getFields()) {
          SqlType type = typeOf(field, rows);
          types.merge(
              field.getName(),
              text && type.equals(SqlType.BYTES) ? SqlType.TEXT : type,
              (a, b) ->
                  a.equals(b)
                      ? a
                      : Objects.requireNonNullElse(SqlType.common(a, b), SqlType.TEXT)
                          .unconstrained());
        }
      }
    }
    List<Field> columns = new ArrayList<>();
    types.forEach((name, type) -> columns.add(new Field(name, type)));
    return new Columns(
        columns, count * files.size() / described.size(), unionByName, text, rounding, footers);
  }

  private static SqlType typeOf(Type field, ParquetRows rows) {
    return ColumnReader.type(field, rows.metadata().get(ParquetExport.TYPE_KEY + field.getName()));
  }

  private record Columns(
      List<Field> columns,
      double estimatedRows,
      boolean optional,
      boolean binaryAsText,
      FileRounding rounding,
      Footers footers)
      implements Layout {
    @Override
    public Reader open(Found file, int[] wanted, List<Hint> hints) throws IOException {
      return openPart(file, -1, wanted, hints);
    }

    /// A part is a row group, which its reader holds in memory.
    @Override
    public int parts(Found file) throws IOException {
      Runtime runtime = Runtime.getRuntime();
      long limit = runtime.maxMemory() / 8 / runtime.availableProcessors();
      List<BlockMetaData> groups = footers.of(file.path()).getBlocks();
      return groups.stream().anyMatch(group -> group.getCompressedSize() > limit)
          ? 0
          : Math.max(1, groups.size());
    }

    @Override
    public boolean mayMatch(Found file, int part, List<Hint> hints) throws IOException {
      return hints.isEmpty() || !narrowed(file, part, hints).getBlocks().isEmpty();
    }

    /// Returns a file's footer with the row groups that can pass the hints: one, or any if `part`
    /// is -1.
    private ParquetMetadata narrowed(Found file, int part, List<Hint> hints) throws IOException {
      ParquetMetadata footer = footers.of(file.path());
      List<BlockMetaData> all = footer.getBlocks();
      List<BlockMetaData> groups =
          new ArrayList<>(
              part < 0
                  ? all
                  : all.subList(Math.min(part, all.size()), Math.min(part + 1, all.size())));
      for (Hint hint : hints) {
        Type field = field(footer.getFileMetaData().getSchema(), hint.column());
        SqlType type = columns.get(hint.column()).type();
        if (field != null && GroupFilter.applies(field, type)) {
          groups.removeIf(group -> !new GroupFilter(field, type, hint).mayMatch(group));
        }
      }
      return new ParquetMetadata(footer.getFileMetaData(), groups);
    }

    @Override
    public Reader openPart(Found file, int part, int[] wanted, List<Hint> hints)
        throws IOException {
      ParquetRows rows = new ParquetRows(file.path(), narrowed(file, part, hints));
      try {
        return new Scan(this, rows, wanted);
      } catch (RuntimeException e) {
        rows.close();
        throw e;
      }
    }

    /// Returns a column's field in a file, or null if it may be missing.
    @Nullable Type field(MessageType schema, int column) {
      String name = columns.get(column).name();
      if (!schema.containsField(name) && !optional) {
        throw FileFormat.missing(name);
      }
      return schema.containsField(name) ? schema.getType(name) : null;
    }
  }

  private static final class Scan implements Reader {
    private final ParquetRows rows;
    private final List<Type> fields = new ArrayList<>();
    private final List<Function<Group, @Nullable Object>> readers = new ArrayList<>();
    private final List<LateColumn> vectors = new ArrayList<>();
    private final @Nullable Object[] row;

    /// The rows left, if no column has to be read.
    private long blank;

    Scan(Columns layout, ParquetRows rows, int[] wanted) {
      this.rows = rows;
      row = new Object[wanted.length];
      for (int column : wanted) {
        Type field = layout.field(rows.schema(), column);
        readers.add(field == null ? _ -> null : reader(layout, field, layout.columns.get(column)));
      }
      rows.checkGroups(name -> fields.stream().anyMatch(field -> field.getName().equals(name)));

      if (fields.isEmpty()) {
        blank = rows.count();
      } else {
        rows.rewind(fields);
      }
    }

    /// Converts for the type that the column has in the first file.
    private Function<Group, @Nullable Object> reader(Columns layout, Type field, Field column) {
      int position = fields.size();
      fields.add(field);
      boolean decodes = layout.binaryAsText && typeOf(field, rows).equals(SqlType.BYTES);
      SqlType type = decodes ? SqlType.BYTES : column.type();
      boolean round = layout.rounding.covers(typeOf(field, rows), type);
      ColumnReader reader =
          new ColumnReader(field, column.name(), type, new ExactValues(Zone.UTC, round));
      VectorColumn vector = decodes ? null : VectorColumn.of(field, type, reader);
      if (vector != null) {
        vectors.add(new LateColumn(vector));
      }
      return group -> {
        Object value = reader.read(group, position);
        return decodes && value instanceof byte[] bytes
            ? Scalars.text(Binary.fromConstantByteArray(bytes))
            : value;
      };
    }

    @Override
    public @Nullable Object @Nullable [] next() throws IOException {
      if (fields.isEmpty()) {
        return blank-- > 0 ? row : null;
      }
      Group group = rows.next();
      for (int i = 0; group != null && i < row.length; i++) {
        row[i] = readers.get(i).apply(group);
      }
      return group == null ? null : row;
    }

    @Override
    public int read(ColumnVector[] into, int max) throws IOException {
      if (row.length == 0) {
        int count = Math.clamp(blank, 0, max);
        blank -= count;
        return count;
      }
      return vectors.size() == row.length ? rows.read(vectors, into, max) : -1;
    }

    @Override
    public boolean defer(boolean[] late) {
      for (int i = 0; i < vectors.size(); i++) {
        vectors.get(i).deferred = late[i];
      }
      return vectors.size() == row.length;
    }

    @Override
    public ColumnVector deferred(int column, int[] chosen, int count) throws IOException {
      return rows.guarded(() -> vectors.get(column).values(chosen, count));
    }

    @Override
    public void close() throws IOException {
      rows.close();
    }
  }
}
