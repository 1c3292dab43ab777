package dev.varve.sql.wire;

import dev.varve.sql.setting.Setting.Trait;
import dev.varve.sql.setting.SettingTable;
import dev.varve.sql.setting.Settings;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Reports the settings that clients track. A multi-host connection string finds the leader by
/// `in_hot_standby` and `default_transaction_read_only`.
final class Reports {
  private final Map<String, String> reported = new HashMap<>();
  private Settings.@Nullable Mark last;

  /// Sends the values that have changed.
  void send(Client client, MessageWriter out) {
    Settings settings = client.settings();
    if (last == settings.mark()) {
      return;
    }
    last = settings.mark();
    boolean follower = !client.isLeader();
    for (var setting : SettingTable.all()) {
      if (setting.is(Trait.REPORTED)) {
        boolean forced = follower && setting == SettingTable.DEFAULT_READ_ONLY;
        String value = forced ? "on" : settings.show(setting);
        if (!value.equals(reported.put(setting.name(), value))) {
          out.begin('S').string(setting.name()).string(value).end();
        }
      }
    }
  }
}
