package dev.varve.sql.ddl;

import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.EntryKind;
import dev.varve.sql.catalog.Subscription;
import dev.varve.sql.catalog.Subscription.Option;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.TableEngine;
import dev.varve.sql.setting.Notice;
import dev.varve.sql.setting.Options;
import dev.varve.sql.storage.OpenTables;
import dev.varve.sql.storage.changes.Slots;
import dev.varve.sql.storage.changes.Subscriber;
import dev.varve.sql.storage.changes.SubscriptionProgress;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.ReplicationCommand;
import dev.varve.sql.syntax.ReplicationCommand.Edit;
import dev.varve.sql.type.Lsn;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Executes the statements about subscriptions. A statement changes the publisher last, when no
/// conflict can make it run again.
record SubscriptionDefinitions(DdlContext ddl, DatabaseObjects objects) {
  SubscriptionDefinitions(DdlContext ddl) {
    this(ddl, new DatabaseObjects(ddl, EntryKind.SUBSCRIPTION));
  }

  void execute(Name name, ReplicationCommand command) {
    Privileges.requireAdministrator(ddl.statement(), "manage subscriptions");
    switch (command) {
      case ReplicationCommand.CreateSubscription create -> create(name, create);
      case ReplicationCommand.Rename rename ->
          objects.replace(lock(objects.owned(name)).withName(objects.newName(rename.to())));
      case ReplicationCommand.SetOwner set ->
          objects.setOwner(objects.owned(name), set.owner(), true);
      case ReplicationCommand.Comment comment ->
          new Comments(ddl).set(objects.owned(name), comment.text());
      case ReplicationCommand.Drop drop -> objects.targets(drop).forEach(this::drop);
      default -> objects.replace(altered(lock(objects.owned(name)), command));
    }
  }

  private Optional<Subscriber> installed() {
    return Optional.ofNullable(ddl.statement().transaction().store().findFeature(Subscriber.class));
  }

  private Subscriber subscriber() {
    return installed()
        .orElseThrow(
            () ->
                new SqlException(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "subscriptions need dev.varve:varve-sync on the class path"));
  }

  private Subscription lock(Entry entry) {
    Subscription subscription = (Subscription) entry.definition();
    objects.replace(subscription.withName(subscription.name()));
    installed().ifPresent(each -> each.suspend(subscription, ddl.statement().transaction()));
    return subscription;
  }

  private void create(Name name, ReplicationCommand.CreateSubscription create) {
    Options options = options(create.options());
    boolean connects = options.flag("connect", true);
    boolean enabled = options.flag("enabled", connects);
    boolean createsSlot = options.flag("create_slot", connects);
    boolean copies = options.flag("copy_data", connects);
    Subscription subscription =
        new Subscription(
            ddl.editor().newSpace(TableEngine.DEFAULT).id(),
            objects.newName(name),
            objects.database(),
            edited(List.of(), Edit.SET, create.publications()),
            Map.of());
    subscription =
        withOptions(subscription.with(Option.SLOT_NAME, name.text()), options)
            .with(Option.ENABLED, enabled);
    if (!connects && (enabled || createsSlot || copies)) {
      throw new SqlException(
          SqlState.SYNTAX_ERROR, "connect = false excludes enabled, create_slot and copy_data");
    }
    if (!hasSlot(subscription) && (enabled || createsSlot)) {
      throw new SqlException(
          SqlState.SYNTAX_ERROR, "slot_name = NONE needs enabled = false and create_slot = false");
    }
    if (createsSlot) {
      requireOwnTransaction("CREATE SUBSCRIPTION ... WITH (create_slot = true)");
    }
    subscription = withConnection(subscription, create.connection());
    objects.add(subscription);
    if (!connects) {
      ddl.statement()
          .notice(
              Notice.warning(
                  SqlState.WARNING,
                  "the subscription is not connected; create its slot, enable it and refresh it"));
      return;
    }
    refresh(subscription, copies);
    if (createsSlot) {
      progress(subscription)
          .advance(subscriber().createSlot(subscription, ddl.statement()::checkCancelled));
      reportSlot("created", subscription);
    }
  }

  private Subscription altered(Subscription old, ReplicationCommand command) {
    Subscription changed =
        switch (command) {
          case ReplicationCommand.SetConnection set -> withConnection(old, set.connection());
          case ReplicationCommand.SetOptions set -> withOptions(old, options(set.options()));
          case ReplicationCommand.Enable enable -> {
            if (enable.on()) {
              progress(old).adopt();
            }
            yield old.with(Option.ENABLED, enable.on());
          }
          case ReplicationCommand.Skip skip -> skipping(old, options(skip.options()));
          case ReplicationCommand.Refresh refresh ->
              refreshed(old, true, options(refresh.options()));
          case ReplicationCommand.EditPublications edit -> {
            Options options = options(edit.options());
            yield refreshed(
                old.withPublications(edited(old.publications(), edit.edit(), edit.names())),
                options.flag("refresh", true),
                options);
          }
          default -> throw new IllegalArgumentException("not a statement about a subscription");
        };
    if (changed.is(Option.ENABLED)) {
      if (!hasSlot(changed)) {
        throw new SqlException(
            SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE, "an enabled subscription needs a slot name");
      }
      var _ = subscriber();
    }
    return changed;
  }

