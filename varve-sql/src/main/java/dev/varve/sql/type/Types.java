package dev.varve.sql.type;

import dev.varve.sql.type.SqlType.Kind;
import dev.varve.sql.type.cube.CubeType;
import dev.varve.sql.type.geography.GeographyType;
import dev.varve.sql.type.geometry.BoxType;
import dev.varve.sql.type.geometry.GeometryType;
import dev.varve.sql.type.hstore.HstoreType;
import dev.varve.sql.type.intarray.IntQuery;
import dev.varve.sql.type.json.JsonbType;
import dev.varve.sql.type.jsonpath.JsonPathType;
import dev.varve.sql.type.ltree.LtreeType;
import dev.varve.sql.type.network.InetType;
import dev.varve.sql.type.network.MacAddress8Type;
import dev.varve.sql.type.network.MacAddressType;
import dev.varve.sql.type.plane.FigureType;
import dev.varve.sql.type.range.RangeType;
import dev.varve.sql.type.textsearch.LanguageType;
import dev.varve.sql.type.textsearch.TsQueryType;
import dev.varve.sql.type.textsearch.TsVectorType;
import dev.varve.sql.type.time.TimeTzType;
import dev.varve.sql.type.vector.HalfVectorType;
import dev.varve.sql.type.vector.SparseVectorType;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The built-in types, by name and by object identifier.
public final class Types {
  private static final Set<String> VARCHAR =
      Set.of("varchar", "character varying", "char varying", "nvarchar");

  /// The types that have their own [Kind], by name.
  private static final Map<String, DataType> OF_KINDS = new LinkedHashMap<>();

  static {
    for (Kind kind : Kind.values()) {
      if (kind != Kind.NULL && kind != Kind.OTHER) {
        addNames(OF_KINDS, SqlType.of(kind).definition());
      }
    }
  }

  /// Loads the classes of the other types when one is first looked for.
  private static final class All {
    private static final List<SqlType> OTHERS =
        List.of(
            // In alphabetical order, one on each line.
            BitType.BIT,
            BitType.VARBIT,
            BoxType.BOX2D,
            BoxType.BOX3D,
            InetType.CIDR,
            CitextType.CITEXT,
            CubeType.CUBE,
            FigureType.BOX.type(),
            FigureType.CIRCLE.type(),
            FigureType.LINE.type(),
            FigureType.LSEG.type(),
            FigureType.PATH.type(),
            FigureType.POLYGON.type(),
            GeographyType.GEOGRAPHY,
            GeometryType.GEOMETRY,
            HalfVectorType.HALFVEC,
            HstoreType.HSTORE,
            InetType.INET,
            IntQuery.TYPE,
            LtreeType.LQUERY,
            LtreeType.LTREE,
            LtreeType.LTXTQUERY,
            MacAddressType.MACADDR,
            MacAddress8Type.MACADDR8,
            MoneyType.MONEY,
            NameType.BYTE,
            CharType.CHAR,
            JsonbType.JSONB,
            JsonPathType.JSONPATH,
            NameType.NAME,
            NumberListType.INT2VECTOR,
            NumberListType.OIDVECTOR,
            ObjectIdType.REGCLASS.type(),
            ObjectIdType.REGCOLLATION.type(),
            ObjectIdType.REGNAMESPACE.type(),
            ObjectIdType.REGOPER.type(),
            ObjectIdType.REGOPERATOR.type(),
            ObjectIdType.REGPROC.type(),
            ObjectIdType.REGPROCEDURE.type(),
            ObjectIdType.REGROLE.type(),
            ObjectIdType.REGTYPE.type(),
            LanguageType.REGCONFIG.type(),
            LanguageType.REGDICTIONARY.type(),
            OpaqueType.ACLITEM,
            Lsn.TYPE,
            FullXid.TYPE,
            OpaqueType.NODE_TREE,
            RoutineType.REFCURSOR,
            RowType.RECORD,
            SnapshotType.PG_SNAPSHOT,
            SnapshotType.TXID_SNAPSHOT,
            SparseVectorType.SPARSEVEC,
            TidType.TID,
            TsQueryType.TSQUERY,
            TsVectorType.TSVECTOR,
            TimeTzType.TYPE,
            UnsignedType.CID,
            UnsignedType.OID,
            UnsignedType.XID,
            XmlType.XML);

    static final Map<String, DataType> BY_NAME = new TreeMap<>();
    static final Map<Integer, DataType> BY_OID = new LinkedHashMap<>();

    static {
      OF_KINDS.values().forEach(All::add);
      OTHERS.forEach(type -> add(type.definition()));
      RangeType.ALL.forEach(All::add);
      RangeType.ALL.forEach(range -> add(range.multirange()));
      assert BY_NAME.entrySet().containsAll(OF_KINDS.entrySet()) : "two types have one name";
    }

    private static void add(DataType type) {
      BY_OID.put(type.identity().oid(), type);
      addNames(BY_NAME, type);
    }
  }

  private Types() {}

  private static void addNames(Map<String, DataType> names, DataType type) {
    names.put(type.identity().name(), type);
    for (String name : type.names()) {
      names.put(name, type);
    }
  }

  /// Returns the built-in types, without their arrays.
  public static List<SqlType> all() {
    return All.BY_OID.values().stream().map(DataType::type).toList();
  }

  /// Returns all names and aliases, sorted.
  public static Set<String> names() {
    return Collections.unmodifiableSet(All.BY_NAME.keySet());
  }

  /// Returns the type with this lower-case name, or null. `_int4` names the array of `int4`.
  public static @Nullable SqlType find(String name) {
    if (VARCHAR.contains(name)) {
      return SqlType.VARCHAR;
    }
    DataType type = OF_KINDS.containsKey(name) ? OF_KINDS.get(name) : All.BY_NAME.get(name);
    if (type != null) {
      return type.type();
    }
    SqlType element =
        name.startsWith("_") && !name.startsWith("__") ? find(name.substring(1)) : null;
    return element == null ? null : element.array();
  }

  /// Returns the type or array type with this object identifier, or null.
  public static @Nullable SqlType find(int oid) {
    DataType type = All.BY_OID.get(oid);
    if (type != null) {
      return type.type();
    }
    for (DataType element : All.BY_OID.values()) {
      if (oid != 0 && element.identity().arrayOid() == oid) {
        return element.type().array();
      }
    }
    return null;
  }
}
