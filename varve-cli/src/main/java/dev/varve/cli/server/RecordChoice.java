package dev.varve.cli.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.datatypes.MqttTopicFilter;
import dev.varve.cli.console.Console;
import dev.varve.cli.record.Subscription;
import dev.varve.kv.ByteSize;
import dev.varve.kv.UsageException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options of `record`. `serve` takes the same ones as `--record-topic` and so on.
final class RecordChoice {
  private static final String PASSWORD = "VARVE_RECORD_PASSWORD";
  private static final ByteSize SIZE_MIN = ByteSize.ofMebibytes(1);

  @Option(
      names = "--topic",
      paramLabel = "PATTERN",
      description = "The topics: + matches one level, and a final # all the rest. Repeatable.")
  private List<String> topics = new ArrayList<>();

  @Option(
      names = "--table",
      paramLabel = "T",
      description = "Store all messages in this table. Default: a table for each topic.")
  private @Nullable String table;

  @Option(
      names = "--max-size",
      paramLabel = "SIZE",
      description = "Delete a table's oldest rows beyond this size, or 'none'. Default: no limit.")
  private @Nullable String maxSize;

  @Option(
      names = "--max-total-size",
      paramLabel = "SIZE",
      description = "Cap all tables of the recording together instead. The largest shrink first.")
  private @Nullable String totalSize;

  @Option(
      names = "--latched",
      paramLabel = "PATTERN",
      description = "Topics whose last message belongs in every later clip. Repeatable.")
  private List<String> latched = new ArrayList<>();

  @Option(
      names = "--time-field",
      paramLabel = "FIELD",
      description = "Take the time from this field, such as header.stamp. Default: the arrival.")
  private @Nullable String timeField;

  @Option(names = "--binary", description = "Store payloads undecoded, in the column raw.")
  private boolean binary;

  @Option(
      names = "--mqtt-version",
      paramLabel = "V",
      description = "The version of MQTT: 5 or 3.1.1. Default: 5.")
  private @Nullable String version;

  @Option(
      names = "--client-id",
      paramLabel = "ID",
      description = "The name of the MQTT session. Default: a random one, kept in the store.")
  private @Nullable String clientId;

  @Option(
      names = "--no-rebirth",
      description = "Never publish a request for the births of a Sparkplug node.")
  private boolean noRebirth;

  @Option(
      names = "--tls-ca",
      paramLabel = "FILE",
      description = "Trust the certificates in this PEM file instead of the JVM's.")
  private @Nullable Path trusted;

  @Option(
      names = "--tls-cert",
      paramLabel = "FILE",
      description = "Present this PEM certificate to the broker or bridge.")
  private @Nullable Path certificate;

  @Option(
      names = "--tls-key",
      paramLabel = "FILE",
      description = "The PEM key of that certificate.")
  private @Nullable Path key;

  /// The options as `serve` spells them.
  static final class Prefixed {
    private final RecordChoice choice = new RecordChoice();
    private boolean given;

    @Option(
        names = "--record",
        paramLabel = "URL",
        description =
            "Also record from this broker or bridge. Each option --X of 'varve record' is"
                + " --record-X here.")
    private @Nullable String url;

    private RecordChoice given() {
      given = true;
      return choice;
    }

    @Option(names = "--record-topic", hidden = true)
    void topics(List<String> values) {
      given |= !values.isEmpty();
      choice.topics = values;
    }

    @Option(names = "--record-table", hidden = true)
    void table(String value) {
      given().table = value;
    }

    @Option(names = "--record-max-size", hidden = true)
    void maxSize(String value) {
      given().maxSize = value;
    }

    @Option(names = "--record-time-field", hidden = true)
    void timeField(String value) {
      given().timeField = value;
    }

    @Option(names = "--record-binary", hidden = true)
    void binary(boolean value) {
      given().binary = value;
    }

    @Option(names = "--record-mqtt-version", hidden = true)
    void version(String value) {
      given().version = value;
    }

    @Option(names = "--record-client-id", hidden = true)
    void clientId(String value) {
      given().clientId = value;
    }

    @Option(names = "--record-no-rebirth", hidden = true)
    void noRebirth(boolean value) {
      given().noRebirth = value;
    }

    @Option(names = "--record-tls-ca", hidden = true)
    void trusted(Path value) {
      given().trusted = value;
    }

    @Option(names = "--record-tls-cert", hidden = true)
    void certificate(Path value) {
      given().certificate = value;
    }

    @Option(names = "--record-tls-key", hidden = true)
    void key(Path value) {
      given().key = value;
    }

