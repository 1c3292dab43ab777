package dev.varve.s3;

import dev.varve.fs.PendingFile;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.s3.model.CompletedPart;

/// Writes a new object, in parts if it is large. Only one part is in memory.
final class Upload extends PendingFile {
  /// The smallest part that S3 accepts.
  private static final int PART_BYTES = 5 << 20;

  private static final int PARTS_MAX = 10_000;
  private static final int SMALL_BYTES = 1 << 20;

  /// Limits the parts of concurrent uploads to a sixteenth of the heap.
  private static final Semaphore BUFFERS =
      new Semaphore(Math.clamp(Runtime.getRuntime().maxMemory() / 16 / PART_BYTES, 1, 64), true);

  private final Bucket bucket;
  private final String key;
  private final Guard guard;
  private final String id = UUID.randomUUID().toString();
  private final Body body = new Body();
  private final List<CompletedPart> parts = new ArrayList<>();
  private @Nullable String upload;
  private boolean hasBuffer;
  private long size;

  Upload(Bucket bucket, String key, Guard guard) {
    this.bucket = bucket;
    this.key = key;
    this.guard = guard;
  }

  /// Parts grow, so that 10,000 of them hold 268 GiB.
  private int partBytes() {
    return PART_BYTES * (1 + parts.size() / 1000);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    size += length;
    if (size > SMALL_BYTES && !hasBuffer) {
      BUFFERS.acquireUninterruptibly();
      hasBuffer = true;
    }
    for (int done = 0; done < length; ) {
      if (body.size() == partBytes()) {
        sendPart();
      }
      int piece = Math.min(length - done, partBytes() - body.size());
      body.add(bytes, offset + done, piece);
      done += piece;
    }
  }

  private void sendPart() throws IOException {
    int number = parts.size() + 1;
    if (number > PARTS_MAX) {
      throw new FileSystemException(bucket.url(key), null, "a file can have at most 268 GiB");
    }
    if (upload == null) {
      upload =
          bucket
              .send(
                  key,
                  client ->
                      client.createMultipartUpload(
                          to ->
                              to.bucket(bucket.name())
                                  .key(key)
                                  .metadata(Map.of(Bucket.WRITE_ID, id))))
              .uploadId();
    }
    guard.check();
    String md5 = body.md5();
    String tag =
        bucket
            .send(
                key,
                client ->
                    client.uploadPart(
                        to ->
                            to.bucket(bucket.name())
                                .key(key)
                                .uploadId(upload)
                                .partNumber(number)
                                .contentMD5(md5),
                        body.content()))
            .eTag();
    parts.add(CompletedPart.builder().partNumber(number).eTag(tag).build());
    body.clear();
  }

  @Override
  public long commit() throws IOException {
    if (upload == null) {
      return bucket.put(key, body, null, guard).size();
    }
    sendPart();
    bucket.write(
        key,
        id,
        size,
        guard,
        client ->
            client
                .completeMultipartUpload(
                    to ->
                        to.bucket(bucket.name())
                            .key(key)
                            .uploadId(upload)
                            .ifNoneMatch("*")
                            .multipartUpload(all -> all.parts(parts)))
                .eTag());
    upload = null;
    return size;
  }

  @Override
  public void close() {
    if (hasBuffer) {
      hasBuffer = false;
      BUFFERS.release();
    }
    try {
      if (upload != null) {
        bucket.abort(key, upload);
      }
    } catch (IOException _) {
      // The caller reports the failure that ended the upload. The parts are invisible.
    }
    upload = null;
  }
}
