package dev.varve.sql.catalog;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.syntax.PolicyCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A policy of row-level security. It is an entry of its own, which belongs to its table.
///
/// A condition is stored as the query `SELECT FROM table WHERE condition`, so that it follows
/// renames and has dependencies as a view does.
///
/// @param roles the names of the roles to which it applies, or only [Grants#PUBLIC]
/// @param using the condition on existing rows
/// @param check the condition on new rows
public record Policy(
    int id,
    String name,
    int table,
    PolicyCommand.Action action,
    boolean permissive,
    List<String> roles,
    @Nullable StoredQuery using,
    @Nullable StoredQuery check)
    implements Definition {
  private static final String START = "SELECT FROM ";

  /// Returns the text that precedes a stored condition.
  public static String prefix(Name table) {
    return START + table.sql() + " WHERE ";
  }

  /// Returns a condition as it was written, with the names that find its objects now.
  public static String text(Schema schema, StoredQuery condition) {
    List<StoredQuery.Binding> bindings = new ArrayList<>();
    StoredQuery.Binding own = null;
    for (StoredQuery.Binding each : condition.bindings()) {
      List<StoredQuery.Mention> rest =
          each.mentions().stream().filter(m -> m.position() != START.length()).toList();
      if (rest.size() < each.mentions().size()) {
        own = each;
      }
      bindings.add(
          new StoredQuery.Binding(
              each.type(), each.schema(), each.name(), each.id(), each.columns(), rest));
    }
    int start = prefix(new Name(requireNonNull(own).schema(), own.name(), 0)).length();
    return withOldNames(
        schema.entry(own.id()),
        own,
        QueryText.of(schema, new StoredQuery(condition.sql(), bindings, true)).substring(start));
  }

  /// After a rename, wraps a condition in a subquery that shows the row under its former names.
  private static String withOldNames(Entry table, StoredQuery.Binding then, String condition) {
    boolean renamed = !table.name().equals(then.name());
    List<String> columns = new ArrayList<>();
    for (StoredQuery.BoundColumn old : then.columns()) {
      for (Column now : table.definition().columns()) {
        if (old.used() && now.slot() == old.slot()) {
          renamed |= !now.name().equals(old.name());
          columns.add(Parser.quote(now.name()) + " AS " + Parser.quote(old.name()));
        }
      }
    }
    return renamed
        ? "EXISTS (SELECT FROM (SELECT %s) %s WHERE %s)"
            .formatted(String.join(", ", columns), Parser.quote(then.name()), condition)
        : condition;
  }

  /// Returns the name under which the policy is unique in its schema.
  String key() {
    return "\0policy " + table + "\0" + name;
  }

  @Override
  public EntryKind kind() {
    return EntryKind.POLICY;
  }

  /// Returns the conditions that the policy has.
  public List<StoredQuery> conditions() {
    return Stream.concat(Stream.ofNullable(using), Stream.ofNullable(check)).toList();
  }

  @Override
  public List<Dependency> dependencies() {
    List<Dependency> all = new ArrayList<>(List.of(Dependency.ownedBy(table, Dependency.WHOLE)));
    conditions().forEach(condition -> all.addAll(condition.dependencies()));
    return all;
  }

  /// Returns a copy with another name.
  public Policy withName(String value) {
    return new Policy(id, value, table, action, permissive, roles, using, check);
  }

  /// Returns a copy for other roles.
  public Policy withRoles(List<String> value) {
    return new Policy(id, name, table, action, permissive, value, using, check);
  }

  /// Returns a copy with other conditions.
  public Policy with(@Nullable StoredQuery newUsing, @Nullable StoredQuery newCheck) {
    return new Policy(id, name, table, action, permissive, roles, newUsing, newCheck);
  }

  void write(TaggedRecord.Writer out) {
    out.id(1, id)
        .text(2, name)
        .id(3, table)
        .choice(4, action, PolicyCommand.Action.ALL)
        .flag(5, !permissive)
        .texts(6, roles.stream().filter(role -> !role.equals(Grants.PUBLIC)).toList())
        .record(7, using, EntryCodec::writeQuery)
        .record(8, check, EntryCodec::writeQuery);
  }

  static Policy read(TaggedRecord.Reader in) {
    List<String> roles = in.texts(6);
    return new Policy(
        in.integer(1),
        in.text(2),
        in.integer(3),
        in.choice(4, PolicyCommand.Action.ALL),
        !in.flag(5),
        roles.isEmpty() ? List.of(Grants.PUBLIC) : roles,
        in.optionalRecord(7, EntryCodec::readQuery),
        in.optionalRecord(8, EntryCodec::readQuery));
  }
}
