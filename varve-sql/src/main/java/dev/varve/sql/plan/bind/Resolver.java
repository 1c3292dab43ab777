package dev.varve.sql.plan.bind;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.CounterSequence;
import dev.varve.sql.catalog.Definition;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.ExtensionKind;
import dev.varve.sql.catalog.Oids;
import dev.varve.sql.catalog.Routine;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.SearchConfiguration;
import dev.varve.sql.catalog.SearchPath;
import dev.varve.sql.catalog.ShortenedNames;
import dev.varve.sql.catalog.StoredQuery;
import dev.varve.sql.catalog.StoredQuery.Binding;
import dev.varve.sql.catalog.StoredQuery.BoundColumn;
import dev.varve.sql.catalog.StoredQuery.Form;
import dev.varve.sql.catalog.StoredQuery.Mention;
import dev.varve.sql.catalog.UserCast;
import dev.varve.sql.catalog.UserCollation;
import dev.varve.sql.catalog.UserOperator;
import dev.varve.sql.catalog.UserRange;
import dev.varve.sql.catalog.UserTypes;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Var;
import dev.varve.sql.plan.typing.Strictness;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.syntax.TypeName;
import dev.varve.sql.type.Collation;
import dev.varve.sql.type.ObjectId;
import dev.varve.sql.type.ObjectIdType;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Types;
import dev.varve.sql.type.textsearch.Language;
import dev.varve.sql.type.textsearch.LanguageType;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Resolves the names of catalog entries for a binder: along the search path in a statement, and
/// through the stored bindings inside a view. It can record the bindings of a statement.
final class Resolver {
  /// @param routine the id of the overload that a call means, or 0
  private record Written(boolean type, @Nullable String schema, String name, int routine) {}

  /// @param reads the columns of each `FROM` entry that has the name
  private record Found(
      int id, List<BoundColumn> columns, Set<Mention> mentions, List<List<Var>> reads) {}

  private final Binder binder;
  private @Nullable StoredQuery pinned;
  private @Nullable Map<Written, Found> recorded;

  /// The positions of the strings of a stored text.
  private final IdentityHashMap<Scalar, Integer> strings = new IdentityHashMap<>(0);

  Resolver(Binder binder) {
    this.binder = binder;
  }

  /// Binds a stored query's text, or with null a text whose names are on the search path.
  <T> T inside(@Nullable StoredQuery query, Supplier<T> binding) {
    StoredQuery outer = pinned;
    pinned = query;
    try {
      return binding.get();
    } finally {
      pinned = outer;
    }
  }

  /// Binds the text of a system view, whose names are no dependencies of the statement.
  <T> T insideSystemView(String sql, Supplier<T> binding) {
    Map<Written, Found> outer = recorded;
    recorded = null;
    try {
      return inside(new StoredQuery(sql, List.of(), true), binding);
    } finally {
      recorded = outer;
    }
  }

  /// Binds only a stored query's text from now on.
  void pin(StoredQuery query) {
    pinned = query;
  }

  boolean isInsideStoredText() {
    return pinned != null;
  }

  /// Returns the stored binding of a name, or null outside a view.
  @Nullable Binding binding(boolean type, Name name) {
    return pinned == null ? null : pinned.find(type, name);
  }

  Entry relation(Name name) {
    Binding binding = binding(false, name);
    return binding != null && binding.id() != 0
        ? binder.schema().entry(binding.id())
        : schema().relation(name);
  }

  /// Returns the table's counter that a name means, or null. Stored text cannot depend on one.
  @Nullable CounterSequence counter(Name name) {
    return pinned != null || recorded != null ? null : CounterSequence.find(binder.schema(), name);
  }

  /// Returns the users' routines that the name in a call can mean.
  List<Routine> routines(Name name) {
    if (pinned == null) {
      return binder.schema().routines(name);
    }
    return pinned.bindings().stream()
        .filter(
            each ->
                each.isRoutine()
                    && each.name().equals(name.text())
                    && Objects.equals(each.schema(), name.schema()))
        .map(each -> (Routine) binder.schema().entry(each.id()).definition())
        .toList();
  }

  /// Notes a routine, an operator or a cast. The position is negative if the text does not name it.
  void noteRoutine(Name name, Definition routine) {
    note(name, Form.ROUTINE, binder.schema().entry(routine.id()), List.of());
  }

