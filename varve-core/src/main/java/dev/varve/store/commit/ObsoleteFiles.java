package dev.varve.store.commit;

import dev.varve.engine.Engine;
import dev.varve.format.FilesNumber;
import dev.varve.format.StoreFileName;
import dev.varve.store.state.Catalog;
import dev.varve.store.state.KeyspaceState;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Says which files of a store nobody needs any more once a catalog, which names all that is
/// needed, is durable.
///
/// @threads stateless
public final class ObsoleteFiles {
  private ObsoleteFiles() {}

  /// Removes what a catalog that is durable does not name.
  ///
  /// @param keyspaces those of the catalog
  /// @param nextId the number of the next keyspace
  /// @param states the states of their engines, as the catalog has them
  /// @throws IOException when the device refuses
  static void remove(
      StoreCore store, List<KeyspaceState> keyspaces, int nextId, List<byte[]> states)
      throws IOException {
    Set<String> needed = new HashSet<>();
    for (int i = 0; i < states.size(); i++) {
      needed.addAll(keyspaces.get(i).engine().files(states.get(i)));
    }
    List<String> names = store.fileSystem().list(store.directory());
    // Not sooner: an engine that is made meanwhile may have files that are called as old ones were.
    Set<Integer> inCare = store.spareEngines().files();
    for (KeyspaceState keyspace : keyspaces) {
      if (!keyspace.options().engine().isResident()) {
        inCare.add(keyspace.files());
      }
    }
    // Windows cannot delete a file that a cursor still has open. That must not fail the flush.
    for (String name : among(names, inCare, nextId, needed)) {
      deleteIfPossible(store, List.of(name));
    }
  }

  /// Deletes the engines' files that neither the durable catalog nor an engine needs, and returns
  /// those that remain. The caller excludes flushes.
  static List<String> removeLeftovers(StoreCore store, Catalog catalog, List<String> names) {
    Set<Integer> inCare = store.spareEngines().files();
    Set<String> needed = new HashSet<>();
    Map<Integer, Engine> engines = new HashMap<>();
    store.keyspaceTable().all().forEach(each -> engines.put(each.files(), each.engine()));
    for (Catalog.Entry entry : catalog.keyspaces()) {
      Engine engine = engines.get(entry.files());
      if (engine != null && engine.kind().isResident()) {
        needed.addAll(engine.files(entry.engineState()));
      } else {
        // This includes a keyspace whose drop is not yet durable.
        inCare.add(entry.files());
      }
    }
    List<String> remaining = new ArrayList<>();
    for (String name : among(names, inCare, catalog.nextKeyspace(), needed)) {
      if (numberOf(name) >= 0 && !inCare.contains(numberOf(name))) {
        try {
          if (store.copiedFiles().keeps(name)) {
            remaining.add(name);
          } else {
            delete(store, name);
          }
        } catch (IOException _) {
          remaining.add(name);
        }
      }
    }
    return remaining;
  }

  /// Removes what a flush wrote of engines in memory that did not come to write a catalog: it was
  /// stopped, or the device is full.
  ///
  /// @param keyspaces those that the flush is of
  /// @param states the states of the first of them, as far as it came
  static void removeUnpublished(
      StoreCore store, List<KeyspaceState> keyspaces, List<byte[]> states) {
    Set<String> names = new HashSet<>();
    for (int i = 0; i < states.size(); i++) {
      KeyspaceState keyspace = keyspaces.get(i);
      byte[] named = keyspace.engineState();
      if (keyspace.engine().kind().isResident() && !Arrays.equals(states.get(i), named)) {
        names.addAll(keyspace.engine().files(states.get(i)));
        names.removeAll(keyspace.engine().files(named));
      }
    }
    deleteIfPossible(store, List.copyOf(names));
  }

  /// Takes note that files are copied, and deletes those of them that became obsolete meanwhile.
  public static void release(StoreCore store, List<String> copied) {
    List<String> obsolete = store.copiedFiles().release(copied);
    // A store that is closed may be another process's by now.
    if (store.pipeline().isOpen()) {
      deleteIfPossible(store, obsolete);
    }
  }

