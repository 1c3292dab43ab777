package dev.varve.typed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.testing.ConcurrentNavigableMapTestSuiteBuilder;
import com.google.common.collect.testing.TestStringSortedMapGenerator;
import com.google.common.collect.testing.features.CollectionFeature;
import com.google.common.collect.testing.features.CollectionSize;
import com.google.common.collect.testing.features.MapFeature;
import dev.varve.Varve;
import dev.varve.kv.Codecs;
import dev.varve.kv.Durability;
import dev.varve.kv.EngineKind;
import dev.varve.kv.Isolation;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.Transaction;
import dev.varve.kv.TypedMap;
import dev.varve.testing.Samples;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SortedMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import junit.framework.TestResult;
import junit.framework.TestSuite;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Runs guava-testlib's suite for `ConcurrentNavigableMap`, with no test suppressed. The default
/// run takes every seventh test.
@Tag("slow")
class MapContractTest {
  /** One test uses fewer maps at a time than this, so their keyspaces can be reused. */
  private static final int MAPS = 8;

  private final Store store =
      Varve.inMemory(StoreOptions.defaults().withDurability(Durability.NONE));
  private final Queue<Transaction> transactions = new ArrayDeque<>();
  private int created;

  @AfterEach
  void close() {
    transactions.forEach(Transaction::close);
    store.close();
  }

  private TypedMap<String, String> emptyMap(EngineKind engine) {
    Keyspace keyspace = store.keyspace("map" + created++ % MAPS, KeyspaceOptions.of(engine));
    keyspace.clear();
    return store.map(keyspace, Codecs.STRING, Codecs.STRING);
  }

  @Test
  void map_passes() {
    runSuite(() -> emptyMap(EngineKind.RBTREE));
  }

  @Tag("soak")
  @ParameterizedTest
  @EnumSource(names = {"LSM", "BTREE"})
  void map_passes_on(EngineKind engine) {
    runSuite(() -> emptyMap(engine));
  }

  @Tag("soak")
  @Test
  void map_passes_in_a_transaction() {
    TypedMap<String, String> map = emptyMap(EngineKind.LSM);
    runSuite(
        () -> {
          if (transactions.size() == MAPS) {
            transactions.remove().close();
          }
          Transaction tx = store.begin(Isolation.SERIALIZABLE);
          transactions.add(tx);
          return map.in(tx);
        });
  }

  private static void runSuite(Supplier<TypedMap<String, String>> maps) {
    var generator =
        new TestStringSortedMapGenerator() {
          @Override
          protected SortedMap<String, String> create(Map.Entry<String, String>[] entries) {
            TypedMap<String, String> map = maps.get();
            for (Map.Entry<String, String> entry : entries) {
              map.set(entry.getKey(), entry.getValue());
            }
            return map;
          }
        };
    TestResult result = new TestResult();
    TestSuite suite =
        ConcurrentNavigableMapTestSuiteBuilder.using(generator)
            .named("TypedMap")
            .withFeatures(
                MapFeature.GENERAL_PURPOSE,
                CollectionFeature.SUPPORTS_ITERATOR_REMOVE,
                CollectionFeature.KNOWN_ORDER,
                CollectionSize.ANY)
            .createTestSuite();
    List<junit.framework.Test> tests = leaves(suite).toList();
    assertTrue(tests.size() > 30_000, tests.size() + " tests");
    for (int at = 0; at < tests.size(); at += Samples.size(7, 1)) {
      tests.get(at).run(result);
    }
    assertEquals(
        List.of(),
        Stream.of(result.failures(), result.errors())
            .flatMap(each -> Collections.list(each).stream())
            .limit(5)
            .toList());
  }

  private static Stream<junit.framework.Test> leaves(junit.framework.Test test) {
    return test instanceof TestSuite suite
        ? Collections.list(suite.tests()).stream().flatMap(MapContractTest::leaves)
        : Stream.of(test);
  }
}
