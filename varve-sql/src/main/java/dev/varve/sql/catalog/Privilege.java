package dev.varve.sql.catalog;

/// A right on a table, a view or the schema. Names are stored.
public enum Privilege {
  INSERT('a'),
  SELECT('r'),
  UPDATE('w'),
  DELETE('d'),
  TRUNCATE('D'),
  REFERENCES('x'),
  /// On the schema: the right to create tables and views.
  CREATE('C'),
  /// Held by a table's or view's creator. It implies all others, and allows `ALTER`, `DROP`,
  /// `CREATE INDEX` and `GRANT`.
  OWNER('*');

  /// The letter in `pg_class.relacl`.
  final char letter;

  Privilege(char letter) {
    this.letter = letter;
  }
}
