package dev.varve.store.commit;

import dev.varve.codec.BlockCodecs;
import dev.varve.format.FilesNumber;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.LimitException;
import dev.varve.kv.MutationReader;
import dev.varve.kv.MutationWriter;
import dev.varve.kv.UsageException;
import dev.varve.store.state.KeyspaceState;
import dev.varve.store.state.KeyspaceTable;
import dev.varve.store.state.OwnKeyspaces;
import org.jspecify.annotations.Nullable;

/// Makes and ends keyspaces, each by a commit of its own.
///
/// @threads safe
public final class KeyspaceCatalog {
  private final StoreCore store;
  private final KeyspaceTable keyspaces;

  KeyspaceCatalog(StoreCore store, KeyspaceTable keyspaces) {
    this.store = store;
    this.keyspaces = keyspaces;
  }

  /// Adds a keyspace whose engine is empty.
  ///
  /// @param files the number of its files, which says its own, too
  public KeyspaceState add(
      int files, String name, KeyspaceOptions keyspaceOptions, long createdAt, byte[] state) {
    KeyspaceState added =
        new KeyspaceState(
            files,
            name,
            keyspaceOptions,
            store.makeEngine(files, name, keyspaceOptions, store.budget()),
            createdAt,
            state);
    keyspaces.add(added);
    return added;
  }

  /** Applies the making or ending of a keyspace; whoever calls has the turn. */
  public void apply(long sequence, MutationReader mutation) {
    int number = mutation.keyspace();
    if (mutation.kind() == MutationReader.Kind.CREATE_KEYSPACE) {
      KeyspaceState _ =
          add(
              number,
              mutation.name(),
              KeyspaceOptions.parse(mutation.optionsText()),
              sequence,
              new byte[0]);
      return;
    }
    KeyspaceState dropped = keyspaces.find(number);
    if (dropped == null) {
      throw new IllegalStateException("there is no keyspace " + number + " to drop");
    }
    keyspaces.remove(dropped, sequence);
    dropped.drop();
  }

  /// The keyspace of this name, made when there is none.
  ///
  /// @param wanted what it is to be made with, or null for the default
  public KeyspaceState open(String name, @Nullable KeyspaceOptions wanted) {
    OwnKeyspaces.checkUsers(name);
    KeyspaceState existing =
        openAny(
            name, wanted == null ? KeyspaceOptions.of(store.options().defaultEngine()) : wanted);
    if (wanted != null && wanted.engine() != existing.options().engine()) {
      throw new UsageException(
          "the keyspace '"
              + name
              + "' exists with the engine "
              + existing.options().engine()
              + ", not "
              + wanted.engine()
              + "; open it without naming an engine, or choose another name");
    }
    return existing;
  }

  /// As [#open], of any name, the store's own included, and whatever engine it has.
  public KeyspaceState openAny(String name, KeyspaceOptions wanted) {
    store.pipeline().requireOpen();
    KeyspaceState existing = keyspaces.find(name);
    return existing == null ? create(name, wanted) : existing;
  }

  /// Checks that the codec is here that a keyspace is to be compressed with.
  static void requireCodec(KeyspaceOptions wanted) {
    int codec = BlockCodecs.idOf(wanted.compression());
    if (BlockCodecs.forReading(codec) == null) {
      throw new UsageException(
          "the codec "
              + BlockCodecs.nameOf(codec)
              + " is not installed, so no keyspace can be created with it; "
              + BlockCodecs.remedy(codec));
    }
  }

  private KeyspaceState create(String name, KeyspaceOptions wanted) {
    if (store.isReadOnly()) {
      throw new UsageException(
          "keyspace '" + name + "' does not exist, and the store is open read-only");
    }
    requireCodec(wanted);
    store.pipeline().awaitMemory(name.length());
    long sequence = 0;
    KeyspaceState keyspace;
    store.pipeline().lockAll();
    try {
      @Nullable KeyspaceState other = keyspaces.find(name);
      if (other == null) {
        requireNumber();
        MutationWriter writer = store.pipeline().scratch(0);
        writer.createKeyspace(keyspaces.nextId(), name, wanted);
        sequence = store.pipeline().commit(0, writer, store.options().durability(), false);
        other = keyspaces.find(name);
      }
      if (other == null) {
        throw new IllegalStateException("the keyspace was not made");
      }
      keyspace = other;
    } finally {
      store.pipeline().unlockAll();
    }
    store.pipeline().awaitDurable(sequence, store.options().durability());
    return keyspace;
  }

  private void requireNumber() {
    if (keyspaces.nextId() >= FilesNumber.KEYSPACES_MAX) {
      throw new LimitException(
          "a store can create at most "
              + (FilesNumber.KEYSPACES_MAX - 1)
              + " keyspaces, including dropped ones; export it and import it into a new one");
    }
  }

  /// Ends a keyspace; answers its number.
  public int drop(String name) {
    long sequence;
    int number;
    store.pipeline().lockAll();
    try {
      KeyspaceState existing = keyspaces.find(name);
      if (existing == null) {
        throw new UsageException("there is no keyspace '" + name + "' to drop");
      }
      store.prepared().requireNoneIn(existing);
      MutationWriter writer = store.pipeline().scratch(0);
      number = existing.id();
      writer.dropKeyspace(number);
      sequence = store.pipeline().commit(0, writer, store.options().durability(), true);
    } finally {
      store.pipeline().unlockAll();
    }
    store.pipeline().awaitDurable(sequence, store.options().durability());
    return number;
  }
}
