package dev.varve.sql.syntax;

import java.util.Set;

/// The parts of SQL's spelling that a syntax tree does not keep.
public final class Spelling {
  /// The words that PostgreSQL or Varve do not accept as a name in every place.
  private static final Set<String> KEYWORDS =
      Tokens.words(
          """
          analyse analyze asymmetric authorization bigint binary bit boolean char character
          coalesce collate collation column concurrently current_catalog current_role
          current_schema current_time current_user dec decimal deferrable exists extract float
          freeze grant greatest grouping initially inout int integer interval json json_array
          json_arrayagg json_exists json_object json_objectagg json_query json_scalar
          json_serialize json_table json_value least localtime localtimestamp merge_action national
          nchar none normalize nullif numeric only out overlaps overlay placing position precision
          real row session_user setof similar smallint substring symmetric system_user tablesample
          time timestamp to treat trim user values varchar variadic verbose xmlattributes xmlconcat
          xmlelement xmlexists xmlforest xmlnamespaces xmlparse xmlpi xmlroot xmlserialize
          xmltable\
          """);

  private Spelling() {}

  /// Returns a name in double quotes if PostgreSQL would write it so.
  public static String name(String name) {
    return KEYWORDS.contains(name) ? '"' + name + '"' : Parser.quote(name);
  }

  /// Returns the keyword or unquoted name at an offset in lower case, or else the empty string.
  public static String wordAt(String sql, int position) {
    Token token = new Lexer(sql, position).next();
    return token.kind() == Token.Kind.WORD ? token.text() : "";
  }

  /// Rewrites text for `standard_conforming_strings = off`, in which a backslash starts an escape
  /// in every string.
  public static String withEscapeStrings(String sql) {
    if (sql.indexOf('\\') < 0) {
      return sql;
    }
    StringBuilder text = new StringBuilder();
    int copied = 0;
    Lexer lexer = new Lexer(sql);
    for (Token token = lexer.next(); token.kind() != Token.Kind.END; token = lexer.next()) {
      int start = token.start();
      if (sql.charAt(start) == '\'') {
        int end = QuotedText.read(Token.Kind.STRING, sql, start, start, true).end();
        lexer = new Lexer(sql, end);
        if (sql.indexOf('\\', start, end) >= 0) {
          text.append(sql, copied, start).append(" E");
          copied = start;
        }
      }
    }
    return text.append(sql, copied, sql.length()).toString();
  }

  /// Returns whether the call at an offset has `FROM`, `FOR` or `PLACING` between its arguments.
  public static boolean hasKeywordArguments(String sql, int position) {
    Lexer lexer = new Lexer(sql, position);
    int depth = 0;
    for (Token token = lexer.next(); token.kind() != Token.Kind.END; token = lexer.next()) {
      depth += token.is("(") ? 1 : token.is(")") ? -1 : 0;
      if (depth == 0 && token.is(")")) {
        break;
      }
      if (depth == 1 && (token.is("from") || token.is("for") || token.is("placing"))) {
        return true;
      }
    }
    return false;
  }

  /// Returns whether the text has a string of the form `U&'...'`.
  public static boolean hasUnicodeString(String sql) {
    Lexer lexer = new Lexer(sql);
    for (Token token = lexer.next(); token.kind() != Token.Kind.END; token = lexer.next()) {
      if (sql.regionMatches(true, token.start(), "U&'", 0, 3)) {
        return true;
      }
    }
    return false;
  }
}
