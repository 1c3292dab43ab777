package dev.varve.engine.btree;

import dev.varve.base.Bytes;
import dev.varve.engine.btree.heap.HeapLoad;
import dev.varve.engine.btree.heap.ObjectKind;
import dev.varve.engine.btree.heap.StoredObject;
import dev.varve.kv.CorruptionException;
import dev.varve.kv.FormatException;
import dev.varve.kv.Limits;
import dev.varve.kv.Varints;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// The leaves of a sorted run in key order, and their description in the log. See
/// `docs/format/mutations.md`.
record LoadedLeaves(long generation, List<LoadedLeaf> leaves) {
  private static final int FORMAT = 1;

  List<StoredObject> objects() {
    return leaves.stream().flatMap(leaf -> leaf.objects().stream()).toList();
  }

  /// Returns the index of the last leaf that starts at or before a key, or -1.
  int floor(byte[] key) {
    int low = 0;
    for (int high = leaves.size(); low < high; ) {
      int middle = (low + high) >>> 1;
      if (Bytes.compare(leaves.get(middle).first(), key) <= 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low - 1;
  }

  byte[] encode() {
    Output out = new Output();
    out.numbers(FORMAT, generation);
    for (LoadedLeaf leaf : leaves) {
      out.numbers(leaf.values().length);
      for (StoredObject object : leaf.objects()) {
        int[] places = HeapLoad.places(object);
        out.bytes(object.name());
        out.numbers(object.payloadBytes(), places.length / 2);
        for (int number : places) {
          out.numbers(Integer.toUnsignedLong(number));
        }
      }
      out.bytes(leaf.last());
      out.numbers(leaf.keys(), leaf.keyBytes(), leaf.valueBytes());
    }
    return out.toByteArray();
  }

  /// Reads only the generation of a description.
  static long generationOf(byte[] bytes, Path store) {
    return new Input(bytes, store).generation;
  }

  /// @throws CorruptionException if the bytes are no description
  /// @throws FormatException if a later release wrote them
  static LoadedLeaves decode(byte[] bytes, Path store) {
    Input in = new Input(bytes, store);
    List<LoadedLeaf> leaves = new ArrayList<>();
    while (in.at < bytes.length) {
      LargeValue[] values = new LargeValue[(int) in.number(0, Short.MAX_VALUE)];
      for (int i = 0; i < values.length; i++) {
        StoredObject object = in.object(ObjectKind.VALUE);
        in.require(LargeValue.isNamed(object));
        values[i] = new LargeValue(object);
      }
      LoadedLeaf leaf =
          new LoadedLeaf(
              in.object(ObjectKind.LEAF),
              in.key(),
              (int) in.number(1, Short.MAX_VALUE),
              in.number(1, Long.MAX_VALUE),
              in.number(0, Long.MAX_VALUE),
              values);
      in.require(Bytes.compare(leaf.first(), leaf.last()) <= 0);
      in.require(leaves.isEmpty() || Bytes.compare(leaves.getLast().last(), leaf.first()) < 0);
      leaves.add(leaf);
    }
    return new LoadedLeaves(in.generation, leaves);
  }

  private static final class Output extends ByteArrayOutputStream {
    private final byte[] varint = new byte[Varints.SIZE_MAX];

    void numbers(long... numbers) {
      for (long number : numbers) {
        write(varint, 0, Varints.write(varint, 0, number));
      }
    }

    void bytes(byte[] bytes) {
      numbers(bytes.length);
      writeBytes(bytes);
    }
  }

  private static final class Input {
    final long generation;
    private final byte[] bytes;
    private final Path store;
    int at;

    Input(byte[] bytes, Path store) {
      this.bytes = bytes;
      this.store = store;
      long format = number(1, Long.MAX_VALUE);
      if (format != FORMAT) {
        throw new FormatException(
            store, "the log has a sorted run of format " + format + "; upgrade Varve");
      }
      generation = number(1, Long.MAX_VALUE);
    }

    void require(boolean valid) {
      if (!valid) {
        throw new CorruptionException(
            store, at, "the leaves of a sorted run in the log", "an invalid field");
      }
    }

    long number(long min, long max) {
      long number = Varints.read(bytes, at, bytes.length);
      require(number >= min && number <= max);
      at += Varints.size(number);
      return number;
    }

    byte[] key() {
      int length = (int) number(1, Limits.KEY_BYTES_MAX);
      require(length <= bytes.length - at);
      at += length;
      return Arrays.copyOfRange(bytes, at - length, at);
    }

    StoredObject object(ObjectKind kind) {
      byte[] name = key();
      int payloadBytes = (int) number(1, Limits.VALUE_BYTES_MAX + 1L);
      int[] places = new int[2 * (int) number(1, (bytes.length - at) / 2)];
      Arrays.setAll(places, _ -> (int) number(0, 0xFFFF_FFFFL));
      return HeapLoad.object(kind, name, payloadBytes, generation, places);
    }
  }
}
