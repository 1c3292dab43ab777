package dev.varve.crypto;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.varve.base.RandomSource;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

final class FileCipherTest {
  private static final byte[] PLAIN = Secrets.bytes("plain");

  private final StoreCipher store = StoreCipher.generate(RandomSource.seeded(1));

  private static byte[] encrypt(FileCipher cipher) {
    byte[] unit = new byte[PLAIN.length + FileCipher.OVERHEAD];
    cipher.encrypt(4, 5, PLAIN, 0, PLAIN.length, unit, 0);
    return unit;
  }

  private static byte[] decrypt(FileCipher cipher, long offset, long detail, byte[] unit) {
    return cipher.decrypt(offset, detail, unit, 0, unit.length);
  }

  @Test
  void unit_is_bound_to_its_store_file_place_and_every_byte() {
    FileCipher cipher = store.forFile(1, 2, 3);
    byte[] unit = encrypt(cipher);
    assertNull(decrypt(StoreCipher.generate(RandomSource.seeded(2)).forFile(1, 2, 3), 4, 5, unit));
    assertNull(decrypt(store.forFile(0, 2, 3), 4, 5, unit));
    assertNull(decrypt(store.forFile(1, 0, 3), 4, 5, unit));
    assertNull(decrypt(store.forFile(1, 2, 0), 4, 5, unit));
    assertNull(decrypt(cipher, 0, 5, unit));
    assertNull(decrypt(cipher, 4, 0, unit));
    for (int at = 0; at < unit.length; at++) {
      byte[] changed = unit.clone();
      changed[at] ^= 1;
      assertNull(decrypt(cipher, 4, 5, changed));
      assertNull(cipher.decrypt(4, 5, unit, 0, at));
    }
    assertArrayEquals(PLAIN, decrypt(cipher, 4, 5, unit));
  }

  @Test
  void used_up_key_is_replaced_and_earlier_units_stay_readable() {
    FileCipher cipher = new FileCipher(store, 1, 2, 3, 2L * (PLAIN.length + 32));
    List<byte[]> units = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      units.add(encrypt(cipher));
    }
    assertEquals(
        100,
        units.stream()
            .map(unit -> HexFormat.of().formatHex(unit, unit.length - 20, unit.length - 4))
            .distinct()
            .count());
    for (int pass = 0; pass < 2; pass++) {
      units.forEach(unit -> assertArrayEquals(PLAIN, decrypt(cipher, 4, 5, unit)));
    }
  }
}
