package dev.varve.typed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.varve.Varve;
import dev.varve.kv.Codecs;
import dev.varve.kv.Store;
import dev.varve.kv.UsageException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class MapCodecsTest {
  @Test
  void a_map_keeps_its_codecs_until_it_is_dropped(@TempDir Path directory) {
    try (Store store = Varve.open(directory)) {
      store.map("m", Codecs.STRING, Codecs.LONG).put("a", 1L);
    }
    try (Store store = Varve.open(directory)) {
      assertThrows(UsageException.class, () -> store.map("m", Codecs.STRING, Codecs.DOUBLE));
      assertThrows(UsageException.class, () -> store.map("m", Codecs.LONG, Codecs.LONG));
      assertEquals(8, store.map("m", Codecs.STRING, Codecs.BYTES).get("a").length);
      assertEquals(1L, store.map("m", Codecs.STRING, Codecs.LONG).get("a"));
      assertEquals(List.of("m"), store.keyspaces().stream().map(each -> each.name()).toList());
      store.dropKeyspace("m");
      assertEquals(0, store.map("m", Codecs.STRING, Codecs.DOUBLE).size());
    }
  }

  @Test
  void names_tell_codecs_of_the_application_apart() {
    try (Store store = Varve.inMemory()) {
      store.map("m", Codecs.STRING, Codecs.LONG.named("cents")).put("a", 1L);
      assertEquals(1L, store.map("m", Codecs.STRING, Codecs.LONG.named("cents")).get("a"));
      assertThrows(
          UsageException.class, () -> store.map("m", Codecs.STRING, Codecs.LONG.named("euros")));
    }
  }
}
