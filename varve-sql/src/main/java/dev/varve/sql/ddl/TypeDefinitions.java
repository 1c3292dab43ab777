package dev.varve.sql.ddl;

import static dev.varve.sql.ddl.DdlContext.error;

import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Composite;
import dev.varve.sql.catalog.Definition;
import dev.varve.sql.catalog.Domain;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Enumeration;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.UserRange;
import dev.varve.sql.catalog.UserTypes;
import dev.varve.sql.syntax.CatalogCommand;
import dev.varve.sql.syntax.Ddl;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.TypeCommand;
import dev.varve.sql.term.TermClasses;
import dev.varve.sql.type.CitextType;
import dev.varve.sql.type.EnumType;
import dev.varve.sql.type.EnumValue;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.ValueCodec;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Creates and alters enums, ranges and composite types. [Domains] has the rest.
record TypeDefinitions(DdlContext ddl) {
  private static final int LABELS_MAX = 10_000;

  /// Each label that is added between the same two others has one more digit in its rank.
  private static final int RANK_DIGITS_MAX = 500;

  void create(CatalogCommand.CreateType create) {
    int namespace = ddl.home(create.name());
    TypeCommand body = create.body();
    String name = newName(namespace, create.name(), body instanceof TypeCommand.CreateComposite);
    int id = ddl.editor().newId();
    switch (body) {
      case TypeCommand.CreateEnum type -> {
        Map<String, BigDecimal> ranks = new HashMap<>();
        type.labels().forEach(label -> put(ranks, label, BigDecimal.valueOf(ranks.size() + 1L)));
        ddl.add(namespace, new Enumeration(id, name, ranks));
      }
      case TypeCommand.CreateRange type -> createRange(namespace, id, name, type);
      case TypeCommand.CreateComposite type -> {
        Composite composite = new Composite(id, name, List.of(), 0);
        for (TypeCommand attribute : type.attributes()) {
          composite = changed(composite, attribute);
        }
        ddl.add(namespace, composite);
      }
      default -> new Domains(ddl).create(namespace, id, name, (TypeCommand.CreateDomain) body);
    }
  }

  private void createRange(int namespace, int id, String name, TypeCommand.CreateRange create) {
    SqlType element = ddl.type(create.subtype());
    if (UserTypes.id(element) != 0
        || element.isArray()
        || !(TermClasses.isScalar(element) || element.definition() instanceof CitextType)) {
      throw new SqlException(
              SqlState.FEATURE_NOT_SUPPORTED, "a range of " + element + " is not supported")
          .withHint("Use a built-in type of numbers, text, times or addresses.");
    }
    element = element.isSame(SqlType.TEXT) ? SqlType.TEXT : element.unconstrained();
    Name given = create.multirange();
    int home = given == null ? namespace : ddl.home(given);
    Name wanted =
        given != null
            ? given
            : new Name(
                name.contains("range")
                    ? name.replaceFirst("range", "multirange")
                    : name + "_multirange",
                -1);
    int multiId = ddl.editor().newId();
    ddl.add(namespace, new UserRange(id, name, element, false, multiId, wanted.text()));
    ddl.add(home, new UserRange(multiId, newName(home, wanted, false), element, true, id, name));
  }

  private String newName(int namespace, Name name, boolean relation) {
    if (ddl.schema().catalog().find(new Catalog.Key(namespace, true, name.text())) != null) {
      throw error(SqlState.DUPLICATE_OBJECT, "type", name, "already exists");
    }
    return relation ? ddl.newName(namespace, name) : name.text();
  }

  void rename(Entry entry, Name to) {
    String name = newName(entry.namespace(), to, entry.kind().isRelation());
    int id = entry.id();
    ddl.put(
        entry.with(
            switch (entry.definition()) {
              case Enumeration type -> new Enumeration(id, name, type.ranks());
              case UserRange type -> type.withName(name);
              case Composite type -> new Composite(id, name, type.columns(), type.slots());
              default -> ((Domain) entry.definition()).withName(name);
            }));
  }

  void alter(CatalogCommand.AlterType alter) {
    int id = new Targets(ddl).owned(alter.kind(), alter.name()).id();
    for (TypeCommand change : alter.changes()) {
      Entry entry = ddl.schema().entry(id);
      Definition old = entry.definition();
      boolean labels =
          change instanceof TypeCommand.AddLabel || change instanceof TypeCommand.RenameLabel;
      if (alter.kind() == Ddl.ObjectKind.DOMAIN) {
        new Domains(ddl).alter(entry, change);
      } else if (labels && old instanceof Enumeration type) {
        changeLabels(entry, type, change);
      } else if (!labels && old instanceof Composite type) {
        Schema before = ddl.schema();
        ddl.put(entry.with(changed(type, change)));
        if (change instanceof TypeCommand.DropAttribute drop) {
          new Dependents(ddl).dropField(before, entry, drop.name().text(), drop.cascade());
        }
      } else {
        throw error(
            SqlState.WRONG_OBJECT_TYPE,
            "type",
            alter.name(),
            labels ? "is not an enum" : "is not a composite type");
      }
    }
  }

