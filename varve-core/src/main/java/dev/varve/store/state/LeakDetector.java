package dev.varve.store.state;

import java.lang.ref.Cleaner;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Notices handles that were forgotten, gives back what they held, and says where they were opened.
///
/// @threads safe
public final class LeakDetector {
  /* To find the caller's frame takes as long as half of a short read with a cursor. So of what is
   * made often the place is kept of the first ones, then of one in so many, and of each again once
   * something was forgotten: what is forgotten again and again is found with its place, at the second
   * time for sure. */

  /** How many of the handles that are made often have their places kept before it is a sample. */
  private static final int PLACES_FIRST = 1_000;

  /** Of those that come behind, the place of one in 1,024 is kept. */
  private static final int SAMPLE_MASK = 1023;

  /** Frames of these packages are Varve's own, not the user's. */
  private static final List<String> OWN_PACKAGES = List.of("dev.varve.store.", "dev.varve.kv.");

  /** One thread for all stores of the process, made by the JDK and gone with this class. */
  private static final Cleaner CLEANER = Cleaner.create();

  private final boolean placesKept;
  private final AtomicLong leaks = new AtomicLong();

  /* How many were made of those that are made often, of the first ones and since the last sample. A
   * count that is lost between two threads does no harm. */
  private int often;
  private int sampled;
  private final List<Consumer<String>> listeners = new CopyOnWriteArrayList<>();

  /// What a tracked object closes with.
  ///
  /// @threads safe
  public static final class Handle {
    private final State state;
    private final Cleaner.Cleanable cleanable;

    private Handle(State state, Cleaner.Cleanable cleanable) {
      this.state = state;
      this.cleanable = cleanable;
    }

    /// Gives back what the object held, once.
    public void close() {
      state.closed = true;
      cleanable.clean();
    }
  }

  /** What is left of an object when it is gone. Must not know the object. */
  private static final class State implements Runnable {
    private final LeakDetector detector;
    private final String what;
    private final @Nullable Throwable place;
    private final Runnable release;
    private volatile boolean closed;

    State(LeakDetector detector, String what, @Nullable Throwable place, Runnable release) {
      this.detector = detector;
      this.what = what;
      this.place = place;
      this.release = release;
    }

    @Override
    public void run() {
      if (!closed) {
        detector.leaked(what, place);
      }
      release.run();
    }
  }

  /// With or without the places where handles are opened.
  public LeakDetector(boolean placesKept) {
    this.placesKept = placesKept;
  }

  /// Watches an object that must be closed.
  ///
  /// @param what what it is, for people
  /// @param release gives back what it holds; run once; must not know the object
  public Handle track(Object object, String what, Runnable release) {
    return track(object, what, placesKept ? place() : null, release);
  }

  /// As [#track], for what is made often: the place is not kept of each.
  public Handle trackOften(Object object, String what, Runnable release) {
    return track(object, what, placesKept && isNoted() ? place() : null, release);
  }

  private Handle track(Object object, String what, @Nullable Throwable place, Runnable release) {
    State state = new State(this, what, place, release);
    return new Handle(state, CLEANER.register(object, state));
  }

  private boolean isNoted() {
    int before = often;
    if (before < PLACES_FIRST) {
      often = before + 1;
      return true;
    }
    int sample = sampled + 1 & SAMPLE_MASK;
    sampled = sample;
    return sample == 0 || leaks.get() > 0;
  }

  /** Captures the stack. Unlike a stack walk, this resolves no frames until there is a leak. */
  private static Throwable place() {
    return new Throwable();
  }

  private static @Nullable StackTraceElement caller(@Nullable Throwable place) {
    if (place != null) {
      for (StackTraceElement frame : place.getStackTrace()) {
        if (!isOwn(frame.getClassName())) {
          return frame;
        }
      }
    }
    return null;
  }

  private static boolean isOwn(String name) {
    for (String own : OWN_PACKAGES) {
      if (name.startsWith(own)) {
        return true;
      }
    }
    return false;
  }

  private void leaked(String what, @Nullable Throwable stack) {
    leaks.incrementAndGet();
    StackTraceElement place = caller(stack);
    String unknown =
        placesKept
            ? "; its origin was not sampled; from now on the origin of every handle is recorded"
            : "";
    String message =
        what + " was never closed" + (place == null ? unknown : "; it was opened at " + place);
    if (listeners.isEmpty()) {
      // Made when there is something to say: logging takes longer to begin than a store to open.
      System.getLogger("dev.varve").log(System.Logger.Level.WARNING, message);
    }
    for (Consumer<String> listener : listeners) {
      listener.accept(message);
    }
  }

  public void listen(Consumer<String> listener) {
    listeners.add(listener);
  }

  /// How many handles were forgotten.
  public long count() {
    return leaks.get();
  }
}
