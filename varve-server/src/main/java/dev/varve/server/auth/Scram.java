package dev.varve.server.auth;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;

import dev.varve.server.config.ServerConfig;
import dev.varve.server.config.Setting;
import dev.varve.sql.catalog.ScramVerifier;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The server's side of one SCRAM-SHA-256 exchange. Messages hold one byte per character, and a
/// malformed one causes [IllegalArgumentException].
///
/// For an unknown or disabled user, the exchange looks the same and then fails.
public final class Scram {
  private static final String PLAIN = "SCRAM-SHA-256";
  private static final String BOUND = PLAIN + "-PLUS";
  private static final Pattern FIRST =
      Pattern.compile("((n|y|p=tls-server-end-point),,)(n=[^,]*,r=([!-+\\--~]+)(,.*)?)");
  private static final Pattern LAST = Pattern.compile("(c=([^,]*),r=([^,]*).*),p=([^,]*)");
  private static final SecureRandom RANDOM = new SecureRandom();

  /// Gives an unknown user the same salt on each attempt.
  private static final byte[] DECOY_KEY = random(32);

  private final List<ScramVerifier> verifiers;
  private final byte[] salt;
  private final int iterations;
  private final byte @Nullable [] certificateHash;
  private String binding = "";
  private String nonce = "";
  private String exchange = "";

  /// Starts an exchange.
  ///
  /// @param verifiers empty if the user called `name` cannot log in
  /// @param certificateHash the TLS channel's `tls-server-end-point` data, if there is any
  public Scram(
      String name,
      List<ScramVerifier> verifiers,
      ServerConfig config,
      byte @Nullable [] certificateHash) {
    this.certificateHash = certificateHash;
    this.verifiers = verifiers;
    salt =
        verifiers.isEmpty()
            ? Arrays.copyOf(ScramVerifier.hmac(DECOY_KEY, name), ScramVerifier.SALT_BYTES)
            : verifiers.getFirst().salt();
    iterations =
        verifiers.isEmpty()
            ? (int) Math.max(1, config.number(Setting.SCRAM_ITERATIONS))
            : verifiers.getFirst().iterations();
  }

  static byte[] random(int length) {
    byte[] bytes = new byte[length];
    RANDOM.nextBytes(bytes);
    return bytes;
  }

  /// Returns the mechanisms to offer.
  public List<String> mechanisms() {
    return certificateHash == null ? List.of(PLAIN) : List.of(BOUND, PLAIN);
  }

  /// Returns the challenge for the client's first message.
  public String challenge(String mechanism, String message) {
    Matcher parts = FIRST.matcher(message);
    require(parts.matches() && mechanisms().contains(mechanism));
    boolean bound = mechanism.equals(BOUND);
    // "y" says that the client saw no offer of channel binding, so someone removed it.
    require(
        bound == parts.group(2).startsWith("p")
            && !(parts.group(2).equals("y") && certificateHash != null));
    binding =
        base64(
            (parts.group(1)
                    + (bound ? new String(requireNonNull(certificateHash), ISO_8859_1) : ""))
                .getBytes(ISO_8859_1));
    nonce = parts.group(4) + base64(random(18));
    String challenge = "r=" + nonce + ",s=" + base64(salt) + ",i=" + iterations;
    exchange = parts.group(3) + "," + challenge + ",";
    return challenge;
  }

  /// Returns the server's signature if the client's last message proves a password, or else null.
  public @Nullable String verify(String message) {
    Matcher parts = LAST.matcher(message);
    require(parts.matches() && parts.group(2).equals(binding) && parts.group(3).equals(nonce));
    String signed = exchange + parts.group(1);
    byte[] proof = Base64.getDecoder().decode(parts.group(4));
    return verifiers.stream()
        .filter(verifier -> verifier.accepts(signed, proof))
        .findFirst()
        .map(verifier -> "v=" + base64(ScramVerifier.hmac(verifier.serverKey(), signed)))
        .orElse(null);
  }

  private static void require(boolean condition) {
    if (!condition) {
      throw new IllegalArgumentException("invalid SCRAM message or channel binding");
    }
  }

  private static String base64(byte[] bytes) {
    return Base64.getEncoder().encodeToString(bytes);
  }
}
