package dev.varve.search;

import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.setting.SettingTable;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;

/// The options of a vector index.
final class VectorOptions {
  /// A search of a graph compares about this many vectors for each candidate that it keeps.
  private static final int COMPARISONS_PER_CANDIDATE = 16;

  final VectorSpace space;
  final boolean quantized;
  final int links;
  final int efConstruction;
  private final int efSearch;

  /// The `lists` of an `ivfflat` index, and 0 for any other.
  private final int lists;

  VectorOptions(Table table, Index index) {
    SqlType type = index.columns().size() == 1 ? index.type(table, 0) : SqlType.NULL;
    space = new VectorSpace(type, Metric.of(index));
    String operatorClass = index.shape().classes().get(0);
    if (operatorClass != null
        && !operatorClass.startsWith(type.definition().identity().name() + "_")) {
      throw new SqlException(
          SqlState.DATATYPE_MISMATCH,
          "operator class " + Names.quote(operatorClass) + " does not accept data type " + type);
    }
    IndexOptions options = new IndexOptions(index);
    boolean flat = index.method().equals("ivfflat");
    if (flat) {
      options.allowOnly("lists");
    } else {
      options.allowOnly("metric", "quantization", "m", "ef_construction", "ef_search");
    }
    quantized =
        (space.isNative()
                ? options.choice("quantization", "none", "int8")
                : options.choice("quantization", "none"))
            .equals("int8");
    links = options.number("m", 16, 2, 128);
    efConstruction = options.number("ef_construction", 100, 4, 3200);
    efSearch = options.number("ef_search", 64, 1, 10_000);
    lists = flat ? options.number("lists", 100, 1, 32_768) : 0;
  }

  /// Returns how many candidates a search of some rows keeps; `Integer.MAX_VALUE` for an exact one.
  /// An `ivfflat` index compares about as many vectors as the probed lists would hold.
  int effort(StatementContext statement, int rows) {
    if (lists == 0) {
      return statement.efSearch() > 0 ? statement.efSearch() : efSearch;
    }
    long probes = statement.settings().get(SettingTable.IVFFLAT_PROBES);
    return probes >= lists
        ? Integer.MAX_VALUE
        : Math.clamp(rows * probes / lists / COMPARISONS_PER_CANDIDATE, efSearch, 10_000);
  }
}
