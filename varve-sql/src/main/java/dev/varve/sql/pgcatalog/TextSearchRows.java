package dev.varve.sql.pgcatalog;

import dev.varve.sql.catalog.Namespace;
import dev.varve.sql.catalog.Oids;
import dev.varve.sql.catalog.PgRoles;
import dev.varve.sql.function.textsearch.TokenKind;
import dev.varve.sql.function.textsearch.Tokenizer;
import dev.varve.sql.type.textsearch.Language;

/// The rows of `pg_ts_config` and its relatives, which are all built in.
final class TextSearchRows {
  private static final long SIMPLE_TEMPLATE = 3727;
  private static final long SNOWBALL_TEMPLATE = 13_269;

  private TextSearchRows() {}

  static void addTo(SystemCatalog catalog) {
    long schema = Oids.of(Namespace.PG_CATALOG.id());
    catalog.fixed(
        "pg_ts_parser",
        rows -> rows.add("oid prsname prsnamespace", Tokenizer.OID, "default", schema));
    catalog.fixed(
        "pg_ts_template",
        rows -> {
          rows.add("oid tmplname tmplnamespace", SIMPLE_TEMPLATE, "simple", schema);
          rows.add("oid tmplname tmplnamespace", SNOWBALL_TEMPLATE, "snowball", schema);
        });
    catalog.fixed(
        "pg_ts_config",
        rows ->
            Language.ALL.forEach(
                each ->
                    rows.add(
                        "oid cfgname cfgnamespace cfgowner cfgparser",
                        (long) each.oid(),
                        each.name(),
                        schema,
                        PgRoles.DEFAULT,
                        Tokenizer.OID)));
    catalog.fixed(
        "pg_ts_dict", rows -> Language.ALL.forEach(each -> dictionary(rows, each, schema)));
    catalog.fixed("pg_ts_config_map", rows -> Language.ALL.forEach(each -> mappings(rows, each)));
  }

  private static void dictionary(Rows rows, Language language, long schema) {
    boolean simple = language.equals(Language.SIMPLE);
    String options =
        language.hasStopWords() ? "language = '%1$s', stopwords = '%1$s'" : "language = '%s'";
    rows.add(
        "oid dictname dictnamespace dictowner dicttemplate dictinitoption",
        (long) language.dictionaryOid(),
        language.dictionaryName(),
        schema,
        PgRoles.DEFAULT,
        simple ? SIMPLE_TEMPLATE : SNOWBALL_TEMPLATE,
        simple ? null : options.formatted(language.name()));
  }

  private static void mappings(Rows rows, Language language) {
    for (TokenKind kind : TokenKind.values()) {
      Language dictionary = kind.dictionary(language);
      if (dictionary != null) {
        rows.add(
            "mapcfg maptokentype mapseqno mapdict",
            (long) language.oid(),
            kind.number(),
            1L,
            (long) dictionary.dictionaryOid());
      }
    }
  }
}
