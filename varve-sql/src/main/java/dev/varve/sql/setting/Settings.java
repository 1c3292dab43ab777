package dev.varve.sql.setting;

import static dev.varve.sql.setting.SettingTable.DEFAULT_DEFERRABLE;
import static dev.varve.sql.setting.SettingTable.DEFAULT_ISOLATION;
import static dev.varve.sql.setting.SettingTable.DEFAULT_READ_ONLY;
import static dev.varve.sql.setting.SettingTable.TRANSACTION_DEFERRABLE;
import static dev.varve.sql.setting.SettingTable.TRANSACTION_ISOLATION;
import static dev.varve.sql.setting.SettingTable.TRANSACTION_READ_ONLY;

import dev.varve.sql.setting.Setting.Trait;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.ObjectNames;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.TypeContext;
import dev.varve.sql.type.textsearch.Language;
import dev.varve.sql.type.time.DateStyle;
import dev.varve.sql.type.time.IntervalStyle;
import dev.varve.sql.type.time.Zone;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiConsumer;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The values of one session's settings. Changes belong to the transaction: the session calls
/// [#commit] or [#rollback] when one ends.
///
/// A name with a dot is a *custom* setting, which holds any text for the application.
///
/// @threads the session's
public final class Settings implements TypeContext {
  /// The version of PostgreSQL whose behaviour Varve follows.
  private static final int FOLLOWED_VERSION = 18;

  private static final int CUSTOM_COUNT_MAX = 256;
  private static final int LENGTH_MAX = 4096;

  private Supplier<@Nullable ObjectNames> objectNames = () -> null;

  /// A value for every setting. It is immutable, so a savepoint only keeps a reference.
  private static final class Snapshot {
    static final Snapshot DEFAULTS = defaults();

    final Object[] slots;
    final Map<String, String> custom;

    Snapshot(Object[] slots, Map<String, String> custom) {
      this.slots = slots;
      this.custom = custom;
    }

    private static Snapshot defaults() {
      Object[] slots = new Object[SettingTable.all().size()];
      SettingTable.all().forEach(setting -> slots[setting.slot] = setting.initial);
      return new Snapshot(slots, Map.of());
    }

    @SuppressWarnings("unchecked") // `with` is the only writer of a slot.
    <T> T get(Setting<T> setting) {
      return (T) slots[setting.slot];
    }

    <T> Snapshot with(Setting<T> setting, T value) {
      if (value.equals(slots[setting.slot])) {
        return this;
      }
      Object[] changed = slots.clone();
      changed[setting.slot] = value;
      return new Snapshot(changed, custom);
    }

    <T> Snapshot withText(Setting<T> setting, String text) {
      return with(setting, setting.parse(text, get(setting)));
    }

    Snapshot withCustom(String name, String value) {
      Map<String, String> changed = new HashMap<>(custom);
      changed.compute(name, (_, _) -> value.isEmpty() ? null : value);
      return new Snapshot(slots, changed);
    }

    Snapshot withModesOf(Snapshot other) {
      return with(TRANSACTION_ISOLATION, other.get(TRANSACTION_ISOLATION))
          .with(TRANSACTION_READ_ONLY, other.get(TRANSACTION_READ_ONLY))
          .with(TRANSACTION_DEFERRABLE, other.get(TRANSACTION_DEFERRABLE));
    }

    Snapshot withUserOf(Snapshot other) {
      return with(SettingTable.ROLE, other.get(SettingTable.ROLE))
          .with(SettingTable.SESSION_AUTHORIZATION, other.get(SettingTable.SESSION_AUTHORIZATION));
    }

    Snapshot withDefaultModes() {
      return with(TRANSACTION_ISOLATION, get(DEFAULT_ISOLATION))
          .with(TRANSACTION_READ_ONLY, get(DEFAULT_READ_ONLY))
          .with(TRANSACTION_DEFERRABLE, get(DEFAULT_DEFERRABLE));
    }
  }

  /// A state to which the settings can be rolled back.
  public static final class Mark {
    private final Snapshot current;

    /// The values after a commit, which leaves out the local changes.
    private final Snapshot lasting;

    private Mark(Snapshot current, Snapshot lasting) {
      this.current = current;
      this.lasting = lasting;
    }
  }

  /// Custom settings that were ever set. As in PostgreSQL, they are then empty rather than unknown.
  private final Set<String> customNames = new HashSet<>();

