package dev.varve.cluster.net;

import com.alipay.sofa.jraft.error.RetryAgainException;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.storage.FileService;
import com.alipay.sofa.jraft.storage.io.FileReader;
import com.alipay.sofa.jraft.util.ByteBufferCollector;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.util.Map;

/// Makes JRaft read a piece of a snapshot's file at once. On its own, it enlarges its buffer by 1
/// KiB for each read, and so copies every byte about 200 times.
///
/// @threads safe
public final class SnapshotFiles {
  /// The size of the pieces that peers ask for. G1 would give a larger array its own region.
  public static final int PIECE_BYTES = 384 << 10;

  private static final Map<Long, FileReader> READERS = readers();

  private record WholePieces(FileReader files) implements FileReader {
    @Override
    public String getPath() {
      return files.getPath();
    }

    @Override
    public int readFile(ByteBufferCollector piece, String file, long offset, long count)
        throws IOException, RetryAgainException {
      piece.setBuffer(ByteBuffer.allocate((int) Math.min(count, PIECE_BYTES)));
      return files.readFile(piece, file, offset, count);
    }
  }

  private SnapshotFiles() {}

  /// Must precede JRaft's handling of the request.
  static void prepare(GetFileRequest request) {
    READERS.computeIfPresent(
        request.getReaderId(),
        (_, reader) -> reader instanceof WholePieces ? reader : new WholePieces(reader));
  }

  @SuppressWarnings("unchecked")
  private static Map<Long, FileReader> readers() {
    try {
      Field field = FileService.class.getDeclaredField("fileReaderMap");
      field.setAccessible(true);
      return (Map<Long, FileReader>) field.get(FileService.getInstance());
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("this version of JRaft is not supported", e);
    }
  }
}
