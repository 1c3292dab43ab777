package dev.varve.sql.session;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.Store;
import dev.varve.sql.catalog.Accounts;
import dev.varve.sql.catalog.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The users that a server has stored, as a session in process sees them. Only a server can
/// evaluate their rules, so none but `default` counts as an administrator.
record StoredAccounts(Store store) implements Accounts {
  private Optional<Keyspace> users() {
    return store.findLayerKeyspace("redis", "users");
  }

  @Override
  public Access access(String name) {
    if (name.equals(Role.DEFAULT)) {
      return Access.ADMINISTRATOR;
    }
    boolean stored =
        !name.isEmpty() && users().filter(all -> all.contains(name.getBytes(UTF_8))).isPresent();
    return stored ? Access.USER : Access.ABSENT;
  }

  @Override
  public List<String> names() {
    List<String> names = new ArrayList<>(List.of(Role.DEFAULT));
    users().stream()
        .flatMap(all -> all.entries(KeyRange.all(), Integer.MAX_VALUE).stream())
        .forEach(user -> names.add(new String(user.key(), UTF_8)));
    return names;
  }

  @Override
  public boolean isInProcess() {
    return true;
  }
}
