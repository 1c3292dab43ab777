package dev.varve.sql.ddl;

import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.EntryKind;
import dev.varve.sql.catalog.InstalledExtension;
import dev.varve.sql.catalog.Namespace;
import dev.varve.sql.setting.Notice;
import dev.varve.sql.syntax.Ddl;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.syntax.Splitter;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// Creates an extension's tables, views and routines from the resource with its name, if there is
/// one.
///
/// Each paragraph of a script creates one member, and is skipped if that name is taken. A second
/// run therefore adds only what is missing.
record ExtensionScript(DdlContext ddl, int extension) {
  private static final Set<SqlState> TAKEN =
      Set.of(
          SqlState.DUPLICATE_TABLE,
          SqlState.DUPLICATE_FUNCTION,
          SqlState.DUPLICATE_OBJECT,
          SqlState.DUPLICATE_SCHEMA,
          SqlState.WRONG_OBJECT_TYPE);

  /// Returns whether it has added a member.
  boolean run() {
    Entry entry = ddl.schema().entry(extension);
    Namespace home = ddl.schema().namespace(entry);
    String script = read(entry.name());
    if (script.isEmpty()) {
      return false;
    }
    // The name becomes part of routines' bodies, which a dollar sign could end.
    if (home.isSystem() || home.name().contains("$")) {
      ddl.statement()
          .notice(
              Notice.warning(
                  SqlState.WARNING,
                  "the schema %s cannot hold the tables, views and routines of %s"
                      .formatted(Names.quote(home.name()), entry.name())));
      return false;
    }
    int before = ddl.editor().newId();
    for (String paragraph : script.split("\n\n", -1)) {
      create(new Splitter(paragraph.replace("@schema@", Parser.quote(home.name()))));
    }
    List<Integer> added =
        ddl.schema().entries().stream().map(Entry::id).filter(id -> id > before).toList();
    InstalledExtension old = (InstalledExtension) entry.definition();
    ddl.put(
        entry.with(
            new InstalledExtension(
                old.id(),
                old.name(),
                old.database(),
                Stream.concat(old.members().stream(), added.stream()).toList())));
    return !added.isEmpty();
  }

  private void create(Splitter statements) {
    try {
      while (statements.hasNext()) {
        String sql = statements.next();
        if (Parser.parse(sql).statement() instanceof Ddl definition) {
          new DdlExecutor(ddl).execute(definition);
        } else {
          ddl.prepare(sql).execute(ddl.statement(), new Object[0]).close();
        }
      }
    } catch (SqlException e) {
      if (!TAKEN.contains(e.state())) {
        throw e;
      }
    }
  }

  /// Moves the members after their extension. Routines name the schema, so they are created again.
  void moveFrom(int oldHome) {
    Entry entry = ddl.schema().entry(extension);
    List<Entry> members = InstalledExtension.membersOf(ddl.schema(), entry);
    new Drops(ddl, false)
        .dependentsOf(
            "the routines of " + entry.name(),
            members.stream()
                .filter(
                    each -> each.kind() == EntryKind.ROUTINE || each.kind() == EntryKind.TRIGGER)
                .toList(),
            List.of());
    for (Entry member : members) {
      if (member.kind().isRelation()
          && member.namespace() == oldHome
          && entry.namespace() != Namespace.PG_CATALOG.id()) {
        String noun = member.kind() == EntryKind.COMPOSITE ? "TYPE" : "TABLE";
        String sql =
            "ALTER %s %s SET SCHEMA %s"
                .formatted(
                    noun,
                    ddl.schema().qualifiedName(member),
                    Parser.quote(ddl.schema().namespace(entry).name()));
        new DdlExecutor(ddl).execute((Ddl) Parser.parse(sql).statement());
      }
    }
    var _ = run();
  }

  private static String read(String name) {
    try (InputStream in = ExtensionScript.class.getResourceAsStream(name + ".sql")) {
      return in == null
          ? ""
          : new String(in.readAllBytes(), StandardCharsets.UTF_8).replace("\r", "");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
