package dev.varve.sql.type;

import dev.varve.format.FormatPage;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class SearchFormatTest {
  @Test
  void the_format_page_shows_the_stored_bytes() throws IOException {
    FormatPage page = FormatPage.read("sql-search");
    page.require("tsvector", stored("tsvector", "ice:1,3A a"));
    page.require("tsquery", stored("tsquery", "!a <2> b:*C"));
    page.require("halfvec", stored("halfvec", "[1,-2]"));
    page.require("sparsevec", stored("sparsevec", "{3:1.5}/5"));
  }

  private static byte[] stored(String type, String text) {
    return ValueCodec.toBytes(Casts.convert(text, SqlType.named(type, List.of())));
  }
}
