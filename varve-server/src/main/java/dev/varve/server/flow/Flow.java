package dev.varve.server.flow;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/// Flow control between a connection and the shard.
///
/// Reading pauses while the shard is behind. Evaluation pauses while the client's unread output
/// exceeds its queued input; reading then continues, because many clients send a whole pipeline
/// before they read and would otherwise deadlock. What is read then stays unparsed.
///
/// @threads safe
public final class Flow {
  private static final int INPUT_WINDOW = 128 << 10;
  private static final int OUTPUT_WINDOW = 256 << 10;

  private final Buffers.Account account;
  private final AtomicLong input = new AtomicLong();
  private final AtomicLong output = new AtomicLong();
  private volatile boolean inputPaused;
  private volatile boolean outputStalled;
  private volatile boolean waiting;
  private volatile boolean readingPaused;
  private volatile boolean streaming;
  private volatile long unparsed;

  public Flow(Buffers.Account account) {
    this.account = account;
  }

  public long inputBytes() {
    return input.get() + unparsed;
  }

  public long outputBytes() {
    return output.get();
  }

  public void addInput(long bytes) {
    input.addAndGet(bytes);
    account.add(bytes);
  }

  public void addOutput(long bytes) {
    output.addAndGet(bytes);
    account.add(bytes);
  }

  public void setUnparsed(long bytes) {
    if (bytes != unparsed) {
      account.add(bytes - unparsed);
      unparsed = bytes;
    }
  }

  public void setStreaming(boolean value) {
    streaming = value;
  }

  /// Returns whether to read ahead. If not, [#shouldResumeInput] reports a change.
  public boolean readsAhead() {
    readingPaused = true;
    if (waitsForClient()) {
      readingPaused = false;
      return true;
    }
    return false;
  }

  private boolean waitsForClient() {
    return outputStalled || streaming;
  }

  /// Returns whether to keep parsing. If not, a later [#shouldResumeInput] returns true.
  public boolean acceptsInput(BooleanSupplier loggedIn) {
    if (wantsInput(loggedIn.getAsBoolean())) {
      return true;
    }
    inputPaused = true;
    return wantsInput(loggedIn.getAsBoolean());
  }

  /// @param blocked whether the client waits in a command; it is read to notice a disconnect
  public boolean shouldResumeInput(boolean loggedIn, boolean blocked) {
    waiting = blocked;
    if ((inputPaused && wantsInput(loggedIn)) || (readingPaused && loggedIn && waitsForClient())) {
      inputPaused = false;
      readingPaused = false;
      return true;
    }
    return false;
  }

  /// Before a login, each request may lift the limits on the next, so they are read one by one.
  private boolean wantsInput(boolean loggedIn) {
    return loggedIn ? input.get() < INPUT_WINDOW || waiting : input.get() == 0;
  }

  /// Returns whether to keep evaluating. If not, [#isStalled] is true after the next write.
  public boolean acceptsOutput() {
    if (output.get() > OUTPUT_WINDOW + inputBytes()) {
      outputStalled = true;
    }
    if (outputStalled && output.get() <= OUTPUT_WINDOW + inputBytes()) {
      outputStalled = false;
    }
    return !outputStalled;
  }

  /// Returns whether the client's unread output is still small with `bytes` more.
  public boolean hasRoomAfter(long bytes) {
    return output.get() + bytes < OUTPUT_WINDOW;
  }

  public boolean isStalled() {
    return outputStalled;
  }
}
