package dev.varve.search.vector;

import dev.varve.search.index.IndexOptions;
import dev.varve.search.index.Tenants;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.setting.SettingTable;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import org.jspecify.annotations.Nullable;

/// The options of a vector index.
final class VectorOptions {
  /// The [#effort] of a search that compares all codes, and misses no row.
  static final int EXACT = Integer.MAX_VALUE;

  final VectorSpace space;
  final Tenants tenants;

  /// Null if each segment chooses its own.
  final @Nullable CodeWidth width;

  final int links;
  final int efConstruction;
  private final int efSearch;

  /// The `lists` of an `ivfflat` index, and 0 for any other.
  private final int lists;

  VectorOptions(Table table, Index index) {
    SqlType type = index.searchedParts() == 1 ? index.type(table, 0) : SqlType.NULL;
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
      options.allowOnly("lists", Index.TENANT);
    } else {
      options.allowOnly(
          "metric", "quantization", "m", "ef_construction", "ef_search", Index.TENANT);
    }
    tenants = new Tenants(index.hasTenant());
    width =
        switch (space.isNative()
            ? options.choice("quantization", "auto", "int4", "int8", "none")
            : options.choice("quantization", "auto", "none")) {
          case "int4" -> CodeWidth.FOUR;
          case "int8" -> CodeWidth.SEVEN;
          case "none" -> CodeWidth.FLOAT;
          default -> null;
        };
    links = options.number("m", 16, 2, 128);
    efConstruction = options.number("ef_construction", 100, 4, 3200);
    efSearch = options.number("ef_search", 64, 1, 10_000);
    lists = flat ? options.number("lists", 100, 1, 32_768) : 0;
  }

  /// Returns how many candidates a search of some rows keeps; [#EXACT] for an exact one. An
  /// `ivfflat` index compares about as many vectors as the probed lists would hold.
  int effort(StatementContext statement, int rows) {
    if (lists == 0) {
      return statement.efSearch() > 0 ? statement.efSearch() : efSearch;
    }
    long probes = statement.settings().get(SettingTable.IVFFLAT_PROBES);
    return probes >= lists
        ? EXACT
        : Math.clamp(rows * probes / lists / SegmentSearch.COMPARISONS_PER_NODE, efSearch, 10_000);
  }
}
