package dev.varve.cluster.net;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.util.Arrays;
import java.util.HexFormat;
import javax.security.auth.x500.X500Principal;

/// Issues X.509 certificates for P-256 keys. The JDK signs and parses them, but has no public
/// builder.
final class Certificates {
  static final String AUTHORITY = "CN=Varve cluster";

  private static final int INTEGER = 0x02;
  private static final int BIT_STRING = 0x03;
  private static final int UTC_TIME = 0x17;
  private static final int GENERALIZED_TIME = 0x18;
  private static final int SEQUENCE = 0x30;
  private static final byte[] VERSION_3 = HexFormat.of().parseHex("a003020102");
  private static final byte[] ECDSA_WITH_SHA256 =
      HexFormat.of().parseHex("300a06082a8648ce3d040302");

  /// The extensions of an authority: critical basic constraints with `cA` set.
  private static final byte[] MAY_SIGN =
      HexFormat.of().parseHex("a3133011300f0603551d130101ff040530030101ff");

  /// From 1970 on, so that neither an unset clock nor a date stops a cluster.
  private static final byte[] VALIDITY =
      der(
          SEQUENCE,
          der(UTC_TIME, "700101000000Z".getBytes(UTF_8)),
          der(GENERALIZED_TIME, "99991231235959Z".getBytes(UTF_8)));

  private Certificates() {}

  static KeyPair newKeys() throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(new ECGenParameterSpec("secp256r1"));
    return generator.generateKeyPair();
  }

  /// Issues a certificate with a random serial number that is greater than `after`.
  static X509Certificate issue(String subject, PublicKey key, PrivateKey signer, BigInteger after)
      throws GeneralSecurityException {
    BigInteger serial = after.add(BigInteger.ONE).add(new BigInteger(120, new SecureRandom()));
    byte[] content =
        der(
            SEQUENCE,
            VERSION_3,
            der(INTEGER, serial.toByteArray()),
            ECDSA_WITH_SHA256,
            new X500Principal(AUTHORITY).getEncoded(),
            VALIDITY,
            new X500Principal(subject).getEncoded(),
            key.getEncoded(),
            subject.equals(AUTHORITY) ? MAY_SIGN : new byte[0]);
    Signature signature = Signature.getInstance("SHA256withECDSA");
    signature.initSign(signer);
    signature.update(content);
    return parse(
        der(SEQUENCE, content, ECDSA_WITH_SHA256, der(BIT_STRING, new byte[1], signature.sign())));
  }

  static X509Certificate parse(byte[] encoded) throws GeneralSecurityException {
    return (X509Certificate)
        CertificateFactory.getInstance("X.509")
            .generateCertificate(new ByteArrayInputStream(encoded));
  }

  /// Encodes a value shorter than 64 KiB.
  private static byte[] der(int tag, byte[]... parts) {
    int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(tag);
    if (length > 0xff) {
      out.write(0x82);
      out.write(length >> 8);
    } else if (length > 0x7f) {
      out.write(0x81);
    }
    out.write(length);
    Arrays.stream(parts).forEach(out::writeBytes);
    return out.toByteArray();
  }
}
