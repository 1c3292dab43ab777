package dev.varve.sql.catalog;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The record of `CREATE EXTENSION`. Its name is unique in the whole database.
///
/// @param members the ids of the entries that its script has created; a cascade may have dropped
///   some
public record InstalledExtension(int id, String name, int database, List<Integer> members)
    implements Definition {
  /// Creates the record of an extension without members.
  public InstalledExtension(int id, String name, int database) {
    this(id, name, database, List.of());
  }

  /// Returns the members of an entry, which are none unless it is an extension.
  public static List<Entry> membersOf(Schema schema, @Nullable Entry entry) {
    return entry != null && entry.definition() instanceof InstalledExtension extension
        ? extension.members.stream()
            .filter(id -> schema.catalog().find(id) != null)
            .map(schema::entry)
            .toList()
        : List.of();
  }

  /// Returns the extension that has the entry with an id as a member, or null.
  public static @Nullable Entry owning(Schema schema, int id) {
    for (ExtensionKind kind : ExtensionKind.values()) {
      Entry entry = kind.find(schema);
      if (entry != null && ((InstalledExtension) entry.definition()).members.contains(id)) {
        return entry;
      }
    }
    return null;
  }

  static Catalog.Key key(int database, String name) {
    return new Catalog.Key(database, true, name);
  }

  @Override
  public EntryKind kind() {
    return EntryKind.EXTENSION;
  }
}
