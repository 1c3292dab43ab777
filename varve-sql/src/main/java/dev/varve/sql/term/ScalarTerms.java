package dev.varve.sql.term;

import dev.varve.kv.KeyWriter;
import dev.varve.sql.function.FunctionContext;
import dev.varve.sql.type.EnumType;
import dev.varve.sql.type.EnumValue;
import dev.varve.sql.type.PseudoType;
import dev.varve.sql.type.SqlType;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A class of `bloom`, `btree_gin` and `btree_gist`. A value's only term is its key encoding.
public record ScalarTerms(String typeName, SqlType type) implements TermClass {
  /// Returns a class for each type.
  static List<TermClass> all() {
    String names =
        "bit bool bpchar bytea cidr date float4 float8 inet int2 int4 int8 interval macaddr money"
            + " name numeric oid text time timestamp timestamptz timetz uuid varbit";
    return Stream.<TermClass>concat(
            Stream.of(names.split(" ", -1))
                .map(name -> new ScalarTerms(name, SqlType.named(name, List.of()))),
            Stream.of(new ScalarTerms("enum", PseudoType.ANY_ENUM)))
        .toList();
  }

  @Override
  public @Nullable String name(String method) {
    return switch (method) {
      case "gin", "bloom" -> typeName + "_ops";
      case "gist" -> "gist_" + typeName.replace("money", "cash").replace("varbit", "vbit") + "_ops";
      default -> null;
    };
  }

  @Override
  public boolean accepts(SqlType given) {
    return given.isSame(type)
        || (typeName.equals("enum") && given.definition() instanceof EnumType);
  }

  @Override
  public void terms(Object value, Consumer<byte[]> out) {
    out.accept(term(value));
  }

  private byte[] term(Object value) {
    KeyWriter key = new KeyWriter();
    (value instanceof EnumValue label ? label.type() : type).definition().writeKey(key, value);
    return key.toByteArray();
  }

  @Override
  public boolean supports(String operator, SqlType indexed, SqlType operand) {
    return operator.equals("=")
        && (indexed.isSame(operand) || (indexed.isInteger() && operand.isInteger()));
  }

  @Override
  public TermQuery query(String operator, Object operand, FunctionContext context) {
    return new TermQuery.Term(term(operand));
  }
}
