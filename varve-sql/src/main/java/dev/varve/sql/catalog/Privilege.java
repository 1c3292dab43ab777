package dev.varve.sql.catalog;

/// A right on a table, a view or a schema. Names are stored.
public enum Privilege {
  INSERT('a'),
  SELECT('r'),
  UPDATE('w'),
  DELETE('d'),
  TRUNCATE('D'),
  REFERENCES('x'),
  /// On a schema: the right to name its objects. On a sequence: `nextval` and `currval`.
  USAGE('U'),
  /// On a schema: the right to create objects in it.
  CREATE('C'),
  /// Held by an object's creator. It implies all others, and allows `ALTER`, `DROP`, `CREATE INDEX`
  /// and `GRANT`.
  OWNER('*');

  /// The letter in `pg_class.relacl`.
  final char letter;

  Privilege(char letter) {
    this.letter = letter;
  }
}