  /// Returns the user's range or multirange type with a name, or null.
  @Nullable SqlType rangeType(Name name) {
    Binding binding = binding(true, name);
    Entry entry =
        binding != null
            ? binder.schema().entry(binding.id())
            : pinned != null ? null : binder.schema().findOccupant(true, name);
    if (entry == null || !(entry.definition() instanceof UserRange range)) {
      return null;
    }
    note(name, Form.TYPE, entry, List.of());
    return range.type();
  }

  SqlType type(TypeName name) {
    Name written = new Name(name.schema(), name.name(), name.position());
    Binding binding = binding(true, written);
    Entry entry =
        binding != null
            ? binder.schema().entry(binding.id())
            : pinned != null ? null : UserTypes.findEntry(binder.schema(), name);
    if (entry != null) {
      note(written, Form.TYPE, entry, List.of());
    }
    SqlType builtIn = entry == null && name.schema() != null ? Types.find(name.name()) : null;
    SqlType type =
        UserTypes.resolve(
            binder.schema(),
            builtIn != null && isHome(name.schema(), ExtensionKind.of(builtIn))
                ? new TypeName(
                    null,
                    name.name(),
                    name.arguments(),
                    name.array(),
                    name.position(),
                    name.collation())
                : name,
            entry);
    return binder.strict.isOn() ? Strictness.named(binder.schema(), name, type) : type;
  }

  /// Returns whether a schema can qualify an extension's objects. Stored text keeps the schema that
  /// it was written with, wherever the extension has moved since.
  boolean isHome(@Nullable String schema, @Nullable ExtensionKind extension) {
    return extension != null
        && (pinned != null
            || binder.schema().isForStoredText()
            || extension.home(binder.schema()).name().equals(schema));
  }

  Collation collation(Name name) {
    Binding binding = binding(true, name);
    Collation collation =
        binding != null
                && binder.schema().entry(binding.id()).definition() instanceof UserCollation bound
            ? bound.collation()
            : UserCollation.resolve(schema(), name);
    if (collation.id() != 0) {
      note(name, Form.TYPE, binder.schema().entry(collation.id()), List.of());
    }
    return collation;
  }

  /// Notes where a literal stands, in case its context makes a name of it.
  Scalar literal(int position, Scalar value) {
    if ((recorded != null || pinned != null) && value.type().kind() == SqlType.Kind.TEXT) {
      strings.put(value, position);
    }
    return value;
  }

  /// Like [#objectId(String, int, SqlType)], for a [#literal] without a cast.
  @Nullable Scalar objectId(Scalar value, SqlType target) {
    Integer position = strings.get(value);
    if (target.definition() instanceof LanguageType) {
      return value instanceof Scalar.Constant(String text, SqlType _)
          ? configuration(text, position == null ? -1 : position)
          : null;
    }
    try {
      return position != null && value instanceof Scalar.Constant(String text, SqlType _)
          ? objectId(text, position, target)
          : null;
    } catch (SqlException _) {
      // The conversion reports a wrong name when it runs.
      return null;
    }
  }

  /// Binds the name of a user's text search configuration, or returns null.
  private @Nullable Scalar configuration(String text, int position) {
    if (text.isBlank() || Language.find(text, false) != null) {
      return null;
    }
    Name parsed = Name.parse(text);
    // A table or a type may have the same name.
    Name name = new Name(parsed.schema(), "regconfig " + parsed.text(), position);
    Binding binding = binding(false, name);
    Entry entry =
        binding != null
            ? binder.schema().entry(binding.id())
            : SearchConfiguration.find(binder.schema(), parsed);
    if (entry == null) {
      return null;
    }
    note(false, name, Form.LITERAL, entry, List.of());
    return new Scalar.Constant(
        new LanguageType.Value(LanguageType.REGCONFIG, (int) Oids.of(entry)),
        LanguageType.REGCONFIG.type());
  }

  /// Returns the users' operators that a symbol can mean.
  List<UserOperator> operators(Name symbol) {
    return pinned == null
        ? UserOperator.named(binder.schema(), symbol)
        : binder.schema().catalog().operators(symbol.text()).stream()
            .filter(
                operator ->
                    requireNonNull(pinned).bindings().stream()
                        .anyMatch(
                            each ->
                                each.id() == operator.id()
                                    && Objects.equals(each.schema(), symbol.schema())))
            .toList();
  }

