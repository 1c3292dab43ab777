package dev.varve.sql.type.textsearch;

import dev.varve.kv.KeyWriter;
import dev.varve.sql.type.ClientText;
import dev.varve.sql.type.DataType;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.TypeContext;
import dev.varve.sql.type.textsearch.TsQuery.Node;
import dev.varve.sql.type.textsearch.TsQuery.Operation;
import dev.varve.sql.type.textsearch.TsQuery.Operator;
import dev.varve.sql.type.textsearch.TsQuery.Term;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/// `tsquery`, with values of the class [TsQuery]. The stored form is a version byte and
/// PostgreSQL's binary form. As in PostgreSQL, comparisons ignore weights and prefix marks.
public final class TsQueryType extends DataType {
  public static final SqlType TSQUERY = new TsQueryType().type();

  private static final byte VERSION = 1;
  private static final byte TERM = 1;
  private static final byte OPERATION = 2;

  private TsQueryType() {
    super(new Identity("tsquery", 3615, 3645, -1));
  }

  private static int textBytes(TsQuery query) {
    return query.root() == null ? 0 : query.root().textBytes();
  }

  @Override
  public long size(Object value) {
    Node root = ((TsQuery) value).root();
    return root == null ? 0 : 80L * root.size() + 2L * root.textBytes();
  }

  @Override
  public Object parse(String text, TypeContext context) {
    context.chargeScratch(2L * text.length() + 80L * Math.min(text.length(), TsQuery.NODES_MAX));
    return new TsQueryParser(text, Term::new).standard();
  }

  @Override
  public int compare(Object a, Object b) {
    return Arrays.compareUnsigned(sortKey(a), sortKey(b));
  }

  @Override
  public Object hashKey(Object value) {
    return ByteBuffer.wrap(sortKey(value));
  }

  @Override
  public void writeKey(KeyWriter key, Object value) {
    key.writeBytes(sortKey(value));
  }

  /// Orders by size, then by nodes, with operators and greater checksums first.
  private static byte[] sortKey(Object value) {
    TsQuery query = (TsQuery) value;
    List<Node> nodes = query.nodes();
    ByteBuffer out = ByteBuffer.allocate(8 + 5 * nodes.size() + textBytes(query));
    out.putInt(nodes.size()).putInt(textBytes(query));
    if (!nodes.isEmpty()) {
      writeSortKey(out, nodes.getFirst());
    }
    return out.array();
  }

  private static void writeSortKey(ByteBuffer out, Node node) {
    if (node instanceof Term term) {
      out.put((byte) -1).putInt(LegacyCrc.of(term.utf8) ^ Integer.MAX_VALUE);
      out.put(term.utf8).put((byte) 0);
    } else if (node instanceof Operation it) {
      writeSortKey(out.put((byte) ~it.operator().code), it.right());
      if (it.operator() != Operator.NOT) {
        writeSortKey(out, it.left());
      }
      out.putShort((short) ~it.distance());
    }
  }

  @Override
  public byte[] toBytes(Object value) {
    return write(value, TypeContext.DEFAULT);
  }

  /// No encoding of a client needs more bytes than UTF-8.
  private static byte[] write(Object value, TypeContext context) {
    List<Node> nodes = ((TsQuery) value).nodes();
    ByteBuffer out = ByteBuffer.allocate(5 + 4 * nodes.size() + textBytes((TsQuery) value));
    out.put(VERSION).putInt(nodes.size());
    for (Node node : nodes) {
      if (node instanceof Term term) {
        out.put(TERM).put((byte) term.weights()).put((byte) (term.prefix() ? 1 : 0));
        out.put(ClientText.send(term.utf8, context)).put((byte) 0);
      } else if (node instanceof Operation it) {
        out.put(OPERATION).put((byte) it.operator().code);
        if (it.operator() == Operator.PHRASE) {
          out.putShort((short) it.distance());
        }
      }
    }
    return Arrays.copyOf(out.array(), out.position());
  }

  @Override
  public Object fromBytes(byte[] bytes, int offset, int length) {
    if (length == 0 || bytes[offset] != VERSION) {
      throw new SqlException(
          SqlState.DATA_CORRUPTED, "a stored tsquery is not of format version " + VERSION);
    }
    return receive(ByteBuffer.wrap(bytes, offset + 1, length - 1), TypeContext.DEFAULT);
  }

  @Override
  public byte[] send(Object value, SqlType type, TypeContext context) {
    byte[] stored = write(value, context);
    return Arrays.copyOfRange(stored, 1, stored.length);
  }

  @Override
  public Object receive(ByteBuffer in, TypeContext context) {
    int count = in.getInt();
    Node root = count == 0 ? null : read(in, 0, context);
    expect(root == null || root.size() == count);
    return new TsQuery(root);
  }

  private static Node read(ByteBuffer in, int depth, TypeContext context) {
    TsQuery.checkLimits(0, depth);
    byte tag = in.get();
    int code = in.get();
    if (tag == TERM) {
      expect(code >> 4 == 0);
      boolean prefix = in.get() != 0;
      return new Term(TsVectorType.terminated(in, context), code, prefix);
    }
    expect(tag == OPERATION && code >= 1 && code <= 4);
    Operator operator =
        List.of(Operator.NOT, Operator.AND, Operator.OR, Operator.PHRASE).get(code - 1);
    int distance = operator == Operator.PHRASE ? TsQuery.checkDistance(in.getShort()) : 0;
    Node right = read(in, depth + 1, context);
    return Operation.of(
        operator, distance, operator == Operator.NOT ? right : read(in, depth + 1, context), right);
  }
}
