package dev.varve.sql.function;

import java.util.List;
import java.util.Map;

/// Built-in functions that are loaded together. Overloads are tried in the order of their groups.
enum FunctionGroup {
  TEXT,
  NUMBER,
  TIME,
  JSON,
  CATALOG,
  SCHEMA,
  TYPE,
  RELATION,
  OBJECT,
  TYPE_MODIFIER,
  SIZE,
  PIN,
  REDIS,
  SEQUENCE,
  SESSION,
  ACTIVITY,
  MONITOR,
  REPLICATION,
  PRIVILEGE,
  LARGE_OBJECT,
  AGGREGATES,
  ANALYTIC,
  OPERATOR,
  VECTOR,
  SHAPE,
  GEOMETRY,
  ARRAY,
  VALUE,
  UUID,
  CRYPTO,
  CITEXT,
  SERIES,
  SAMPLING,
  BIT,
  NETWORK,
  MONEY,
  TEXT_SEARCH,
  TS_VALUE,
  TS_QUERYING,
  TRIGRAM,
  RANGE,
  LIST_TEXT,
  SHAPE_OVERLAP,
  HSTORE,
  UNACCENT,
  LTREE,
  POSTGIS,
  GEOGRAPHY,
  FIGURE,
  XML,
  GENERAL;

  /// Declares the group's functions, and returns them by name.
  Map<String, List<ScalarFunction>> load() {
    Builtins table = new Builtins(isOfSession());
    // Method references would load every group's class.
    switch (this) {
      case TEXT -> TextFunctions.addTo(table);
      case NUMBER -> NumberFunctions.addTo(table);
      case TIME -> TimeFunctions.addTo(table);
      case JSON -> JsonFunctions.addTo(table);
      case CATALOG -> CatalogFunctions.addTo(table);
      case SCHEMA -> SchemaFunctions.addTo(table);
      case TYPE -> TypeFunctions.addTo(table);
      case RELATION -> RelationFunctions.addTo(table);
      case OBJECT -> ObjectFunctions.addTo(table);
      case TYPE_MODIFIER -> TypeModifierFunctions.addTo(table);
      case SIZE -> SizeFunctions.addTo(table);
      case PIN -> PinFunctions.addTo(table);
      case REDIS -> RedisFunctions.addTo(table);
      case SEQUENCE -> SequenceFunctions.addTo(table);
      case SESSION -> SessionFunctions.addTo(table);
      case ACTIVITY -> ActivityFunctions.addTo(table);
      case REPLICATION -> ReplicationFunctions.addTo(table);
      case MONITOR -> MonitorFunctions.addTo(table);
      case PRIVILEGE -> PrivilegeFunctions.addTo(table);
      case LARGE_OBJECT -> LargeObjectFunctions.addTo(table);
      case AGGREGATES -> Aggregates.addTo(table);
      case ANALYTIC -> Aggregates.addAnalytic(table);
      case OPERATOR -> OperatorFunctions.addTo(table);
      case VECTOR -> VectorFunctions.addTo(table);
      case SHAPE -> ShapeFunctions.addTo(table);
      case GEOMETRY -> GeometryFunctions.addTo(table);
      case ARRAY -> ArrayFunctions.addTo(table);
      case VALUE -> ValueFunctions.addTo(table);
      case UUID -> UuidFunctions.addTo(table);
      case CRYPTO -> CryptoFunctions.addTo(table);
      case CITEXT -> CitextFunctions.addTo(table);
      case SERIES -> SeriesFunctions.addTo(table);
      case SAMPLING -> Sampling.addTo(table);
      case BIT -> BitFunctions.addTo(table);
      case NETWORK -> NetworkFunctions.addTo(table);
      case MONEY -> MoneyFunctions.addTo(table);
      case TEXT_SEARCH -> TextSearchFunctions.addTo(table);
      case TS_VALUE -> TsValueFunctions.addTo(table);
      case TS_QUERYING -> TsQueryingFunctions.addTo(table);
      case TRIGRAM -> TrigramFunctions.addTo(table);
      case RANGE -> RangeFunctions.addTo(table);
      case LIST_TEXT -> ListTextFunctions.addTo(table);
      case SHAPE_OVERLAP -> ShapeFunctions.addOverlap(table);
      case HSTORE -> HstoreFunctions.addTo(table);
      case UNACCENT -> UnaccentFunctions.addTo(table);
      case LTREE -> LtreeFunctions.addTo(table);
      case POSTGIS -> PostgisFunctions.addTo(table);
      case GEOGRAPHY -> GeographyFunctions.addTo(table);
      case FIGURE -> FigureFunctions.addTo(table);
      case XML -> XmlFunctions.addTo(table);
      case GENERAL -> table.addGeneral();
    }
    return table.table;
  }

  private boolean isOfSession() {
    return switch (this) {
      case CATALOG,
          SCHEMA,
          TYPE,
          RELATION,
          OBJECT,
          TYPE_MODIFIER,
          SIZE,
          PIN,
          REDIS,
          SEQUENCE,
          SESSION,
          ACTIVITY,
          MONITOR,
          PRIVILEGE,
          REPLICATION,
          LARGE_OBJECT ->
          true;
      default -> false;
    };
  }
}
