package dev.varve.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.varve.cluster.storage.Charter;
import org.junit.jupiter.api.Test;

class CharterVersionTest {
  @Test
  void the_version_rises_as_far_as_every_node_supports_and_keeps_the_id() {
    assertNull(Formation.raise(null, version -> version <= 1));
    Charter second = Formation.raise(null, version -> version <= 2);
    assertEquals(2, second.version());
    assertNull(Formation.raise(second, version -> version <= 2));
    Charter third = Formation.raise(second, version -> version <= 3);
    assertEquals(new Charter(3, second.id(), 0), third);
    assertNull(Formation.raise(third, version -> version <= 2));
  }
}
