package dev.varve.server.sql;

import dev.varve.server.reply.Packet;
import dev.varve.sql.setting.SettingsImage;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;

/// What a session takes along when it moves to the leader.
///
/// @param roleId see [Principal#roleId]
/// @param cipher that of the client's connection, or empty
public record SessionState(
    String user,
    int roleId,
    int pid,
    InetSocketAddress remote,
    InetSocketAddress local,
    String cipher,
    String database,
    SettingsImage settings) {

  /// Appends the state to a packet.
  public Packet write(Packet out) {
    out.text(user).integer(roleId).integer(pid);
    write(out, remote);
    write(out, local);
    out.text(cipher).text(database);
    for (List<SettingsImage.Value> values : List.of(settings.atLogin(), settings.later())) {
      out.list(values, value -> out.text(value.name()).text(value.text()));
    }
    return out;
  }

  /// Reads what [#write(Packet)] has appended.
  public static SessionState read(Packet.Reader in) {
    return new SessionState(
        in.text(),
        in.integer(),
        in.integer(),
        readAddress(in),
        readAddress(in),
        in.text(),
        in.text(),
        new SettingsImage(readValues(in), readValues(in)));
  }

  private static List<SettingsImage.Value> readValues(Packet.Reader in) {
    return in.list(() -> new SettingsImage.Value(in.text(), in.text()));
  }

  /// Appends an address, which for a Unix socket is unresolved.
  public static void write(Packet out, InetSocketAddress address) {
    out.bytes(address.isUnresolved() ? null : address.getAddress().getAddress());
    out.text(address.getHostString()).integer(address.getPort());
  }

  /// Reads an address without looking up its name.
  public static InetSocketAddress readAddress(Packet.Reader in) {
    byte[] address = in.optionalBytes();
    String host = in.text();
    try {
      return address == null
          ? InetSocketAddress.createUnresolved(host, in.integer())
          : new InetSocketAddress(InetAddress.getByAddress(address), in.integer());
    } catch (UnknownHostException e) {
      throw new IllegalArgumentException("not an IP address", e);
    }
  }
}
