package dev.varve.sql.term;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.sql.function.FunctionContext;
import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.JsonValue;
import dev.varve.sql.type.Jsonb;
import dev.varve.sql.type.SqlType;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// `jsonb_ops` and `jsonb_path_ops`. Each scalar has a term, a hash of itself and of the keys that
/// lead to it.
///
/// @param withKeys whether each key or string that `?` finds is a term too
record JsonbTerms(boolean withKeys) implements TermClass {
  private static final byte PATH = 1;
  private static final byte KEY = 2;

  // The constants of the hash FNV-1a.
  private static final long OFFSET = 0xcbf29ce484222325L;
  private static final long PRIME = 0x100000001b3L;

  @Override
  public @Nullable String name(String method) {
    return !method.equals("gin") ? null : withKeys ? "jsonb_ops" : "jsonb_path_ops";
  }

  @Override
  public boolean isDefault() {
    return withKeys;
  }

  @Override
  public boolean accepts(SqlType type) {
    return type.isJson();
  }

  @Override
  public void terms(Object value, Consumer<byte[]> out) {
    Jsonb document = Jsonb.of((JsonValue) value);
    paths(document, OFFSET, out);
    if (withKeys) {
      for (int i = 0; i < Math.max(1, document.size()); i++) {
        Jsonb key =
            document.size() == 0
                ? document
                : document.shape() == JsonValue.Shape.OBJECT ? document.key(i) : document.value(i);
        if (key.shape() == JsonValue.Shape.STRING) {
          out.accept(key(key.string()));
        }
      }
    }
  }

  private static void paths(Jsonb value, long path, Consumer<byte[]> out) {
    if (value.shape().isScalar()) {
      String text =
          switch (value.shape()) {
            case STRING -> '"' + value.string();
            case NUMBER -> value.number().stripTrailingZeros().toString();
            default -> value.toString();
          };
      out.accept(scalar(path, text));
    }
    boolean object = value.shape() == JsonValue.Shape.OBJECT;
    for (int i = 0; i < value.size(); i++) {
      paths(value.value(i), object ? hash(path, value.key(i).string()) : path, out);
    }
  }

  private static byte[] scalar(long path, String text) {
    return ByteBuffer.allocate(1 + Long.BYTES).put(PATH).putLong(hash(path, text)).array();
  }

  /// Returns the term of a string in an outermost object.
  static byte[] pair(String key, String value) {
    return scalar(hash(OFFSET, key), '"' + value);
  }

  /// Hashes the text and then the byte 0xff, which UTF-8 does not contain.
  private static long hash(long start, String text) {
    long hash = start;
    for (byte b : text.getBytes(UTF_8)) {
      hash = (hash ^ (b & 0xff)) * PRIME;
    }
    return (hash ^ 0xff) * PRIME;
  }

  static byte[] key(String name) {
    byte[] bytes = name.getBytes(UTF_8);
    return ByteBuffer.allocate(1 + bytes.length).put(KEY).put(bytes).array();
  }

  @Override
  public boolean supports(String operator, SqlType indexed, SqlType operand) {
    return operator.equals("@>") || (withKeys && operator.matches("\\?[|&]?"));
  }

  @Override
  public TermQuery query(String operator, Object operand, FunctionContext context) {
    List<TermQuery> terms = new ArrayList<>();
    if (operand instanceof JsonValue part) {
      paths(Jsonb.of(part), OFFSET, term -> terms.add(new TermQuery.Term(term)));
    } else {
      (operand instanceof ArrayValue array ? array.elements().stream() : Stream.of(operand))
          .filter(Objects::nonNull)
          .forEach(name -> terms.add(new TermQuery.Term(key(name.toString()))));
    }
    return operator.equals("?|") ? TermQuery.any(terms) : TermQuery.all(terms);
  }
}
