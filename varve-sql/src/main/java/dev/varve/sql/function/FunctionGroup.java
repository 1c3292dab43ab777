package dev.varve.sql.function;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;

/// Built-in functions that are loaded together. Overloads are tried in the order of their groups.
enum FunctionGroup {
  TEXT("text.TextFunctions"),
  NUMBER("number.NumberFunctions"),
  TIME("time.TimeFunctions"),
  JSON("json.JsonFunctions"),
  CATALOG("information.CatalogFunctions"),
  SCHEMA("information.SchemaFunctions"),
  TYPE("information.TypeFunctions"),
  RELATION("information.RelationFunctions"),
  OBJECT("information.ObjectFunctions"),
  TYPE_MODIFIER("information.TypeModifierFunctions"),
  SIZE("information.SizeFunctions"),
  PIN("state.PinFunctions"),
  REDIS("state.RedisFunctions"),
  SEQUENCE("state.SequenceFunctions"),
  SESSION("state.SessionFunctions"),
  ACTIVITY("state.ActivityFunctions"),
  MONITOR("state.MonitorFunctions"),
  REPLICATION("state.ReplicationFunctions"),
  PRIVILEGE("information.PrivilegeFunctions"),
  LARGE_OBJECT("state.LargeObjectFunctions"),
  AGGREGATES("aggregate.Aggregates"),
  ANALYTIC("aggregate.Aggregates", "addAnalytic"),
  OPERATOR("OperatorFunctions"),
  VECTOR("vector.VectorFunctions"),
  SHAPE("postgis.ShapeFunctions"),
  GEOMETRY("postgis.GeometryFunctions"),
  ARRAY("ArrayFunctions"),
  VALUE("ValueFunctions"),
  UUID("text.UuidFunctions"),
  CRYPTO("crypt.CryptoFunctions"),
  CITEXT("citext.CitextFunctions"),
  SERIES("SeriesFunctions"),
  SAMPLING("Sampling"),
  BIT("text.BitFunctions"),
  NETWORK("NetworkFunctions"),
  MONEY("number.MoneyFunctions"),
  TEXT_SEARCH("textsearch.TextSearchFunctions"),
  TS_VALUE("textsearch.TsValueFunctions"),
  TS_QUERYING("textsearch.TsQueryingFunctions"),
  TRIGRAM("trigram.TrigramFunctions"),
  RANGE("range.RangeFunctions"),
  SHAPE_OVERLAP("postgis.ShapeFunctions", "addOverlap"),
  HSTORE("hstore.HstoreFunctions"),
  UNACCENT("unaccent.UnaccentFunctions"),
  LTREE("ltree.LtreeFunctions"),
  POSTGIS("postgis.PostgisFunctions"),
  GEOGRAPHY("postgis.GeographyFunctions"),
  FIGURE("FigureFunctions"),
  XML("text.XmlFunctions"),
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
