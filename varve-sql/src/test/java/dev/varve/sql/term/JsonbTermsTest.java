package dev.varve.sql.term;

import dev.varve.format.FormatPage;
import dev.varve.sql.type.Jsonb;
import java.io.ByteArrayOutputStream;
import org.junit.jupiter.api.Test;

class JsonbTermsTest {
  @Test
  void terms_match_the_format_page() {
    ByteArrayOutputStream terms = new ByteArrayOutputStream();
    new JsonbTerms(true).terms(Jsonb.parse("{\"a\": [1.50]}"), terms::writeBytes);
    FormatPage.read("sql-terms").require("jsonb", terms.toByteArray());
  }
}
