package dev.varve.server.redis.partition;

import dev.varve.server.cluster.Request;
import dev.varve.server.datatype.Databases;
import dev.varve.server.datatype.SlotCopy;
import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Packet;
import dev.varve.server.writepath.NotCommittedException;
import java.util.BitSet;
import java.util.function.IntPredicate;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// A shard's side of migrations. Every request names its attempt, and a shard rejects those of
/// attempts before the latest that it has seen, so a deposed driver can do no harm.
public final class Transfer {
  private static final int SMALL_PAGE_BYTES = 128 << 10;

  /// Small entries take many times their size in the target's batch.
  private static final int PAGE_ENTRIES_MAX = 8192;

  /// The digest is computed while the slots are fenced, so it covers only their first bytes.
  private static final int DIGEST_BYTES = 1 << 20;

  /// What a transfer needs from its shard, besides the data.
  public interface Surroundings {
    /// Returns whether a transaction holds a key in one of the slots.
    boolean isLocked(IntPredicate slots);

    /// Returns whether a transaction is emptying a database.
    boolean isFlushing();

    /// Reports that the shard may serve other slots than before.
    void servedSlotsChanged(boolean gaveUp);
  }

  /// The most that a page holds, and that a digest covers.
  public record Sizes(int pageBytes, int digestBytes) {
    /// @param pageBytes the size of a page that fits the memory of a node like this one
    static Sizes of(long pageBytes) {
      return new Sizes(Math.clamp(pageBytes, SMALL_PAGE_BYTES, 1 << 20), DIGEST_BYTES);
    }
  }

  private final Databases databases;
  private final Ownership ownership;
  private final Surroundings shard;
  private final Sizes sizes;

  /// Changes are tracked in memory, so a new leader cannot continue a copy.
  private @Nullable SlotCopy copy;

  public Transfer(Databases databases, Ownership ownership, Surroundings shard, Sizes sizes) {
    this.databases = databases;
    this.ownership = ownership;
    this.shard = shard;
    this.sizes = sizes;
  }

  void dropCopy() {
    if (copy != null) {
      copy.close();
      copy = null;
    }
  }

  /// Carries out a request in the command that has begun. Its result may be revealed after the
  /// commit.
  public Packet handle(Request kind, Packet.Reader in) {
    Ownership.Move asked =
        new Ownership.Move(in.number(), Ownership.Role.NONE, in.integer(), in.integer());
    Ownership.Move move = ownership.move();
    requireCurrent(kind, asked.attempt(), move.attempt());
    Packet out = Request.done();
    switch (kind) {
      case SEND -> start(asked.as(Ownership.Role.SENDING));
      case RECEIVE -> start(asked.as(Ownership.Role.RECEIVING));
      case ABANDON -> start(asked);
      case READ_PAGE -> {
        int bytes = Math.min(in.integer(), sizes.pageBytes);
        byte[] page = requireCopy().page(bytes, PAGE_ENTRIES_MAX);
        boolean current = requireCopy().isCurrent();
        out.bytes(page)
            .integer(checksum(page))
            .flag(requireCopy().isScanned())
            .flag(current)
            .flag(current && move.role() == Ownership.Role.FENCED && !shard.isLocked(move::covers));
      }
      case WRITE_PAGE -> {
        byte[] page = in.bytes();
        require(
            move.role() == Ownership.Role.RECEIVING && checksum(page) == in.integer(),
            "a page is corrupt or late");
        SlotCopy.receive(databases, page);
      }
      case FENCE -> {
        var _ = requireCopy();
        ownership.save(move.as(in.flag() ? Ownership.Role.FENCED : Ownership.Role.SENDING));
        shard.servedSlotsChanged(false);
      }
      case DIGEST -> {
        try (SlotCopy stored = new SlotCopy(databases, move.first(), move.last())) {
          out.integer(checksum(stored.page(sizes.digestBytes)));
        }
      }
      case SWITCH -> switchOwner(move);
      case PURGE -> {
        require(owned(asked) == 0, "the slots to purge are in use");
        out.integer(SlotCopy.purge(databases, asked.first(), asked.last(), in.flag()));
      }
      default -> throw new IllegalArgumentException("not part of a migration: " + kind);
    }
    return out;
  }

  private static void requireCurrent(Request kind, long attempt, long latest) {
    boolean starts = kind == Request.SEND || kind == Request.RECEIVE || kind == Request.ABANDON;
    if (starts ? attempt <= latest : attempt != latest) {
      throw new NotCommittedException("the attempt is over");
    }
  }

  private void start(Ownership.Move move) {
    boolean sends = move.role() == Ownership.Role.SENDING;
    require(
        move.role() == Ownership.Role.NONE
            || owned(move) == (sends ? move.last() - move.first() + 1 : 0),
        "the shard's slots differ from the slot map");
    if (shard.isFlushing()) {
      throw new NotCommittedException("a database is being emptied");
    }
    ownership.save(move);
    dropCopy();
    copy = sends ? new SlotCopy(databases, move.first(), move.last()) : null;
    shard.servedSlotsChanged(false);
  }

  private void switchOwner(Ownership.Move move) {
    require(move.role() != Ownership.Role.SENDING, "the slots are not fenced");
    if (move.role() != Ownership.Role.NONE) {
      BitSet slots = ownership.slots();
      slots.set(move.first(), move.last() + 1, move.role() == Ownership.Role.RECEIVING);
      ownership.save(move.as(Ownership.Role.NONE), slots);
      dropCopy();
      shard.servedSlotsChanged(move.role() != Ownership.Role.RECEIVING);
    }
  }

  private int owned(Ownership.Move move) {
    return ownership.slots().get(move.first(), move.last() + 1).cardinality();
  }

  private SlotCopy requireCopy() {
    if (copy == null) {
      throw new NotCommittedException("the source's leader changed");
    }
    return copy;
  }

  private static void require(boolean condition, String problem) {
    if (!condition) {
      throw CommandException.error(problem);
    }
  }

  private static int checksum(byte[] page) {
    CRC32C sum = new CRC32C();
    sum.update(page, 0, page.length);
    return (int) sum.getValue();
  }
}