  private void changeLabels(Entry entry, Enumeration type, TypeCommand change) {
    Map<String, BigDecimal> ranks = type.ranks();
    List<EnumValue> values = type.labels().values();
    if (change instanceof TypeCommand.RenameLabel rename) {
      BigDecimal rank = values.get(position(type, rename.label())).rank();
      if (!rename.to().equals(rename.label())) {
        ranks.remove(rename.label());
      }
      put(ranks, rename.to(), rank);
      new LabelRename(ddl, entry, rename.label(), rename.to())
          .apply(new Enumeration(type.id(), type.name(), ranks));
      return;
    }
    TypeCommand.AddLabel add = (TypeCommand.AddLabel) change;
    if (add.ifNotExists() && ranks.containsKey(add.label())) {
      ddl.skipExisting(SqlState.DUPLICATE_OBJECT, "enum label", new Name(add.label(), -1));
      return;
    }
    int at =
        add.neighbor() == null
            ? values.size()
            : position(type, add.neighbor()) + (add.before() ? 0 : 1);
    put(
        ranks,
        add.label(),
        EnumType.rankBetween(
            at == 0 ? null : values.get(at - 1), at == values.size() ? null : values.get(at)));
    ddl.put(entry.with(new Enumeration(type.id(), type.name(), ranks)));
  }

  private static int position(Enumeration type, String label) {
    List<String> labels = List.copyOf(type.ranks().keySet());
    if (!labels.contains(label)) {
      throw new SqlException(
          SqlState.INVALID_PARAMETER_VALUE,
          Names.quote(label) + " is not an existing enum label" + Names.suggest(label, labels));
    }
    return labels.indexOf(label);
  }

  private static void put(Map<String, BigDecimal> ranks, String label, BigDecimal rank) {
    if (ValueCodec.toBytes(label).length > EnumType.LABEL_BYTES_MAX) {
      throw new SqlException(
          SqlState.INVALID_NAME,
          "an enum label may have at most " + EnumType.LABEL_BYTES_MAX + " bytes");
    }
    if (ranks.size() >= LABELS_MAX || rank.scale() > RANK_DIGITS_MAX) {
      throw new SqlException(
          SqlState.PROGRAM_LIMIT_EXCEEDED,
          "an enum may have %d labels, and %d that were added at the same place"
              .formatted(LABELS_MAX, RANK_DIGITS_MAX));
    }
    if (ranks.putIfAbsent(label, rank) != null) {
      throw new SqlException(
          SqlState.DUPLICATE_OBJECT, "enum label " + Names.quote(label) + " already exists");
    }
  }

  private Composite changed(Composite type, TypeCommand change) {
    List<Column> columns = new ArrayList<>(type.columns());
    List<String> names = columns.stream().map(Column::name).toList();
    int slots = type.slots();
    switch (change) {
      case TypeCommand.AddAttribute add -> {
        if (names.contains(add.name().text())) {
          throw error(SqlState.DUPLICATE_COLUMN, "attribute", add.name(), "already exists");
        }
        if (names.size() == Table.COLUMNS_MAX) {
          throw error(
              SqlState.TOO_MANY_COLUMNS,
              "attribute",
              add.name(),
              "exceeds the limit of " + Table.COLUMNS_MAX);
        }
        columns.add(new Column(add.name().text(), ddl.type(add.type()), slots++));
      }
      case TypeCommand.DropAttribute drop
          when drop.ifExists() && !names.contains(drop.name().text()) ->
          ddl.skipMissing("attribute", drop.name());
      case TypeCommand.DropAttribute drop -> columns.remove(position(names, drop.name()));
      case TypeCommand.SetAttributeType set -> {
        int at = position(names, set.name());
        columns.set(at, columns.get(at).withType(ddl.type(set.type())));
      }
      case TypeCommand.RenameAttribute rename ->
          columns = Views.renamed(columns, new Ddl.RenameColumn(rename.name(), rename.to()));
      default -> throw new IllegalArgumentException(change.toString());
    }
    return new Composite(type.id(), type.name(), List.copyOf(columns), slots);
  }

  private static int position(List<String> names, Name attribute) {
    if (!names.contains(attribute.text())) {
      throw error(SqlState.UNDEFINED_COLUMN, "attribute", attribute, "does not exist");
    }
    return names.indexOf(attribute.text());
  }
}
