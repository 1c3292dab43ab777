package dev.varve.parquet;

import dev.varve.kv.UsageException;
import dev.varve.sql.function.TableFunction.Field;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.SqlType.Kind;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.parquet.column.statistics.Statistics;
import org.apache.parquet.hadoop.metadata.BlockMetaData;
import org.apache.parquet.hadoop.metadata.ColumnChunkMetaData;
import org.apache.parquet.hadoop.metadata.ParquetMetadata;
import org.apache.parquet.schema.LogicalTypeAnnotation.UnknownLogicalTypeAnnotation;
import org.apache.parquet.schema.Type;

/// Finds for each column of some files a type that holds its values from all of them.
final class FileSchemas {
  private final boolean binaryAsText;
  private final boolean listsAsJson;

  /// Each column's type by the files that have only nulls in it, which counts only if all do.
  private final Map<String, SqlType> ofNulls = new LinkedHashMap<>();

  private final Map<String, SqlType> ofValues = new HashMap<>();

  FileSchemas(boolean binaryAsText, boolean listsAsJson) {
    this.listsAsJson = listsAsJson;
    this.binaryAsText = binaryAsText;
  }

  /// Returns the type of a field by its file alone, or [SqlType#NULL] if it has none or cannot be
  /// read.
  static SqlType typeOf(Type field, ParquetMetadata footer) {
    if (field.getLogicalTypeAnnotation() instanceof UnknownLogicalTypeAnnotation) {
      return SqlType.NULL;
    }
    try {
      ParquetRows.checkField(field, Set.of());
      SqlType type = ColumnReader.type(field, ParquetExport.declaredType(footer, field.getName()));
      SqlType array = type.isJson() ? Lists.typeOf(field) : null;
      return array != null ? array : type;
    } catch (UsageException | SqlException _) {
      return SqlType.NULL; // Only a query of this column fails.
    }
  }

  /// @param addsColumns whether a name that earlier files lack becomes a column
  void add(ParquetMetadata footer, boolean addsColumns) {
    Map<String, Boolean> hasValues = new HashMap<>();
    for (BlockMetaData block : footer.getBlocks()) {
      for (ColumnChunkMetaData chunk : block.getColumns()) {
        Statistics<?> known = chunk.getStatistics();
        boolean allNull =
            chunk.getValueCount() == 0
                || (chunk.getPath().size() == 1
                    && known != null
                    && known.isNumNullsSet()
                    && known.getNumNulls() == chunk.getValueCount());
        hasValues.merge(chunk.getPath().toArray()[0], !allNull, Boolean::logicalOr);
      }
    }
    for (Type field : footer.getFileMetaData().getSchema().getFields()) {
      String name = field.getName();
      if (!addsColumns && !ofNulls.containsKey(name)) {
        continue;
      }
      SqlType type = typeOf(field, footer);
      type = binaryAsText && type.equals(SqlType.BYTES) ? SqlType.TEXT : type;
      type = !listsAsJson ? marked(type, field) : type.isArray() ? SqlType.JSON : type;
      boolean counts = hasValues.getOrDefault(name, false);
      ofNulls.merge(name, counts ? SqlType.NULL : type, FileSchemas::common);
      ofValues.merge(name, counts ? type : SqlType.NULL, FileSchemas::common);
    }
  }

  /// Tells the JSON that stands for groups from a file's own JSON.
  private static SqlType marked(SqlType type, Type field) {
    if (type.equals(SqlType.JSON.array())) {
      return Objects.requireNonNull(Lists.element(field)).isPrimitive()
          ? type
          : SqlType.NESTED_JSON.array();
    }
    return type.equals(SqlType.JSON) && !field.isPrimitive() ? SqlType.NESTED_JSON : type;
  }

  List<Field> columns() {
    return ofNulls.entrySet().stream()
        .map(each -> {
          SqlType type = ofValues.getOrDefault(each.getKey(), SqlType.NULL);
          type = type.kind() != Kind.NULL ? type : each.getValue();
          return new Field(each.getKey(), type.kind() != Kind.NULL ? type : SqlType.TEXT);
        })
        .toList();
  }

  /// Unlike in SQL, no value is parsed or rounded. Types of different families meet in text.
  private static SqlType common(SqlType a, SqlType b) {
    if (a.equals(b) || b.kind() == Kind.NULL) {
      return a;
    } else if (a.kind() == Kind.NULL) {
      return b;
    } else if (a.isSame(b)) {
      return a.unconstrained();
    } else if (isList(a) && isList(b)) {
      return common(element(a), element(b)).array();
    } else if (a.isNumeric() && b.isNumeric()) {
      boolean exact = a.kind() == Kind.DECIMAL || b.kind() == Kind.DECIMAL;
      return exact ? SqlType.DECIMAL : wider(a, b);
    }
    return a.isDateTime() && b.isDateTime() ? wider(a, b) : SqlType.TEXT;
  }

  private static SqlType wider(SqlType a, SqlType b) {
    return Objects.requireNonNull(SqlType.common(a, b));
  }

  private static boolean isList(SqlType type) {
    return type.isArray() || type.kind() == Kind.VECTOR;
  }

  private static SqlType element(SqlType list) {
    return list.isArray() ? list.element() : SqlType.REAL;
  }
}
