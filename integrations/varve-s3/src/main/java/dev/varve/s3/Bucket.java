package dev.varve.s3;

import dev.varve.fs.ColdObjectException;
import dev.varve.fs.UploadLostException;
import dev.varve.s3.Conditions.Support;
import dev.varve.s3.Conditions.Write;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.MultipartUpload;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.S3Error;

/// The requests on the objects of one bucket.
///
/// @threads safe
record Bucket(Requests requests, String name, Conditions conditions) {
  /// The metadata that identifies the write that produced an object.
  static final String WRITE_ID = "varve-write";

  private static final int DELETES_MAX = 1000;
  private static final int ENTRIES_MAX = 1_000_000;

  /// A whole object.
  @SuppressWarnings("ArrayRecordComponent")
  record Content(String tag, byte[] bytes) {}

  Bucket(Requests requests, String name) {
    this(requests, name, new Conditions());
  }

  String url(String key) {
    return "s3://" + name + "/" + key;
  }

  <T> T send(String key, Requests.Attempt<T> attempt) throws IOException {
    return requests.send(url(key), attempt);
  }

  @Nullable Entry find(String key) throws IOException {
    HeadObjectResponse head;
    try {
      head = send(key, client -> client.headObject(to -> to.bucket(name).key(key)));
    } catch (NoSuchFileException _) {
      return null;
    }
    return new Entry(
        key,
        head.contentLength(),
        Objects.requireNonNullElse(head.eTag(), ""),
        Objects.requireNonNullElse(head.lastModified(), Instant.EPOCH),
        Objects.requireNonNullElse(head.storageClassAsString(), ""));
  }

  /// Returns whether an object can be read without restoring it first. A tier within a class, or a
  /// class of another service, shows only when one tries.
  boolean isWarm(Entry object) throws IOException {
    if (object.isArchived() || object.storageClass().equals("STANDARD") || object.size() == 0) {
      return !object.isArchived();
    }
    try {
      return send(
          object.key(),
          client -> {
            try (ResponseInputStream<GetObjectResponse> in =
                client.getObject(to -> to.bucket(name).key(object.key()).range("bytes=0-0"))) {
              if (in.response().contentRange() == null) {
                in.abort();
              }
              return true;
            }
          });
    } catch (ColdObjectException | NoSuchFileException _) {
      return false;
    }
  }

  boolean hasAny(String prefix) throws IOException {
    ListObjectsV2Response page =
        send(
            prefix,
            client ->
                client.listObjectsV2(
                    to -> to.bucket(name).prefix(prefix).delimiter("/").maxKeys(1)));
    return !page.contents().isEmpty()
        || !page.commonPrefixes().isEmpty()
        || Boolean.TRUE.equals(page.isTruncated());
  }

  /// Returns the objects and directories directly below a prefix, by name.
  NavigableMap<String, Entry> list(String prefix) throws IOException {
    NavigableMap<String, Entry> entries = new TreeMap<>();
    ListObjectsV2Request.Builder request =
        ListObjectsV2Request.builder().bucket(name).prefix(prefix).delimiter("/");
    Set<String> tokens = new HashSet<>();
    while (true) {
      ListObjectsV2Response page = send(prefix, client -> client.listObjectsV2(request.build()));
      page.contents()
          .forEach(object ->
              entries.put(
                  object.key().substring(prefix.length()),
                  new Entry(
                      object.key(),
                      object.size(),
                      Objects.requireNonNullElse(object.eTag(), ""),
                      object.lastModified(),
                      Objects.requireNonNullElse(object.storageClassAsString(), ""))));
      page.commonPrefixes().stream()
          .map(each -> each.prefix().substring(0, each.prefix().length() - 1))
          .forEach(
              key -> entries.putIfAbsent(key.substring(prefix.length()), Entry.directory(key)));
      if (!Boolean.TRUE.equals(page.isTruncated())) {
        // No path can have these names.
        entries.keySet().removeAll(Set.of("", ".", ".."));
        return entries;
      }
      if (entries.size() > ENTRIES_MAX || !tokens.add(page.nextContinuationToken())) {
        throw new FileSystemException(
            url(prefix), null, "the listing does not end within " + ENTRIES_MAX + " names");
      }
      request.continuationToken(page.nextContinuationToken());
    }
  }

  Content read(String key, int bytesMax) throws IOException {
    return send(
        key,
        client -> {
          try (ResponseInputStream<GetObjectResponse> in =
              client.getObject(to -> to.bucket(name).key(key))) {
            byte[] bytes = in.readNBytes(bytesMax);
            if (in.read() >= 0) {
              in.abort();
              throw new FileSystemException(
                  url(key), null, "it has more than " + bytesMax + " bytes");
            }
            return new Content(Requests.require(in.response().eTag()), bytes);
          }
        });
  }

