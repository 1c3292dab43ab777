package dev.varve.sql.syntax;

import dev.varve.sql.syntax.Token.Kind;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.Values;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The parsers' shared position in a statement. It enforces the nesting limits.
final class Tokens {
  /// Words that are names only when quoted.
  static final Set<String> RESERVED =
      words(
          """
          all and any array as asc between both case cast check constraint create cross current_date
          current_timestamp default desc distinct do else end except false fetch for foreign from full
          group having ilike in inner intersect into is isnull join lateral leading left like limit
          natural not notnull null offset on or order outer primary references returning right select
          some table then trailing true union unique using when where window with\
          """);

  /// The further words that PostgreSQL does not accept as the name of a table or column.
  private static final Set<String> RESERVED_IF_STRICT =
      words(
"""
analyse analyze asymmetric authorization binary collate collation column concurrently
current_catalog current_role current_schema current_time current_user deferrable freeze grant
initially localtime localtimestamp only overlaps placing session_user similar symmetric
system_user tablesample to user variadic verbose\
""");

  /// What a token adds to the syntax tree besides its text, at most, and what punctuation adds.
  private static final int TOKEN_BYTES = 88;

  private static final int PUNCTUATION_BYTES = 24;
  private static final int REPORTED_BYTES = 32 << 10;

  private final String sql;
  private final LongConsumer memory;
  private final Lexer lexer;
  private final List<Token> ahead = new ArrayList<>();

  /// The keywords tried at the current token, from which an error suggests the nearest.
  private final List<String> tried = new ArrayList<>();

  /// The database that qualifies a name, if one does.
  @Nullable Name database;

  private Token current;
  private Token previous = new Token(Kind.END, "", 0, 0);
  private int consumed;
  private int depth;
  private int height;
  private int parameterCount;
  private int lastParameter = -1;

  /// Whether forms that PostgreSQL lacks are errors, apart from those of Varve's own features.
  boolean strict;

  /// Whether the binder decides where parameters are allowed.
  boolean inRoutine;

  /// Counts the columns, parameters and queries so far.
  private int references;

  /// The estimated size of the tree so far, and the part that `memory` was told of.
  private long bytes;

  private long reported;

  /// Receives the place of each expression, if the caller asks for that.
  @Nullable Spans spans;

  private @Nullable Set<String> wholeRows;

  /// @param memory receives changes of the size of the tree, and may throw
  Tokens(String sql, int offset, LongConsumer memory) {
    if (sql.length() > Parser.MAX_LENGTH) {
      throw new SqlException(
          SqlState.PROGRAM_LIMIT_EXCEEDED,
          "the statement has "
              + sql.length()
              + " characters; the limit is "
              + Parser.MAX_LENGTH
              + ". Pass large values as parameters");
    }
    this.sql = sql;
    this.memory = memory;
    lexer = new Lexer(sql, offset);
    current = lex();
  }

  /// Returns the names that may stand for a table's whole row: those before `.*`, and those that
  /// occur without a column more often than their declaration does.
  Set<String> possibleWholeRows() {
    if (wholeRows == null) {
      wholeRows = new HashSet<>();
      Set<String> seen = new HashSet<>();
      Lexer all = new Lexer(sql);
      for (Token name = all.next(), next = all.next(); name.kind() != Kind.END; ) {
        Token third = all.next();
        if ((name.kind() == Kind.WORD || name.kind() == Kind.QUOTED_NAME)
            && (next.is(".") ? third.is("*") : !seen.add(name.text()))) {
          wholeRows.add(name.text());
        }
        name = next;
        next = third;
      }
    }
    return wholeRows;
  }

  /// Notes that an expression has just ended.
  Expr ended(Expr expr, int start) {
    if (spans != null) {
      spans.places.putIfAbsent(expr, new Spans.Span(start, previous.end()));
    }
    return expr;
  }

