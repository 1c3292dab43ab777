package dev.varve.cluster;

import dev.varve.cluster.backup.Directory;
import dev.varve.cluster.backup.Manifest;
import dev.varve.cluster.backup.Series;
import dev.varve.cluster.backup.Volume;
import dev.varve.cluster.storage.Member;
import dev.varve.kv.StoreIoException;
import dev.varve.server.config.ServerConfig;
import dev.varve.server.maintenance.Maintenance;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.util.Comparator;
import java.util.List;

/// The backup directories of all nodes. A request names a series and a file, never a path, and each
/// node looks for them in its own `backup-dir`.
///
/// @threads safe
final class Volumes {
  private static final int PAGE_BYTES = 512 << 10;

  record Page(String series, String file, long offset) {}

  record Check(String series, Manifest.Run run) {}

  record CheckLog(String series, Manifest.Log log) {}

  record Delete(String series, List<String> files) {}

  record Publish(String series, String file, Manifest manifest) {}

  private static final Jobs.Kind<String, String[]> LIST =
      new Jobs.Kind<>("list", String.class, String[].class);
  private static final Jobs.Kind<String, String[]> LIST_COLD =
      new Jobs.Kind<>("list-cold", String.class, String[].class);
  private static final Jobs.Kind<Page, byte[]> READ =
      new Jobs.Kind<>("read", Page.class, byte[].class);
  private static final Jobs.Kind<Check, String> CHECK =
      new Jobs.Kind<>("check", Check.class, String.class);
  private static final Jobs.Kind<CheckLog, String> CHECK_LOG =
      new Jobs.Kind<>("check-log", CheckLog.class, String.class);
  private static final Jobs.Kind<Delete, Long> DELETE =
      new Jobs.Kind<>("delete", Delete.class, Long.class);
  private static final Jobs.Kind<Publish, Boolean> PUBLISH =
      new Jobs.Kind<>("publish", Publish.class, Boolean.class);

  private static final long DENIED = -1;

  private final Jobs jobs;
  private final Status status;
  private final ServerConfig config;

  Volumes(Jobs jobs, Status status, ServerConfig config) {
    this.jobs = jobs;
    this.status = status;
    this.config = config;
    jobs.serve(LIST, (series, _) -> local(series).list().toArray(String[]::new));
    jobs.serve(LIST_COLD, (series, _) -> local(series).cold().toArray(String[]::new));
    jobs.serve(READ, (page, _) -> local(page.series).read(page.file, page.offset, PAGE_BYTES));
    jobs.serve(CHECK, (check, _) -> local(check.series).check(check.run));
    jobs.serve(CHECK_LOG, (check, _) -> local(check.series).check(check.log));
    jobs.serve(DELETE, (delete, _) -> deleteIfAllowed(delete));
    jobs.serve(
        PUBLISH,
        (publish, _) -> {
          local(publish.series).publish(publish.file, publish.manifest);
          return true;
        });
  }

  /// The type of an exception does not reach the caller.
  private long deleteIfAllowed(Delete delete) {
    try {
      return local(delete.series).delete(delete.files);
    } catch (StoreIoException e) {
      if (e.getCause() instanceof AccessDeniedException) {
        return DENIED;
      }
      throw e;
    }
  }

  /// Returns this node's directory of a series.
  Directory local(String series) {
    return new Directory(Maintenance.backupDirectory(config, series));
  }

  /// Returns the directories of the reachable nodes, beginning with this node's.
  List<OnNode> reachable(String series, Runnable cancellation) {
    var _ = local(series);
    return status.peers().members().stream()
        .filter(status.peers()::isReachable)
        .sorted(Comparator.comparing(node -> !isSelf(node)))
        .map(node -> new OnNode(node, series, cancellation))
        .toList();
  }

  /// Reads a series from all reachable nodes.
  Series series(String name, Runnable cancellation) {
    return new Series(name, reachable(name, cancellation));
  }

  private boolean isSelf(Member node) {
    return node.id() == status.replicas().first().self().id();
  }

  /// One node's directory.
  final class OnNode implements Volume {
    final Member node;
    private final String series;
    private final Runnable cancellation;

    private OnNode(Member node, String series, Runnable cancellation) {
      this.node = node;
      this.series = series;
      this.cancellation = cancellation;
    }

    @Override
    public List<String> list() {
      return List.of(jobs.call(node, LIST, series, cancellation));
    }

    @Override
    public List<String> cold() {
      return List.of(jobs.call(node, LIST_COLD, series, cancellation));
    }

    @Override
    public String check(Manifest.Run run) {
      return jobs.call(node, CHECK, new Check(series, run), cancellation);
    }

    @Override
    public String check(Manifest.Log log) {
      return jobs.call(node, CHECK_LOG, new CheckLog(series, log), cancellation);
    }

    @Override
    public long delete(List<String> files) {
      long freed = jobs.call(node, DELETE, new Delete(series, files), cancellation);
      if (freed == DENIED) {
        throw new StoreIoException(
            "cannot delete backups",
            new AccessDeniedException(series, null, "node " + node.id() + " lacks that right"));
      }
      return freed;
    }

    void publish(String file, Manifest manifest) {
      var _ = jobs.call(node, PUBLISH, new Publish(series, file, manifest), cancellation);
    }

    @Override
    public InputStream open(String file) {
      return isSelf(node) ? local(series).open(file) : new Download(file);
    }

    private final class Download extends InputStream {
      private final String file;
      private ByteBuffer page = ByteBuffer.allocate(0);
      private long offset;

      Download(String file) {
        this.file = file;
      }

      private boolean hasMore() {
        if (!page.hasRemaining()) {
          page =
              ByteBuffer.wrap(jobs.call(node, READ, new Page(series, file, offset), cancellation));
          offset += page.remaining();
        }
        return page.hasRemaining();
      }

      @Override
      public int read() {
        return hasMore() ? page.get() & 0xff : -1;
      }

      @Override
      public int read(byte[] bytes, int start, int length) {
        if (length > 0 && !hasMore()) {
          return -1;
        }
        int piece = Math.min(length, page.remaining());
        page.get(bytes, start, piece);
        return piece;
      }
    }
  }
}
