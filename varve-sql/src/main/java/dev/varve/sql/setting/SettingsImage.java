package dev.varve.sql.setting;

import java.util.List;

/// What a client has done to its settings, in a form that another node can repeat.
///
/// @param atLogin the parameters of the login, in order
/// @param later the values that were set since, in an order in which they can be set again
public record SettingsImage(List<Value> atLogin, List<Value> later) {
  /// The name under which a zone given to [Settings#offerZone] is listed.
  static final String OFFERED_ZONE = "";

  /// A setting and its value as text.
  public record Value(String name, String text) {}

  /// Applies the parameters of the login to new settings, before their session opens.
  public void start(Settings settings) {
    for (Value value : atLogin) {
      if (value.name.equals(OFFERED_ZONE)) {
        settings.offerZone(value.text);
      } else {
        settings.start(value.name, value.text);
      }
    }
  }

  /// Sets the later values once the session is open, so that its privileges apply.
  public void resume(Settings settings) {
    later.forEach(value -> settings.set(value.name, value.text, false));
    settings.commit();
  }
}