  /// Returns whether the current token is a string of the form `N'...'`.
  boolean atNationalString() {
    return current.kind() == Kind.STRING
        && Character.toLowerCase(sql.charAt(current.start())) == 'n';
  }

  private Token lex() {
    Token token = lexer.next();
    boolean punctuation = token.is(",") || token.is("(") || token.is(")");
    int length = token.text().length();
    grow(
        punctuation && ahead.size() < 8
            ? PUNCTUATION_BYTES
            : TOKEN_BYTES + (length < 64 ? length : Values.size(token.text())));
    return token;
  }

  private void grow(long more) {
    bytes += more;
    if (bytes - reported > REPORTED_BYTES) {
      report();
    }
  }

  void report() {
    memory.accept(bytes - reported);
    reported = bytes;
  }

  /// Notes a construct whose value depends on more than its own text.
  void reference() {
    references++;
  }

  /// Like [#list], with `head` before the elements. A list of more than `shortMax` elements without
  /// [references][#reference] becomes [Reparsed].
  <T> List<T> longList(
      List<T> head, int shortMax, QueryParser queries, Function<QueryParser, T> element) {
    List<T> list = new ArrayList<>(head);
    int referencesBefore = references;
    long bytesBefore = bytes;
    int[] offsets = new int[4];
    int count = 0;
    long omitted = 0;
    do {
      if (count == offsets.length) {
        grow(2L * count);
        offsets = Arrays.copyOf(offsets, count + count / 2);
      }
      offsets[count++] = position();
      T parsed = element.apply(queries);
      if (count <= shortMax || (references != referencesBefore && omitted == 0)) {
        list.add(parsed);
      } else if (references == referencesBefore) {
        long kept = bytesBefore + (long) Integer.BYTES * offsets.length;
        omitted += Math.max(1, bytes - kept);
        bytes = kept;
      } else {
        grow(omitted);
        omitted = 0;
        list = new ArrayList<>(new Reparsed<>(head, offsets, count - 1, parser(sql, element)));
        list.add(parsed);
      }
    } while (accept(","));
    return omitted == 0 ? list : new Reparsed<>(head, offsets, count, parser(sql, element));
  }

  private static <T> IntFunction<T> parser(String sql, Function<QueryParser, T> element) {
    return offset -> element.apply(new QueryParser(new Tokens(sql, offset, _ -> {})));
  }

  static Set<String> words(String text) {
    return Set.copyOf(List.of(text.replace('\n', ' ').split(" ", -1)));
  }

  Token peek() {
    return current;
  }

  Token peek(int distance) {
    while (ahead.size() < consumed + distance) {
      ahead.add(lex());
    }
    return distance == 0 ? current : ahead.get(consumed + distance - 1);
  }

  Token next() {
    if (strict) {
      requireStandard(current);
    }
    previous = current;
    current = ahead.isEmpty() ? lex() : ahead.get(consumed++);
    if (consumed == ahead.size()) {
      ahead.clear();
      consumed = 0;
    }
    tried.clear();
    return previous;
  }

  int position() {
    return current.start();
  }

  /// Returns the offset after the last token that was read.
  int end() {
    return previous.end();
  }

  /// Returns whether no parenthesis, expression or `FROM` clause is open.
  boolean isOutermost() {
    return depth == 0;
  }

  boolean at(String word) {
    tried.add(word);
    return current.is(word);
  }

  boolean accept(String word) {
    if (!at(word)) {
      return false;
    }
    next();
    return true;
  }

  /// Consumes both words, or neither.
  boolean accept(String first, String second) {
    return at(first) && peek(1).is(second) && accept(first) && accept(second);
  }

  /// Consumes one of the words if it is next.
  boolean acceptAny(String... words) {
    for (String word : words) {
      if (accept(word)) {
        return true;
      }
    }
    return false;
  }

  void expect(String... words) {
    for (String word : words) {
      if (!accept(word)) {
        throw expected(word.length() == 1 ? '"' + word + '"' : word.toUpperCase(Locale.ROOT));
      }
    }
  }

