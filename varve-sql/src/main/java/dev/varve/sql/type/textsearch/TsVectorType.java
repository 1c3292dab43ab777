package dev.varve.sql.type.textsearch;

import dev.varve.kv.KeyWriter;
import dev.varve.sql.type.ClientText;
import dev.varve.sql.type.DataType;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.TypeContext;
import java.nio.ByteBuffer;
import java.util.Arrays;

/// `tsvector`, with values of the class [TsVector]. The stored form is a version byte and
/// PostgreSQL's binary form.
public final class TsVectorType extends DataType {
  public static final SqlType TSVECTOR = new TsVectorType().type();

  private TsVectorType() {
    super(new Identity("tsvector", 3614, 3643, -1));
  }

  @Override
  public long size(Object value) {
    return ((TsVector) value).bytes.length + 8L * ((TsVector) value).size();
  }

  @Override
  public Object parse(String text, TypeContext context) {
    context.chargeScratch(40L * Math.min(text.length(), TsVector.BYTES_MAX));
    TsVector.Builder vector = new TsVector.Builder(TsVector.MARKS_MAX);
    LexemeText in = new LexemeText(text, "tsvector");
    while (in.skipSpace()) {
      String lexeme = in.lexeme("");
      vector.add(lexeme);
      if (in.accept(':')) {
        do {
          vector.add(lexeme, mark(in));
        } while (in.accept(','));
      }
    }
    return vector.build();
  }

  private static int mark(LexemeText in) {
    int position = in.number();
    if (position == 0) {
      throw in.error("wrong position info");
    }
    int weight = 0;
    for (int c = in.peek();
        c != ',' && c != LexemeText.END && !LexemeText.isSpace(c);
        c = in.peek()) {
      if (c < '0' || c > '9') {
        in.require(weight == 0);
        weight = c == '*' ? 3 : TsVector.WEIGHTS.indexOf(Character.toUpperCase(c));
        in.require(weight >= 0);
      }
      in.at++;
    }
    return TsVector.mark(position, weight);
  }

  @Override
  public int compare(Object a, Object b) {
    return a.equals(b) ? 0 : Arrays.compareUnsigned(sortKey(a), sortKey(b));
  }

  @Override
  public void writeKey(KeyWriter key, Object value) {
    key.writeBytes(sortKey(value));
  }

  /// PostgreSQL orders by size first, and puts more and later positions first.
  private static byte[] sortKey(Object value) {
    TsVector vector = (TsVector) value;
    ByteBuffer out = ByteBuffer.allocate(vector.bytes.length + vector.size() + 3);
    out.putInt(vector.alignedBytes() + 4 * vector.size()).putInt(vector.size());
    for (int i = 0; i < vector.size(); i++) {
      out.put((byte) (vector.count(i) == 0 ? 1 : 0)).put(vector.utf8(i)).put((byte) 0);
      out.putShort((short) ~vector.count(i));
      for (int mark : vector.marks(i)) {
        out.putShort((short) ~(TsVector.position(mark) << 2 | TsVector.weight(mark)));
      }
    }
    return out.array();
  }

  @Override
  public byte[] toBytes(Object value) {
    return ((TsVector) value).bytes;
  }

  @Override
  public Object fromBytes(byte[] bytes, int offset, int length) {
    if (length == 0 || bytes[offset] != TsVector.VERSION) {
      throw new SqlException(
          SqlState.DATA_CORRUPTED,
          "a stored tsvector is not of format version " + TsVector.VERSION);
    }
    return new TsVector(Arrays.copyOfRange(bytes, offset, offset + length));
  }

  @Override
  public byte[] send(Object value, SqlType type, TypeContext context) {
    TsVector vector = (TsVector) value;
    // No encoding of a client needs more bytes than UTF-8.
    ByteBuffer out = ByteBuffer.allocate(vector.bytes.length).putInt(vector.size());
    for (int i = 0; i < vector.size(); i++) {
      out.put(ClientText.send(vector.utf8(i), context)).put((byte) 0);
      out.putShort((short) vector.count(i));
      for (int mark : vector.marks(i)) {
        out.putShort((short) mark);
      }
    }
    return Arrays.copyOf(out.array(), out.position());
  }

  @Override
  public Object receive(ByteBuffer in, TypeContext context) {
    TsVector.Builder vector = new TsVector.Builder(TsVector.MARKS_MAX);
    int count = in.getInt();
    expect(count >= 0);
    for (int i = 0; i < count; i++) {
      String lexeme = terminated(in, context);
      int[] marks = new int[in.getChar()];
      expect(marks.length <= TsVector.MARKS_MAX);
      Arrays.setAll(marks, _ -> in.getChar());
      expect(Arrays.stream(marks).allMatch(mark -> TsVector.position(mark) > 0));
      vector.add(lexeme, marks);
    }
    return vector.build();
  }

  /// Reads a lexeme that ends with a zero byte.
  static String terminated(ByteBuffer in, TypeContext context) {
    int start = in.position();
    int length = 0;
    while (in.get() != 0) {
      length++;
    }
    expect(length > 0);
    return ClientText.receive(in.slice(start, length), context);
  }
}
