package dev.varve.foreign;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import org.h2.mvstore.MVStoreException;
import org.h2.mvstore.WriteBuffer;
import org.h2.mvstore.type.BasicDataType;
import org.h2.mvstore.type.ByteArrayDataType;
import org.h2.mvstore.type.DataType;
import org.h2.mvstore.type.LongDataType;
import org.h2.mvstore.type.ObjectDataType;
import org.h2.mvstore.type.StringDataType;

/// A type of MVStore that notices when a page was written with another one: it can then not be
/// read, or not to its last byte, where values end.
final class ExactType extends BasicDataType<Object> {
  private final DataType<Object> type;
  private final boolean isLast;

  private ExactType(DataType<Object> type, boolean isLast) {
    this.type = type;
    this.isLast = isLast;
  }

  /// @param isLast whether it is that of values, which a page has last
  @SuppressWarnings("unchecked")
  static ExactType of(Types.Type type, boolean isLast) {
    DataType<?> of =
        switch (type) {
          case OBJECT -> new ObjectDataType();
          case BYTES -> ByteArrayDataType.INSTANCE;
          case STRING -> StringDataType.INSTANCE;
          case LONG -> LongDataType.INSTANCE;
        };
    return new ExactType((DataType<Object>) of, isLast);
  }

  /// A page was written with another type.
  static final class MismatchException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    MismatchException(Throwable cause) {
      super(cause);
    }
  }

  @Override
  public void read(ByteBuffer page, Object storage, int count) {
    try {
      type.read(page, storage, count);
    } catch (MVStoreException
        | BufferUnderflowException
        | IllegalArgumentException
        | IndexOutOfBoundsException
        | NegativeArraySizeException
        | ClassCastException e) {
      throw new MismatchException(e);
    }
    if (isLast && page.hasRemaining()) {
      throw new MismatchException(
          new IllegalStateException(page.remaining() + " bytes of a page are left"));
    }
  }

  @Override
  public Object read(ByteBuffer page) {
    return type.read(page);
  }

  @Override
  public Object[] createStorage(int count) {
    return type.createStorage(count);
  }

  @Override
  public int getMemory(Object value) {
    return type.getMemory(value);
  }

  @Override
  public int compare(Object a, Object b) {
    return type.compare(a, b);
  }

  @Override
  public void write(WriteBuffer page, Object value) {
    throw new UnsupportedOperationException("the source is read-only");
  }
}
