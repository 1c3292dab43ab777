package dev.varve.cluster.storage;

import com.alipay.sofa.jraft.entity.LocalFileMetaOutter.LocalFileMeta;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.snapshot.Snapshot;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotMetaTable;
import dev.varve.StoreBuilder;
import dev.varve.Varve;
import dev.varve.fs.DirectoryLock;
import dev.varve.fs.LockHeldException;
import dev.varve.fs.OsFileSystem;
import dev.varve.kv.KeyProvider;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.StoreIoException;
import dev.varve.kv.UsageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// Encrypts the stores of a node, or rotates their key: the Raft store, and each shard's data and
/// snapshots. Both operations can be repeated after an interruption.
///
/// @param state the directory that holds all of them
/// @param raft the Raft store's directory
public record NodeEncryption(Path state, Path raft, KeyProvider keys) {
  /// Encrypts a stopped node, and returns whether any store was rewritten. The Raft store comes
  /// last, so the node cannot start with the key until everything is encrypted.
  ///
  /// @param again whether to rewrite encrypted stores too
  public boolean encrypt(boolean again, ProgressListener listener) {
    List<Path> stores = stores(state).toList();
    if (stores.isEmpty()) {
      return false;
    }
    boolean rewritten = false;
    // The lock keeps the node from running meanwhile.
    try (DirectoryLock _ = OsFileSystem.INSTANCE.lock(raft.resolve("LOCK"))) {
      for (Path store : stores) {
        if (!store.equals(raft)) {
          rewritten |= encrypt(store, again, listener);
          listSnapshotFiles(store);
        }
      }
    } catch (LockHeldException e) {
      throw new UsageException("the node is running; stop it before encrypting it");
    } catch (IOException e) {
      throw new StoreIoException("cannot encrypt " + state, e);
    }
    return encrypt(raft, again, listener) || rewritten;
  }

  private boolean encrypt(Path store, boolean again, ProgressListener listener) {
    StoreBuilder builder = Varve.builder(store).key(keys).progress(listener);
    if (again) {
      builder.reencrypt();
    }
    return again || builder.encrypt();
  }

  /// JRaft sends a peer the files that the snapshot's metadata lists, and their names have changed.
  private static void listSnapshotFiles(Path store) throws IOException {
    Path meta = store.resolve(Snapshot.JRAFT_SNAPSHOT_META_FILE);
    if (!Files.exists(meta)) {
      return;
    }
    RaftOptions options = new RaftOptions();
    options.setSyncMeta(true);
    LocalSnapshotMetaTable table = new LocalSnapshotMetaTable(options);
    if (!table.loadFromFile(meta.toString())) {
      throw new IOException("cannot read " + meta);
    }
    List.copyOf(table.listFiles()).forEach(table::removeFile);
    Disk.list(store).stream()
        .map(file -> String.valueOf(file.getFileName()))
        .filter(name -> !name.equals("LOCK") && !name.startsWith(Snapshot.JRAFT_SNAPSHOT_META_FILE))
        .forEach(name -> table.addFile(name, LocalFileMeta.getDefaultInstance()));
    if (!table.saveToFile(meta.toString())) {
      throw new IOException("cannot write " + meta);
    }
  }

  /// Switches every store to the current key, and returns whether any had another one. The caller
  /// has already rotated the stores that are open.
  ///
  /// @throws dev.varve.kv.StoreLockedException if an open store has another key
  public boolean rotateClosedStores() {
    boolean any = false;
    // A running node may copy a store that has not been rotated yet.
    while (stores(state).filter(this::rotate).count() > 0) {
      any = true;
    }
    return any;
  }

  private boolean rotate(Path store) {
    return Varve.builder(store).key(keys).rotateKey();
  }

  /// Throws if a running node is writing, sending or receiving a snapshot, which may have the old
  /// key.
  public void requireNoSnapshotInProgress() {
    for (Path shard : Disk.list(state)) {
      if (Files.exists(shard.resolve("snapshots").resolve("temp"))
          || !Disk.list(shard.resolve(Snapshots.COPIES)).isEmpty()) {
        throw new UsageException("a snapshot is being written or sent; run rotate-key again");
      }
    }
  }

  private static Stream<Path> stores(Path directory) {
    return Files.exists(directory.resolve("CATALOG"))
        ? Stream.of(directory)
        : Disk.list(directory).stream().flatMap(NodeEncryption::stores);
  }
}