  /// The values to which `RESET` returns.
  private Snapshot initial = Snapshot.DEFAULTS;

  private Mark committed = new Mark(initial, initial);
  private Mark state = committed;

  /// The lower-case names that the client has set, which a database's settings do not override.
  private final Set<String> chosen = new HashSet<>();

  private final List<SettingsImage.Value> atLogin = new ArrayList<>(0);
  private boolean zoneOffered;

  /// The initial values before [#inherit], and the zone that it was given.
  private Snapshot uninherited = initial;

  /// The values that [#follow] has applied, and the initial values without them.
  private Map<String, String> system = Map.of();

  private Snapshot inherited = initial;

  /// The lower-case names that the login, the database or the role has set.
  private final Set<String> overridden = new HashSet<>();

  /// The settings that the session has set and not reset.
  private final Set<Setting<?>> assigned = new HashSet<>();

  private Zone home = Zone.UTC;
  private boolean starting;
  private @Nullable RandomGenerator seeded;
  private boolean served;
  private BiConsumer<Setting<?>, Object> modeCheck = (_, _) -> {};
  private BiConsumer<Setting<?>, Object> identityCheck = (_, _) -> {};
  private final Map<Setting<?>, Supplier<String>> derived = new HashMap<>();

  /// Creates the default settings of an embedded session.
  public Settings() {}

  /// Returns the default settings of a server's connection.
  public static Settings ofServer() {
    Settings settings = new Settings();
    settings.served = true;
    return settings;
  }

  /// Returns a setting's value.
  public <T> T get(Setting<T> setting) {
    return state.current.get(setting);
  }

  @Override
  public Charset encoding() {
    return get(SettingTable.CLIENT_ENCODING).charset();
  }

  @Override
  public Zone zone() {
    return get(SettingTable.TIME_ZONE);
  }

  @Override
  public DateStyle dateStyle() {
    return get(SettingTable.DATE_STYLE);
  }

  @Override
  public IntervalStyle intervalStyle() {
    return get(SettingTable.INTERVAL_STYLE);
  }

  @Override
  public int extraFloatDigits() {
    return get(SettingTable.EXTRA_FLOAT_DIGITS);
  }

  /// Returns a setting's value as text.
  public <T> String show(Setting<T> setting) {
    Supplier<String> source = derived.get(setting);
    return source != null ? source.get() : setting.show(get(setting));
  }

  /// Returns the value to which `RESET` returns.
  public <T> T resetValue(Setting<T> setting) {
    return initial.get(setting);
  }

  /// Makes a setting show a value that is computed elsewhere.
  public <T> void derive(Setting<T> setting, Supplier<T> source) {
    derived.put(setting, () -> setting.show(source.get()));
  }

  /// Sets the source of the reported version, which applies unless the login has fixed one.
  public void deriveVersion(IntSupplier required) {
    IntSupplier major =
        () ->
            hasFixedVersion()
                ? get(SettingTable.SERVER_VERSION)
                : isStrict() ? FOLLOWED_VERSION : required.getAsInt();
    derive(SettingTable.SERVER_VERSION, major::getAsInt);
    derive(SettingTable.SERVER_VERSION_NUM, () -> major.getAsInt() * 10_000);
  }

  /// Returns whether the client or the server has chosen the reported version.
  public boolean hasFixedVersion() {
    return isSetAtLogin(SettingTable.SERVER_VERSION);
  }

  /// Returns whether a parameter of the login has set a value.
  public boolean isSetAtLogin(Setting<?> setting) {
    return atLogin.stream().anyMatch(each -> each.name().equalsIgnoreCase(setting.name()));
  }

  /// Returns a setting's value as text, or null if there is no such setting.
  public @Nullable String find(String name) {
    Setting<?> setting = SettingTable.find(name);
    if (setting != null) {
      return show(setting);
    }
    String key = name.toLowerCase(Locale.ROOT);
    return state.current.custom.getOrDefault(key, customNames.contains(key) ? "" : null);
  }

  /// Like [#find], but throws for an unknown name.
  public String show(String name) {
    String value = find(name);
    if (value == null) {
      throw unknown(name);
    }
    return value;
  }

  /// Returns the values of all settings other than the custom ones, in the order of their names.
  public Map<String, String> showAll() {
    Map<String, String> values = new LinkedHashMap<>();
    SettingTable.all().forEach(setting -> values.put(setting.name(), show(setting)));
    return values;
  }

