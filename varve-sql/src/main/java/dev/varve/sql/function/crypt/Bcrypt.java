package dev.varve.sql.function.crypt;

import com.password4j.BcryptFunction;
import dev.varve.sql.type.WorkMeter;

/// Password4j's bcrypt, which checks for cancellation in each round.
final class Bcrypt extends BcryptFunction {
  private Bcrypt(int cost) {
    super(com.password4j.types.Bcrypt.B, cost);
  }

  /// Returns the hash of a password, of which only the first 72 bytes count.
  ///
  /// @param salt a valid salt, which also names the variant
  /// @param cost the cost that the salt names
  static String hash(byte[] password, String salt, int cost) {
    return new Bcrypt(cost).internalHash(password, salt).getResult();
  }

  /// `$2a$` alters the hash of some passwords with the byte 0xFF, which UTF-8 never has. The
  /// library would wrongly alter that of any other non-ASCII password too.
  @Override
  protected byte[] cryptRaw(
      byte[] password, byte[] salt, int cost, boolean extendsSign, int alteration) {
    return super.cryptRaw(password, salt, cost, extendsSign, 0);
  }

  @Override
  protected void key(byte[] key, boolean extendsSign, int[] subkeys, int[] boxes) {
    WorkMeter.spend(WorkMeter.INTERVAL / 2);
    super.key(key, extendsSign, subkeys, boxes);
  }
}
