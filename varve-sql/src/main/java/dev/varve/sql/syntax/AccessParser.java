package dev.varve.sql.syntax;

import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Parses the statements about roles and privileges.
record AccessParser(Tokens in) {
  private static final Set<String> ROLE = Tokens.words("role user group");
  private static final Set<String> ATTRIBUTES =
      Tokens.words("superuser createdb createrole inherit login replication bypassrls");
  private static final Set<String> KINDS =
      Tokens.words(
          "table sequence schema database function procedure routine type domain language"
              + " tablespace");

  /// Parses a statement, or returns null if the next one is of another kind.
  @Nullable Ddl statement() {
    if (in.at("grant") || in.at("revoke")) {
      return grant();
    }
    Token second = in.peek(1);
    if (second.kind() == Token.Kind.WORD
        && ROLE.contains(second.text())
        && !in.peek(2).is("index")) {
      return role();
    }
    if (in.accept("alter", "default")) {
      in.expect("privileges");
      return of("ALTER DEFAULT PRIVILEGES", new Name("", 0), defaultPrivileges());
    }
    if (in.accept("reassign")) {
      in.expect("owned", "by");
      List<Name> roles = in.list(this::roleName);
      in.expect("to");
      return of(
          "REASSIGN OWNED", roles.getFirst(), new AccessCommand.ReassignOwned(roles, roleName()));
    }
    if (in.accept("drop", "owned")) {
      in.expect("by");
      List<Name> roles = in.list(this::roleName);
      return of("DROP OWNED", roles.getFirst(), new AccessCommand.DropOwned(roles, cascade()));
    }
    if (in.at("comment") && Stream.of("role", "database", "large").anyMatch(in.peek(2)::is)) {
      in.expect("comment", "on");
      String kind = in.accept("large", "object") ? "large object" : in.next().text();
      Name name = kind.equals("large object") ? number() : in.label();
      in.expect("is");
      String text = in.accept("null") ? "" : string();
      return of(
          "COMMENT", name, new AccessCommand.Comment(kind, name, text.isEmpty() ? null : text));
    }
    if (in.accept("alter", "large")) {
      in.expect("object");
      return setOwner("large object", number());
    }
    return in.peek(3).is("owner") && in.accept("alter", "database")
        ? setOwner("database", in.name())
        : new DatabaseParser(in).statement();
  }

  private Ddl setOwner(String kind, Name name) {
    in.expect("owner", "to");
    return of(
        "ALTER " + kind.toUpperCase(Locale.ROOT),
        name,
        new AccessCommand.SetOwner(kind, name, roleName()));
  }

  static Ddl of(String tag, Name name, AccessCommand command) {
    return new Ddl.OfCatalog(new CatalogCommand.Access(tag, name, command));
  }

  private @Nullable Ddl role() {
    if (!in.at("create") && !in.at("alter") && !in.at("drop")) {
      return null;
    }
    Token verb = in.next();
    Token noun = in.next();
    if (noun.is("user") && in.at("mapping") && (in.peek(1).is("for") || in.peek(1).is("if"))) {
      throw in.unsupported("USER MAPPING");
    }
    if (verb.is("drop")) {
      boolean ifExists = in.accept("if", "exists");
      List<Name> names = in.list(this::roleName);
      return of("DROP ROLE", names.getFirst(), new AccessCommand.DropRoles(names, ifExists));
    }
    if (verb.is("alter") && in.accept("all")) {
      if (!in.at("in")) {
        throw in.unsupported("ALTER ROLE ALL without IN DATABASE");
      }
      return new Ddl.OfCatalog(settings(new Name("", verb.start())));
    }
    Name name = roleName();
    return verb.is("create")
        ? of(
            "CREATE ROLE", name, new AccessCommand.CreateRole(name, noun.is("user"), options(true)))
        : of("ALTER ROLE", name, alterRole(name));
  }

  private AccessCommand alterRole(Name name) {
    if (in.accept("rename", "to")) {
      return new AccessCommand.RenameRole(name, roleName());
    }
    if (in.at("add") || in.at("drop")) {
      boolean revoke = in.next().is("drop");
      in.expect("user");
      return new AccessCommand.GrantRoles(
          revoke, List.of(name), in.list(this::roleName), Map.of(), null, false);
    }
    return in.at("in") || in.at("set") || in.at("reset")
        ? new AccessCommand.SetRole(name, settings(new Name("", name.position())))
        : new AccessCommand.AlterRole(name, options(false));
  }

