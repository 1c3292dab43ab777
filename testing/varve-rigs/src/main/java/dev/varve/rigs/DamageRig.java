package dev.varve.rigs;

import dev.varve.format.StoreFileName;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.CorruptionException;
import dev.varve.kv.FormatException;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.VarveException;
import dev.varve.kv.VerifyReport;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/// Damages every file of a store in every way, opens it, reads all of it and verifies it. The
/// answer must be the right one or a typed error that names a file and a place in it; a refused
/// opening must leave every byte as it was; after a clean close each flipped bit must be noticed.
///
/// @threads one at a time; cases may run beside each other
final class DamageRig implements AutoCloseable {
  /// Which damage is done.
  ///
  /// @param stride every how manieth damage, counted through, past the headers; 1 for all
  /// @param only the number of the one damage to do, or -1
  record Sample(int stride, long only) {
    boolean takes(long number, boolean header) {
      return only >= 0 ? number == only : header || number % stride == 0;
    }
  }

  /// How a damaged store is opened and looked at: as it is, or with a planted bug.
  interface Reader {
    /// Opens a store.
    RigStore open(MemoryFileSystem fs, RigCase rigCase);

    /// Verifies an open store.
    default VerifyReport verify(RigStore store) {
      return store.store().verify(true, ProgressListener.NONE);
    }
  }

  /// Opens a store as it is.
  static final Reader PLAIN =
      (fs, rigCase) -> new RigStore(fs, rigCase, rigCase.options(), new HandClock());

  private static final int HEADER_BYTES = 128;
  private static final int BLOCK_BYTES = 512;

  /** The polynomial of CRC-32C. XORed into any five bytes, it leaves their checksum unchanged. */
  private static final byte[] FORGERY = {(byte) 0xF1, 0x76, (byte) 0xEC, 0x05, 0x01};

  private static final int ENOUGH = 40;

  private final RigCase rigCase;
  private final Reader reader;
  private final Sample sample;
  private final Findings findings;
  private final Watched watched;
  private final DamageCorpus corpus;
  private final String unneeded;
  private final int enough;
  private long number;

  /// @param timeoutMillis how long one attempt may take
  DamageRig(RigCase rigCase, Reader reader, Sample sample, long timeoutMillis, Findings findings) {
    this.rigCase = rigCase;
    this.reader = reader;
    this.sample = sample;
    this.watched = new Watched(timeoutMillis);
    this.findings = findings;
    this.enough = reader == PLAIN && rigCase.bug() == PlantedBug.NONE ? ENOUGH : 1;
    this.corpus = DamageCorpus.make(rigCase);
    this.unneeded = corpus.unneeded(rigCase);
  }

  @Override
  public void close() {
    watched.close();
  }

  /// Does all damage of the sample.
  void sweep() {
    corpus.work().count(findings);
    for (boolean clean : new boolean[] {true, false}) {
      Map<String, byte[]> files = clean ? corpus.closed() : corpus.crashed();
      findings.count("files", files.size());
      attempt(files, "nothing at all", clean, false);
      for (Map.Entry<String, byte[]> file : files.entrySet()) {
        flips(files, file.getKey(), file.getValue(), clean);
        blocks(files, file.getKey(), file.getValue(), clean);
        lengths(files, file.getKey(), file.getValue(), clean);
        wholes(files, file.getKey(), clean);
        if (rigCase.encrypted()) {
          forgeries(files, file.getKey(), file.getValue(), clean);
        }
      }
    }
    for (DamageCorpus store : List.of(corpus, DamageCorpus.withLongLog(rigCase))) {
      removals(store, true);
      removals(store, false);
    }
  }

  /**
   * Removes each pair of files, each suffix of the directory, and each suffix of a lane or
   * keyspace.
   */
  private void removals(DamageCorpus store, boolean clean) {
    Map<String, byte[]> files = clean ? store.closed() : store.crashed();
    List<String> names = new ArrayList<>(files.keySet());
    names.remove(StoreFileName.LOCK);
    Set<List<String>> removals = new LinkedHashSet<>();
    for (int i = 0; i < names.size(); i++) {
      String first = names.get(i);
      List<String> suffix = names.subList(i, names.size());
      String family = first.substring(0, first.lastIndexOf('-') + 1);
      removals.add(suffix);
      removals.add(suffix.stream().filter(name -> name.startsWith(family)).toList());
      suffix.stream().skip(1).forEach(second -> removals.add(List.of(first, second)));
    }
    // An empty directory is a new store.
    removals.remove(names);
    for (List<String> removed : removals) {
      Map<String, byte[]> left = new TreeMap<>(files);
      removed.forEach(left::remove);
      attempt(new Attempt(store, left, clean, false), removed + ": missing");
      findings.count("sets of files removed", 1);
    }
  }

