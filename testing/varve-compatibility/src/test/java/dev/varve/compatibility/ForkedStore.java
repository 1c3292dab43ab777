package dev.varve.compatibility;

import static dev.varve.compatibility.KeyValueStores.bytes;

import dev.varve.Varve;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.Bookmark;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.RestorePoint;
import dev.varve.kv.Store;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// The fixture of histories: a store, a restore of its first backup, and the directory to which
/// both have added backups since. Each has set the key [#KEY] to its own name.
///
/// [#BOOKMARKS] has the bookmarks of the shared commit, and then of each store's own.
final class ForkedStore {
  static final String FILE = "forked.zip.xz";
  static final String BOOKMARKS = "bookmarks.txt";
  static final String KEY = "writer";
  static final List<String> STORES = List.of("original", "restored");

  private ForkedStore() {}

  static void write(Release release, Path scratch) throws Exception {
    // A store records the absolute path of its backups, which must not be one of this machine.
    MemoryFileSystem files = new MemoryFileSystem();
    Path backups = Path.of("/", Writer.BACKUPS);
    List<String> bookmarks = new ArrayList<>();
    try (Store store = open(files, STORES.getFirst())) {
      bookmarks.add(set(store, "shared"));
      store.backup(backups);
    }
    Varve.backups(files, backups)
        .restore(new RestorePoint.Newest(), Path.of("/", STORES.getLast()), ProgressListener.NONE);
    try (Store original = open(files, STORES.getFirst());
        Store restored = open(files, STORES.getLast())) {
      bookmarks.add(set(original, STORES.getFirst()));
      bookmarks.add(set(restored, STORES.getLast()));
      restored.backup(backups);
      original.backup(backups);
    }
    for (String name : List.of(STORES.getFirst(), STORES.getLast(), Writer.BACKUPS)) {
      Release.copy(files, Path.of("/", name), scratch.resolve(name));
    }
    Files.write(scratch.resolve(BOOKMARKS), bookmarks);
    release.pack(FILE, scratch);
  }

  private static Store open(MemoryFileSystem files, String name) {
    return Varve.builder(Path.of("/", name)).fileSystem(files).options(Standalone.OPTIONS).open();
  }

  private static String set(Store store, String value) {
    store.keyspace(KEY).put(bytes(KEY), bytes(value));
    Bookmark bookmark = store.history().bookmark(store.lastSequence());
    return bookmark.sequence() + " " + bookmark.epoch();
  }
}
