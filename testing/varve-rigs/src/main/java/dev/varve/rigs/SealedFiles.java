package dev.varve.rigs;

import dev.varve.base.Bytes;
import dev.varve.format.StoreFileName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/// Sound files of one store, with all of their checksums: after any change in place they can be
/// made to look as if a store had written them so.
///
/// A checksum that stands somewhere else too, because another file or another part of this one
/// refers to what it covers, is made right there as well.
///
/// @threads immutable
final class SealedFiles {
  /** After so many rounds whatever is left is left: a reference to itself, made by a change. */
  private static final int ROUNDS_MAX = 8;

  /** Where a checksum is repeated. */
  private record Place(String file, int at) {}

  private final Map<String, byte[]> sound;
  private final Map<String, List<Seal>> seals = new TreeMap<>();
  private final Map<Integer, List<Place>> repeated = new HashMap<>();

  /// @param sound each file by its name
  SealedFiles(Map<String, byte[]> sound) {
    this.sound = sound;
    sound.forEach((name, bytes) -> seals.put(name, FileSeals.of(name, bytes, slots(name))));
    for (Map.Entry<String, List<Seal>> file : seals.entrySet()) {
      for (Seal seal : file.getValue()) {
        if (!seal.isSum()) {
          repeated.put((int) seal.read(bytes(sound, file.getKey())), new ArrayList<>());
        }
      }
    }
    sound.forEach(this::findRepeated);
  }

  private static byte[] bytes(Map<String, byte[]> files, String name) {
    return Objects.requireNonNull(files.get(name));
  }

  private List<Integer> slots(String name) {
    return StoreFileName.parse(name) instanceof StoreFileName.Heap(int keyspace, long _)
        ? DamageCorpus.slots(sound, keyspace).stream().map(slot -> (int) slot.offset()).toList()
        : List.of();
  }

  private void findRepeated(String name, byte[] bytes) {
    for (int at = 0; at + Integer.BYTES <= bytes.length; at++) {
      List<Place> places = repeated.get(Bytes.getInt(bytes, at));
      if (places != null) {
        places.add(new Place(name, at));
      }
    }
  }

  /// The files as they were.
  Map<String, byte[]> sound() {
    return sound;
  }

  /// The checksums of a file.
  List<Seal> seals(String name) {
    return seals.getOrDefault(name, List.of());
  }

  /// All files with one of them changed in place, and every checksum right.
  Map<String, byte[]> with(String name, byte[] changed) {
    Map<String, byte[]> files = new TreeMap<>(sound);
    files.put(name, changed.clone());
    List<String> stale = new ArrayList<>(List.of(name));
    for (int round = 0; round < ROUNDS_MAX && !stale.isEmpty(); round++) {
      List<String> next = new ArrayList<>();
      for (String file : stale) {
        renew(files, file, next);
      }
      stale = next;
    }
    return files;
  }

  private void renew(Map<String, byte[]> files, String name, List<String> stale) {
    byte[] before = bytes(sound, name);
    byte[] bytes = bytes(files, name);
    for (Seal seal : seals(name)) {
      long old = seal.read(bytes);
      seal.renew(before, bytes);
      long fresh = seal.read(bytes);
      if (old == fresh || seal.isSum()) {
        continue;
      }
      for (Place place : repeated.getOrDefault((int) seal.read(before), List.of())) {
        boolean here = place.file.equals(name);
        if (here && place.at == seal.at()) {
          continue;
        }
        byte[] other = bytes(files, place.file);
        if (Bytes.getInt(other, place.at) != (int) fresh) {
          if (other == sound.get(place.file)) {
            other = other.clone();
            files.put(place.file, other);
          }
          Bytes.putInt(other, place.at, (int) fresh);
          if (!stale.contains(place.file) && (!here || place.at < seal.at())) {
            stale.add(place.file);
          }
        }
      }
    }
  }
}
