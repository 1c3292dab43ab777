package dev.varve.sql.function;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;

/// Built-in functions that are loaded together. Overloads are tried in the order of their groups.
enum FunctionGroup {
  TEXT("TextFunctions"),
  NUMBER("NumberFunctions"),
  TIME("TimeFunctions"),
  JSON("JsonFunctions"),
  CATALOG("CatalogFunctions"),
  SCHEMA("SchemaFunctions"),
  TYPE("TypeFunctions"),
  RELATION("RelationFunctions"),
  OBJECT("ObjectFunctions"),
  TYPE_MODIFIER("TypeModifierFunctions"),
  SIZE("SizeFunctions"),
  PIN("PinFunctions"),
  REDIS("RedisFunctions"),
  SEQUENCE("SequenceFunctions"),
  SESSION("SessionFunctions"),
  ACTIVITY("ActivityFunctions"),
  MONITOR("MonitorFunctions"),
  REPLICATION("ReplicationFunctions"),
  PRIVILEGE("PrivilegeFunctions"),
  LARGE_OBJECT("LargeObjectFunctions"),
  AGGREGATES("Aggregates"),
  ANALYTIC("Aggregates", "addAnalytic"),
  OPERATOR("OperatorFunctions"),
  VECTOR("VectorFunctions"),
  SHAPE("ShapeFunctions"),
  GEOMETRY("GeometryFunctions"),
  ARRAY("ArrayFunctions"),
  VALUE("ValueFunctions"),
  UUID("UuidFunctions"),
  CRYPTO("CryptoFunctions"),
  CITEXT("CitextFunctions"),
  SERIES("SeriesFunctions"),
  SAMPLING("Sampling"),
  BIT("BitFunctions"),
  NETWORK("NetworkFunctions"),
  MONEY("MoneyFunctions"),
  TEXT_SEARCH("TextSearchFunctions"),
  TS_VALUE("TsValueFunctions"),
  TS_QUERYING("TsQueryingFunctions"),
  TRIGRAM("TrigramFunctions"),
  RANGE("RangeFunctions"),
  LIST_TEXT("ListTextFunctions"),
  SHAPE_OVERLAP("ShapeFunctions", "addOverlap"),
  HSTORE("HstoreFunctions"),
  UNACCENT("UnaccentFunctions"),
  LTREE("LtreeFunctions"),
  POSTGIS("PostgisFunctions"),
  GEOGRAPHY("GeographyFunctions"),
  FIGURE("FigureFunctions"),
  XML("XmlFunctions"),
  CUBE("cube.CubeFunctions"),
  EARTHDISTANCE("earthdistance.EarthFunctions"),
  FUZZYSTRMATCH("fuzzystrmatch.FuzzyFunctions"),
  INTARRAY("intarray.IntArrayFunctions"),
  GENERAL("Builtins", "addGeneral");

  private final String className;
  private final String method;

  FunctionGroup(String className) {
    this(className, "addTo");
  }

  /// A group is found by name, so that this package imports none of the packages that build on it.
  FunctionGroup(String className, String method) {
    this.className = className;
    this.method = method;
  }

  /// Declares the group's functions, and returns them by name.
  Map<String, List<ScalarFunction>> load() {
    Builtins table = new Builtins(isOfSession());
    try {
      Method declares =
          Class.forName(FunctionGroup.class.getPackageName() + "." + className)
              .getDeclaredMethod(method, Builtins.class);
      declares.setAccessible(true);
      declares.invoke(null, table);
    } catch (ReflectiveOperationException e) {
      if (e.getCause() instanceof Error error) {
        throw error;
      }
      throw new LinkageError("cannot load the functions of " + className, e);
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
