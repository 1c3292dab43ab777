package dev.varve.sql.catalog;

import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A right on an object. Names are stored, and the order is that of the letters in an `aclitem`.
public enum Privilege {
  INSERT('a'),
  SELECT('r'),
  UPDATE('w'),
  DELETE('d'),
  TRUNCATE('D'),
  REFERENCES('x'),
  TRIGGER('t'),
  EXECUTE('X'),
  /// On a schema: the right to name its objects. On a sequence: `nextval` and `currval`.
  USAGE('U'),
  /// On a schema: the right to create objects in it. On a database: to create schemas.
  CREATE('C'),
  TEMPORARY('T'),
  CONNECT('c'),
  MAINTAIN('m'),
  /// Stands for ownership, which allows `ALTER`, `DROP` and `GRANT`. It cannot be granted.
  OWNER('*');

  private final char letter;

  Privilege(char letter) {
    this.letter = letter;
  }

  /// Returns the letter in an `aclitem`.
  public char letter() {
    return letter;
  }

  /// Returns the grantable privilege with this name, in any case, or null.
  public static @Nullable Privilege named(String name) {
    String full = name.equalsIgnoreCase("temp") ? TEMPORARY.name() : name;
    return Stream.of(values())
        .filter(each -> each != OWNER && each.name().equalsIgnoreCase(full))
        .findFirst()
        .orElse(null);
  }
}
