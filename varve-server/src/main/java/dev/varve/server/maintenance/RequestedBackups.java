package dev.varve.server.maintenance;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/// The backups that clients have asked for and that are queued or running, so that any client can
/// cancel them by name.
///
/// @threads safe
public final class RequestedBackups {
  private final Set<Request> open = ConcurrentHashMap.newKeySet();

  /// One backup. It is listed from when its task is submitted until that has run.
  public final class Request implements Executor {
    private final String name;
    private final Executor worker;
    private volatile boolean cancelled;

    private Request(String name, Executor worker) {
      this.name = name;
      this.worker = worker;
    }

    @Override
    public void execute(Runnable task) {
      open.add(this);
      worker.execute(() -> {
        try {
          task.run();
        } finally {
          open.remove(this);
        }
      });
    }

    public boolean isCancelled() {
      return cancelled;
    }
  }

  RequestedBackups() {}

  /// Returns a request whose task will run on `worker`.
  public Request create(String name, Executor worker) {
    return new Request(name, worker);
  }

  /// Asks the backups with this name to stop, and returns their number. Does not wait.
  public int cancel(String name) {
    List<Request> named = open.stream().filter(request -> request.name.equals(name)).toList();
    named.forEach(request -> request.cancelled = true);
    return named.size();
  }

  List<String> names() {
    return open.stream().map(request -> request.name).distinct().sorted().toList();
  }
}
