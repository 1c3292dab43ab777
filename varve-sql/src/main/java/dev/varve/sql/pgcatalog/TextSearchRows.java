package dev.varve.sql.pgcatalog;

import dev.varve.sql.catalog.Namespace;
import dev.varve.sql.catalog.Oids;
import dev.varve.sql.catalog.PgRoles;
import dev.varve.sql.catalog.SearchConfiguration;
import dev.varve.sql.function.textsearch.Mappings;
import dev.varve.sql.function.textsearch.Tokenizer;
import dev.varve.sql.type.textsearch.Language;
import java.util.List;
import java.util.Map;

/// The rows of `pg_ts_config` and its relatives.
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
    catalog.fixed(
        "pg_ts_config_map",
        rows -> Language.ALL.forEach(each -> mappings(rows, each.oid(), Mappings.of(each))));
    catalog.perEntry(
        "pg_ts_config",
        (rows, entry) -> {
          if (entry.definition() instanceof SearchConfiguration) {
            rows.add(
                "oid cfgname cfgnamespace cfgowner cfgparser",
                Oids.of(entry),
                entry.name(),
                Oids.of(entry.namespace()),
                PgRoles.owner(entry),
                Tokenizer.OID);
          }
        });
    catalog.perEntry(
        "pg_ts_config_map",
        (rows, entry) -> {
          if (entry.definition() instanceof SearchConfiguration own) {
            mappings(rows, Oids.of(entry), own.mappings());
          }
        });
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

  private static void mappings(
      Rows rows, long configuration, Map<Integer, List<Integer>> mappings) {
    mappings.forEach(
        (token, dictionaries) -> {
          for (int i = 0; i < dictionaries.size(); i++) {
            rows.add(
                "mapcfg maptokentype mapseqno mapdict",
                configuration,
                (long) token,
                i + 1L,
                (long) dictionaries.get(i));
          }
        });
  }
}
