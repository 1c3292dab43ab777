package dev.varve.sql.type.textsearch;

import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Conversion;
import dev.varve.sql.type.DataType;
import dev.varve.sql.type.Datum;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.ObjectNames;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.TypeContext;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// `regconfig` and `regdictionary`. Both name a [Language], unless a configuration is a user's.
public final class LanguageType extends DataType {
  public static final LanguageType REGCONFIG = new LanguageType("regconfig", 3734, 3735);
  public static final LanguageType REGDICTIONARY = new LanguageType("regdictionary", 3769, 3770);

  /// The dictionary of the extension `unaccent`, which belongs to no language.
  public static final Value UNACCENT = new Value(REGDICTIONARY, 16_119);

  /// An object identifier, which need not belong to anything.
  public record Value(LanguageType definition, int oid) implements Datum {
    private @Nullable Language find() {
      for (Language language : Language.ALL) {
        if (definition.of(language).oid == oid) {
          return language;
        }
      }
      return null;
    }

    /// Returns the language, or throws.
    public Language language() {
      Language language = find();
      if (language == null) {
        throw definition.missing(toString());
      }
      return language;
    }

    @Override
    public SqlType type() {
      return definition.type();
    }

    @Override
    public String toString() {
      Language language = find();
      if (language == null) {
        return oid == 0 ? "-" : equals(UNACCENT) ? "unaccent" : Integer.toUnsignedString(oid);
      }
      return definition.dictionary ? language.dictionaryName() : language.name();
    }
  }

  private final boolean dictionary;

  private LanguageType(String name, int oid, int arrayOid) {
    super(new Identity(name, oid, arrayOid, Integer.BYTES));
    dictionary = name.equals("regdictionary");
  }

  /// Returns the value that names a language.
  public Value of(Language language) {
    return new Value(this, dictionary ? language.dictionaryOid() : language.oid());
  }

  private Value of(long oid) {
    if (oid < Integer.MIN_VALUE || oid > 0xffff_ffffL) {
      throw Casts.outOfRange(type());
    }
    return new Value(this, (int) oid);
  }

  private SqlException missing(String name) {
    return new SqlException(
        SqlState.UNDEFINED_OBJECT,
        "text search %s %s does not exist"
            .formatted(dictionary ? "dictionary" : "configuration", Names.quote(name)));
  }

  @Override
  public Object parse(String text, TypeContext context) {
    Language language = Language.find(text, dictionary);
    if (language != null) {
      return of(language);
    }
    if (dictionary && text.matches("(?i)(\\w+\\.)?unaccent")) {
      return UNACCENT;
    }
    if (!text.matches("-|\\d{1,18}")) {
      ObjectNames names = dictionary ? null : context.objectNames();
      long own = names == null ? 0 : names.searchConfiguration(text);
      if (own == 0) {
        throw missing(text);
      }
      return of(own);
    }
    return of(text.equals("-") ? 0 : Long.parseLong(text));
  }

  @Override
  public byte[] toBytes(Object value) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(((Value) value).oid).array();
  }

  @Override
  public Object fromBytes(byte[] bytes, int offset, int length) {
    return of(ByteBuffer.wrap(bytes, offset, length).getInt());
  }

  @Override
  public byte[] send(Object value, SqlType type, TypeContext context) {
    return toBytes(value);
  }

  @Override
  public Object receive(ByteBuffer in, TypeContext context) {
    return of(in.getInt());
  }

  @Override
  public @Nullable Conversion from(SqlType source) {
    return source.isInteger() ? Conversion.explicit((value, _) -> of((Long) value)) : null;
  }

  @Override
  public @Nullable Conversion to(SqlType target) {
    return target.isInteger()
        ? Conversion.implicit(
            (value, _) -> Casts.convert(Integer.toUnsignedLong(((Value) value).oid), target))
        : null;
  }

  @Override
  public String text(Object value, TypeContext context) {
    ObjectNames names = ((Value) value).find() == null ? context.objectNames() : null;
    String name = names == null ? null : names.searchObject(((Value) value).oid);
    return name != null ? name : value.toString();
  }
}
