package dev.varve.server.redis.data;

import static dev.varve.server.reply.CommandException.error;
import static dev.varve.server.reply.CommandException.syntax;

import dev.varve.server.command.Args;
import dev.varve.server.command.Context;
import dev.varve.server.datatype.ConsumerGroup;
import dev.varve.server.datatype.StreamId;
import dev.varve.server.datatype.StreamValue;
import dev.varve.server.reply.Reply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Deletes entries of a stream with regard to the consumer groups that refer to them.
final class StreamDeletion {
  static final String POLICIES = "[KEEPREF|DELREF|ACKED]";

  private static final Reply MISSING = Reply.of(-1);
  private static final Reply REFERENCED = Reply.of(2);

  /// What happens to an entry that a group refers to.
  enum Policy {
    /// It is deleted, and stays pending.
    KEEPREF,
    /// It is deleted, and is no longer pending.
    DELREF,
    /// It stays until every group has read and acknowledged it.
    ACKED;

    static @Nullable Policy at(Args args, int index) {
      return switch (args.word(index)) {
        case "keepref" -> KEEPREF;
        case "delref" -> DELREF;
        case "acked" -> ACKED;
        default -> null;
      };
    }
  }

  private record Options(Policy policy, int idsAt, int count) {
    static Options parse(Args args, int start) {
      Policy policy = null;
      int idsAt = 0;
      long count = 0;
      for (int at = start; at < args.size(); at++) {
        if (policy == null && Policy.at(args, at) != null) {
          policy = Policy.at(args, at);
        } else if (args.is(at, "ids") && at + 1 < args.size()) {
          count = args.atLeast(at + 1, 1, "Number of IDs must be a positive integer");
          idsAt = at + 2;
          if (count > args.size() - idsAt) {
            throw error("The `numids` parameter must match the number of arguments");
          }
          at += 1 + (int) count;
        } else {
          throw syntax();
        }
      }
      if (idsAt == 0) {
        throw error("IDS option is required");
      }
      return new Options(policy == null ? Policy.KEEPREF : policy, idsAt, (int) count);
    }

    List<StreamId> ids(Args args) {
      return IntStream.range(idsAt, idsAt + count).mapToObj(i -> StreamIds.exact(args, i)).toList();
    }

    Reply noneFound() {
      return Reply.array(Collections.nCopies(count, MISSING));
    }
  }

  private final StreamValue stream;
  private final Policy policy;
  private final List<ConsumerGroup> groups;
  private final Set<ConsumerGroup> changed = new LinkedHashSet<>();
  private boolean deleted;

  StreamDeletion(StreamValue stream, Policy policy) {
    this.stream = stream;
    this.policy = policy;
    groups = policy == Policy.KEEPREF ? List.of() : stream.groups();
  }

  /// Runs `XDELEX`.
  static Reply delete(Context context, Args args) {
    StreamValue stream = StreamCommands.open(context, args, 1);
    Options options = Options.parse(args, 2);
    if (!stream.exists()) {
      return options.noneFound();
    }
    StreamDeletion deletion = new StreamDeletion(stream, options.policy);
    return deletion.finish(Replies.array(options.ids(args), deletion::delete));
  }

  /// Runs `XACKDEL`.
  static Reply acknowledge(Context context, Args args) {
    StreamValue stream = StreamCommands.open(context, args, 1);
    Options options = Options.parse(args, 3);
    StreamDeletion deletion = new StreamDeletion(stream, options.policy);
    ConsumerGroup group = deletion.group(args.get(2));
    if (group == null) {
      return options.noneFound();
    }
    return deletion.finish(Replies.array(options.ids(args), id -> deletion.acknowledge(group, id)));
  }

  private @Nullable ConsumerGroup group(byte[] name) {
    return groups.stream()
        .filter(group -> Arrays.equals(group.name(), name))
        .findAny()
        .orElseGet(() -> stream.group(name));
  }

  private Reply acknowledge(ConsumerGroup group, StreamId id) {
    if (!group.acknowledge(id)) {
      return MISSING;
    }
    changed.add(group);
    return delete(id).equals(REFERENCED) ? REFERENCED : Reply.ONE;
  }

  private Reply delete(StreamId id) {
    if (!release(id)) {
      return REFERENCED;
    } else if (!stream.remove(id)) {
      return MISSING;
    }
    deleted = true;
    return Reply.ONE;
  }

  /// Returns whether the policy allows the entry's deletion, and if so prepares it.
  private boolean release(StreamId id) {
    for (ConsumerGroup group : groups) {
      if (policy == Policy.DELREF && group.acknowledge(id)) {
        changed.add(group);
      } else if (policy == Policy.ACKED && (isUnread(group, id) || group.pending(id) != null)) {
        return false;
      }
    }
    return true;
  }

  private static boolean isUnread(ConsumerGroup group, StreamId id) {
    return group.lastDelivered().isBefore(id);
  }

  private Reply finish(Reply reply) {
    changed.forEach(ConsumerGroup::save);
    if (deleted) {
      stream.save();
      stream.announce("xdel");
    }
    return reply;
  }

  /// Removes up to `count` of the `candidates` oldest entries, and returns their number. The caller
  /// saves the stream if there were any.
  long trim(long candidates, long count) {
    long end = candidates;
    for (ConsumerGroup group : policy == Policy.ACKED ? groups : List.<ConsumerGroup>of()) {
      end = Math.min(end, stream.countThrough(group.lastDelivered()));
    }
    if (groups.stream().allMatch(group -> group.pendingCount() == 0)) {
      stream.removeRange(0, Math.min(end, count));
      return Math.min(end, count);
    }
    // Each run of entries between those that stay is removed at once.
    List<Span> runs = new ArrayList<>();
    long removed = 0;
    for (long index = 0; index < end && removed < count; index++) {
      if (release(stream.idAt(index))) {
        boolean continues = !runs.isEmpty() && runs.getLast().to() == index;
        runs.add(new Span(continues ? runs.removeLast().from() : index, index + 1));
        removed++;
      }
    }
    runs.reversed().forEach(run -> stream.removeRange(run.from(), run.to()));
    changed.forEach(ConsumerGroup::save);
    return removed;
  }
}
