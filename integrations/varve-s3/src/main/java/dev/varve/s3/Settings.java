package dev.varve.s3;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProviderChain;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.InstanceProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.profiles.ProfileFileSupplier;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.AwsProfileRegionProvider;
import software.amazon.awssdk.services.s3.LegacyMd5Plugin;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;

/// The address of a service and the source of its credentials. Empty text means unset.
record Settings(
    String endpoint,
    String region,
    String keyId,
    String secret,
    String token,
    String credentialsFile,
    boolean instanceMetadata) {
  private static final List<String> NAMES =
      List.of(
          "s3-endpoint",
          "s3-region",
          "s3-access-key-id",
          "s3-secret-access-key",
          "s3-credentials-file",
          "s3-instance-metadata");

  Settings {
    if (!endpoint.isEmpty() && !endpoint.matches("https?://[\\w.:\\[\\]-]+(/[\\w./-]*)?")) {
      throw new IllegalArgumentException(
          "s3-endpoint or AWS_ENDPOINT_URL must look like https://HOST:PORT");
    }
    if (keyId.isEmpty() != secret.isEmpty()) {
      throw new IllegalArgumentException("S3 needs both an access key id and a secret access key");
    }
  }

  /// A given setting overrides its `VARVE_` variable, which overrides the `AWS_` variables.
  static Settings of(Map<String, String> given, Map<String, String> environment) {
    for (String name : given.keySet()) {
      if (!NAMES.contains(name)) {
        throw new IllegalArgumentException(
            "unknown setting '" + name + "'; the settings are " + NAMES);
      }
    }
    UnaryOperator<String> variable = name -> environment.getOrDefault(name, "");
    UnaryOperator<String> own =
        name ->
            first(
                given.getOrDefault(name, ""),
                variable.apply("VARVE_" + name.toUpperCase(Locale.ROOT).replace('-', '_')));
    String keyId = own.apply("s3-access-key-id");
    String secret = own.apply("s3-secret-access-key");
    String file = own.apply("s3-credentials-file");
    boolean usual = first(keyId, secret, file).isEmpty();
    String metadata = own.apply("s3-instance-metadata");
    if (!metadata.matches("|true|on|yes|false|off|no")) {
      throw new IllegalArgumentException("s3-instance-metadata must be true or false");
    }
    return new Settings(
        first(
            own.apply("s3-endpoint"),
            variable.apply("AWS_ENDPOINT_URL_S3"),
            variable.apply("AWS_ENDPOINT_URL")),
        first(
            own.apply("s3-region"),
            variable.apply("AWS_REGION"),
            variable.apply("AWS_DEFAULT_REGION")),
        usual ? variable.apply("AWS_ACCESS_KEY_ID") : keyId,
        usual ? variable.apply("AWS_SECRET_ACCESS_KEY") : secret,
        usual ? variable.apply("AWS_SESSION_TOKEN") : "",
        file,
        metadata.matches("true|on|yes"));
  }

  private static String first(String... values) {
    return Stream.of(values).filter(value -> !value.isEmpty()).findFirst().orElse("");
  }

  /// The SDK's defaults for the mode, the region and the credentials can query instance metadata.
  S3Client client(Duration stall) {
    S3ClientBuilder builder =
        S3Client.builder()
            .defaultsMode(DefaultsMode.STANDARD)
            .region(chooseRegion())
            .credentialsProvider(credentials())
            .httpClient(
                new Deadlines(
                    Apache5HttpClient.builder()
                        .maxConnections(1024)
                        .connectionTimeout(Duration.ofSeconds(5))
                        .socketTimeout(stall)
                        .expectContinueEnabled(false)
                        .build(),
                    stall))
            .overrideConfiguration(options -> options.retryStrategy(AwsRetryStrategy.doNotRetry()))
            // Content-MD5 on a plain body is the checksum that every compatible service knows.
            .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
            .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
            .serviceConfiguration(options -> options.chunkedEncodingEnabled(false))
            .addPlugin(LegacyMd5Plugin.create());
    return (endpoint.isEmpty()
            ? builder
            : builder.endpointOverride(URI.create(endpoint)).forcePathStyle(true))
        .build();
  }

  /// Returns whether the source of the credentials can have new ones later.
  boolean canRenewCredentials() {
    return keyId.isEmpty();
  }

  private Region chooseRegion() {
    try {
      return region.isEmpty() ? new AwsProfileRegionProvider().getRegion() : Region.of(region);
    } catch (SdkClientException _) {
      return Region.US_EAST_1;
    }
  }

  private AwsCredentialsProvider credentials() {
    if (!keyId.isEmpty()) {
      return StaticCredentialsProvider.create(
          token.isEmpty()
              ? AwsBasicCredentials.create(keyId, secret)
              : AwsSessionCredentials.create(keyId, secret, token));
    }
    AwsCredentialsProviderChain.Builder sources =
        AwsCredentialsProviderChain.builder()
            .addCredentialsProvider(
                ProfileCredentialsProvider.builder()
                    .profileFile(
                        credentialsFile.isEmpty()
                            ? ProfileFileSupplier.defaultSupplier()
                            : ProfileFileSupplier.reloadWhenModified(
                                Path.of(credentialsFile), ProfileFile.Type.CREDENTIALS))
                    .build());
    if (instanceMetadata) {
      sources
          .addCredentialsProvider(ContainerCredentialsProvider.create())
          .addCredentialsProvider(InstanceProfileCredentialsProvider.create());
    }
    AwsCredentialsProvider chain = sources.build();
    return () -> {
      try {
        return chain.resolveCredentials();
      } catch (SdkClientException _) {
        throw SdkClientException.create(
            credentialsFile.isEmpty()
                ? "no credentials were found; set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY,"
                    + " s3-credentials-file or s3-instance-metadata"
                : "no credentials were found in " + credentialsFile);
      }
    };
  }

  /// Omits the secrets.
  @Override
  public String toString() {
    return endpoint.isEmpty() ? "Amazon S3" : endpoint;
  }
}