  private static void deleteIfPossible(StoreCore store, List<String> names) {
    try {
      delete(store, names);
    } catch (IOException e) {
      // They take space and no more; the next flush removes them.
      return;
    }
  }

  /**
   * Of these names, those of files that may be deleted.
   *
   * @param inCare the numbers of files that are in the care of an engine
   * @param nextId the number of the next keyspace: a younger one's files are not looked at
   * @param needed the files that the catalog names
   */
  private static List<String> among(
      List<String> names, Set<Integer> inCare, int nextId, Set<String> needed) {
    return names.stream().filter(name -> isObsolete(name, inCare, nextId, needed)).toList();
  }

  /// Deletes files of a store, where somebody else has not by now. Those that are being copied go
  /// when they are copied.
  ///
  /// @throws IOException when the device refuses
  static void delete(StoreCore store, List<String> names) throws IOException {
    for (String name : names) {
      if (!store.copiedFiles().keeps(name)) {
        delete(store, name);
      }
    }
  }

  private static void delete(StoreCore store, String name) throws IOException {
    try {
      store.fileSystem().delete(store.directory().resolve(name));
    } catch (NoSuchFileException gone) {
      // An engine that is closed has its files removed while a flush looks for what is obsolete.
      return;
    }
  }

  private static boolean isObsolete(
      String name, Set<Integer> inCare, int nextId, Set<String> needed) {
    StoreFileName parsed = StoreFileName.parse(name);
    return switch (parsed) {
      case StoreFileName.Temporary _ -> !isEngines(inCare, nextId, temporaryOf(name));
      case StoreFileName.Snapshot _ -> !needed.contains(name);
      case StoreFileName.Manifest _,
          StoreFileName.Sstable _,
          StoreFileName.Blob _,
          StoreFileName.Heap _,
          StoreFileName.HeapMap _ ->
          !isEngines(inCare, nextId, parsed);
      case StoreFileName.Lock _,
          StoreFileName.Catalog _,
          StoreFileName.DataKey _,
          StoreFileName.Segment _,
          StoreFileName.Foreign _ ->
          false;
    };
  }

  private static StoreFileName temporaryOf(String name) {
    return StoreFileName.parse(
        name.substring(0, name.length() - StoreFileName.TEMPORARY_SUFFIX.length()));
  }

  /// The numbers of engines' files among these names, finished or not.
  static Set<Integer> numbers(List<String> names) {
    Set<Integer> numbers = new HashSet<>();
    names.forEach(name -> numbers.add(numberOf(name)));
    numbers.remove(-1);
    return numbers;
  }

  /// Of these names, those of an engine's files, finished or not.
  ///
  /// @param files the number of its files
  static List<String> of(int files, List<String> names) {
    return names.stream().filter(name -> numberOf(name) == files).toList();
  }

  static int numberOf(String name) {
    StoreFileName parsed = StoreFileName.parse(name);
    return numberOf(parsed instanceof StoreFileName.Temporary ? temporaryOf(name) : parsed);
  }

  /** The number of an engine's files, or -1. */
  private static int numberOf(StoreFileName name) {
    return switch (name) {
      case StoreFileName.Snapshot(int files, long _) -> files;
      case StoreFileName.Sstable(int files, long _) -> files;
      case StoreFileName.Blob(int files, long _) -> files;
      case StoreFileName.Manifest(int files, long _) -> files;
      case StoreFileName.Heap(int files, long _) -> files;
      case StoreFileName.HeapMap(int files, long _) -> files;
      case StoreFileName.Temporary _,
          StoreFileName.Lock _,
          StoreFileName.Catalog _,
          StoreFileName.DataKey _,
          StoreFileName.Segment _,
          StoreFileName.Foreign _ ->
          -1;
    };
  }

  /** Whether a file is in the care of an engine: of a keyspace that there is, or a younger one. */
  private static boolean isEngines(Set<Integer> inCare, int nextId, StoreFileName name) {
    int files = name instanceof StoreFileName.Snapshot ? -1 : numberOf(name);
    return files >= 0 && (FilesNumber.keyspace(files) >= nextId || inCare.contains(files));
  }
}