  /// Returns the users' casts from a type. A stored query has only those that it has always used.
  List<UserCast> casts(SqlType source) {
    List<UserCast> all = UserCast.from(binder.schema(), source);
    StoredQuery query = pinned;
    return query == null
        ? all
        : all.stream()
            .filter(cast -> query.bindings().stream().anyMatch(each -> each.id() == cast.id()))
            .toList();
  }

  /// Binds a string that is cast to `regclass` or `regtype`, so that a stored text depends on the
  /// entry that it names. Returns null if it names none.
  @Nullable Scalar objectId(String text, int position, SqlType target) {
    boolean type = target.definition().equals(ObjectIdType.REGTYPE);
    if (!(type || target.definition().equals(ObjectIdType.REGCLASS))
        || target.domain() != null
        || !text.matches("(?s)[^-\\d][^\\[(]*")) {
      return null;
    }
    Name parsed = Name.parse(text);
    Name name =
        new Name(parsed.schema(), ShortenedNames.find(binder.schema(), parsed.text()), position);
    if (!type && counter(name) != null) {
      return null;
    }
    Binding binding = binding(type, name);
    Entry entry =
        binding != null
            ? binder.schema().catalog().find(binding.id())
            : pinned != null
                ? null
                : type
                    ? UserTypes.findEntry(binder.schema(), Parser.parseType(text))
                    : binder.schema().findIndexOwner(name) != null
                        ? null
                        : binder.schema().relation(name);
    if (entry == null || entry.id() == 0) {
      return null;
    }
    note(type, name, Form.LITERAL, entry, List.of());
    long oid = type ? Oids.ofType(entry.id()) : Oids.of(entry.id());
    return new Scalar.Constant(
        new ObjectId((ObjectIdType) target.definition(), oid, binder.schema().displayName(entry)),
        target);
  }

  /// Returns the schema by which a column can name a table in `FROM`. Inside a view the table may
  /// have moved, so the empty string then stands for any.
  String qualifier(Name table) {
    return pinned != null || counter(table) != null
        ? Objects.requireNonNullElse(table.schema(), "")
        : binder.schema().namespace(relation(table)).name();
  }

  /// Inside a view, only system objects are looked up by name.
  private Schema schema() {
    return pinned == null
        ? binder.schema()
        : new Schema(
            binder.schema().catalog(), SearchPath.SYSTEM.in(binder.schema().path().database()));
  }

  void startRecording() {
    recorded = new LinkedHashMap<>();
  }

  /// Notes a name of the statement itself, and the variables for the columns that it shows, if any.
  void note(Name name, Form form, Entry entry, List<Var> columns) {
    note(form == Form.TYPE, name, form, entry, columns);
  }

  private void note(boolean type, Name name, Form form, Entry entry, List<Var> columns) {
    if (recorded != null && binder.view == 0) {
      Found found =
          recorded.computeIfAbsent(
              new Written(type, name.schema(), name.text(), form == Form.ROUTINE ? entry.id() : 0),
              _ ->
                  new Found(
                      entry.id(), new ArrayList<>(), new LinkedHashSet<>(), new ArrayList<>()));
      if (name.position() >= 0) {
        found.mentions.add(new Mention(name.position(), form));
      }
      if (!columns.isEmpty()) {
        // A view's own query has mentioned its result columns.
        columns.forEach(Var::clearUsed);
        if (found.reads.isEmpty()) {
          found.columns.addAll(shown(name, entry));
        }
        found.reads.add(columns);
      }
    }
  }

  /// Returns what has been noted.
  List<Binding> bindings() {
    List<Binding> bindings = new ArrayList<>();
    if (recorded != null) {
      recorded.forEach(
          (name, found) ->
              bindings.add(
                  new Binding(
                      name.type,
                      name.schema,
                      name.name,
                      found.id,
                      columns(found),
                      List.copyOf(found.mentions))));
    }
    return bindings;
  }

  private List<BoundColumn> shown(Name name, Entry entry) {
    Binding earlier = binding(false, name);
    if (earlier != null && entry.id() != 0) {
      return earlier.columns();
    }
    return entry.definition().columns().stream()
        .map(column -> new BoundColumn(column.name(), column.slot(), false))
        .toList();
  }

  private static List<BoundColumn> columns(Found found) {
    List<BoundColumn> columns = new ArrayList<>();
    for (BoundColumn column : found.columns) {
      int position = columns.size();
      boolean used = found.reads.stream().anyMatch(read -> read.get(position).used());
      columns.add(new BoundColumn(column.name(), column.slot(), used));
    }
    return columns;
  }
}
