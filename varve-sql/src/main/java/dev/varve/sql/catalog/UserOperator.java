package dev.varve.sql.catalog;

import dev.varve.sql.syntax.Name;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// The result of `CREATE OPERATOR`.
///
/// @param operands one type for a prefix operator, and otherwise two
public record UserOperator(
    int id, String name, List<SqlType> operands, SqlType result, Callee function)
    implements Definition {
  /// Returns the key of the operator with these operands in a schema.
  public static Catalog.Key key(int namespace, String symbol, List<SqlType> operands) {
    return new Catalog.Key(
        namespace, true, "operator\0" + symbol + operands.stream().map(Routine::oid).toList());
  }

  /// Returns the operators that a symbol can mean, in the order of the search path.
  public static List<UserOperator> named(Schema schema, Name symbol) {
    List<UserOperator> all = schema.catalog().operators(symbol.text());
    return all.isEmpty()
        ? all
        : schema.candidates(symbol).stream()
            .filter(home -> symbol.schema() != null || !home.isTemporary())
            .flatMap(
                home -> all.stream().filter(each -> schema.entry(each.id).namespace() == home.id()))
            .toList();
  }

  /// Returns the symbol with the types of its operands.
  public String signature() {
    return name
        + operands.stream()
            .map(SqlType::standardName)
            .collect(Collectors.joining(",", operands.size() == 1 ? "(NONE," : "(", ")"));
  }

  @Override
  public EntryKind kind() {
    return EntryKind.OPERATOR;
  }

  @Override
  public List<Dependency> dependencies() {
    List<Dependency> all = new ArrayList<>(function.dependencies());
    operands.forEach(type -> all.addAll(UserTypes.dependencies(type)));
    all.addAll(UserTypes.dependencies(result));
    return all;
  }

  void write(TaggedRecord.Writer out) {
    out.id(1, id)
        .text(2, name)
        .records(3, operands, (o, type) -> o.type(1, type))
        .type(4, result)
        .record(5, function, Callee::write);
  }

  static UserOperator read(TaggedRecord.Reader in) {
    return new UserOperator(
        in.integer(1),
        in.text(2),
        in.records(3, each -> each.type(1)),
        in.type(4),
        in.record(5, Callee::read));
  }
}