  /// Returns the schema with which the current operator is written, or null.
  @Nullable String operatorSchema() {
    return lexer.schemaOf(current);
  }

  boolean atName() {
    return isName(0);
  }

  boolean isName(int ahead) {
    Token token = peek(ahead);
    return token.kind() == Kind.QUOTED_NAME
        || (token.kind() == Kind.WORD && !RESERVED.contains(token.text()));
  }

  Name name() {
    if (strict && current.kind() == Kind.WORD && RESERVED_IF_STRICT.contains(current.text())) {
      throw expected("a name (a reserved word needs double quotes)");
    }
    return nameOrValue();
  }

  /// Like [#name], where a word such as `user` may also stand for a value.
  Name nameOrValue() {
    if (!atName() && current.kind() == Kind.WORD) {
      throw expected("a name (a reserved word needs double quotes)");
    }
    return label();
  }

  /// Reads a name where reserved words are allowed.
  Name label() {
    if ((current.kind() != Kind.WORD && current.kind() != Kind.QUOTED_NAME)
        || current.text().isEmpty()) {
      throw expected("a name");
    }
    if (current.text().length() > Parser.MAX_NAME_LENGTH) {
      throw error(
          SqlState.PROGRAM_LIMIT_EXCEEDED,
          "a name may have at most " + Parser.MAX_NAME_LENGTH + " characters");
    }
    Token token = next();
    return new Name(token.text(), token.start());
  }

  /// Reads `name`, `schema.name` or `database.schema.name`.
  Name tableName() {
    Name first = name();
    if (!accept(".")) {
      return first;
    }
    String second = label().text();
    if (!accept(".")) {
      return new Name(first.text(), second, first.position());
    }
    requireDatabase(first);
    return new Name(second, label().text(), first.position());
  }

  /// Notes the name of a database before a schema. The session checks that it is its own.
  void requireDatabase(Name name) {
    if (database != null && !name.text().equals(database.text())) {
      throw new SqlException(
              SqlState.FEATURE_NOT_SUPPORTED, "a statement cannot name two databases")
          .at(name.position());
    }
    database = name;
  }

  List<Name> optionalNames() {
    return at("(") ? parenthesized(this::name) : List.of();
  }

  long integer(long max) {
    Token token = current;
    if (token.kind() != Kind.NUMBER
        || !token.text().matches("[0-9]{1,18}")
        || Long.parseLong(token.text()) > max) {
      throw expected("a whole number up to " + max);
    }
    return Long.parseLong(next().text());
  }

  /// Reads the value of an option.
  String optionValue() {
    String sign = accept("-") ? "-" : "";
    return switch (current.kind()) {
      case WORD, QUOTED_NAME, STRING, NUMBER -> sign + next().text();
      default -> throw expected("a value");
    };
  }

  <T> List<T> list(Supplier<T> element) {
    List<T> list = new ArrayList<>(4);
    do {
      list.add(element.get());
    } while (accept(","));
    return list;
  }

  <T> List<T> parenthesized(Supplier<T> element) {
    expect("(");
    List<T> list = list(element);
    expect(")");
    return list;
  }

  /// Runs a parser and returns the text that it consumed.
  Ddl.Source source(Runnable parser) {
    int start = position();
    parser.run();
    return sourceFrom(start);
  }

  /// Returns the text that was consumed from an offset on.
  Ddl.Source sourceFrom(int start) {
    if (lastParameter >= start && !inRoutine) {
      throw new SqlException(SqlState.SYNTAX_ERROR, "a schema definition cannot have parameters")
          .at(start);
    }
    return queryFrom(start);
  }

  /// Like [#sourceFrom], for the query that fills a new table, which may have parameters.
  Ddl.Source queryFrom(int start) {
    return new Ddl.Source(sql.substring(start, previous.end()), start);
  }

