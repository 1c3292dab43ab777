package dev.varve.cluster.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.entity.EnumOutter;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.impl.LogManagerImpl;
import com.google.protobuf.ByteString;
import dev.varve.fs.CrashImage;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.Change;
import dev.varve.kv.KeyRange;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.UsageException;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;

/// The stored formats, and the durability of logs and votes.
final class StorageTest {
  @Test
  void entries_have_the_documented_bytes() {
    byte[] key = {'k'};
    ByteBuffer entry =
        EntryCodec.encode(
            List.of(
                new Change.Put("a", key, new byte[] {'v'}),
                new Change.Delete("a", key),
                new Change.DeleteRange("b", KeyRange.atLeast(key))));
    assertEquals(
        "01" + "010161" + "02016b0176" + "03016b" + "010162" + "04016b00",
        HexFormat.of().formatHex(ByteString.copyFrom(entry.slice()).toByteArray()));
    assertEquals(entry, EntryCodec.encode(EntryCodec.decode(entry)));
    assertThrows(UsageException.class, () -> EntryCodec.decode(entry.put(0, (byte) 2)));
  }

  @Test
  void logs_and_votes_of_each_group_survive_power_loss() {
    MemoryFileSystem files = new MemoryFileSystem();
    PeerId candidate = new PeerId("host", 1, 7);
    try (RaftStore store = open(files)) {
      for (int group = 0; group < 3; group++) {
        new RaftLog(store, group)
            .appendEntries(LongStream.rangeClosed(1, 9).mapToObj(StorageTest::entry).toList());
      }
      new RaftLog(store, 0).truncateSuffix(6);
      new RaftLog(store, 0).truncatePrefix(3);
      new RaftLog(store, 1).reset(5);
      new Votes(store, 1).setTermAndVotedFor(8, candidate);
      try (RaftStore after = open(files.crash(new CrashImage(1, CrashImage.Mode.SYNCED_ONLY)))) {
        assertEquals(
            List.of("3-6", "5-4", "1-9"),
            IntStream.range(0, 3)
                .mapToObj(group -> new RaftLog(after, group))
                .map(log -> log.getFirstLogIndex() + "-" + log.getLastLogIndex())
                .toList());
        assertEquals(8, new Votes(after, 1).getTerm());
        assertEquals(candidate, new Votes(after, 1).getVotedFor());
        assertTrue(new Votes(after, 0).getVotedFor().isEmpty());
      }
    }
  }

  @Test
  void the_term_of_a_large_entry_is_found_without_reading_it() throws ReflectiveOperationException {
    try (RaftStore store = open(new MemoryFileSystem())) {
      RaftLog log = new RaftLog(store, 0);
      LogManagerImpl manager = new LogManagerImpl();
      Field storage = LogManagerImpl.class.getDeclaredField("logStorage");
      Field options = LogManagerImpl.class.getDeclaredField("raftOptions");
      Method term = LogManagerImpl.class.getDeclaredMethod("getTermFromLogStorage", long.class);
      AccessibleObject.setAccessible(new AccessibleObject[] {storage, options, term}, true);
      storage.set(manager, log);
      options.set(manager, new RaftOptions());

      log.appendEntries(List.of(large(1, 1), large(2, 1), entry(3)));
      log.truncateSuffix(1);
      assertEquals(0L, term.invoke(manager, 2));
      log.appendEntries(List.of(large(2, 5), entry(3)));
      assertEquals(1 << 20, log.getEntry(2).getData().remaining());

      store.entries.put(RaftStore.key('e', 0, 2), new byte[] {0});
      assertEquals(5L, term.invoke(manager, 2));
    }
  }

  private static LogEntry large(long index, long term) {
    LogEntry entry = new LogEntry(EnumOutter.EntryType.ENTRY_TYPE_DATA);
    entry.setId(new LogId(index, term));
    entry.setData(ByteBuffer.allocate(1 << 20));
    return entry;
  }

  private static RaftStore open(MemoryFileSystem files) {
    return new RaftStore(
        Disk.of(files, StoreOptions.defaults()), Path.of("/raft"), Assertions::fail);
  }

  private static LogEntry entry(long index) {
    LogEntry entry = new LogEntry(EnumOutter.EntryType.ENTRY_TYPE_NO_OP);
    entry.setId(new LogId(index, 1));
    return entry;
  }
}
