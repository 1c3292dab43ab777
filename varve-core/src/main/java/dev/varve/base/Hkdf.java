package dev.varve.base;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// HKDF-Expand of RFC 5869 with SHA-256, for one block of output. The input keys are uniformly
/// random, so the extract step is not needed.
///
/// @threads stateless
public final class Hkdf {
  private static final String HMAC = "HmacSHA256";

  private Hkdf() {}

  /// Derives 32 bytes from `key`. The info string is `label` in ASCII, followed by `context`.
  public static byte[] expand(byte[] key, String label, byte... context) {
    try {
      Mac mac = Mac.getInstance(HMAC);
      mac.init(new SecretKeySpec(key, HMAC));
      mac.update(label.getBytes(StandardCharsets.US_ASCII));
      mac.update(context);
      mac.update((byte) 1);
      return mac.doFinal();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JDK has no usable " + HMAC, e);
    }
  }
}