  private CatalogCommand.SetDatabase settings(Name byDefault) {
    return new SessionParser(in).storedSetting(in.accept("in", "database") ? in.name() : byDefault);
  }

  private AccessCommand.RoleOptions options(boolean creating) {
    in.accept("with");
    Map<String, Boolean> attributes = new HashMap<>();
    Map<String, String> values = new HashMap<>();
    Map<String, List<Name>> lists = new HashMap<>();
    while (in.peek().kind() == Token.Kind.WORD) {
      String word = in.peek().text();
      String attribute = word.startsWith("no") ? word.substring(2) : word;
      Object repeated;
      if (ATTRIBUTES.contains(attribute)) {
        repeated = attributes.put(attribute.toUpperCase(Locale.ROOT), in.next().is(attribute));
      } else if (in.accept("encrypted", "password") || in.accept("password")) {
        repeated = values.put("password", in.accept("null") ? "" : string());
      } else if (in.accept("valid", "until")) {
        repeated = values.put("until", string());
      } else if (in.accept("connection", "limit")) {
        repeated = values.put("limit", (in.accept("-") ? "-" : "") + in.integer(Integer.MAX_VALUE));
      } else if (creating && (in.accept("in", "role") || in.accept("in", "group"))) {
        repeated = lists.put("in", in.list(this::roleName));
      } else if (creating && in.acceptAny("role", "user", "admin")) {
        repeated = lists.put(word.equals("admin") ? word : "role", in.list(this::roleName));
      } else {
        // The word is not quoted, because it may be a password without its keyword.
        throw in.error(SqlState.SYNTAX_ERROR, "expected a role option, such as LOGIN or PASSWORD");
      }
      if (repeated != null) {
        throw in.error(SqlState.SYNTAX_ERROR, "conflicting or redundant options");
      }
    }
    String limit = values.get("limit");
    return new AccessCommand.RoleOptions(
        attributes,
        values.get("password"),
        values.get("until"),
        limit == null ? null : Integer.valueOf(limit),
        lists.getOrDefault("in", List.of()),
        lists.getOrDefault("role", List.of()),
        lists.getOrDefault("admin", List.of()));
  }

  private String string() {
    if (in.peek().kind() != Token.Kind.STRING) {
      throw in.error(SqlState.SYNTAX_ERROR, "expected a string in single quotes");
    }
    return in.next().text();
  }

  /// Reads a role's name, or one of the constants of [AccessCommand].
  Name roleName() {
    int at = in.position();
    if (in.acceptAny("current_user", "current_role")) {
      return new Name(AccessCommand.CURRENT_USER, at);
    }
    if (in.accept("session_user")) {
      return new Name(AccessCommand.SESSION_USER, at);
    }
    if (in.accept("public")) {
      return new Name(AccessCommand.PUBLIC, at);
    }
    Name name = in.label();
    if (name.text().contains("\0")) {
      throw in.error(SqlState.INVALID_NAME, "a role's name cannot contain a zero character");
    }
    return name;
  }

  private Name grantee() {
    if (in.isName(1)) {
      in.accept("group");
    }
    return roleName();
  }

  /// Parses `GRANT` or `REVOKE`.
  Ddl grant() {
    Token verb = in.next();
    boolean revoke = verb.is("revoke");
    String option = revoke ? revokedOption() : null;
    List<AccessCommand.Right> rights = in.list(this::right);
    Name name = new Name("", verb.start());
    if (in.at("on") || "grant".equals(option)) {
      return of(revoke ? "REVOKE" : "GRANT", name, privileges(revoke, option, rights, false));
    }
    in.expect(revoke ? "from" : "to");
    List<Name> members = in.list(this::grantee);
    Map<String, Boolean> options = new HashMap<>();
    if (option != null) {
      options.put(option, false);
    } else if (!revoke && in.accept("with")) {
      do {
        String key = in.peek().text();
        if (!in.acceptAny("admin", "inherit", "set")) {
          throw in.expected("ADMIN, INHERIT or SET");
        }
        options.put(key, !in.at("false"));
        if (!in.acceptAny("option", "true", "false")) {
          throw in.expected("OPTION, TRUE or FALSE");
        }
      } while (in.accept(","));
    }
    if (rights.stream().anyMatch(right -> !right.columns().isEmpty())) {
      throw in.error(SqlState.INVALID_GRANT_OPERATION, "a role has no columns");
    }
    List<Name> groups = rights.stream().map(AccessCommand.Right::name).toList();
    return of(
        revoke ? "REVOKE ROLE" : "GRANT ROLE",
        name,
        new AccessCommand.GrantRoles(
            revoke, groups, members, options, grantor(), revoke && cascade()));
  }

