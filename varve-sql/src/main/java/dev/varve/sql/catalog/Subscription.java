package dev.varve.sql.catalog;

import dev.varve.sql.type.Names;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Has local tables follow the publications of another server. Its progress is in a space with its
/// id.
///
/// @param options those that were set, by the names of [Option]
public record Subscription(
    int id, String name, int database, List<String> publications, Map<String, String> options)
    implements DatabaseObject {
  /// A property of a subscription, with its default. Names are stored.
  public enum Option {
    /// It may hold a password.
    CONNECTION(""),
    /// Empty for `NONE`.
    SLOT_NAME(""),
    ENABLED("true"),
    SKIP_LSN("0/0"),
    ORIGIN("any"),
    DISABLE_ON_ERROR("false"),
    RUN_AS_OWNER("false"),
    // The rest cannot change a result, and are kept for dumps.
    BINARY("false"),
    STREAMING("parallel"),
    SYNCHRONOUS_COMMIT("off"),
    PASSWORD_REQUIRED("true");

    private final String initial;

    Option(String initial) {
      this.initial = initial;
    }
  }

  /// Returns a property.
  public String get(Option option) {
    return options.getOrDefault(option.name(), option.initial);
  }

  /// Returns a boolean property.
  public boolean is(Option option) {
    return Boolean.parseBoolean(get(option));
  }

  /// Returns a copy with a property changed.
  public Subscription with(Option option, Object value) {
    Map<String, String> changed = new TreeMap<>(options);
    changed.put(option.name(), value.toString());
    return new Subscription(id, name, database, publications, changed);
  }

  /// Returns a copy with other publications.
  public Subscription withPublications(List<String> value) {
    return new Subscription(id, name, database, List.copyOf(value), options);
  }

  @Override
  public Subscription withName(String value) {
    return new Subscription(id, value, database, publications, options);
  }

  @Override
  public EntryKind kind() {
    return EntryKind.SUBSCRIPTION;
  }

  @Override
  public List<Space> spaces() {
    return List.of(new Space(id, TableEngine.DEFAULT));
  }

  /// Leaves out the password.
  @Override
  public String toString() {
    return "subscription " + Names.quote(name);
  }

  void write(TaggedRecord.Writer out) {
    out.number(1, id)
        .text(2, name)
        .number(3, DatabaseSettings.storedId(database))
        .texts(4, publications)
        .records(
            5, options.entrySet(), (o, each) -> o.text(1, each.getKey()).text(2, each.getValue()));
  }

  static Subscription read(TaggedRecord.Reader in) {
    return new Subscription(
        in.integer(1),
        in.text(2),
        DatabaseSettings.readId(in, 3),
        in.texts(4),
        EntryCodec.map(in.records(5, each -> Map.entry(each.text(1), each.text(2)))));
  }
}