  private static Options options(Map<String, String> given) {
    return new Options(given, SqlState.SYNTAX_ERROR);
  }

  private static boolean hasSlot(Subscription subscription) {
    return !subscription.get(Option.SLOT_NAME).isEmpty();
  }

  private SubscriptionProgress progress(Subscription subscription) {
    return new SubscriptionProgress(ddl.statement(), subscription);
  }

  private Subscription withConnection(Subscription old, String connection) {
    installed().ifPresent(each -> each.checkConnection(connection));
    return old.with(Option.CONNECTION, connection);
  }

  private static Subscription withOptions(Subscription old, Options options) {
    String slot = options.text("slot_name", hasSlot(old) ? old.get(Option.SLOT_NAME) : "none");
    Slots.checkName(slot);
    Subscription changed =
        old.with(Option.SLOT_NAME, slot.equals("none") ? "" : slot)
            .with(Option.ORIGIN, options.choice("origin", old.get(Option.ORIGIN), "any", "none"))
            .with(
                Option.STREAMING,
                options.choice(
                    "streaming",
                    old.get(Option.STREAMING),
                    "parallel",
                    "on",
                    "off",
                    "true",
                    "false"))
            .with(
                Option.SYNCHRONOUS_COMMIT,
                options.choice(
                    "synchronous_commit",
                    old.get(Option.SYNCHRONOUS_COMMIT),
                    "on off true false local remote_write remote_apply".split(" ", -1)));
    for (Option flag :
        List.of(
            Option.DISABLE_ON_ERROR,
            Option.RUN_AS_OWNER,
            Option.BINARY,
            Option.PASSWORD_REQUIRED)) {
      changed =
          changed.with(flag, options.flag(flag.name().toLowerCase(Locale.ROOT), old.is(flag)));
    }
    options.unsupported("two_phase");
    options.unsupported("failover");
    options.finish();
    return changed;
  }

  private Subscription skipping(Subscription old, Options options) {
    String text = options.text("lsn", "");
    options.finish();
    if (text.equals("none")) {
      return old.with(Option.SKIP_LSN, Lsn.text(0));
    }
    if (Lsn.parse(text) < Math.max(1, progress(old).applied().position())) {
      throw new SqlException(
          SqlState.INVALID_PARAMETER_VALUE, "the subscription is already past " + text);
    }
    return old.with(Option.SKIP_LSN, text);
  }

  private static List<String> edited(List<String> old, Edit edit, List<Name> names) {
    Set<String> all = new LinkedHashSet<>(edit == Edit.SET ? List.of() : old);
    for (Name name : names) {
      if (edit != Edit.DROP && !all.add(name.text())) {
        throw DdlContext.error(
            SqlState.DUPLICATE_OBJECT, "publication", name, "is already in the subscription");
      }
      if (edit == Edit.DROP && (!all.remove(name.text()) || all.isEmpty())) {
        throw DdlContext.error(
            SqlState.INVALID_OBJECT_DEFINITION,
            "publication",
            name,
            "is not in the subscription, or is its last");
      }
    }
    return List.copyOf(all);
  }

  private Subscription refreshed(Subscription subscription, boolean wanted, Options options) {
    boolean copies = options.flag("copy_data", true);
    options.finish();
    if (wanted) {
      refresh(subscription, copies);
    }
    return subscription;
  }

  /// Makes the subscription's tables those that its publications have now.
  private void refresh(Subscription subscription, boolean copies) {
    SubscriptionProgress progress = progress(subscription);
    Map<Integer, Long> gone = progress.starts();
    for (Name name : subscriber().tables(subscription, ddl.statement()::checkCancelled)) {
      Entry table = ddl.schema().relation(name);
      DdlContext.requireKind(table, name, EntryKind.TABLE);
      OpenTables.requireStored((Table) table.definition());
      if (gone.remove(table.id()) == null) {
        progress.start(table.id(), copies ? SubscriptionProgress.UNCOPIED : 0);
      }
    }
    gone.keySet().forEach(progress::remove);
  }

  private void drop(Entry entry) {
    Subscription subscription = lock(entry);
    ddl.editor().set(ddl.schema().without(entry.id()));
    if (hasSlot(subscription)) {
      requireOwnTransaction("DROP SUBSCRIPTION");
      try {
        subscriber().dropSlot(subscription, ddl.statement()::checkCancelled);
      } catch (SqlException e) {
        throw e.withHint(
            "To leave the slot on the publisher, first DISABLE the subscription and SET (slot_name"
                + " = NONE).");
      }
      reportSlot("dropped", subscription);
    }
  }

  private void reportSlot(String verb, Subscription subscription) {
    ddl.statement()
        .notice(
            Notice.of(
                verb
                    + " replication slot "
                    + Names.quote(subscription.get(Option.SLOT_NAME))
                    + " on publisher"));
  }

  /// A rollback could not undo the change on the publisher.
  private void requireOwnTransaction(String statement) {
    if (ddl.statement().isNested() || ddl.statement().session().activity().inTransaction()) {
      throw new SqlException(
          SqlState.ACTIVE_SQL_TRANSACTION, statement + " cannot run inside a transaction block");
    }
  }
}