  /// Changes a setting, if `local` only until the transaction ends.
  public <T> void set(Setting<T> setting, T value, boolean local) {
    if (setting.is(Trait.SERVER) && !served && !value.equals(setting.initial)) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED, setting.name() + " needs a connection to a server");
    }
    if (setting == SettingTable.TEXT_SEARCH_CONFIG) {
      requireConfiguration((String) value);
    }
    boolean mode = setting.is(Trait.TRANSACTION_MODE);
    if (mode) {
      modeCheck.accept(setting, value);
    } else if (setting.is(Trait.IDENTITY)
        || (setting.is(Trait.PRIVILEGED)
            && !value.equals(
                setting.is(Trait.ENFORCED) ? initial.get(setting) : setting.initial))) {
      identityCheck.accept(setting, value);
      if (setting == SettingTable.SESSION_AUTHORIZATION) {
        set(SettingTable.ROLE, SettingTable.ROLE.initial, local);
      }
    }
    state =
        new Mark(
            state.current.with(setting, value),
            local || mode ? state.lasting : state.lasting.with(setting, value).withDefaultModes());
  }

  private void requireConfiguration(String name) {
    ObjectNames names = objectNames();
    if (names != null
        && Language.find(name, false) == null
        && names.searchConfiguration(name) == 0) {
      throw new SqlException(
          SqlState.INVALID_PARAMETER_VALUE,
          "text search configuration " + Names.quote(name) + " does not exist");
    }
  }

  /// Changes a setting to the values of a `SET` statement.
  public void set(String name, List<String> values, boolean local) {
    Setting<?> setting = SettingTable.find(name);
    set(name, setting == null ? String.join(", ", values) : setting.join(values), local);
  }

  /// Changes a setting to a value given as text; null restores its initial value.
  public void set(String name, @Nullable String text, boolean local) {
    if (text != null && text.length() > LENGTH_MAX) {
      throw limitExceeded();
    }
    Setting<?> setting = SettingTable.find(name);
    if (setting != null) {
      parseAndSet(setting, text, local);
      if (!local) {
        var _ = text == null ? assigned.remove(setting) : assigned.add(setting);
      }
      chosen.add(name.toLowerCase(Locale.ROOT));
      zoneOffered &= setting != SettingTable.TIME_ZONE;
      return;
    }
    String key = declare(name);
    String value = text != null ? text : initial.custom.getOrDefault(key, "");
    state =
        new Mark(
            state.current.withCustom(key, value),
            local ? state.lasting : state.lasting.withCustom(key, value));
  }

  private <T> void parseAndSet(Setting<T> setting, @Nullable String text, boolean local) {
    if (setting.is(Trait.READ_ONLY) || (setting.is(Trait.LOGIN) && !starting)) {
      throw new SqlException(
          SqlState.CANT_CHANGE_RUNTIME_PARAM, setting.name() + " cannot be changed");
    }
    if (text == null && setting.is(Trait.TRANSACTION_MODE)) {
      throw new SqlException(SqlState.FEATURE_NOT_SUPPORTED, setting.name() + " cannot be reset");
    }
    set(setting, text == null ? initial.get(setting) : setting.parse(text, get(setting)), local);
  }

  private String declare(String name) {
    if (!name.contains(".")) {
      throw unknown(name);
    }
    String key = name.toLowerCase(Locale.ROOT);
    if (!customNames.contains(key)) {
      if (customNames.size() == CUSTOM_COUNT_MAX) {
        customNames.removeIf(each ->
            !state.current.custom.containsKey(each) && !state.lasting.custom.containsKey(each));
      }
      if (customNames.size() == CUSTOM_COUNT_MAX || key.length() > LENGTH_MAX) {
        throw limitExceeded();
      }
      if (key.startsWith(".") || key.endsWith(".") || key.contains("..")) {
        throw new SqlException(SqlState.INVALID_NAME, "invalid setting name " + Names.quote(name));
      }
      customNames.add(key);
    }
    return key;
  }

  /// Applies a parameter of the login, which also becomes the value that `RESET` restores.
  public void start(String name, String text) {
    starting = true;
    try {
      set(name, text, false);
    } finally {
      starting = false;
    }
    set(SettingTable.SERVER_VERSION_NUM, get(SettingTable.SERVER_VERSION) * 10_000, false);
    commit();
    initial = state.current;
    atLogin.add(new SettingsImage.Value(name, text));
  }

  /// Returns what the client has chosen at its login and in the transactions that have committed.
  public SettingsImage image() {
    Snapshot now = committed.lasting;
    List<SettingsImage.Value> later = new ArrayList<>();
    // The user and the role can take away the right to set others, so they are set last.
    boolean assumed = !initial.withUserOf(Snapshot.DEFAULTS).equals(initial);
    if (assumed) {
      later.add(valueOf(SettingTable.SESSION_AUTHORIZATION, Snapshot.DEFAULTS));
    }
    SettingTable.all().stream()
        .filter(each -> !each.is(Trait.IDENTITY) && !each.is(Trait.TRANSACTION_MODE))
        .filter(each -> !now.get(each).equals(initial.get(each)))
        .forEach(each -> later.add(valueOf(each, now)));
    if (assumed || !now.withUserOf(Snapshot.DEFAULTS).equals(now)) {
      // A change of the user resets the role.
      later.add(valueOf(SettingTable.SESSION_AUTHORIZATION, now));
      later.add(valueOf(SettingTable.ROLE, now));
    }
    customNames.forEach(
        name -> later.add(new SettingsImage.Value(name, now.custom.getOrDefault(name, ""))));
    return new SettingsImage(List.copyOf(atLogin), later);
  }

  private static <T> SettingsImage.Value valueOf(Setting<T> setting, Snapshot values) {
    return new SettingsImage.Value(setting.name(), setting.show(values.get(setting)));
  }

  /// Returns whether the client has set a value other than the built-in one.
  public boolean isChosen(Setting<?> setting) {
    return isSetByClient(setting) && !get(setting).equals(setting.initial);
  }

  /// Returns whether the client has set any value.
  public boolean isSetByClient(Setting<?> setting) {
    return chosen.contains(setting.name().toLowerCase(Locale.ROOT));
  }

  /// Returns the source of the session's random numbers.
  public RandomGenerator random() {
    return seeded != null ? seeded : ThreadLocalRandom.current();
  }

  /// Returns whether [#random] is repeatable.
  public boolean isSeeded() {
    return seeded != null;
  }

  /// Makes [#random] repeatable. A rollback does not undo this.
  public void seed(double seed) {
    seeded = new SeededRandom(seed);
  }

  /// Notes the zone that a client sends without being asked to. Unlike a parameter given to
  /// [#start], it does not apply in a database that keeps UTC.
  public void offerZone(String name) {
    if (!chosen.contains("timezone")) {
      start(SettingTable.TIME_ZONE.name(), name);
      atLogin.set(atLogin.size() - 1, new SettingsImage.Value(SettingsImage.OFFERED_ZONE, name));
      zoneOffered = true;
    }
  }

  /// Applies a database's settings, except for those that the client has chosen already.
  ///
  /// @param home the zone if neither the database nor the client has one
  public void inherit(Map<String, String> database, Zone home) {
    follow(Map.of());
    overridden.clear();
    atLogin.forEach(each ->
        overridden.add(
            each.name().equals(SettingsImage.OFFERED_ZONE)
                ? "timezone"
                : each.name().toLowerCase(Locale.ROOT)));
    database.keySet().forEach(name -> overridden.add(name.toLowerCase(Locale.ROOT)));
    uninherited = initial;
    this.home = home;
    if (!chosen.contains("timezone")) {
      setInitial(SettingTable.TIME_ZONE, home);
    }
    database.forEach((name, text) -> {
      if (!chosen.contains(name.toLowerCase(Locale.ROOT)) && !customNames.contains(name)) {
        Setting<?> setting = SettingTable.find(name);
        if (setting != null) {
          setInitial(setting, text);
        } else if (name.contains(".")) {
          changeAll(values -> values.withCustom(declare(name), text));
        }
      }
    });
    String zone = database.get(SettingTable.TIME_ZONE.name());
    if (zoneOffered && zone != null && get(SettingTable.ENFORCE_TIME_ZONE)) {
      setInitial(SettingTable.TIME_ZONE, zone);
    }
    inherited = initial;
  }

  /// Applies the defaults of the whole store, outside a transaction. All other sources override
  /// them.
  public void follow(Map<String, String> values) {
    Set<String> names = new TreeSet<>(system.keySet());
    names.addAll(values.keySet());
    names.removeIf(name -> overridden.contains(name.toLowerCase(Locale.ROOT)));
    system = values;
    for (String name : names) {
      Setting<?> setting = SettingTable.find(name);
      try {
        if (setting != null && !setting.is(Trait.READ_ONLY)) {
          follow(setting, values.get(name));
        } else if (name.contains(".")) {
          changeDefault(
              Objects.equals(state.lasting.custom.get(name), initial.custom.get(name)),
              each -> each.withCustom(declare(name), values.getOrDefault(name, "")));
        }
      } catch (SqlException e) {
        System.getLogger(Settings.class.getName())
            .log(System.Logger.Level.WARNING, "a setting of the system is ignored: " + e.reason());
      }
    }
  }

  private <T> void follow(Setting<T> setting, @Nullable String text) {
    T value = text == null ? inherited.get(setting) : setting.parse(text, inherited.get(setting));
    changeDefault(
        (setting.is(Trait.ENFORCED) || !assigned.contains(setting))
            && state.lasting.get(setting).equals(initial.get(setting)),
        each -> each.with(setting, value).withDefaultModes());
  }

  private void changeDefault(boolean inUse, UnaryOperator<Snapshot> change) {
    if (inUse) {
      changeAll(change);
    } else {
      initial = change.apply(initial);
    }
  }

  /// Returns whether [#follow] has supplied the initial value.
  public boolean isOfSystem(Setting<?> setting) {
    return system.containsKey(setting.name())
        && !overridden.contains(setting.name().toLowerCase(Locale.ROOT));
  }

  /// Returns whether a setting can have a default for the whole store.
  public static boolean hasSystemDefault(Setting<?> setting) {
    return Stream.of(Trait.READ_ONLY, Trait.LOGIN, Trait.IDENTITY, Trait.TRANSACTION_MODE)
            .noneMatch(setting::is)
        && setting != SettingTable.CLIENT_ENCODING;
  }

  /// Undoes [#inherit] and every later change.
  public void disinherit() {
    system = Map.of();
    changeAll(_ -> uninherited);
    customNames.retainAll(uninherited.custom.keySet());
    chosen.removeIf(name ->
        Stream.ofNullable(SettingTable.find(name))
            .allMatch(each -> initial.get(each).equals(each.initial)));
  }

  /// Returns the zone of a session for which neither its client nor its database has one.
  public Zone home() {
    return home;
  }

  /// Returns whether the session loads a dump, all of which turn `check_function_bodies` off. A
  /// strict session treats a dump like any other script.
  public boolean restoresDump() {
    return !get(SettingTable.CHECK_FUNCTION_BODIES) && !isStrict();
  }

  /// A stored value that this version or JDK cannot read must not keep everyone from connecting.
  private <T> void setInitial(Setting<T> setting, String text) {
    try {
      setInitial(setting, setting.parse(text, get(setting)));
    } catch (SqlException e) {
      System.getLogger(Settings.class.getName())
          .log(System.Logger.Level.WARNING, "a setting of the database is ignored: " + e.reason());
    }
  }

  private <T> void setInitial(Setting<T> setting, T value) {
    if (!value.equals(initial.get(setting))) {
      changeAll(values -> values.with(setting, value).withDefaultModes());
    }
  }

  private void changeAll(UnaryOperator<Snapshot> change) {
    initial = change.apply(initial);
    Snapshot changed = change.apply(state.lasting);
    committed = new Mark(changed, changed);
    state = committed;
  }

  /// Changes a setting in a way that a rollback of the open transaction does not undo.
  public <T> void setPermanently(Setting<T> setting, T value) {
    set(setting, value, false);
    Snapshot changed = committed.lasting.with(setting, value).withDefaultModes();
    committed = new Mark(changed, changed);
  }

  /// Restores the initial values, except for the user and the modes of the open transaction.
  public void resetAll() {
    assigned.clear();
    state =
        new Mark(
            initial.withModesOf(state.current).withUserOf(state.current),
            initial.withUserOf(state.lasting));
  }

  /// Restores the initial user and role.
  public void resetUser() {
    state = new Mark(state.current.withUserOf(initial), state.lasting.withUserOf(initial));
  }

  /// Sets a check that runs before the user or the role changes, and may throw.
  public void checkIdentityWith(BiConsumer<Setting<?>, Object> check) {
    identityCheck = check;
  }

  /// Sets a check that runs before a mode of the transaction changes, and may throw.
  public void checkModesWith(BiConsumer<Setting<?>, Object> check) {
    modeCheck = check;
  }

  /// Returns the current state. It is the same object until something is set.
  public Mark mark() {
    return state;
  }

  /// Returns the values that could affect a plan. Sessions with equal lists plan alike.
  public List<Object> forPlanning() {
    return Arrays.asList(
        state
            .current
            .withModesOf(Snapshot.DEFAULTS)
            .with(SettingTable.APPLICATION_NAME, SettingTable.APPLICATION_NAME.initial)
            .slots);
  }

  /// Returns, as text, the values that differ from the built-in ones and that a session can set.
  public Map<String, String> changed() {
    Map<String, String> values = new TreeMap<>(state.current.custom);
    for (Setting<?> setting : SettingTable.all()) {
      if (!get(setting).equals(setting.initial) && !setting.is(Trait.READ_ONLY)) {
        values.put(setting.name(), show(setting));
      }
    }
    return values;
  }

  /// Returns the state that has another session's [#changed] values, which it has checked.
  public static Mark markOf(Map<String, String> changed) {
    Snapshot values = Snapshot.DEFAULTS;
    for (Map.Entry<String, String> each : changed.entrySet()) {
      Setting<?> setting = SettingTable.find(each.getKey());
      values =
          setting == null
              ? values.withCustom(each.getKey(), each.getValue())
              : values.withText(setting, each.getValue());
    }
    return new Mark(values, values);
  }

  /// Undoes the changes after a mark.
  public void rollbackTo(Mark mark) {
    state = mark;
  }

  /// Ends a routine's `SET` clause. A change that was not local outlasts it.
  public void restore(String name, Mark mark) {
    Setting<?> setting = SettingTable.find(name);
    if (setting != null) {
      restore(setting, mark);
      return;
    }
    String key = name.toLowerCase(Locale.ROOT);
    String lasting = state.lasting.custom.getOrDefault(key, "");
    boolean kept = lasting.equals(mark.lasting.custom.getOrDefault(key, ""));
    state =
        new Mark(
            state.current.withCustom(
                key, kept ? mark.current.custom.getOrDefault(key, "") : lasting),
            state.lasting);
  }

  private <T> void restore(Setting<T> setting, Mark mark) {
    boolean kept = state.lasting.get(setting).equals(mark.lasting.get(setting));
    state =
        new Mark(
            state.current.with(setting, (kept ? mark.current : state.lasting).get(setting)),
            state.lasting);
  }

  /// Undoes only the later changes of the transaction's modes.
  public void restoreModes(Mark mark) {
    state = new Mark(state.current.withModesOf(mark.current), state.lasting);
  }

  /// Keeps the transaction's changes, except for the local ones.
  public void commit() {
    if (state != committed) {
      committed = new Mark(state.lasting, state.lasting);
      state = committed;
    }
  }

  /// Undoes the transaction's changes.
  public void rollback() {
    state = committed;
  }

  private static SqlException limitExceeded() {
    return new SqlException(
        SqlState.PROGRAM_LIMIT_EXCEEDED,
        "a session has at most %d custom settings, and a value at most %d characters"
            .formatted(CUSTOM_COUNT_MAX, LENGTH_MAX));
  }

  private static SqlException unknown(String name) {
    return new SqlException(
        SqlState.UNDEFINED_OBJECT,
        "unrecognized configuration parameter "
            + Names.quote(name)
            + Names.suggest(name, SettingTable.all().stream().map(Setting::name).toList()));
  }

  @Override
  public boolean escapesBytes() {
    return get(SettingTable.BYTEA_OUTPUT) == SettingTable.ByteaOutput.ESCAPE;
  }

  /// Sets the source of [#objectNames].
  public void objectNames(Supplier<@Nullable ObjectNames> source) {
    objectNames = source;
  }

  @Override
  public @Nullable ObjectNames objectNames() {
    return objectNames.get();
  }

  @Override
  public boolean requiresXmlDocuments() {
    return get(SettingTable.XML_OPTION).equals("document");
  }

  @Override
  public boolean isStrict() {
    return get(SettingTable.STRICT);
  }
}
