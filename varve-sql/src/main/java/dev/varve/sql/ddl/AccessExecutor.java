package dev.varve.sql.ddl;

import dev.varve.sql.catalog.Entry;
import dev.varve.sql.syntax.AccessCommand;

/// Executes an [AccessCommand].
record AccessExecutor(DdlContext ddl) {
  void execute(AccessCommand command) {
    switch (command) {
      case AccessCommand.CreateRole create -> new RoleDefinitions(ddl).create(create);
      case AccessCommand.AlterRole alter -> new RoleDefinitions(ddl).alter(alter);
      case AccessCommand.RenameRole rename -> new RoleDefinitions(ddl).rename(rename);
      case AccessCommand.SetRole set -> new RoleDefinitions(ddl).set(set);
      case AccessCommand.DropRoles drop -> new RoleDefinitions(ddl).drop(drop);
      case AccessCommand.GrantRoles grant -> new Memberships(ddl).apply(grant);
      case AccessCommand.Grant grant -> new GrantChange(ddl, grant).apply();
      case AccessCommand.DefaultPrivileges defaults ->
          new GrantChange(ddl, defaults.grant())
              .applyToDefaults(defaults.creators(), defaults.schemas());
      case AccessCommand.ReassignOwned reassign -> new Owners(ddl).reassign(reassign);
      case AccessCommand.DropOwned drop -> new Owners(ddl).drop(drop);
      case AccessCommand.SetOwner set -> new Owners(ddl).set(set);
      case AccessCommand.CreateDatabase create -> new Databases(ddl).create(create);
      case AccessCommand.MarkTemplate mark -> new Databases(ddl).mark(mark);
      case AccessCommand.RenameDatabase rename -> new Databases(ddl).rename(rename);
      case AccessCommand.DropDatabase drop -> new Databases(ddl).drop(drop);
      case AccessCommand.Comment comment -> comment(comment);
      case AccessCommand.OfPublication of ->
          new PublicationDefinitions(ddl).execute(of.name(), of.command());
      case AccessCommand.OfSubscription of ->
          new SubscriptionDefinitions(ddl).execute(of.name(), of.command());
      case AccessCommand.OfObject of -> new UserObjects(ddl).execute(of.command());
      case AccessCommand.OfEventTrigger of ->
          new EventTriggers(ddl).execute(of.name(), of.command());
      case AccessCommand.OfPolicy policy -> new Policies(ddl).execute(policy.command());
    }
  }

  private void comment(AccessCommand.Comment comment) {
    Comments.checkLength(comment.text());
    if (comment.kind().equals("large object")) {
      new LargeObjectOwners(ddl)
          .change(comment.name(), true, header -> header.withComment(comment.text()));
      return;
    }
    Entry entry;
    if (comment.kind().equals("role")) {
      entry = new RoleDefinitions(ddl).administered(comment.name());
    } else {
      entry = AlterDatabase.lock(ddl, comment.name());
      Privileges.requireOwner(ddl.statement(), entry);
    }
    ddl.editor().set(ddl.schema().with(entry.withComment(Entry.SELF, comment.text())));
  }
}