  /// Writes an object if its present version has a tag, or for null if there is none.
  ///
  /// @throws FileAlreadyExistsException otherwise
  Entry put(String key, Body body, @Nullable String tag, Guard guard) throws IOException {
    String id = UUID.randomUUID().toString();
    Write kind = tag == null ? Write.CREATE : Write.REPLACE;
    return write(
        key,
        body.size(),
        guard,
        new ConditionalWrite(this, key, id, kind, tag, guard, request(key, body, id, kind)));
  }

  private ConditionalWrite.Request request(String key, Body body, String id, Write kind)
      throws IOException {
    String md5 = body.md5();
    return (client, condition) ->
        client
            .putObject(
                to ->
                    to.bucket(name)
                        .key(key)
                        .metadata(Map.of(WRITE_ID, id))
                        .contentMD5(md5)
                        .ifMatch(kind == Write.REPLACE ? condition : null)
                        .ifNoneMatch(kind == Write.CREATE ? condition : null),
                body.content())
            .eTag();
  }

  /// Writes an object without a condition.
  void overwrite(String key, Body body) throws IOException {
    ConditionalWrite.Request request = request(key, body, "0", Write.CREATE);
    send(key, client -> Requests.require(request.send(client, null)));
  }

  /// Finds out which conditions the service enforces, with writes to a scratch object that violate
  /// them.
  void probe(String key) throws IOException {
    Support creating = violate(key, Write.CREATE, "*");
    // The first write may have created the object.
    conditions.note(
        Write.CREATE, creating == Support.ENFORCED ? creating : violate(key, Write.CREATE, "*"));
    conditions.note(Write.REPLACE, violate(key, Write.REPLACE, '"' + "0".repeat(32) + '"'));
  }

  private Support violate(String key, Write kind, String condition) throws IOException {
    // A service that rejects a write without reading its body may reset the connection.
    ConditionalWrite.Request request = request(key, new Body(), "0", kind);
    return send(
        key,
        client -> {
          try {
            var _ = Requests.require(request.send(client, condition));
          } catch (AwsServiceException e) {
            if (e.statusCode() == 412 || "NoSuchKey".equals(e.awsErrorDetails().errorCode())) {
              return Support.ENFORCED;
            } else if (!ConditionalWrite.isUnsupported(e)) {
              throw e;
            }
          }
          return Support.MISSING;
        });
  }

  /// Sends a write until it has succeeded or failed.
  Entry write(String key, long size, Guard guard, ConditionalWrite write) throws IOException {
    String tag;
    try {
      tag = send(key, write);
    } catch (IOException e) {
      guard.invalidate();
      throw e instanceof NoSuchFileException
          ? new FileAlreadyExistsException(url(key), null, "another writer has removed it")
          : e;
    }
    Entry entry = new Entry(key, size, tag, Instant.now(), "STANDARD");
    guard.wrote(entry);
    return entry;
  }

  /// Deletes objects in batches, and returns their size.
  long delete(List<Entry> objects, Guard guard) throws IOException {
    for (int start = 0; start < objects.size(); start += DELETES_MAX) {
      List<ObjectIdentifier> batch =
          objects.stream()
              .skip(start)
              .limit(DELETES_MAX)
              .map(each -> ObjectIdentifier.builder().key(each.key()).build())
              .toList();
      try {
        send(
            batch.getFirst().key(),
            client -> {
              guard.check();
              List<S3Error> errors =
                  client
                      .deleteObjects(
                          to -> to.bucket(name).delete(all -> all.objects(batch).quiet(true)))
                      .errors();
              for (S3Error error : errors) {
                String problem = "it cannot be deleted: " + error.message();
                if (Requests.isPassing(String.valueOf(error.code()))) {
                  throw new IOException(problem);
                } else if (!"NoSuchKey".equals(error.code())) {
                  throw new AccessDeniedException(url(error.key()), null, problem);
                }
              }
              return errors;
            });
      } finally {
        guard.invalidate();
      }
    }
    return objects.stream().mapToLong(Entry::size).sum();
  }

  /// Discards the parts of an upload.
  void abort(String key, String upload) throws IOException {
    try {
      send(
          key,
          client -> client.abortMultipartUpload(to -> to.bucket(name).key(key).uploadId(upload)));
    } catch (UploadLostException _) {
      // The service has discarded them already.
    }
  }

  /// Discards the unfinished uploads directly below a prefix, which a service charges for.
  void abortAll(String prefix) throws IOException {
    for (MultipartUpload upload :
        send(prefix, client -> client.listMultipartUploads(to -> to.bucket(name).prefix(prefix)))
            .uploads()) {
      if (upload.key().indexOf('/', prefix.length()) < 0) {
        abort(upload.key(), upload.uploadId());
      }
    }
  }
}
