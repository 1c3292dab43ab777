package dev.varve.format;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.base.RandomSource;
import dev.varve.crypto.StoreCipher;
import dev.varve.kv.EncryptionKey;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import javax.crypto.Cipher;
import javax.crypto.KDF;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.HKDFParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Test;

/// Writes the page's example, and decrypts it by the page's rules with the JDK alone.
final class EncryptionPageTest {
  private static byte[] expand(byte[] key, String label, byte[] context)
      throws GeneralSecurityException {
    byte[] info =
        ByteBuffer.allocate(label.length() + context.length)
            .put(label.getBytes(US_ASCII))
            .put(context)
            .array();
    return KDF.getInstance("HKDF-SHA256")
        .deriveData(HKDFParameterSpec.expandOnly(new SecretKeySpec(key, "Generic"), info, 32));
  }

  @Test
  void wrapped_data_key_is_as_its_page_says() throws GeneralSecurityException {
    byte[] master = new byte[32];
    byte[] dataKey = new byte[32];
    Arrays.fill(dataKey, (byte) 7);
    AtomicLong counter = new AtomicLong();
    RandomSource salts = counter::incrementAndGet;
    StoreId store = FormatPagesTest.STORE.with(StoreCipher.of(dataKey, salts));
    byte[] file = DataKeyFile.encode(store, EncryptionKey.of(master), 0);
    byte[] page = Arrays.copyOf(file, WrappedKey.SIZE);
    assertArrayEquals(page, FormatPage.read("encryption").bytes("key"));
    assertArrayEquals(page, Arrays.copyOfRange(file, 4096, file.length));

    ByteBuffer fields = ByteBuffer.wrap(page).order(ByteOrder.LITTLE_ENDIAN);
    assertEquals(0x100, fields.getInt(12));
    assertArrayEquals(
        Arrays.copyOf(expand(master, "varve key id", new byte[0]), 8),
        Arrays.copyOfRange(page, 64, 72));
    byte[] key = expand(master, "varve file key", Arrays.copyOfRange(page, 120, 136));
    byte[] nonce = Arrays.copyOf(Arrays.copyOfRange(page, 136, 140), 12);
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(
        Cipher.DECRYPT_MODE, new SecretKeySpec(key, "AES"), new GCMParameterSpec(128, nonce));
    cipher.updateAAD(ByteBuffer.allocate(32).putLong(0).put(page, 16, 16).array());
    assertArrayEquals(dataKey, cipher.doFinal(page, 72, 48));
  }
}
