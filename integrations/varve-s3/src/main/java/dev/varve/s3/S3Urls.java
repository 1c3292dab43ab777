package dev.varve.s3;

import dev.varve.fs.ObjectStorage;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Resolves `s3://BUCKET/KEY`. As in the AWS tools, the key is not percent-decoded.
public final class S3Urls implements ObjectStorage.Provider {
  private static final Pattern URL = Pattern.compile("(?is)s3://([a-z0-9][\\w.-]{0,254})(/.*)?");
  private static final Map<Settings, Requests> CLIENTS = new ConcurrentHashMap<>();
  private static final Map<Address, S3Storage> BUCKETS = new ConcurrentHashMap<>();

  private record Address(Requests requests, String bucket) {}

  /// For the service loader.
  public S3Urls() {}

  @Override
  public String scheme() {
    return "s3";
  }

  @Override
  public Path path(String url, Map<String, String> settings) {
    Matcher parts = URL.matcher(url);
    if (!parts.matches()) {
      // The URL is not quoted, since it may hold a password.
      throw new IllegalArgumentException(
          "expected s3://BUCKET/KEY; the host goes in AWS_ENDPOINT_URL, and the credentials in"
              + " AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY");
    }
    Requests requests =
        CLIENTS.computeIfAbsent(Settings.of(settings, System.getenv()), Requests::new);
    return BUCKETS
        .computeIfAbsent(
            new Address(requests, parts.group(1)),
            each -> new S3Storage(new Bucket(requests, each.bucket), Lease.TERM))
        .getPath("/", Objects.requireNonNullElse(parts.group(2), ""));
  }
}
