package dev.varve.parquet;

import dev.varve.kv.SpillFile;
import dev.varve.kv.Store;
import dev.varve.kv.UsageException;
import dev.varve.sql.plan.ResultColumn;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.ValueCodec;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import org.apache.parquet.hadoop.ParquetWriter;
import org.apache.parquet.hadoop.metadata.FileMetaData;
import org.apache.parquet.hadoop.metadata.ParquetMetadata;
import org.jspecify.annotations.Nullable;

/// Writes query results as Parquet. Every value is written exactly.
///
/// The stream is flushed and left open. After a failure it lacks the footer, so no reader takes it
/// for a complete file.
public final class ParquetExport {
  /// The prefix of the metadata entries that hold each column's SQL type.
  static final String TYPE_KEY = "varve.type.";

  private interface Rows {
    @Nullable Object @Nullable [] next() throws IOException;
  }

  private ParquetExport() {}

  /// Returns a column's SQL type if the file is an export, or null. Other programs keep the entry
  /// when they change the values, but then name themselves and their schema.
  static @Nullable String declaredType(ParquetMetadata footer, String column) {
    FileMetaData file = footer.getFileMetaData();
    String declared = file.getKeyValueMetaData().get(TYPE_KEY + column);
    return declared != null
            && String.valueOf(file.getCreatedBy()).startsWith("parquet-mr")
            && file.getSchema().getName().equals(RowWriter.SCHEMA)
            && !file.getKeyValueMetaData().containsKey("ARROW:schema")
        ? declared
        : null;
  }

  /// Runs a query and writes its result. Returns the number of rows.
  public static long query(
      Database database, OutputStream out, String sql, @Nullable Object... parameters)
      throws IOException {
    try (Session session = database.session()) {
      if (!session.prepare(sql).returnsRows()) {
        throw new UsageException("only a statement that returns rows can be written as Parquet");
      }
      try (SqlResult result = session.execute(sql, parameters)) {
        return write(database, out, result, _ -> {});
      }
    }
  }

  /// Writes the remaining rows of a result. Returns their number.
  ///
  /// @param progress receives the number of rows read so far; an exception from it stops the export
  public static long write(
      Database database, OutputStream out, SqlResult result, LongConsumer progress)
      throws IOException {
    return writeResult(database.store(), out, result, progress);
  }

  /// Like [#write(Database, OutputStream, SqlResult, LongConsumer)]. `store` provides the temporary
  /// file that some types need.
  public static long writeResult(
      Store store, OutputStream out, SqlResult result, LongConsumer progress) throws IOException {
    Map<String, String> metadata = metadata(result.columns());
    List<ColumnWriter> columns = result.columns().stream().map(ColumnWriter::new).toList();
    if (columns.stream().noneMatch(ColumnWriter::dependsOnValues)) {
      return write(result::next, columns, metadata, out, progress);
    }
    try (SpillFile spool = store.createSpillFile()) {
      long count = spool(result, columns, spool, progress);
      DataInputStream in = new DataInputStream(spool.input());
      Rows rows = () -> in.readBoolean() ? read(in, columns.size()) : null;
      return write(rows, columns, metadata, out, _ -> progress.accept(count));
    }
  }

  private static Map<String, String> metadata(List<ResultColumn> columns) {
    if (columns.isEmpty()) {
      throw new UsageException("only a statement that returns rows can be written as Parquet");
    }
    Map<String, String> metadata = new LinkedHashMap<>();
    for (ResultColumn column : columns) {
      if (metadata.put(TYPE_KEY + column.name(), column.type().toString()) != null) {
        throw new UsageException(
            "two columns are named " + Names.quote(column.name()) + "; rename one with AS");
      }
    }
    return metadata;
  }

  private static long spool(
      SqlResult result, List<ColumnWriter> columns, SpillFile spool, LongConsumer progress)
      throws IOException {
    long count = 0;
    try (DataOutputStream out = new DataOutputStream(spool.output())) {
      for (@Nullable Object[] row = result.next(); row != null; row = result.next()) {
        out.writeBoolean(true);
        for (int i = 0; i < columns.size(); i++) {
          columns.get(i).observe(row[i]);
          ValueCodec.write(out, row[i]);
        }
        if (++count % 1024 == 0) {
          progress.accept(count);
        }
      }
      out.writeBoolean(false);
    }
    return count;
  }

  private static @Nullable Object[] read(DataInputStream in, int width) throws IOException {
    @Nullable Object[] row = new Object[width];
    for (int i = 0; i < width; i++) {
      row[i] = ValueCodec.read(in);
    }
    return row;
  }

  private static long write(
      Rows rows,
      List<ColumnWriter> columns,
      Map<String, String> metadata,
      OutputStream out,
      LongConsumer progress)
      throws IOException {
    OutputStream buffered = new BufferedOutputStream(out, 1 << 16);
    // The writer holds only heap memory. It is not closed after a failure, as that adds the footer.
    ParquetWriter<@Nullable Object[]> writer =
        RowWriter.open(columns.stream().map(ColumnWriter::encoding).toList(), metadata, buffered);
    long count = 0;
    for (@Nullable Object[] row = rows.next(); row != null; row = rows.next()) {
      writer.write(row);
      if (++count % 1024 == 0) {
        progress.accept(count);
      }
    }
    writer.close();
    buffered.flush();
    return count;
  }
}