  /// Like [#source], for a statement within this one whose parameters are its own.
  Ddl.Source ownParameters(Runnable parser) {
    return source(() -> {
      parser.run();
      parameterCount = 0;
      lastParameter = -1;
    });
  }

  Expr parameter() {
    reference();
    String digits = current.text();
    int number =
        digits.isEmpty() ? parameterCount + 1 : digits.length() > 6 ? 0 : Integer.parseInt(digits);
    if (number < 1 || number > Parser.MAX_PARAMETERS) {
      throw error(
          SqlState.PROGRAM_LIMIT_EXCEEDED,
          "parameters are numbered from 1 to " + Parser.MAX_PARAMETERS);
    }
    parameterCount = Math.max(parameterCount, number);
    lastParameter = position();
    return new Expr.Parameter(number - 1, next().start());
  }

  int parameterCount() {
    return parameterCount;
  }

  /// Starts a nested construct; the result goes to [#leave].
  int enter() {
    if (++depth > Parser.MAX_NESTING) {
      throw error(
          SqlState.STATEMENT_TOO_COMPLEX,
          "the statement is nested more than " + Parser.MAX_NESTING + " levels deep");
    }
    int outer = height;
    height = depth;
    return outer;
  }

  /// Records that the construct so far became the left operand of another operator.
  void chain() {
    if (++height > Parser.MAX_CHAIN) {
      throw error(
          SqlState.STATEMENT_TOO_COMPLEX,
          "the statement chains more than " + Parser.MAX_CHAIN + " operators");
    }
  }

  void leave(int outerHeight) {
    depth--;
    height = Math.max(height, outerHeight);
  }

  SqlException error(SqlState state, String message) {
    return new SqlException(state, message).at(position());
  }

  /// Throws in a strict statement, at a form that PostgreSQL lacks.
  void nonstandard(String remedy) {
    if (strict) {
      throw error(SqlState.SYNTAX_ERROR, "syntax error " + here()).withHint(remedy);
    }
  }

  private void requireStandard(Token token) {
    char first = token.start() < sql.length() ? sql.charAt(token.start()) : ' ';
    if (first == '`') {
      nonstandard("Quote a name with double quotes.");
    } else if (token.kind() == Kind.PARAMETER
        && ((first == '?' && !token.text().isEmpty())
            || (first == '$'
                && token.end() < sql.length()
                && Character.isLetter(sql.charAt(token.end()))))) {
      nonstandard("Write a parameter as $1, followed by a space.");
    } else if (token.kind() == Kind.STRING) {
      try {
        QuotedText.requireStandard(sql, token);
      } catch (SqlException e) {
        throw e.at(token.start());
      }
    }
  }

  private String here() {
    return current.kind() == Kind.END
        ? "at end of input"
        : "at or near \""
            + sql.substring(position(), Math.min(current.end(), position() + 40))
            + '"';
  }

  SqlException unsupported(String feature) {
    return error(SqlState.FEATURE_NOT_SUPPORTED, feature + " is not supported");
  }

  SqlException expected(String what) {
    if (current.kind() == Kind.MALFORMED) {
      return error(SqlState.SYNTAX_ERROR, current.text());
    }
    if (current.kind() == Kind.UNTERMINATED) {
      return error(SqlState.SYNTAX_ERROR, "unterminated " + current.text());
    }

    // A misspelled keyword is often read as an alias, so that the next token fails.
    String hint = hint(current).isEmpty() ? hint(previous) : hint(current);
    return error(SqlState.SYNTAX_ERROR, "syntax error " + here() + ": expected " + what + hint);
  }

  private String hint(Token token) {
    String word = token.text();
    if (token.kind() != Kind.WORD
        || word.length() < 3
        || word.length() > 20
        || Parser.keywords().contains(word)) {
      return "";
    }
    return Names.suggest(
        word,
        tried.stream().filter(w -> w.charAt(0) == word.charAt(0) && !w.equals(word)).toList());
  }
}