  private @Nullable String revokedOption() {
    String word = in.peek().text();
    if (!in.peek(1).is("option") || !in.acceptAny("grant", "admin", "inherit", "set")) {
      return null;
    }
    in.expect("option", "for");
    return word;
  }

  private AccessCommand.Right right() {
    Name name = in.label();
    in.accept("privileges");
    return new AccessCommand.Right(name, in.optionalNames());
  }

  private AccessCommand.Grant privileges(
      boolean revoke,
      @Nullable String revokedOption,
      List<AccessCommand.Right> rights,
      boolean defaults) {
    if (revokedOption != null && !revokedOption.equals("grant")) {
      throw in.expected("FROM");
    }
    in.expect("on");
    boolean all = !defaults && in.accept("all");
    String kind = kind(defaults || all);
    if (all) {
      in.expect("in", "schema");
    }
    List<AccessCommand.Target> targets =
        defaults ? List.of() : in.list(() -> target(all ? "schema" : kind));
    in.expect(revoke ? "from" : "to");
    List<Name> roles = in.list(this::grantee);
    boolean option = revokedOption != null;
    if (!revoke && in.accept("with")) {
      in.expect("grant", "option");
      option = true;
    }
    return new AccessCommand.Grant(
        revoke, rights, kind, all, targets, roles, option, grantor(), revoke && cascade());
  }

  private String kind(boolean plural) {
    String suffix = plural ? "s" : "";
    if (in.accept("large", "object" + suffix)) {
      return "large object";
    }
    if (in.at("foreign") || (in.at("parameter") && in.isName(1) && !in.peek(1).is("to"))) {
      throw in.unsupported(
          "a privilege on a " + (in.at("foreign") ? "foreign object" : "parameter"));
    }
    boolean isName = !plural && Stream.of("to", "from", ",", ".").anyMatch(in.peek(1)::is);
    for (String kind : KINDS) {
      if (!isName && in.accept(kind + suffix)) {
        return kind;
      }
    }
    if (plural) {
      throw in.expected("TABLES, SEQUENCES or FUNCTIONS");
    }
    return "table";
  }

  private AccessCommand.Target target(String kind) {
    if (kind.equals("large object")) {
      return new AccessCommand.Target(number(), null);
    }
    Name name = in.tableName();
    if (!kind.matches("function|procedure|routine") || !in.accept("(")) {
      return new AccessCommand.Target(name, null);
    }
    List<TypeName> types = new ArrayList<>();
    while (!in.accept(")")) {
      boolean out = in.accept("out");
      in.acceptAny("in", "inout", "variadic");
      types.add(TypeParser.parse(in));
      if (!in.at(",") && !in.at(")")) {
        // That was the argument's name.
        types.set(types.size() - 1, TypeParser.parse(in));
      }
      if (out) {
        types.removeLast();
      }
      if (!in.at(")")) {
        in.expect(",");
      }
    }
    return new AccessCommand.Target(name, types);
  }

  private Name number() {
    int at = in.position();
    return new Name(Long.toString(in.integer(0xFFFF_FFFFL)), at);
  }

  private @Nullable Name grantor() {
    return in.accept("granted", "by") ? roleName() : null;
  }

  private boolean cascade() {
    return !in.accept("restrict") && in.accept("cascade");
  }

  private AccessCommand defaultPrivileges() {
    List<Name> creators = new ArrayList<>();
    List<Name> schemas = new ArrayList<>();
    while (!in.at("grant") && !in.at("revoke")) {
      if (in.accept("in", "schema")) {
        schemas.addAll(in.list(in::name));
      } else if (in.accept("for", "role") || in.accept("for", "user")) {
        creators.addAll(in.list(this::roleName));
      } else {
        throw in.expected("FOR ROLE, IN SCHEMA, GRANT or REVOKE");
      }
    }
    boolean revoke = in.next().is("revoke");
    String option = revoke ? revokedOption() : null;
    return new AccessCommand.DefaultPrivileges(
        creators, schemas, privileges(revoke, option, in.list(this::right), true));
  }
}
