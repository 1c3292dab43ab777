package dev.varve.search;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

/// The text search configurations that this module supplies.
class LanguagesTest {
  @Test
  void every_language_loads_and_stems() {
    try (Sql sql = new Sql()) {
      assertEquals(
          "30",
          sql.run(
              "SELECT count(*) FROM pg_ts_config WHERE length(to_tsvector(oid::regconfig, 'Ωmega"
                  + " 42')) = 2"));
      assertEquals(
          "'haus':2 'lehr':4 'regel':5",
          sql.run("SELECT to_tsvector('german', 'Die Häuser der Lehrerinnen regeln')"));
      assertEquals(
          "'cheval':2 'le':1 'mang':3",
          sql.run("SELECT to_tsvector('french', 'Les chevaux mangeaient')"));
      assertEquals("'lake':3 'книг':1", sql.run("SELECT to_tsvector('russian', 'Книги и lakes')"));
    }
  }
}
