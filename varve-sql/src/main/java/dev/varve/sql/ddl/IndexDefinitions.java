package dev.varve.sql.ddl;

import static dev.varve.sql.ddl.DdlContext.at;
import static dev.varve.sql.ddl.DdlContext.error;

import dev.varve.sql.catalog.Deferral;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Exclusion;
import dev.varve.sql.catalog.ExtensionKind;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.IndexShape;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.exec.RowExpression;
import dev.varve.sql.plan.typing.StrictCasts;
import dev.varve.sql.storage.DerivedKind;
import dev.varve.sql.storage.spatial.SpatialKind;
import dev.varve.sql.syntax.Ddl;
import dev.varve.sql.syntax.Identifiers;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Creates and checks the definitions of a draft's indexes, primary key and unique constraints.
record IndexDefinitions(TableDraft draft) {

  /// Returns the index of `CREATE INDEX`.
  Index index(Ddl.CreateIndex create) {
    Index.Role role = create.unique() ? Index.Role.UNIQUE : Index.Role.PLAIN;
    SearchIndexes search = new SearchIndexes(draft);
    return search.withAnalyzer(
        define(
            search.withTenant(create), role, Index.Origin.INDEX, Deferral.NOT_DEFERRABLE, "idx"));
  }

  /// Adds a primary key or a unique constraint, and returns its index.
  Index addKey(Ddl.Key key) {
    draft.positions(key.columns());
    Deferral deferral = Constraints.deferral(key.checking());
    Index.Origin origin = origin(key.primary(), key.columns().getFirst());
    Index index =
        define(
            new Ddl.CreateIndex(
                key.name(),
                false,
                key.columns().getFirst(),
                key.columns().stream().map(Ddl.IndexColumn::new).toList(),
                true,
                Index.ORDERED,
                key.options(),
                key.included(),
                key.nullsNotDistinct(),
                null,
                false),
            role(origin, deferral),
            origin,
            deferral,
            origin == Index.Origin.PRIMARY_KEY ? "pkey" : "key");
    return add(index, key.primary());
  }

  /// Adds an exclusion constraint, and returns its index.
  Index addExclusion(Ddl.Exclude spec) {
    Deferral deferral = Constraints.deferral(spec.checking());
    Index index = define(spec.index(), Index.Role.PLAIN, Index.Origin.EXCLUSION, deferral, "excl");
    return add(validate(ExclusionDefinitions.arrange(index, spec.operators())), false);
  }

  /// Turns a unique index into a constraint, and returns its new definition.
  Index adopt(Ddl.KeyFromIndex key) {
    Name name = key.index();
    Index old = find(name);
    IndexShape shape = old.shape();
    if (old.isExclusion()
        || old.origin() == Index.Origin.UNIQUE
        || old.origin() == Index.Origin.PRIMARY_KEY
        || !old.ready()) {
      throw error(
          SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
          "index",
          name,
          "is already associated with a constraint, or is being built");
    }
    if (!old.isKey()
        || old.descending().contains(true)
        || !shape.nullsLow().isEmpty()
        || (key.primary() && shape.nullsNotDistinct())) {
      throw error(
          SqlState.WRONG_OBJECT_TYPE,
          "index",
          name,
          "must be unique, on plain columns in their default order, and cover all rows");
    }
    Deferral deferral = Constraints.deferral(key.checking());
    if (deferral.deferrable()
        && draft.ddl.schema().referencesTo(draft.original).stream()
            .anyMatch(r -> r.key().parentIndexId() == old.id())) {
      throw error(
          SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
          "index",
          name,
          "cannot become deferrable, because a foreign key refers to it");
    }
    Index.Origin origin = origin(key.primary(), name);
    draft.indexes.remove(old);
    ConstraintNames names = new ConstraintNames(draft);
    String chosen =
        key.name() == null || key.name().text().equals(name.text())
            ? names.choose(name, List.of(), "")
            : names.chooseRelation(key.name(), List.of(), "", true);
    return add(
        old.withName(chosen).asConstraint(role(origin, deferral), origin, deferral), key.primary());
  }

  /// Adds a copy of another table's index, whose positions are those of the draft.
  Index copy(Index source) {
    boolean primary = source.origin() == Index.Origin.PRIMARY_KEY;
    Index.Origin origin =
        source.isExclusion()
            ? source.origin()
            : source.isConstraint()
                ? origin(primary, new Name(source.name(), -1))
                : Index.Origin.INDEX;
    Index.Role role = source.unique() ? role(origin, source.deferral()) : Index.Role.PLAIN;
    List<String> words = new ArrayList<>();
    Index declared = source.asDeclared();
    for (int i = 0; i < declared.columns().size(); i++) {
      IndexShape.Expression computed = declared.shape().expressions().get(i);
      words.add(
          computed == null
              ? draft.columns.get(declared.columns().get(i)).name()
              : Identifiers.word(computed.sql()));
    }
    Space space = role == Index.Role.PRIMARY ? draft.space : draft.indexSpace(source.kind());
    String name =
        name(
            null,
            words,
            source.shape(),
            primary
                ? "pkey"
                : source.isExclusion() ? "excl" : source.isConstraint() ? "key" : "idx");
    return add(
        new Index(
            space.id(),
            name,
            space,
            source.kind(),
            role,
            source.columns(),
            source.descending(),
            source.options(),
            true,
            source.shape(),
            origin,
            source.deferral()),
        primary);
  }

