package dev.varve.sql.syntax;

import dev.varve.sql.syntax.ReplicationCommand.Edit;
import dev.varve.sql.syntax.ReplicationCommand.Member;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Parses the statements about publications and subscriptions.
record ReplicationParser(Tokens in, QueryParser queries) {
  /// Parses a statement, or returns null if the next one is of another kind.
  @Nullable Ddl statement() {
    Token verb = in.peek();
    boolean comment = verb.is("comment") && in.peek(1).is("on");
    if (!comment && !verb.is("create") && !verb.is("alter") && !verb.is("drop")) {
      return null;
    }
    Token noun = in.peek(comment ? 2 : 1);
    boolean publication = noun.is("publication");
    if (!publication && !noun.is("subscription")) {
      return null;
    }
    in.next();
    in.accept("on");
    in.next();
    boolean ifExists = verb.is("drop") && in.accept("if", "exists");
    Name name = in.name();
    ReplicationCommand command =
        switch (verb.text()) {
          case "create" -> publication ? createPublication() : createSubscription();
          case "alter" -> alter(publication);
          case "drop" -> drop(name, ifExists, publication);
          default -> new ReplicationCommand.Comment(RoutineParser.comment(in));
        };
    return AccessParser.of(
        comment ? "COMMENT" : (verb.text() + " " + noun.text()).toUpperCase(Locale.ROOT),
        name,
        publication
            ? new AccessCommand.OfPublication(name, command)
            : new AccessCommand.OfSubscription(name, command));
  }

  private ReplicationCommand drop(Name first, boolean ifExists, boolean several) {
    List<Name> names = new ArrayList<>(List.of(first));
    while (several && in.accept(",")) {
      names.add(in.name());
    }
    in.acceptAny("restrict", "cascade"); // Nothing depends on these objects.
    return new ReplicationCommand.Drop(names, ifExists);
  }

  private ReplicationCommand createPublication() {
    boolean all = in.accept("for", "all");
    if (all) {
      in.expect("tables");
    }
    return new ReplicationCommand.CreatePublication(
        all, !all && in.accept("for") ? members() : List.of(), with());
  }

  private ReplicationCommand alter(boolean publication) {
    if (in.accept("rename", "to")) {
      return new ReplicationCommand.Rename(in.name());
    }
    if (in.accept("owner", "to")) {
      return new ReplicationCommand.SetOwner(new AccessParser(in).roleName());
    }
    if (in.peek(1).is("(") && in.accept("set")) {
      return new ReplicationCommand.SetOptions(options());
    }
    return publication
        ? new ReplicationCommand.EditMembers(edit(), members())
        : alterSubscription();
  }

  private ReplicationCommand createSubscription() {
    return new ReplicationCommand.CreateSubscription(connection(), publications(), with());
  }

  private ReplicationCommand alterSubscription() {
    if (in.at("connection")) {
      return new ReplicationCommand.SetConnection(connection());
    }
    if (in.at("enable") || in.at("disable")) {
      return new ReplicationCommand.Enable(in.next().is("enable"));
    }
    if (in.accept("refresh", "publication")) {
      return new ReplicationCommand.Refresh(with());
    }
    return in.accept("skip")
        ? new ReplicationCommand.Skip(options())
        : new ReplicationCommand.EditPublications(edit(), publications(), with());
  }

  /// The usual error would quote the next token, which may hold a password.
  private String connection() {
    if (!in.accept("connection") || in.peek().kind() != Token.Kind.STRING) {
      throw in.error(SqlState.SYNTAX_ERROR, "syntax error: expected CONNECTION and a string");
    }
    return in.next().text();
  }

  private List<Name> publications() {
    in.expect("publication");
    return in.list(in::name);
  }

  private Edit edit() {
    for (Edit edit : Edit.values()) {
      if (in.accept(edit.name().toLowerCase(Locale.ROOT))) {
        return edit;
      }
    }
    throw in.expected("ADD, SET, DROP, RENAME TO or OWNER TO");
  }

  private List<Member> members() {
    List<Member> members = new ArrayList<>();
    boolean schema = false;
    do {
      if (in.accept("tables", "in")) {
        in.expect("schema");
        schema = true;
      } else if (in.accept("table")) {
        schema = false;
      } else if (members.isEmpty()) {
        throw in.expected("TABLE or TABLES IN SCHEMA");
      }
      members.add(schema ? schema() : table());
    } while (in.accept(","));
    return members;
  }

  private Member schema() {
    Name name = in.at("current_schema") ? new Name("", in.next().start()) : in.name();
    return new Member(true, name, List.of(), null, false);
  }

  private Member table() {
    boolean only = in.accept("only"); // It excludes inheriting tables, and not partitions.
    Name name = in.tableName();
    in.accept("*");
    List<Name> columns = in.optionalNames();
    Ddl.Source filter = null;
    if (in.accept("where")) {
      in.expect("(");
      filter = in.source(queries.exprs::expression);
      in.expect(")");
    }
    return new Member(false, name, columns, filter, only);
  }

  private Map<String, String> with() {
    return in.accept("with") ? options() : Map.of();
  }

  private Map<String, String> options() {
    Map<String, String> options = new LinkedHashMap<>();
    in.expect("(");
    do {
      if (options.put(in.label().text(), in.accept("=") ? in.optionValue() : "true") != null) {
        throw in.error(SqlState.SYNTAX_ERROR, "conflicting or redundant options");
      }
    } while (in.accept(","));
    in.expect(")");
    return options;
  }
}
