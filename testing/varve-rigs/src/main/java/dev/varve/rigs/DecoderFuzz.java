package dev.varve.rigs;

import dev.varve.Varve;
import dev.varve.codec.BlockCodec;
import dev.varve.codec.BlockCodecs;
import dev.varve.kv.CorruptionException;
import dev.varve.kv.EngineKind;
import dev.varve.kv.FormatException;
import dev.varve.kv.IngestedFile;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.MutationReader;
import dev.varve.kv.MutationWriter;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.Store;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Changes what decoders are given that stand alone: what commits are encoded as, compressed
/// blocks, exports. No file is around them, so many more attempts are made in the same time.
///
/// @threads one at a time
final class DecoderFuzz {
  /// Something that reads bytes.
  interface Decoder {
    /// Reads them, whatever they are.
    void decode(byte[] bytes);
  }

  /// What is fuzzed.
  ///
  /// @param name in words
  /// @param seed bytes that are sound
  /// @param seals their checksums, if they have any
  /// @param decoder reads them
  record Target(String name, byte[] seed, List<Seal> seals, Decoder decoder) {}

  private static final int BATCH = 1000;
  private static final int PLAIN_BYTES = 3000;

  private DecoderFuzz() {}

  /// All decoders.
  static List<Target> targets() {
    byte[] plain = new byte[PLAIN_BYTES];
    for (int i = 0; i < plain.length; i++) {
      plain[i] = (byte) (i % 97 * (i / 300));
    }
    byte[] export = export();
    return List.of(
        new Target("mutations", mutations(), List.of(), DecoderFuzz::readMutations),
        compressed(BlockCodecs.LZ4, plain),
        compressed(BlockCodecs.ZSTD, plain),
        new Target("exports", export, FileSeals.ofExport(export), DecoderFuzz::readExport));
  }

  /// Changes the seed of a target so many times, and has it read.
  static void run(Target target, long seed, long attempts, Findings findings) {
    try (Watched watched = new Watched(5_000)) {
      for (long first = 0; first < attempts && findings.violationCount() == 0; first += BATCH) {
        long from = first;
        long to = Math.min(attempts, first + BATCH);
        long[] at = {from};
        Watched.@Nullable Problem problem =
            watched.run(
                () -> {
                  for (; at[0] < to; at[0]++) {
                    once(target, seed, at[0]);
                  }
                  return null;
                });
        findings.count("of " + target.name, to - from);
        if (problem != null) {
          findings.violation(
              new Violation(
                  "fuzz",
                  "--decoder " + target.name + " --seed " + seed + " --attempt " + at[0],
                  target.name + ": " + problem.what(),
                  problem.cause()));
        }
      }
    }
  }

  /// Makes one attempt.
  static void once(Target target, long seed, long number) {
    Mutator mutator = new Mutator(seed * 1_000_003 + number);
    byte[] changed = target.seed.clone();
    if (target.seals.isEmpty()) {
      mutator.mutate(changed, 0, changed.length);
      if (number % 4 == 0) {
        changed = Arrays.copyOf(changed, mutator.choose(changed.length + 8));
      }
    } else {
      Seal seal = target.seals.get(mutator.choose(target.seals.size()));
      Seal.Span span = seal.covers().get(mutator.choose(seal.covers().size()));
      mutator.mutate(changed, span.from(), span.to());
      for (Seal each : target.seals) {
        each.renew(target.seed, changed);
      }
    }
    target.decoder.decode(changed);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  private static byte[] mutations() {
    MutationWriter writer = new MutationWriter(1024);
    writer.createKeyspace(1, "towns", KeyspaceOptions.of(EngineKind.LSM));
    writer.put(1, bytes("oslo"), bytes("norway"));
    writer.delete(1, bytes("rome"));
    writer.deleteRange(1, KeyRange.of(bytes("a"), bytes("b")));
    writer.ingest(1, List.of(new IngestedFile(9, 1000, 10, 42), new IngestedFile(10, 50, 1, 7)));
    writer.ingestLeaves(1, 3, bytes("leaves"));
    writer.dropKeyspace(1);
    return Arrays.copyOfRange(writer.array(), MutationWriter.HEADROOM_BYTES, writer.end());
  }

  private static void readMutations(byte[] bytes) {
    MutationReader reader = new MutationReader().reset(bytes, 0, bytes.length);
    while (reader.next()) {
      switch (reader.kind()) {
        case PUT ->
            require(reader.key().length > 0 && reader.value().length == reader.valueLength());
        case DELETE -> require(reader.key().length > 0);
        case DELETE_RANGE -> Objects.requireNonNull(reader.range());
        case CREATE_KEYSPACE -> require(!reader.name().isEmpty() || reader.optionsText() != null);
        case DROP_KEYSPACE -> require(reader.keyspace() >= 0);
        case INGEST ->
            require(reader.ingestedFiles().isEmpty() == (reader.ingestedLeaves() != null));
      }
    }
  }

  private static void require(boolean holds) {
    if (!holds) {
      throw new PromiseBroken("a mutation outside its limits");
    }
  }

  private static Target compressed(int id, byte[] plain) {
    BlockCodec codec = BlockCodecs.forWriting(id);
    byte[] room = new byte[codec.compressedSizeMax(plain.length)];
    int length = codec.compress(plain, 0, plain.length, room, 0);
    return new Target(
        codec.name() + "-blocks",
        Arrays.copyOf(room, length),
        List.of(),
        bytes -> decompress(id, bytes));
  }

  private static void decompress(int id, byte[] bytes) {
    BlockCodec codec = Objects.requireNonNull(BlockCodecs.forReading(id));
    byte[] target = new byte[PLAIN_BYTES + 2];
    boolean _ = codec.decompress(bytes, 0, bytes.length, target, 1, PLAIN_BYTES);
    if (target[0] != 0 || target[PLAIN_BYTES + 1] != 0) {
      throw new PromiseBroken("bytes outside the target were written");
    }
  }

  private static byte[] export() {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (Store store = Varve.inMemory()) {
      for (String name : List.of("notes", "towns")) {
        Keyspace keyspace = store.keyspace(name);
        for (int i = 0; i < 30; i++) {
          keyspace.put(bytes(name + i), new byte[i]);
        }
      }
      var _ = store.exportTo(out);
    }
    return out.toByteArray();
  }

  private static void readExport(byte[] bytes) {
    Path name = Path.of("fuzzed.export");
    try {
      var _ = Varve.checkExport(new ByteArrayInputStream(bytes), name, ProgressListener.NONE);
    } catch (CorruptionException e) {
      if (e.file() == null || e.offset() < 0) {
        throw new PromiseBroken("the error names no place: " + e.getMessage());
      }
    } catch (FormatException e) {
      // Another version: nothing is said of the rest.
      if (e.getMessage() == null) {
        throw e;
      }
    }
  }
}
