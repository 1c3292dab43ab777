package dev.varve.sql.ddl;

import dev.varve.sql.catalog.EntryKind;
import dev.varve.sql.catalog.Publication;
import dev.varve.sql.setting.Options;
import dev.varve.sql.syntax.Identifiers;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.ReplicationCommand;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/// Executes the statements about publications.
record PublicationDefinitions(DdlContext ddl, DatabaseObjects objects) {
  PublicationDefinitions(DdlContext ddl) {
    this(ddl, new DatabaseObjects(ddl, EntryKind.PUBLICATION));
  }

  void execute(Name name, ReplicationCommand command) {
    switch (command) {
      case ReplicationCommand.CreatePublication create -> create(name, create);
      case ReplicationCommand.EditMembers edit ->
          new PublicationMembers(ddl, owned(name)).edit(edit.edit(), edit.members());
      case ReplicationCommand.SetOptions set -> {
        objects.replace(withOptions(owned(name), set.options()));
        new PublicationMembers(ddl, owned(name)).validate();
      }
      case ReplicationCommand.Rename rename ->
          objects.replace(owned(name).withName(objects.newName(rename.to())));
      case ReplicationCommand.SetOwner set ->
          objects.setOwner(
              objects.owned(name),
              set.owner(),
              !ddl.statement().caller().isAdministrator()
                  && (owned(name).allTables()
                      || new PublicationMembers(ddl, owned(name)).hasSchemas()));
      case ReplicationCommand.Comment comment ->
          new Comments(ddl).set(objects.owned(name), comment.text());
      case ReplicationCommand.Drop drop -> new Drops(ddl, false).drop(objects.targets(drop));
      default -> throw new IllegalArgumentException("not a statement about a publication");
    }
  }

  private Publication owned(Name name) {
    return (Publication) objects.owned(name).definition();
  }

  private void create(Name name, ReplicationCommand.CreatePublication create) {
    if (create.allTables()) {
      Privileges.requireAdministrator(ddl.statement(), "publish all tables");
    }
    Publication plain =
        new Publication(
            ddl.editor().newId(),
            objects.newName(name),
            objects.database(),
            create.allTables(),
            EnumSet.allOf(Publication.Action.class),
            false,
            false);
    Publication publication = withOptions(plain, create.options());
    objects.add(publication);
    if (!create.allTables()) {
      new PublicationMembers(ddl, publication).edit(ReplicationCommand.Edit.ADD, create.members());
    }
  }

  private static Publication withOptions(Publication old, Map<String, String> given) {
    Options options = new Options(given, SqlState.SYNTAX_ERROR);
    Set<Publication.Action> actions =
        options.has("publish") ? actions(options.text("publish", "")) : old.actions();
    boolean viaRoot = options.flag("publish_via_partition_root", old.viaRoot());
    String generated =
        options.choice(
            "publish_generated_columns", old.generated() ? "stored" : "none", "none", "stored");
    options.finish();
    return new Publication(
        old.id(),
        old.name(),
        old.database(),
        old.allTables(),
        actions,
        viaRoot,
        generated.equals("stored"));
  }

  private static Set<Publication.Action> actions(String list) {
    Set<Publication.Action> actions = EnumSet.noneOf(Publication.Action.class);
    for (String word : Identifiers.split(list, ',')) {
      try {
        actions.add(Publication.Action.valueOf(word.toUpperCase(Locale.ROOT)));
      } catch (IllegalArgumentException _) {
        throw new SqlException(
            SqlState.SYNTAX_ERROR,
            "unrecognized value for publication option \"publish\": " + Names.quote(word));
      }
    }
    return actions;
  }
}
