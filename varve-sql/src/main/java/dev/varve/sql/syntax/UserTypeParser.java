package dev.varve.sql.syntax;

import dev.varve.sql.syntax.Ddl.ObjectKind;
import dev.varve.sql.type.Collation;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Parses `CREATE TYPE` and `CREATE DOMAIN`, and the actions of `ALTER` on them.
record UserTypeParser(Tokens in, ExprParser exprs) {
  /// Parses from `TYPE` or `DOMAIN` on.
  CatalogCommand create() {
    boolean domain = in.next().is("domain");
    Name name = in.tableName();
    return new CatalogCommand.CreateType(name, domain ? domain() : type());
  }

  private TypeCommand type() {
    if (!in.accept("as")) {
      throw in.unsupported("a type other than an enum, a range or a composite type");
    }
    if (in.accept("range")) {
      return range();
    }
    return in.accept("enum")
        ? new TypeCommand.CreateEnum(list(this::string))
        : new TypeCommand.CreateComposite(list(this::attribute));
  }

  private TypeCommand range() {
    TypeName subtype = null;
    Name multirange = null;
    in.expect("(");
    do {
      if (in.accept("subtype", "=")) {
        subtype = exprs.type();
      } else if (in.accept("multirange_type_name", "=")) {
        multirange = in.tableName();
      } else if (in.accept("subtype_diff", "=")) {
        // It only tunes PostgreSQL's indexes.
        var _ = in.tableName();
      } else if (in.accept("collation", "=")) {
        if (!Collation.BY_CODE_POINT.containsKey(new CollationParser(in).name().text())) {
          throw in.unsupported("a range with a collation other than \"C\"");
        }
      } else if (in.at("canonical") || in.at("subtype_opclass")) {
        throw in.unsupported("a range with the option " + in.peek().text());
      } else {
        throw in.expected("an option of a range");
      }
    } while (in.accept(","));
    if (subtype == null) {
      throw in.expected("the option SUBTYPE");
    }
    in.expect(")");
    return new TypeCommand.CreateRange(subtype, multirange);
  }

  private <T> List<T> list(Supplier<T> element) {
    return in.accept("(", ")") ? List.of() : in.parenthesized(element);
  }

  private String string() {
    if (in.peek().kind() != Token.Kind.STRING) {
      throw in.expected("a label in single quotes");
    }
    return in.next().text();
  }

  private TypeCommand.AddAttribute attribute() {
    return new TypeCommand.AddAttribute(in.name(), collated(exprs.type()));
  }

  private TypeName collated(TypeName type) {
    return new CollationParser(in).collated(type);
  }

  private TypeCommand domain() {
    in.accept("as");
    TypeName base = collated(exprs.type());
    List<TypeCommand> clauses = new ArrayList<>();
    while (in.at("default")
        || in.at("constraint")
        || in.at("not")
        || in.at("null")
        || in.at("check")) {
      TypeCommand clause =
          in.accept("default")
              ? new TypeCommand.SetDefault(in.source(exprs::operand))
              : constraint(false);
      if (clauses.stream().anyMatch(earlier -> conflict(earlier, clause))) {
        throw in.error(SqlState.SYNTAX_ERROR, "the clause contradicts an earlier one");
      }
      clauses.add(clause);
    }
    return new TypeCommand.CreateDomain(base, clauses);
  }

  private static boolean conflict(TypeCommand a, TypeCommand b) {
    return (a instanceof TypeCommand.SetDefault && b instanceof TypeCommand.SetDefault)
        || (a instanceof TypeCommand.SetNotNull x
            && b instanceof TypeCommand.SetNotNull y
            && x.notNull() != y.notNull());
  }

  private TypeCommand constraint(boolean added) {
    Name name = in.accept("constraint") ? in.name() : null;
    if (in.accept("not", "null")) {
      return new TypeCommand.SetNotNull(name, true);
    }
    if (!added && in.accept("null")) {
      return new TypeCommand.SetNotNull(null, false);
    }
    in.expect("check", "(");
    Ddl.Source condition = in.source(exprs::expression);
    in.expect(")");
    return new TypeCommand.AddCheck(name, condition, !(added && in.accept("not", "valid")));
  }

  /// Parses what follows `ALTER TYPE name` or `ALTER DOMAIN name`.
  CatalogCommand alter(ObjectKind kind, Name name) {
    return new CatalogCommand.AlterType(
        kind, name, kind == ObjectKind.DOMAIN ? List.of(domainChange()) : in.list(this::change));
  }

  private TypeCommand change() {
    if (in.accept("add", "value")) {
      boolean ifNotExists = CatalogParser.ifNotExists(in);
      String label = string();
      boolean before = in.at("before");
      String neighbor = in.acceptAny("before", "after") ? string() : null;
      return new TypeCommand.AddLabel(label, ifNotExists, neighbor, before);
    }
    if (in.accept("rename", "value")) {
      String label = string();
      in.expect("to");
      return new TypeCommand.RenameLabel(label, string());
    }
    TypeCommand change = attributeChange();
    if (change == null) {
      throw in.expected("ADD VALUE, RENAME, SET SCHEMA, OWNER TO or a change of an attribute");
    }
    // Except after DROP, these concern typed tables, which Varve does not have.
    in.acceptAny("cascade", "restrict");
    return change;
  }

  private @Nullable TypeCommand attributeChange() {
    if (in.accept("add", "attribute")) {
      return attribute();
    }
    if (in.accept("drop", "attribute")) {
      boolean ifExists = in.accept("if", "exists");
      return new TypeCommand.DropAttribute(in.name(), ifExists, in.at("cascade"));
    }
    if (in.accept("rename", "attribute")) {
      return new TypeCommand.RenameAttribute(in.name(), to());
    }
    if (!in.accept("alter", "attribute")) {
      return null;
    }
    Name name = in.name();
    in.accept("set", "data");
    in.expect("type");
    return new TypeCommand.SetAttributeType(name, collated(exprs.type()));
  }

  private Name to() {
    in.expect("to");
    return in.name();
  }

  private TypeCommand domainChange() {
    if (in.accept("add")) {
      return constraint(true);
    }
    if (in.accept("rename", "constraint")) {
      return new TypeCommand.RenameConstraint(in.name(), to());
    }
    if (in.accept("validate", "constraint")) {
      return new TypeCommand.ValidateConstraint(in.name());
    }
    if (in.accept("drop", "constraint")) {
      boolean ifExists = in.accept("if", "exists");
      Name name = in.name();
      in.acceptAny("cascade", "restrict");
      return new TypeCommand.DropConstraint(name, ifExists);
    }
    boolean set = in.at("set");
    if (!in.acceptAny("set", "drop")) {
      throw in.expected("ADD, DROP, RENAME, SET, VALIDATE or OWNER");
    }
    if (in.accept("default")) {
      return new TypeCommand.SetDefault(set ? in.source(exprs::expression) : null);
    }
    in.expect("not", "null");
    return new TypeCommand.SetNotNull(null, set);
  }
}