  Index find(Name name) {
    return draft.indexes.stream()
        .filter(index -> index.name().equals(name.text()))
        .findFirst()
        .orElseThrow(() ->
            error(
                SqlState.UNDEFINED_OBJECT,
                "index",
                name,
                "for table " + Names.quote(draft.name) + " does not exist"));
  }

  private Index add(Index index, boolean primary) {
    draft.indexes.add(index.primary() ? 0 : draft.indexes.size(), index);
    if (primary) {
      index.columns().forEach(draft::requireNotNull);
    }
    return index;
  }

  /// A time series stores its rows in time order, so its primary key is a unique constraint.
  private Index.Origin origin(boolean primary, Name at) {
    if (primary && draft.build().declaredPrimaryKey() != null) {
      throw new SqlException(
              SqlState.INVALID_TABLE_DEFINITION,
              "multiple primary keys for table " + Names.quote(draft.name) + " are not allowed")
          .at(at.position());
    }
    return primary && draft.series == null ? Index.Origin.PRIMARY_KEY : Index.Origin.UNIQUE;
  }

  private Index.Role role(Index.Origin origin, Deferral deferral) {
    return origin == Index.Origin.PRIMARY_KEY && !deferral.deferrable() && !draft.columnar
        ? Index.Role.PRIMARY
        : Index.Role.UNIQUE;
  }

  private Index define(
      Ddl.CreateIndex create,
      Index.Role role,
      Index.Origin origin,
      Deferral deferral,
      String suffix) {
    List<Ddl.IndexColumn> parts = create.columns();
    if (parts.size() > Table.COLUMNS_MAX) {
      throw new SqlException(
          SqlState.TOO_MANY_COLUMNS, "an index may have at most " + Table.COLUMNS_MAX + " columns");
    }
    IndexShape shape = shape(create);
    List<Integer> positions =
        parts.stream()
            .map(part -> part.expression() == null ? draft.position(part.name()) : Index.EXPRESSION)
            .toList();
    String kind = create.kind();
    Map<String, String> options = new HashMap<>(create.options());
    Map<Integer, String> classes = new HashMap<>();
    for (int i = 0; i < parts.size(); i++) {
      Name operatorClass = parts.get(i).operatorClass();
      if (operatorClass != null) {
        classes.put(i, IndexMethods.className(draft.ddl.schema(), operatorClass));
      }
    }
    if (IndexMethods.has(draft.ddl, kind)) {
      List<SqlType> types = new ArrayList<>();
      for (int i = 0; i < parts.size(); i++) {
        IndexShape.Expression computed = shape.expressions().get(i);
        types.add(computed == null ? draft.columns.get(positions.get(i)).type() : computed.type());
      }
      if (draft.ddl.schema().isStrict()) {
        requireOperatorClasses(kind, types, classes);
      }
      options = IndexMethods.withoutHints(kind, options);
      kind = IndexMethods.kind(kind, types, classes);
      shape = shape.using(kind.equals(create.kind()) ? null : create.kind(), classes);
    } else if (IndexMethods.isVector(draft.ddl, kind)) {
      if (draft.ddl.schema().isStrict() && !kind.equals("vector")) {
        requireFewDimensions(kind, shape, positions);
      }
      shape = shape.using(kind.equals("vector") ? null : kind, classes);
      kind = "vector";
    } else if (!classes.isEmpty()) {
      throw new SqlException(
          SqlState.UNDEFINED_OBJECT,
          "operator class "
              + Names.quote(classes.values().iterator().next())
              + " does not exist for this kind of index");
    }
    String name =
        name(create.name(), parts.stream().map(part -> part.name().text()).toList(), shape, suffix);
    Space space = role == Index.Role.PRIMARY ? draft.space : draft.indexSpace(kind);
    Index index =
        validate(
            new Index(
                space.id(),
                name,
                space,
                kind,
                role,
                positions,
                parts.stream().map(Ddl.IndexColumn::descending).toList(),
                Map.copyOf(options),
                true,
                shape,
                origin,
                deferral));
    draft.hint(Entry.part(index), create.options(), options);
    return index;
  }

  private IndexShape shape(Ddl.CreateIndex create) {
    Map<Integer, IndexShape.Expression> expressions = new HashMap<>();
    Set<Integer> nullsLow = new HashSet<>();
    for (int i = 0; i < create.columns().size(); i++) {
      Ddl.IndexColumn part = create.columns().get(i);
      if (part.expression() != null) {
        String sql = draft.definition(part.expression());
        expressions.put(i, at(part.expression().position(), () -> typed(sql)));
      }
      if (part.nullsFirst() != part.descending()) {
        nullsLow.add(i);
      }
    }
    return new IndexShape(
        expressions,
        nullsLow,
        create.unique() && create.nullsNotDistinct(),
        create.included().stream().map(draft::position).toList(),
        create.predicate() == null ? null : draft.definition(create.predicate()),
        null,
        Map.of(),
        null);
  }

