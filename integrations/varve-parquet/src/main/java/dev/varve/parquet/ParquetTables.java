package dev.varve.parquet;

import dev.varve.Locations;
import dev.varve.kv.VarveException;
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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.stream.Gatherers;
import org.apache.parquet.example.data.Group;
import org.apache.parquet.hadoop.metadata.BlockMetaData;
import org.apache.parquet.hadoop.metadata.ParquetMetadata;
import org.apache.parquet.schema.MessageType;
import org.apache.parquet.schema.Type;
import org.jspecify.annotations.Nullable;

/// `read_parquet`. It reads only the wanted columns, of the row groups that a query can want.
public final class ParquetTables implements FileFormat {
  private static final int BATCH_FILES = 16;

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
    boolean json = options.isSet("lists_as_json");
    FileRounding rounding = options.rounding();
    options.requireNoOthers();
    Footers footers = new Footers();
    FileSchemas schemas = new FileSchemas(text, json);
    Map<Found, String> unread = new HashMap<>();
    double count = 0;
    for (List<Found> batch : files.stream().gather(Gatherers.windowFixed(BATCH_FILES)).toList()) {
      prefetch(batch, footers);
      for (Found file : batch) {
        cancellation.run();
        boolean addsColumns = unionByName || file.equals(files.getFirst());
        try {
          ParquetMetadata footer = footers.of(file.path());
          schemas.add(footer, addsColumns);
          count += (double) footer.getBlocks().stream().mapToLong(BlockMetaData::getRowCount).sum();
        } catch (IOException | VarveException e) {
          // A query that reads a later file fails then, and one that skips it by name need not.
          if (addsColumns) {
            throw e;
          }
          unread.put(file, String.valueOf(e.getMessage()));
        }
      }
    }
    return new Columns(schemas.columns(), count, unionByName, rounding, Zone.UTC, footers, unread);
  }

  /// Overlaps the requests to object storage.
  private static void prefetch(List<Found> files, Footers footers) {
    if (files.size() > 1 && Locations.isRemote(files.getFirst().path())) {
      try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
        // The caller meets any failure again.
        files.forEach(file -> {
          var _ = threads.submit(() -> footers.of(file.path()));
        });
      }
    }
  }

  /// @param unread why a file had no part in the choice of the types
  private record Columns(
      List<Field> columns,
      double estimatedRows,
      boolean optional,
      FileRounding rounding,
      Zone zone,
      Footers footers,
      Map<Found, String> unread)
      implements Layout {
    @Override
    public Layout in(Zone session) {
      return new Columns(columns, estimatedRows, optional, rounding, session, footers, unread);
    }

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
      if (unread.containsKey(file)) {
        throw new IOException(unread.get(file));
      }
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
      Set<String> duplicates = ParquetRows.duplicates(rows.schema());
      for (int column : wanted) {
        Type field = layout.field(rows.schema(), column);
        if (field != null) {
          ParquetRows.checkField(field, duplicates);
        }
        readers.add(field == null ? _ -> null : reader(layout, field, layout.columns.get(column)));
      }
      rows.checkGroups(name -> fields.stream().anyMatch(field -> field.getName().equals(name)));

      if (fields.isEmpty()) {
        blank = rows.count();
      } else {
        rows.rewind(fields);
      }
    }

    private Function<Group, @Nullable Object> reader(Columns layout, Type field, Field column) {
      int position = fields.size();
      fields.add(field);
      SqlType type = column.type();
      SqlType own = FileSchemas.typeOf(field, rows.footer());
      boolean round = layout.rounding.covers(own, type);
      ColumnReader reader =
          new ColumnReader(field, column.name(), type, new ExactValues(layout.zone, round), true);
      VectorColumn vector = VectorColumn.of(field, type, reader);
      if (vector != null) {
        vectors.add(new LateColumn(vector));
      }
      return group -> reader.read(group, position);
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
