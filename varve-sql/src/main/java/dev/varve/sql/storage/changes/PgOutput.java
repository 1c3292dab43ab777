package dev.varve.sql.storage.changes;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.setting.Options;
import dev.varve.sql.syntax.Identifiers;
import dev.varve.sql.type.ClientText;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// PostgreSQL's logical replication messages. Transactions are sent after their commit, which all
/// versions of the protocol allow.
public final class PgOutput implements OutputPlugin {
  /// The start of 2000, from which the protocol counts time, in microseconds since 1970.
  public static final long EPOCH_MICROS = 946_684_800_000_000L;

  static final String NAME = "pgoutput";

  private static final int BUFFER_BYTES = 8192;

  private final ValueFormat values;
  private final Selection selection;
  private final boolean binary;
  private final Map<Integer, Routes.Relation> introduced = new HashMap<>();
  private ByteBuffer out = ByteBuffer.allocate(BUFFER_BYTES);

  PgOutput(Options options, ValueFormat values) {
    this.values = values;
    var _ = options.choice("proto_version", "", "1", "2", "3", "4");
    var _ = options.choice("streaming", "off", "off", "on", "parallel", "false", "true", "0", "1");
    options.unsupported("two_phase");
    binary = options.flag("binary", false);
    selection =
        new Selection(
            Set.copyOf(Identifiers.split(options.text("publication_names", ""), ',')),
            options.choice("origin", "any", "any", "none").equals("none"),
            options.flag("messages", false));
    if (selection.publications().isEmpty()) {
      throw new SqlException(
          SqlState.INVALID_PARAMETER_VALUE, "option \"publication_names\" missing");
    }
  }

  @Override
  public Selection selection() {
    return selection;
  }

  @Override
  public byte[] begin(LoggedCommit commit) {
    letter('B')
        .putLong(commit.position())
        .putLong(commit.micros() - EPOCH_MICROS)
        .putInt(commit.xid());
    return finish();
  }

  @Override
  public byte[] commit(LoggedCommit commit) {
    letter('C')
        .put((byte) 0)
        .putLong(commit.position())
        .putLong(commit.end())
        .putLong(commit.micros() - EPOCH_MICROS);
    return finish();
  }

  @Override
  public List<byte[]> introduce(Routes.Relation relation) {
    if (Objects.equals(introduced.put(relation.oid(), relation), relation)) {
      return List.of();
    }
    List<byte[]> messages = new ArrayList<>();
    for (Routes.Field field : relation.fields()) {
      if (field.typeSchema() != null) {
        letter('Y').putInt(field.type());
        string(field.typeSchema());
        string(requireNonNull(field.typeName()));
        messages.add(finish());
      }
    }
    letter('R').putInt(relation.oid());
    string(relation.schema());
    string(relation.name());
    letter(relation.identity()).putShort((short) relation.fields().size());
    for (Routes.Field field : relation.fields()) {
      letter(field.key() ? 1 : 0);
      string(field.name()).putInt(field.type()).putInt(field.modifier());
    }
    messages.add(finish());
    return messages;
  }

  @Override
  public byte[] change(RowChange change) {
    Routes.Relation relation = change.relation();
    letter(change.action()).putInt(relation.oid());
    if (change.oldKind() != 0) {
      tuple(relation.identity() == 'f' ? 'O' : 'K', relation, change.old(), new BitSet());
    }
    if (change.action() != 'D') {
      tuple('N', relation, change.row(), change.unchanged());
    }
    return finish();
  }

  private void tuple(
      char kind, Routes.Relation relation, List<byte @Nullable []> row, BitSet unchanged) {
    letter(kind).putShort((short) relation.fields().size());
    for (Routes.Field field : relation.fields()) {
      byte[] logged = row.get(field.position());
      if (logged == null) {
        letter(unchanged.get(field.position()) ? 'u' : 'n');
      } else {
        byte[] sent = binary ? values.binary(field, logged) : null;
        letter(sent == null ? 't' : 'b');
        counted(sent == null ? ClientText.send(values.text(field, logged), values.settings) : sent);
      }
    }
  }

  @Override
  public byte[] truncate(List<Routes.Relation> relations, int options) {
    letter('T').putInt(relations.size()).put((byte) options);
    relations.forEach(relation -> reserve(0).putInt(relation.oid()));
    return finish();
  }

  @Override
  public byte[] message(long position, boolean transactional, String prefix, byte[] content) {
    letter('M').put((byte) (transactional ? 1 : 0)).putLong(position);
    string(prefix);
    counted(content);
    return finish();
  }

  /// Makes space for some bytes, and for the fixed fields that follow them.
  private ByteBuffer reserve(int bytes) {
    if (out.remaining() < bytes + 32) {
      out = ByteBuffer.allocate(out.position() + bytes + BUFFER_BYTES).put(out.flip());
    }
    return out;
  }

  private ByteBuffer letter(int letter) {
    return reserve(1).put((byte) letter);
  }

  private ByteBuffer string(String text) {
    byte[] bytes = text.getBytes(values.settings.encoding());
    return reserve(bytes.length).put(bytes).put((byte) 0);
  }

  private void counted(byte[] bytes) {
    reserve(bytes.length).putInt(bytes.length).put(bytes);
  }

  private byte[] finish() {
    byte[] message = Arrays.copyOf(out.array(), out.position());
    out = out.capacity() > BUFFER_BYTES ? ByteBuffer.allocate(BUFFER_BYTES) : out.clear();
    return message;
  }
}
