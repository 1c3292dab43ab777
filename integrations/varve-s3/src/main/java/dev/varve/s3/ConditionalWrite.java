package dev.varve.s3;

import dev.varve.s3.Conditions.Support;
import dev.varve.s3.Conditions.Write;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;

/// The attempts to write one version of an object in place of a known one, on any service.
///
/// @threads one at a time
final class ConditionalWrite implements Requests.Attempt<String> {
  /// Sends the write, and returns the new tag.
  interface Request {
    /// @param condition the value of its conditional header, or null for none
    @Nullable String send(S3Client client, @Nullable String condition) throws IOException;
  }

  private final Bucket bucket;
  private final String key;
  private final String id;
  private final Write kind;
  private final @Nullable String expected;
  private final Guard guard;
  private final Request request;
  private boolean sent;

  /// @param id the write's [Bucket#WRITE_ID]
  /// @param expected the present tag, or null if there must be no such object
  ConditionalWrite(
      Bucket bucket,
      String key,
      String id,
      Write kind,
      @Nullable String expected,
      Guard guard,
      Request request) {
    this.bucket = bucket;
    this.key = key;
    this.id = id;
    this.kind = kind;
    this.expected = expected;
    this.guard = guard;
    this.request = request;
  }

  @Override
  public String send(S3Client client) throws IOException {
    Conditions conditions = bucket.conditions();
    while (true) {
      Support support = conditions.of(kind);
      // An earlier attempt may have succeeded although its reply was lost.
      if (sent || support == Support.MISSING || (support == Support.UNKNOWN && expected == null)) {
        HeadObjectResponse present = head(client);
        if (present != null && present.metadata().containsValue(id)) {
          return Requests.require(present.eTag());
        } else if (!Conditions.isSame(expected, present == null ? null : present.eTag())) {
          throw new FileAlreadyExistsException(
              bucket.url(key), null, "another writer has changed it");
        }
      }
      guard.check();
      sent = true;
      String header = conditions.header(kind, expected);
      try {
        return Requests.require(request.send(client, header));
      } catch (AwsServiceException e) {
        if (header != null && isUnsupported(e)) {
          conditions.note(kind, Support.MISSING);
        } else if (header != null && e.statusCode() == 412 && isUnchanged(client)) {
          conditions.rejected(header);
        } else {
          throw e;
        }
      }
    }
  }

  static boolean isUnsupported(AwsServiceException e) {
    String message = String.valueOf(e.awsErrorDetails().errorMessage());
    return e.statusCode() == 501
        || "NotImplemented".equals(e.awsErrorDetails().errorCode())
        || (e.statusCode() == 400 && message.matches("(?is).*(if-(none-)?match|conditional).*"));
  }

  private boolean isUnchanged(S3Client client) {
    HeadObjectResponse present = expected == null ? null : head(client);
    return present != null && Conditions.isSame(expected, present.eTag());
  }

  private @Nullable HeadObjectResponse head(S3Client client) {
    try {
      return client.headObject(to -> to.bucket(bucket.name()).key(key));
    } catch (AwsServiceException e) {
      if (e.statusCode() == 404) {
        return null;
      }
      throw e;
    }
  }
}