  private void flips(Map<String, byte[]> files, String name, byte[] bytes, boolean clean) {
    // The holder's lines in the lock file are for people, what nothing needs nobody reads, and what
    // lies behind the last record of a segment that another follows, or in a heap in no slot that
    // its map names, is whatever the file held before.
    boolean unread = name.equals(StoreFileName.LOCK) || unneeded.contains(name + " is ");
    BitSet covered = unread ? new BitSet() : DamageCorpus.covered(files, name);
    for (int at = 0; at < bytes.length; at++) {
      for (int bit = 0; bit < 8; bit++) {
        boolean header = at < HEADER_BYTES && bit == at % 8;
        if (take(header)) {
          byte[] damaged = bytes.clone();
          damaged[at] ^= (byte) (1 << bit);
          attempt(
              with(files, name, damaged),
              name + ": bit " + bit + " of byte " + at + " flipped",
              clean,
              clean && covered.get(at));
          findings.count(covered.get(at) ? "flips" : "flips of what nothing reads", 1);
        }
      }
    }
  }

  /** Changes that only authentication can detect. */
  private void forgeries(Map<String, byte[]> files, String name, byte[] bytes, boolean clean) {
    for (int at = 0; at + FORGERY.length <= bytes.length; at++) {
      if (take(false)) {
        byte[] forged = bytes.clone();
        for (int i = 0; i < FORGERY.length; i++) {
          forged[at + i] ^= FORGERY[i];
        }
        attempt(with(files, name, forged), name + ": forged at " + at, clean, false);
        findings.count("forgeries", 1);
      }
    }
  }

  private void blocks(Map<String, byte[]> files, String name, byte[] bytes, boolean clean) {
    for (int at = 0; at < bytes.length; at += BLOCK_BYTES) {
      for (int fill : new int[] {0, 0xFF, -1}) {
        byte[] damaged = bytes.clone();
        int end = Math.min(at + BLOCK_BYTES, bytes.length);
        if (fill >= 0) {
          Arrays.fill(damaged, at, end, (byte) fill);
        } else {
          int from = (at + bytes.length / 2) % Math.max(1, bytes.length - (end - at) + 1);
          System.arraycopy(bytes, from, damaged, at, end - at);
        }
        if (take(false) && !Arrays.equals(bytes, damaged)) {
          String how = fill == 0 ? "zeroed" : fill > 0 ? "filled with FF" : "misdirected";
          attempt(with(files, name, damaged), name + ": block at " + at + " " + how, clean, false);
          findings.count("blocks", 1);
        }
      }
    }
  }

  private void lengths(Map<String, byte[]> files, String name, byte[] bytes, boolean clean) {
    for (int length = 0; length < bytes.length; length++) {
      if (take(length == 0 || length == bytes.length - 1)) {
        attempt(
            with(files, name, Arrays.copyOf(bytes, length)),
            name + ": cut to " + length,
            clean,
            false);
        findings.count("lengths", 1);
      }
    }
    for (int more : new int[] {1, 8, 4096}) {
      attempt(
          with(files, name, Arrays.copyOf(bytes, bytes.length + more)),
          name + ": " + more + " zeros behind",
          clean,
          false);
    }
  }

  /** Files that are missing, swapped, older, or another store's. */
  private void wholes(Map<String, byte[]> files, String name, boolean clean) {
    number++;
    attempt(with(files, name, null), name + ": missing", clean, false);
    for (Map.Entry<String, byte[]> other : files.entrySet()) {
      if (other.getKey().compareTo(name) > 0) {
        Map<String, byte[]> swapped = with(files, name, other.getValue());
        byte[] own = files.get(name);
        if (own != null) {
          swapped.put(other.getKey(), own);
          attempt(swapped, name + ": swapped with " + other.getKey(), clean, false);
        }
      }
    }
    for (Map<String, byte[]> version : corpus.older()) {
      byte[] older = version.get(name);
      if (older != null && !Arrays.equals(older, files.get(name))) {
        attempt(with(files, name, older), name + ": an older version", clean, false);
        findings.count("stale files", 1);
      }
    }
    byte[] foreign = corpus.foreign().get(name);
    if (foreign != null) {
      attempt(with(files, name, foreign), name + ": another store's", clean, false);
    }
  }

  private boolean take(boolean header) {
    boolean taken = sample.takes(number, header);
    if (!taken) {
      number++;
    }
    return taken && findings.violationCount() < enough;
  }

