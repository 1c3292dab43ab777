package dev.varve.sql.storage;

import dev.varve.kv.WriteBatch;
import dev.varve.sql.storage.commit.Contributor;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The participants of one transaction. One may join while a step is running.
@SuppressWarnings("EnumOrdinal") // Nothing is stored.
final class Participants {
  private static final int ROLES = Participant.Role.values().length;

  private static final Participant[] NONE = {};

  /// Indexed by role, or empty until the first has joined.
  private @Nullable Participant[] all = NONE;

  @Nullable Participant find(Participant.Role role) {
    return all.length == 0 ? null : all[role.ordinal()];
  }

  void add(Participant.Role role, Participant participant) {
    all = all.length == 0 ? new Participant[ROLES] : all;
    assert all[role.ordinal()] == null : role;
    all[role.ordinal()] = participant;
  }

  /// Returns the marks by role. The list is empty if nobody needs one.
  List<long[]> mark(Participant.Point point) {
    List<long[]> marks = List.of();
    for (int i = 0; i < all.length; i++) {
      Participant each = all[i];
      long[] mark = each == null ? Participant.NO_MARK : each.mark(point);
      if (mark.length > 0) {
        marks =
            marks.isEmpty()
                ? new ArrayList<>(Collections.nCopies(ROLES, Participant.NO_MARK))
                : marks;
        marks.set(i, mark);
      }
    }
    return marks;
  }

  void rollBack(List<long[]> marks, int statement, boolean releasesLocks) {
    for (int i = 0; i < all.length; i++) {
      Participant each = all[i];
      if (each != null) {
        each.rollBack(
            marks.isEmpty() ? Participant.NO_MARK : marks.get(i), statement, releasesLocks);
      }
    }
  }

  void settle(StatementContext context, boolean staysOpen) {
    for (Participant each : all) {
      if (each != null) {
        each.settle(context, staysOpen);
      }
    }
  }

  boolean any(Predicate<Participant> test) {
    for (Participant each : all) {
      if (each != null && test.test(each)) {
        return true;
      }
    }
    return false;
  }

  void forEach(Consumer<Participant> step) {
    for (Participant each : all) {
      if (each != null) {
        step.accept(each);
      }
    }
  }

  /// Adds the participants that are parts of the commit.
  void addContributors(List<Contributor> contributors) {
    for (Participant each : all) {
      if (each instanceof Contributor contributor) {
        contributors.add(contributor);
      }
    }
  }

  /// Returns a new batch with the participants' records.
  WriteBatch newBatch() {
    WriteBatch batch = new WriteBatch();
    forEach(each -> each.addRecords(batch));
    return batch;
  }

  /// Runs `last` within the commits of all participants, of which the first is outermost.
  CompletableFuture<Void> commit(Supplier<CompletableFuture<Void>> last) {
    return commitFrom(0, last);
  }

  private CompletableFuture<Void> commitFrom(int first, Supplier<CompletableFuture<Void>> last) {
    for (int i = first; i < all.length; i++) {
      Participant each = all[i];
      if (each != null) {
        int next = i + 1;
        return each.commit(() -> commitFrom(next, last));
      }
    }
    return last.get();
  }
}
