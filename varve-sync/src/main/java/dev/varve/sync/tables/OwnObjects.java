package dev.varve.sync.tables;

import dev.varve.sql.catalog.Acl;
import dev.varve.sql.catalog.Grants;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.syntax.Name;
import dev.varve.sync.protocol.SqlNames;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Creates the schemas and tables in which sync keeps its state.
public record OwnObjects(Supplier<Schema> schema, Consumer<String> execute) {
  private static final Pattern CREATE = Pattern.compile("CREATE (SCHEMA|TABLE|VIEW) (\\S+)");

  /// Runs a statement, and takes back what default privileges have granted on its new object. Those
  /// are meant for the application's.
  public void define(String sql) {
    execute.accept(sql);
    Matcher created = CREATE.matcher(sql);
    if (!created.lookingAt()) {
      return;
    }
    Schema now = schema.get();
    String name = created.group(2);
    boolean isSchema = created.group(1).equals("SCHEMA");
    Acl list =
        (isSchema
                ? now.entry(now.namespace(name, -1).id())
                : now.unchecked().relation(Name.parse(name)))
            .grants()
            .acl();
    for (Acl.Item item : list == null ? List.<Acl.Item>of() : list.items()) {
      if (!item.grantee().equals(Acl.OWNER)) {
        execute.accept(
            "REVOKE ALL ON %s%s FROM %s"
                .formatted(
                    isSchema ? "SCHEMA " : "",
                    name,
                    item.grantee().equals(Grants.PUBLIC)
                        ? "PUBLIC"
                        : SqlNames.name(item.grantee())));
      }
    }
  }
}
