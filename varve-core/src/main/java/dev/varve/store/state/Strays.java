package dev.varve.store.state;

import dev.varve.format.HistoryFile;
import dev.varve.format.StoreFileName;
import dev.varve.fs.Clutter;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;

/// Files in a store's directory that are no part of the store.
///
/// @param foreign files that are none of Varve's; nobody touches them
/// @param unfinished files that were being written
/// @param ofNobody files of keyspaces that there are not
/// @param orphans files of keyspaces that there are, which these do not name
public record Strays(
    List<String> foreign, List<String> unfinished, List<String> ofNobody, List<String> orphans) {
  /// The default directory of the server's audit log.
  private static final String AUDIT = "audit";

  /// The directory in which a running server gives its address.
  private static final String RUN = "run";

  /// None.
  public static final Strays NONE = new Strays(List.of(), List.of(), List.of(), List.of());

  /// Sorts out the files of a directory.
  ///
  /// @param named those that the keyspaces name
  /// @param isKeyspace whether there is a keyspace whose files have a number, or may have had
  public static Strays among(List<String> names, Set<String> named, IntPredicate isKeyspace) {
    Strays found =
        new Strays(new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    for (String name : names) {
      switch (StoreFileName.parse(name)) {
        case StoreFileName.Foreign _ -> {
          if (!Clutter.matches(name)
              && !name.equals(AUDIT)
              && !name.equals(RUN)
              && !name.equals(HistoryFile.NAME)
              && !name.equals(HistoryFile.NAME + StoreFileName.TEMPORARY_SUFFIX)
              && !WriteHistory.isOwn(name)) {
            found.foreign.add(name);
          }
        }
        case StoreFileName.Temporary _ -> found.unfinished.add(name);
        case StoreFileName.Snapshot(int keyspace, long _) ->
            found.add(name, named, isKeyspace.test(keyspace));
        case StoreFileName.Sstable(int keyspace, long _) ->
            found.add(name, named, isKeyspace.test(keyspace));
        case StoreFileName.Manifest(int keyspace, long _) ->
            found.add(name, named, isKeyspace.test(keyspace));
        case StoreFileName.Blob(int keyspace, long _) ->
            found.add(name, named, isKeyspace.test(keyspace));
        case StoreFileName.Heap(int keyspace, long _) ->
            found.add(name, named, isKeyspace.test(keyspace));
        case StoreFileName.HeapMap(int keyspace, long _) ->
            found.add(name, named, isKeyspace.test(keyspace));
        case StoreFileName.Lock _,
            StoreFileName.Catalog _,
            StoreFileName.DataKey _,
            StoreFileName.Segment _ -> {}
      }
    }
    return found;
  }

  private void add(String name, Set<String> named, boolean hasKeyspace) {
    if (!hasKeyspace) {
      ofNobody.add(name);
    } else if (!named.contains(name)) {
      orphans.add(name);
    }
  }

  /// One sentence each.
  public List<String> notices() {
    List<String> notices = new ArrayList<>();
    foreign.forEach(name -> notices.add(name + " is not a Varve file; it is ignored"));
    unfinished.forEach(
        name -> notices.add(name + " was not finished; it is removed with the next flush"));
    ofNobody.forEach(name -> notices.add(name + " belongs to no existing keyspace and is unused"));
    orphans.forEach(name ->
        notices.add(
            name
                + " is an unused file left by a crash; it is removed when the keyspace's next"
                + " file is written, or with the next flush"));
    return notices;
  }
}
