package dev.varve.sql.syntax;

import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Parses the statements of dump files about objects that Varve has only once or not at all:
/// languages and planner statistics.
record DumpParser(Tokens in) {
  private static final Set<String> VERBS = Tokens.words("create alter drop");
  private static final Set<String> LANGUAGES = Tokens.words("plpgsql sql");

  /// Returns null if the next statement is of another kind.
  @Nullable CatalogCommand statement() {
    int at = in.position();
    boolean comment = in.at("comment") && in.peek(1).is("on");
    if (in.at("security") && in.peek(1).is("label")) {
      throw in.unsupported("SECURITY LABEL");
    }
    if (!comment && !(in.peek().kind() == Token.Kind.WORD && VERBS.contains(in.peek().text()))) {
      return null;
    }
    String verb = in.peek().text();
    int kind = comment ? 2 : in.peek(1).is("or") ? 3 : 1;
    kind += in.peek(kind).is("trusted") ? 1 : 0;
    kind += in.peek(kind).is("procedural") ? 1 : 0;
    String noun = in.peek(kind).kind() == Token.Kind.WORD ? in.peek(kind).text() : "";
    if (noun.matches("access|transform")) {
      throw in.unsupported(
          "the kind of object " + (noun.equals("access") ? "ACCESS METHOD" : "TRANSFORM"));
    }
    if (!noun.matches("language|statistics")) {
      return null;
    }
    for (int i = 0; i <= kind; i++) {
      in.next();
    }
    String tag = (comment ? verb : verb + " " + noun).toUpperCase(Locale.ROOT);

    if (noun.equals("language") && (verb.equals("drop") || !LANGUAGES.contains(in.peek().text()))) {
      throw in.unsupported("adding or dropping a language");
    }
    while (!in.at(";") && in.peek().kind() != Token.Kind.END) {
      in.next();
    }
    return new CatalogCommand.Ignored(
        tag,
        new Name(noun, at),
        noun.equals("language")
            ? "the language is built in"
            : "the planner uses no statistics objects");
  }
}