  private static Map<String, byte[]> with(
      Map<String, byte[]> files, String name, byte @Nullable [] bytes) {
    Map<String, byte[]> changed = new TreeMap<>(files);
    if (bytes == null) {
      changed.remove(name);
    } else {
      changed.put(name, bytes);
    }
    return changed;
  }

  /** Opens a damaged store in time. */
  private void attempt(
      Map<String, byte[]> damaged, String what, boolean clean, boolean mustBeNoticed) {
    attempt(new Attempt(corpus, damaged, clean, mustBeNoticed), what);
  }

  private void attempt(Attempt attempt, String what) {
    long own = number++;
    if ((sample.only >= 0 && own != sample.only) || findings.violationCount() >= enough) {
      return;
    }
    findings.count("attempts", 1);
    Watched.@Nullable Problem problem = watched.run(attempt);
    if (problem != null) {
      findings.violation(
          new Violation(
              "damage",
              rigCase + " --damage " + own,
              (attempt.clean ? "closed store, " : "crashed store, ") + what + ": " + problem.what(),
              problem.cause()));
    }
  }

  /** One opening; answers what is wrong, or null. */
  private final class Attempt implements Callable<@Nullable String> {
    private final DamageCorpus corpus;
    private final Map<String, byte[]> files;
    private final boolean clean;
    private final boolean mustBeNoticed;

    Attempt(DamageCorpus corpus, Map<String, byte[]> files, boolean clean, boolean mustBeNoticed) {
      this.corpus = corpus;
      this.files = files;
      this.clean = clean;
      this.mustBeNoticed = mustBeNoticed;
    }

    @Override
    public @Nullable String call() {
      MemoryFileSystem fs = DamageCorpus.fileSystem(files);
      RigStore store;
      try {
        store = reader.open(fs, rigCase);
      } catch (CorruptionException e) {
        findings.count("refused as damaged", 1);
        return e.file() == null || e.offset() < 0
            ? "the error names no place: " + e.getMessage()
            : changed(fs, files);
      } catch (FormatException e) {
        findings.count("refused as no store or another version", 1);
        return changed(fs, files);
      } catch (VarveException e) {
        return "refused as " + e.getClass().getSimpleName() + ": " + e.getMessage();
      }
      @Nullable String problem = read(store);
      return problem == null && !fs.openFiles().isEmpty()
          ? "files stay open: " + fs.openFiles()
          : problem;
    }

    private @Nullable String read(RigStore store) {
      try {
        return compare(store);
      } catch (CorruptionException e) {
        // Engines that keep entries in files meet damage when they read it.
        findings.count("reads refused as damaged", 1);
        if (e.file() == null || e.offset() < 0) {
          return "the error names no place: " + e.getMessage();
        }
        String name = String.valueOf(e.file().getFileName());
        return reader.verify(store).problems().stream().noneMatch(text -> text.contains(name))
            ? "verification does not name " + name + ", where a read found damage"
            : null;
      } finally {
        store.close();
      }
    }

    private @Nullable String compare(RigStore store) {
      long last = store.recovered();
      if (!clean
          && last >= corpus.closedLast()
          && last < corpus.least(false)
          && store.difference(corpus.state(last)) == null
          && corpus.isNewestReplaced(files)) {
        // Nothing else tells what the last process wrote there: see docs/operations/durability.md.
        findings.count("known gap: newest segment replaced by an older copy of itself", 1);
        return null;
      }
      if (last < corpus.least(clean) || last > corpus.last(clean)) {
        return "it opened with " + last + " commits of " + corpus.last(clean);
      }
      @Nullable String difference = store.difference(corpus.state(last));
      if (difference != null) {
        return "a wrong answer: " + difference;
      }
      VerifyReport report = reader.verify(store);
      if (!report.isSound()) {
        findings.count("found by verification", 1);
      } else {
        findings.count("harmless", 1);
      }
      return report.isSound() && mustBeNoticed ? "nobody noticed" : null;
    }

    /** What a refused opening changed, or null. */
    private @Nullable String changed(MemoryFileSystem fs, Map<String, byte[]> were) {
      Map<String, byte[]> are = new TreeMap<>(DamageCorpus.files(fs));
      if (!were.containsKey(StoreFileName.LOCK)) {
        are.remove(StoreFileName.LOCK);
      }
      if (!are.keySet().equals(were.keySet())) {
        return "a refused opening left the files " + are.keySet() + " of " + were.keySet();
      }
      for (Map.Entry<String, byte[]> file : were.entrySet()) {
        if (!Arrays.equals(file.getValue(), are.get(file.getKey()))) {
          return "a refused opening changed " + file.getKey();
        }
      }
      return null;
    }
  }
}
