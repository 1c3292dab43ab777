package dev.varve.s3;

import dev.varve.fs.ColdObjectException;
import dev.varve.fs.UploadLostException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import javax.xml.stream.XMLStreamException;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.S3Client;

/// Sends requests to one service, and retries them with back-off. The SDK's own retries would cover
/// neither the reading of a body nor the check of a lock before each attempt.
///
/// @threads safe
final class Requests {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  /// Applies to a service that has never replied or is known to be down, so that a wrong address
  /// and the clean-up after a failure end quickly.
  private static final Duration SHORT_PATIENCE = Duration.ofSeconds(3);

  private static final long PAUSE_MILLIS_MAX = 2000;
  private static final Set<String> PASSING =
      Set.of(
          "RequestTimeout",
          "BadDigest",
          "XAmzContentSHA256Mismatch",
          "IncompleteBody",
          "InternalError",
          "ConditionalRequestConflict",
          "OperationAborted",
          "ServiceUnavailable",
          "SlowDown");

  /// The credentials file or the instance's role soon has a new token.
  private static final Set<String> EXPIRED =
      Set.of("ExpiredToken", "TokenRefreshRequired", "RequestExpired");

  /// One attempt. A [FileSystemException] is final, and any other [IOException] is retried.
  interface Attempt<T> {
    T send(S3Client client) throws IOException;
  }

  /// How long an attempt may wait for its next few kilobytes.
  private static final Duration STALL = Duration.ofSeconds(20);

  private final Settings settings;
  private final Duration stall;
  private @Nullable S3Client client;
  private volatile boolean available;

  Requests(Settings settings) {
    this(settings, STALL);
  }

  Requests(Settings settings, Duration stall) {
    this.settings = settings;
    this.stall = stall;
  }

  /// Returns a member that a reply must have. A reply without it was cut off or holds an error.
  static String require(@Nullable String member) throws IOException {
    if (member == null || member.isEmpty()) {
      throw new IOException("the reply is incomplete");
    }
    return member;
  }

  static boolean isPassing(String code) {
    return PASSING.contains(code);
  }

  private synchronized S3Client client() {
    if (client == null) {
      client = settings.client(stall);
    }
    return client;
  }

  /// @throws FileAlreadyExistsException if a condition of the request does not hold
  <T> T send(String url, Attempt<T> attempt) throws IOException {
    long failingSince = 0;
    boolean patient = available;
    for (int failures = 0; ; failures++) {
      String problem;
      try {
        T result = attempt.send(client());
        available = true;
        return result;
      } catch (AwsServiceException e) {
        problem = requirePassing(url, e);
        patient |= e.isThrottlingException();
        if (isExpired(e)) {
          patient = settings.canRenewCredentials();
          problem += "; the credentials may have expired";
        }
      } catch (FileSystemException e) {
        throw e;
      } catch (IOException | UncheckedIOException | SdkException e) {
        problem = e.getMessage();
        if (e instanceof SdkException && !isOfNetwork(e)) {
          throw new FileSystemException(url, null, problem);
        }
      }
      failingSince = failures == 0 ? System.nanoTime() : failingSince;
      if (System.nanoTime() - failingSince > (patient ? PATIENCE : SHORT_PATIENCE).toNanos()) {
        available = false;
        throw new FileSystemException(
            url, null, settings + " failed " + (failures + 1) + " times: " + problem);
      }
      long most = Math.min(PAUSE_MILLIS_MAX, 50L << Math.min(failures, 10));
      pause(ThreadLocalRandom.current().nextLong(most / 2, most));
    }
  }

  private static boolean isOfNetwork(@Nullable Throwable failure) {
    return failure != null
        && (failure instanceof IOException
            || failure instanceof XMLStreamException
            || isOfNetwork(failure.getCause()));
  }

  /// The reply to a `HEAD` has no body, so its status 400 is all that tells of an expired token.
  private static boolean isExpired(AwsServiceException e) {
    String code = e.awsErrorDetails().errorCode();
    return code == null ? e.statusCode() == 400 : EXPIRED.contains(code);
  }

  /// Describes an error that may pass, and throws for any other.
  private String requirePassing(String url, AwsServiceException e) throws IOException {
    int status = e.statusCode();
    String code = Objects.requireNonNullElse(e.awsErrorDetails().errorCode(), "");
    // A service that has begun its reply reports an error under the status 200.
    int meant =
        switch (code) {
          case "AccessDenied" -> 403;
          case "NoSuchUpload" -> 404;
          case "PreconditionFailed" -> 412;
          case "EntityTooSmall", "InvalidPart", "InvalidPartOrder" -> 400;
          default -> status;
        };
    String problem =
        ("HTTP "
                + status
                + " "
                + code
                + " "
                + Objects.requireNonNullElse(e.awsErrorDetails().errorMessage(), ""))
            .strip();
    if ((meant >= 500 && meant != 501)
        || meant == 200
        || meant == 408
        || isExpired(e)
        || e.isThrottlingException()
        || e.isClockSkewException()
        || PASSING.contains(code)) {
      return problem;
    }
    available = true;
    if (code.equals("InvalidObjectState")) {
      throw new ColdObjectException(url);
    }
    throw switch (meant) {
      case 301 ->
          new FileSystemException(
              url, null, "the bucket is in another region; set AWS_REGION or s3-region");
      case 401, 403 ->
          new AccessDeniedException(
              url, null, problem + "; check the credentials and their permissions");
      case 404 ->
          switch (code) {
            case "NoSuchBucket" ->
                new FileSystemException(url, null, "the bucket does not exist; create it first");
            case "NoSuchUpload" -> new UploadLostException(url);
            default -> new NoSuchFileException(url);
          };
      case 412 -> new FileAlreadyExistsException(url, null, "another writer has changed it");
      default -> new FileSystemException(url, null, problem);
    };
  }

  static void pause(long millis) throws InterruptedIOException {
    try {
      Thread.sleep(millis);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for object storage");
    }
  }
}
