package dev.varve.sql.type.ltree;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.kv.KeyWriter;
import dev.varve.sql.type.ClientText;
import dev.varve.sql.type.DataType;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.TypeContext;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Function;

/// `ltree`, `lquery` and `ltxtquery`. Their stored and binary forms are a version and the text.
public final class LtreeType extends DataType {
  /// Paths, with values of the class [Ltree].
  public static final SqlType LTREE = new LtreeType("ltree", 16_112, Ltree::parse).type();

  /// Patterns, with values of the class [Lquery].
  public static final SqlType LQUERY = new LtreeType("lquery", 16_114, Lquery::new).type();

  /// Conditions, with values of the class [Ltxtquery].
  public static final SqlType LTXTQUERY = new LtreeType("ltxtquery", 16_116, Ltxtquery::new).type();

  private static final byte VERSION = 1;

  private final Function<String, Object> parser;

  private LtreeType(String name, int oid, Function<String, Object> parser) {
    super(new Identity(name, oid, oid + 1, -1));
    this.parser = parser;
  }

  /// Returns bytes in the order of the values. A dot sorts before every character of a label.
  public static byte[] sortKey(Object value) {
    return value.toString().replace('.', '\u0001').getBytes(UTF_8);
  }

  @Override
  public int compare(Object a, Object b) {
    return Arrays.compareUnsigned(sortKey(a), sortKey(b));
  }

  @Override
  public Object hashKey(Object value) {
    return value.toString();
  }

  @Override
  public long size(Object value) {
    return 64 + (value instanceof Ltree ? 2L : 64L) * value.toString().length();
  }

  @Override
  public Object parse(String text, TypeContext context) {
    context.chargeScratch((this == LTREE.definition() ? 2L : 64L) * text.length());
    return parser.apply(text);
  }

  private static byte[] versioned(byte[] text) {
    return ByteBuffer.allocate(1 + text.length).put(VERSION).put(text).array();
  }

  @Override
  public byte[] toBytes(Object value) {
    return versioned(value.toString().getBytes(UTF_8));
  }

  @Override
  public Object fromBytes(byte[] bytes, int offset, int length) {
    if (bytes[offset] != VERSION) {
      throw new SqlException(
          SqlState.DATA_CORRUPTED, "expected value format " + VERSION + ", found " + bytes[offset]);
    }
    String text = new String(bytes, offset + 1, length - 1, UTF_8);
    return this == LTREE.definition() ? new Ltree(text) : parser.apply(text);
  }

  @Override
  public void writeKey(KeyWriter key, Object value) {
    key.writeBytes(sortKey(value));
  }

  @Override
  public byte[] send(Object value, SqlType type, TypeContext context) {
    return versioned(ClientText.send(value.toString().getBytes(UTF_8), context));
  }

  @Override
  public Object receive(ByteBuffer in, TypeContext context) {
    expect(in.get() == VERSION);
    return parse(ClientText.receive(in, context), context);
  }
}
