package dev.varve.sql.upgrade;

import dev.varve.sql.catalog.Acl;
import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Grants;
import dev.varve.sql.catalog.Privilege;
import dev.varve.sql.catalog.Securable;
import dev.varve.sql.catalog.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/// Releases before 0.3.0 let whoever could write to a table take numbers for its serial columns.
/// This turns that into grants on their sequences.
final class SerialGrants {
  private SerialGrants() {}

  /// Returns the sequences that need grants, with those.
  ///
  /// @param isGranted tests by its id whether a sequence is from a later release
  static List<Entry> of(Catalog catalog, IntPredicate isGranted) {
    List<Entry> changed = new ArrayList<>();
    for (Entry entry : catalog.entries()) {
      if (entry.definition() instanceof Table table) {
        for (Column column : table.columns()) {
          Entry sequence = column.autoIncrement() ? catalog.find(column.sequenceId()) : null;
          if (sequence != null && !isGranted.test(sequence.id()) && !column.isIdentity()) {
            changed.add(granted(sequence, writers(entry.grants())));
          }
        }
      }
    }
    return changed;
  }

  private static List<String> writers(Grants table) {
    return Stream.concat(Stream.ofNullable(table.acl()), table.columns().values().stream())
        .flatMap(acl -> acl.items().stream())
        .filter(item ->
            item.privileges().contains(Privilege.INSERT)
                || item.privileges().contains(Privilege.UPDATE))
        .map(Acl.Item::grantee)
        .filter(role -> !role.equals(Acl.OWNER))
        .toList();
  }

  private static Entry granted(Entry sequence, List<String> roles) {
    Grants grants = sequence.grants();
    for (String role : roles) {
      grants = grants.grant(Securable.SEQUENCE, role, Set.of(Privilege.USAGE));
    }
    return sequence.with(grants);
  }
}
