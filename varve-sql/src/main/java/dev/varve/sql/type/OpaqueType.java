package dev.varve.sql.type;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.sql.identity.Identity;
import org.jspecify.annotations.Nullable;

/// Types of the system tables whose values are kept as their text.
public final class OpaqueType extends DataType {
  /// A user's privileges on an object, as in `reader=r/owner`.
  public static final SqlType ACLITEM =
      new OpaqueType(new Identity("aclitem", 1033, 1034, -1), "(?s).*=[a-zA-Z*]*(/.+)?").type();

  /// A stored expression, which `pg_get_expr` reads.
  public static final SqlType NODE_TREE =
      new OpaqueType(new Identity("pg_node_tree", 194, 0, -1), "(?s).*").type();

  private final String syntax;

  private OpaqueType(Identity identity, String syntax) {
    super(identity);
    this.syntax = syntax;
  }

  @Override
  public Object parse(String text, TypeContext context) {
    expect(text.matches(syntax));
    return text;
  }

  @Override
  public byte[] toBytes(Object value) {
    return ValueCodec.utf8((String) value);
  }

  @Override
  public Object fromBytes(byte[] bytes, int offset, int length) {
    return new String(bytes, offset, length, UTF_8);
  }

  @Override
  public @Nullable Conversion to(SqlType target) {
    return target.kind() == SqlType.Kind.TEXT && isTree()
        ? Conversion.implicit((value, _) -> value)
        : null;
  }

  private boolean isTree() {
    return equals(NODE_TREE.definition());
  }
}
