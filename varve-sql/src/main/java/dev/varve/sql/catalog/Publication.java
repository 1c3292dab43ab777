package dev.varve.sql.catalog;

import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.Set;

/// A set of tables whose changes a replication slot can deliver.
///
/// @param viaRoot whether a partition's changes appear as those of its highest published ancestor
/// @param generated whether stored generated columns are published without being listed
public record Publication(
    int id,
    String name,
    int database,
    boolean allTables,
    Set<Action> actions,
    boolean viaRoot,
    boolean generated)
    implements DatabaseObject {
  /// A kind of change. Names are stored.
  public enum Action {
    INSERT,
    UPDATE,
    DELETE,
    TRUNCATE;

    /// Returns the type of the action's message in `pgoutput`.
    public char letter() {
      return name().charAt(0);
    }
  }

  @Override
  public EntryKind kind() {
    return EntryKind.PUBLICATION;
  }

  @Override
  public Publication withName(String value) {
    return new Publication(id, value, database, allTables, actions, viaRoot, generated);
  }

  /// Returns a database's publication, or throws.
  public static Publication named(Catalog catalog, int database, String name) {
    Entry entry = catalog.find(DatabaseObject.key(EntryKind.PUBLICATION, database, name));
    if (entry == null) {
      throw new SqlException(
          SqlState.UNDEFINED_OBJECT, "publication " + Names.quote(name) + " does not exist");
    }
    return (Publication) entry.definition();
  }

  void write(TaggedRecord.Writer out) {
    out.id(1, id)
        .text(2, name)
        .database(3, database)
        .flag(4, allTables)
        .texts(5, EntryCodec.names(actions))
        .flag(6, viaRoot)
        .flag(7, generated);
  }

  static Publication read(TaggedRecord.Reader in) {
    return new Publication(
        in.integer(1),
        in.text(2),
        DatabaseSettings.readId(in, 3),
        in.flag(4),
        EntryCodec.constants(in, 5, Action.class),
        in.flag(6),
        in.flag(7));
  }
}