  IndexShape.Expression typed(String sql) {
    RowExpression value = draft.compile(sql);
    if (!value.isImmutable()) {
      throw new SqlException(
              SqlState.INVALID_OBJECT_DEFINITION,
              "functions in index expression must be marked IMMUTABLE")
          .withHint("The value must not depend on the time, the session or its time zone.");
    }
    return new IndexShape.Expression(
        sql, value.type().equals(SqlType.NULL) ? SqlType.TEXT : value.type());
  }

  private String name(@Nullable Name given, List<String> parts, IndexShape shape, String suffix) {
    List<String> words = new ArrayList<>();
    for (String word :
        Stream.concat(parts.stream(), draft.build().columnNames(shape.included()).stream())
            .toList()) {
      String distinct = word;
      for (int n = 1; words.contains(distinct); n++) {
        distinct = word + n;
      }
      words.add(distinct);
    }
    return new ConstraintNames(draft)
        .chooseRelation(
            given, suffix.equals("pkey") ? List.of() : words, suffix, !suffix.equals("idx"));
  }

  /// Checks an index against the draft's columns, and returns it with its expressions' types.
  Index validate(Index given) {
    Index index = given.withShape(given.shape().map(expression -> typed(expression.sql())));
    if (index.shape().predicate() != null) {
      draft.condition(index.shape().predicate(), "WHERE");
    }
    Table table = draft.build();
    Exclusion exclusion = index.shape().exclusion();
    if (exclusion != null) {
      ExclusionDefinitions.validate(table, index, exclusion);
    }
    String problem = null;
    if (IntStream.range(0, draft.columns.size())
        .anyMatch(i -> draft.columns.get(i).isVirtual() && draft.uses(index, i))) {
      problem = "an index cannot use a virtual column; declare it STORED";
    } else if (index.isInverted()) {
      problem =
          index.shape().included().isEmpty()
              ? null
              : "a " + index.method() + " index cannot have INCLUDE";
    } else if (!index.isOrdered()) {
      DerivedKind derived = draft.ddl.statement().derivedKind(index.kind());
      IndexShape shape = index.shape();
      boolean supported =
          shape.isPlain()
              || ((derived != null
                      ? derived.acceptsComputed()
                      : SpatialKind.named(index.kind()) != null)
                  && shape.included().isEmpty()
                  && shape.nullsLow().isEmpty());
      if (index.unique() || index.descending().contains(true) || !supported) {
        problem = "this kind of index cannot be unique, descending or partial, or have expressions";
      } else {
        if (index.hasTenant()) {
          SearchIndexes.validateTenant(table, index);
        }
        draft.ddl.statement().indexKind(index).validate(table, index);
      }
    } else if (!index.options().isEmpty()) {
      problem = "a btree index takes no options";
    }
    if (problem != null) {
      throw new SqlException(SqlState.FEATURE_NOT_SUPPORTED, problem);
    }
    if (IndexMethods.has(draft.ddl, index.method())) {
      IndexMethods.validate(draft.ddl.schema(), table, index);
    }
    return index;
  }

  /// pgvector fits a vector into one page.
  private void requireFewDimensions(String method, IndexShape shape, List<Integer> positions) {
    IndexShape.Expression computed = shape.expressions().get(0);
    SqlType type =
        computed == null ? draft.columns.get(positions.getFirst()).type() : computed.type();
    int most =
        switch (type.name()) {
          case "vector" -> 2000;
          case "halfvec" -> 4000;
          case "bit" -> 64_000;
          default -> Integer.MAX_VALUE;
        };
    if (type.precision() > most) {
      throw new SqlException(
          SqlState.PROGRAM_LIMIT_EXCEEDED,
          "column cannot have more than " + most + " dimensions for " + method + " index");
    }
  }

  /// PostgreSQL cannot index every type, and has some operator classes only with their extension.
  private void requireOperatorClasses(
      String method, List<SqlType> types, Map<Integer, String> classes) {
    for (SqlType type : types) {
      if (type.kind() == SqlType.Kind.JSON
          || (method.matches("btree|hash") && !StrictCasts.isOrdered(type))) {
        throw new SqlException(
            SqlState.UNDEFINED_OBJECT,
            "data type "
                + type
                + " has no default operator class for access method "
                + Names.quote(method));
      }
    }
    for (String name : classes.values()) {
      ExtensionKind owner = ExtensionKind.owning(name);
      if ((owner == ExtensionKind.PG_TRGM || owner == ExtensionKind.INTARRAY)
          && owner.find(draft.ddl.schema()) == null) {
        throw new SqlException(
                SqlState.UNDEFINED_OBJECT,
                "operator class "
                    + Names.quote(name)
                    + " does not exist for access method "
                    + Names.quote(method))
            .withHint("Run CREATE EXTENSION " + owner.sqlName() + " first.");
      }
    }
  }
}
