package dev.varve.s3;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpMethod;

/// Aborts an attempt that waits too long for its next few kilobytes.
///
/// A socket's timeout covers neither writing nor a reply that trickles, and the SDK's fixed limits
/// would fail a large part on a slow link. Time in which the caller does not read does not count.
///
/// @threads safe
final class Deadlines implements SdkHttpClient {
  private static final int STEP_BYTES = 16 << 10;

  /// A service sends only spaces while it joins the parts of a large upload.
  private static final int COMPLETION_FACTOR = 30;

  /// The exchanges that a thread is waiting for.
  private static final Set<Exchange> WAITING = ConcurrentHashMap.newKeySet();

  static {
    var _ =
        Executors.newSingleThreadScheduledExecutor(
                Thread.ofPlatform().daemon().name("varve-s3-deadlines").factory())
            .scheduleWithFixedDelay(
                () -> WAITING.forEach(Exchange::abortIfLate), 250, 250, TimeUnit.MILLISECONDS);
  }

  private final SdkHttpClient http;
  private final Duration limit;

  Deadlines(SdkHttpClient http, Duration limit) {
    this.http = http;
    this.limit = limit;
  }

  @Override
  public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
    return new Exchange(request);
  }

  @Override
  public void close() {
    http.close();
  }

  private interface Step<T> {
    T run() throws IOException;
  }

  private final class Exchange implements ExecutableHttpRequest {
    private final ExecutableHttpRequest request;
    private final boolean isCompletion;
    private final AtomicLong moved = new AtomicLong();
    private volatile long allowedNanos = limit.toNanos();
    private volatile long deadline;
    private volatile boolean late;

    /// What remains until the deadline, while no thread waits.
    private long leftNanos = allowedNanos;

    Exchange(HttpExecuteRequest original) {
      isCompletion =
          original.httpRequest().method() == SdkHttpMethod.POST
              && original.httpRequest().firstMatchingRawQueryParameter("uploadId").isPresent();
      HttpExecuteRequest.Builder watched =
          HttpExecuteRequest.builder().request(original.httpRequest());
      original
          .contentStreamProvider()
          .ifPresent(body -> watched.contentStreamProvider(() -> new Sent(body.newStream())));
      request = http.prepareRequest(watched.build());
    }

    @Override
    public HttpExecuteResponse call() throws IOException {
      HttpExecuteResponse reply = await(request::call);
      allowedNanos *= isCompletion ? COMPLETION_FACTOR : 1;
      leftNanos = allowedNanos;
      HttpExecuteResponse.Builder watched =
          HttpExecuteResponse.builder().response(reply.httpResponse());
      reply
          .responseBody()
          .ifPresent(
              body -> watched.responseBody(AbortableInputStream.create(new Received(body), body)));
      return watched.build();
    }

    @Override
    public void abort() {
      request.abort();
    }

    private <T> T await(Step<T> step) throws IOException {
      deadline = System.nanoTime() + leftNanos;
      WAITING.add(this);
      try {
        return step.run();
      } catch (IOException | RuntimeException e) {
        if (late) {
          throw new SocketTimeoutException("the request stalled for " + limit.toSeconds() + " s");
        }
        throw e;
      } finally {
        WAITING.remove(this);
        leftNanos = deadline - System.nanoTime();
      }
    }

    private int count(int bytes) {
      if (moved.addAndGet(Math.max(0, bytes)) >= STEP_BYTES) {
        moved.set(0);
        deadline = System.nanoTime() + allowedNanos;
      }
      return bytes;
    }

    void abortIfLate() {
      if (!late && System.nanoTime() - deadline > 0) {
        late = true;
        // Closing a TLS socket can block.
        Thread.startVirtualThread(request::abort);
      }
    }

    private final class Sent extends FilterInputStream {
      Sent(InputStream body) {
        super(body);
      }

      @Override
      public int read(byte[] bytes, int offset, int length) throws IOException {
        return count(in.read(bytes, offset, length));
      }
    }

    private final class Received extends InputStream {
      private final InputStream body;

      Received(InputStream body) {
        this.body = body;
      }

      @Override
      public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
      }

      @Override
      public int read(byte[] bytes, int offset, int length) throws IOException {
        return await(() -> count(body.read(bytes, offset, length)));
      }

      /// Closing reads the rest of the reply.
      @Override
      public void close() throws IOException {
        var _ =
            await(() -> {
              body.close();
              return true;
            });
      }
    }
  }
}
