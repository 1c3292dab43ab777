package dev.varve.cluster.net;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileResponse;
import com.alipay.sofa.jraft.storage.FileService;
import com.alipay.sofa.jraft.storage.io.LocalDirReader;
import com.google.protobuf.Message;
import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SnapshotFilesTest {
  private static final int PIECE = SnapshotFiles.PIECE_BYTES;

  private final Requests requests =
      new Requests(Runnable::run, question -> question, Map.of(), Map.of(), _ -> null);

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(ints = {0, 1, PIECE - 1, PIECE, PIECE + 1, 3 * PIECE})
  void a_download_equals_the_file(int length) throws IOException {
    byte[] content = write(length);
    assertArrayEquals(content, download(length));
  }

  @Test
  void serving_a_file_allocates_little_more_than_its_size() throws IOException {
    int length = write(8 * PIECE).length;
    var _ = download(length); // Loads the classes.
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    var _ = download(length);
    long allocated = threads.getCurrentThreadAllocatedBytes() - before;
    assertTrue(allocated < 4L * length, allocated + " bytes for a file of " + length);
  }

  private byte[] write(int length) throws IOException {
    byte[] content = new byte[length];
    new Random(length).nextBytes(content);
    Files.write(directory.resolve("file"), content);
    return content;
  }

  private byte[] download(int length) {
    long reader = FileService.getInstance().addReader(new LocalDirReader(directory.toString()));
    ByteBuffer copy = ByteBuffer.allocate(length);
    for (boolean ended = false; !ended; ) {
      GetFileRequest request =
          GetFileRequest.newBuilder()
              .setReaderId(reader)
              .setFilename("file")
              .setOffset(copy.position())
              .setCount(PIECE)
              .build();
      List<Message> responses = new ArrayList<>();
      requests.handle(request, true, responses::add);
      GetFileResponse piece = (GetFileResponse) responses.getFirst();
      piece.getData().copyTo(copy);
      ended = piece.getEof();
    }
    assertTrue(FileService.getInstance().removeReader(reader));
    return copy.array();
  }
}
