package dev.varve.sql.catalog;

import static java.util.Objects.requireNonNull;

import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The lowest major version of PostgreSQL whose catalog can describe an entry. A dump for an
/// earlier one would lose some of its meaning.
///
/// @param reason the part that earlier versions lack
public record RequiredVersion(int major, String reason) {
  /// The lowest version that is reported.
  public static final RequiredVersion LOWEST = new RequiredVersion(15, "");

  /// Holds only if the table differs from a parent, which an entry alone does not show.
  private static final String OWN_EXPRESSION =
      "an inherited column with its own generation expression";

  /// Returns the highest version that a lasting entry needs.
  public static RequiredVersion of(Catalog catalog) {
    RequiredVersion highest = LOWEST;
    for (Map.Entry<Entry, RequiredVersion> each : catalog.requiredVersions()) {
      Entry home = catalog.find(each.getKey().namespace());
      if (each.getValue().major > highest.major
          && (!each.getValue().reason.equals(OWN_EXPRESSION)
              || overridesExpression(catalog, (Table) each.getKey().definition()))
          && !(home != null
              && home.definition() instanceof Namespace schema
              && schema.isTemporary())) {
        highest = each.getValue();
      }
    }
    return highest;
  }

  private static boolean overridesExpression(Catalog catalog, Table child) {
    for (int id : child.ancestry().parents()) {
      for (Column column : requireNonNull(catalog.find(id)).definition().columns()) {
        int position = child.columnIndex(column.name());
        if (position >= 0
            && column.generatedSql() != null
            && !column.generatedSql().equals(child.columns().get(position).generatedSql())) {
          return true;
        }
      }
    }
    return false;
  }

  /// Returns null if the lowest version suffices.
  static @Nullable RequiredVersion of(Entry entry) {
    String reason = from18(entry.definition());
    if (reason != null) {
      return new RequiredVersion(18, reason);
    }
    reason = from17(entry);
    if (reason != null) {
      return new RequiredVersion(17, reason);
    }
    reason = from16(entry.definition());
    return reason == null ? null : new RequiredVersion(16, reason);
  }

  private static @Nullable String from18(Definition definition) {
    return switch (definition) {
      case Table table -> from18(table);
      case Publication publication when publication.generated() -> "publish_generated_columns";
      case Role role
          when role.defaults().stream().anyMatch(each -> each.kind() == Securable.LARGE_OBJECT) ->
          "default privileges on large objects";
      default -> null;
    };
  }

  private static @Nullable String from18(Table table) {
    for (Column column : table.columns()) {
      if (column.isVirtual()) {
        return "a virtual generated column";
      }
      if (column.rejectsNull() && (!column.notNull() || !table.ancestry().passesNotNull(column))) {
        return "NOT NULL with NOT VALID or NO INHERIT";
      }
      if (isChosen(column.notNullName())) {
        return "a named NOT NULL constraint";
      }
    }
    return table.checks().stream().allMatch(each -> each.validity().enforced())
            && table.foreignKeys().stream().allMatch(each -> each.validity().enforced())
        ? null
        : "NOT ENFORCED";
  }

  /// A generated name keeps its suffix when its table or column is renamed.
  private static boolean isChosen(@Nullable String notNull) {
    return notNull != null && !notNull.contains("_not_null");
  }

  private static @Nullable String from17(Entry entry) {
    return switch (entry.definition()) {
      case UserCollation collation when collation.provider().equals("builtin") ->
          "the collation provider builtin";
      case Domain domain when isChosen(domain.notNull()) -> "a domain's named NOT NULL constraint";
      case Role role when role.defaults().stream().anyMatch(each -> namesMaintain(each.acl())) ->
          "the privilege MAINTAIN";
      default -> namesMaintain(entry.grants().acl()) ? "the privilege MAINTAIN" : null;
    };
  }

  /// Earlier versions can express `MAINTAIN` only as a part of `ALL`.
  private static boolean namesMaintain(@Nullable Acl list) {
    return list != null
        && list.items().stream()
            .anyMatch(
                item ->
                    namesMaintain(item.privileges())
                        || namesMaintain(list.grantable(item.grantee())));
  }

  private static boolean namesMaintain(Set<Privilege> held) {
    return held.contains(Privilege.MAINTAIN)
        != Securable.TABLE.possible().stream()
            .allMatch(each -> each == Privilege.MAINTAIN || held.contains(each));
  }

  private static @Nullable String from16(Definition definition) {
    return switch (definition) {
      case Table table
          when !table.ancestry().parents().isEmpty()
              && table.columns().stream().anyMatch(each -> each.generatedSql() != null) ->
          OWN_EXPRESSION;
      case Role role
          when role.memberships().stream()
              .anyMatch(each -> !each.set() || each.inherit() != role.is(Role.Attribute.INHERIT)) ->
          "a membership's INHERIT or SET";
      case Role role
          when role.memberships().stream().map(Role.Membership::group).distinct().count()
              < role.memberships().size() ->
          "a membership with several grantors";
      case Subscription subscription
          when !subscription.get(Subscription.Option.ORIGIN).equals("any")
              || subscription.is(Subscription.Option.RUN_AS_OWNER)
              || !subscription.is(Subscription.Option.PASSWORD_REQUIRED) ->
          "a subscription's origin, run_as_owner or password_required";
      default -> null;
    };
  }
}
