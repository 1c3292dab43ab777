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
  private static final int MEBIBYTE = 1 << 20;

  /// The smallest part that S3 accepts, in MiB.
  private static final int PART_MIN = 5;

  /// The largest part of a file whose size is unknown, in MiB.
  private static final int GUESSED_PART_MAX = 28;

  private static final int PARTS_MAX = 10_000;
  private static final long HEAP = Runtime.getRuntime().maxMemory() / MEBIBYTE;

  /// Limits the parts of concurrent uploads to a sixteenth of the heap, in MiB.
  private static final int BUFFERED_MAX = Math.clamp(HEAP / 16, PART_MIN, 1024);

  private static final Semaphore BUFFERS = new Semaphore(BUFFERED_MAX, true);

  private final Bucket bucket;
  private final String key;
  private final Guard guard;
  private final String id = UUID.randomUUID().toString();
  private final Body body = new Body();
  private final List<CompletedPart> parts = new ArrayList<>();

  /// Some services require all parts but the last to have one size.
  private final int partMebibytes;

  private @Nullable String upload;
  private boolean hasBuffer;
  private long size;

  /// @param bytesMax a bound on the file's size, or 0 if none is known
  Upload(Bucket bucket, String key, long bytesMax, Guard guard) {
    this.bucket = bucket;
    this.key = key;
    this.guard = guard;
    partMebibytes =
        bytesMax == 0
            ? Math.clamp(HEAP / 32, PART_MIN, GUESSED_PART_MAX)
            : Math.clamp(Math.ceilDiv(bytesMax, (long) PARTS_MAX * MEBIBYTE), PART_MIN, 1024);
  }

  private int partBytes() {
    return partMebibytes * MEBIBYTE;
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    size += length;
    if (size > MEBIBYTE && !hasBuffer) {
      BUFFERS.acquireUninterruptibly(Math.min(partMebibytes, BUFFERED_MAX));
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
      throw new FileSystemException(
          bucket.url(key),
          null,
          "it exceeds "
              + partMebibytes * PARTS_MAX / 1024
              + " GiB; a larger heap allows up to 273 GiB");
    }
    if (upload == null) {
      upload =
          bucket.send(
              key,
              client ->
                  Requests.require(
                      client
                          .createMultipartUpload(to ->
                              to.bucket(bucket.name())
                                  .key(key)
                                  .metadata(Map.of(Bucket.WRITE_ID, id)))
                          .uploadId()));
    }
    guard.check();
    String md5 = body.md5();
    String tag =
        bucket.send(
            key,
            client ->
                Requests.require(
                    client
                        .uploadPart(
                            to ->
                                to.bucket(bucket.name())
                                    .key(key)
                                    .uploadId(upload)
                                    .partNumber(number)
                                    .contentMD5(md5),
                            body.content())
                        .eTag()));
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
        size,
        guard,
        new ConditionalWrite(
            bucket,
            key,
            id,
            Conditions.Write.COMPLETE,
            null,
            guard,
            (client, condition) ->
                client
                    .completeMultipartUpload(to ->
                        to.bucket(bucket.name())
                            .key(key)
                            .uploadId(upload)
                            .ifNoneMatch(condition)
                            .multipartUpload(all -> all.parts(parts)))
                    .eTag()));
    upload = null;
    return size;
  }

  @Override
  public void close() {
    if (hasBuffer) {
      hasBuffer = false;
      BUFFERS.release(Math.min(partMebibytes, BUFFERED_MAX));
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