    @Option(names = "--record-max-total-size", hidden = true)
    void totalSize(String value) {
      given().totalSize = value;
    }

    @Option(names = "--record-latched", hidden = true)
    void latched(List<String> values) {
      given |= !values.isEmpty();
      choice.latched = values;
    }

    /// Returns null if no option was given.
    @Nullable Subscription subscription(Console console) {
      require(url != null || !given, "the --record-X options need --record URL");
      return url == null ? null : choice.subscription(url, console, "--record-");
    }
  }

  /// Checks the options, which errors name with `prefix`.
  Subscription subscription(String url, Console console, String prefix) {
    URI address = parse(url);
    boolean mqtt = address.getScheme().startsWith("mqtt");
    require(!topics.isEmpty(), "give " + prefix + "topic PATTERN; '#' matches every topic");
    topics.forEach(topic -> check(topic, mqtt));
    require(table == null || !table.isEmpty(), prefix + "table needs a name");
    require(
        version == null || version.equals("5") || version.equals("3.1.1"),
        prefix + "mqtt-version must be 5 or 3.1.1");
    require(
        mqtt || (version == null && clientId == null && address.getRawUserInfo() == null),
        "a user, %1$smqtt-version and %1$sclient-id apply only to MQTT".formatted(prefix));
    require(mqtt || !noRebirth, prefix + "no-rebirth applies only to MQTT");
    require(
        clientId == null || clientId.matches("\\P{Cc}{1,1000}"),
        prefix + "client-id needs 1 to 1000 characters");
    require(
        trusted == null || address.getScheme().matches("mqtts|wss"),
        prefix + "tls-ca needs mqtts:// or wss://");
    require(
        !binary || timeField == null,
        "%1$stime-field needs decoded messages; remove %1$sbinary".formatted(prefix));
    latched.forEach(topic -> check(topic, mqtt));
    require(
        (certificate == null) == (key == null),
        "%1$stls-cert and %1$stls-key belong together".formatted(prefix));
    require(
        certificate == null || address.getScheme().matches("mqtts|wss"),
        prefix + "tls-cert needs mqtts:// or wss://");
    require(
        maxSize == null || totalSize == null,
        "give either %1$smax-size or %1$smax-total-size".formatted(prefix));
    String cap = totalSize != null ? totalSize : maxSize;
    String login = address.getRawUserInfo();
    String[] credentials = login == null ? new String[0] : login.split(":", 2);
    String password =
        credentials.length > 1
            ? decode(credentials[1])
            : console.streams().environment().get(PASSWORD);
    require(
        !mqtt || password == null || login != null,
        PASSWORD + " needs a user, as in mqtt://USER@HOST");
    return new Subscription(
        login == null ? address : URI.create(url.replace("//" + login + "@", "//")),
        topics.stream().distinct().toList(),
        table,
        cap == null
            ? null
            : size(cap, prefix + (totalSize != null ? "max-total-size" : "max-size")),
        timeField,
        binary,
        login == null ? null : decode(credentials[0]),
        password,
        trusted,
        !"3.1.1".equals(version),
        clientId,
        totalSize != null && !totalSize.equals("none"),
        List.copyOf(latched),
        certificate,
        key,
        !noRebirth);
  }

  /// The errors do not repeat the URL, which can hold a password.
  private static URI parse(String url) {
    String expected = "expected mqtt://HOST:PORT or ws://HOST:PORT, or with TLS mqtts:// or wss://";
    try {
      URI address = new URI(url);
      require(
          url.matches("(mqtts?|wss?)://.*")
              && address.getHost() != null
              && address.getPort() <= 65_535
              && address.getFragment() == null,
          expected);
      require(
          url.startsWith("ws") || (address.getPath().matches("/?") && address.getQuery() == null),
          "an MQTT URL has no path or query; give the topic as an option");
      return address;
    } catch (URISyntaxException _) {
      throw new UsageException(expected);
    }
  }

  private static String decode(String text) {
    return URLDecoder.decode(text.replace("+", "%2B"), UTF_8);
  }

  private static void check(String topic, boolean mqtt) {
    try {
      var _ = MqttTopicFilter.of(topic);
    } catch (IllegalArgumentException e) {
      throw new UsageException("invalid topic pattern: " + e.getMessage());
    }
    require(mqtt || !topic.contains("*"), "the wildcards of a topic are + and #, not *");
  }

  private static long size(String text, String option) {
    if (text.equals("none")) {
      return 0;
    }
    ByteSize size = ByteSize.parse(text);
    require(size.compareTo(SIZE_MIN) >= 0, option + " must be at least 1MiB, or none");
    return size.bytes();
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new UsageException(message);
    }
  }
}
