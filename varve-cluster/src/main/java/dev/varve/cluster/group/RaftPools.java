package dev.varve.cluster.group;

import com.alipay.sofa.jraft.rpc.RpcUtils;
import com.alipay.sofa.jraft.util.ThreadPoolsFactory;
import com.alipay.sofa.jraft.util.Utils;
import dev.varve.cluster.net.BoundedPool;
import java.lang.reflect.Field;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadPoolExecutor;

/// Runs JRaft's tasks on pools that lose none. Its own pools reject a task when all their threads
/// are busy, and a lost task stops a group's replication or heartbeats for good.
///
/// The pools belong to the process, as JRaft's registry does. Their queues stay short, since a
/// group has one round and a few appends in flight.
///
/// @threads safe
final class RaftPools {
  /// Each of a node's groups can hold one thread for as long as it downloads a snapshot.
  private static final ThreadPoolExecutor GROUPS = BoundedPool.create("varve-raft-", 64);

  /// Separate, so that heartbeats never wait for the groups' tasks.
  private static final ThreadPoolExecutor OVERFLOW = BoundedPool.create("varve-raft-spare-", 16);

  private static final Set<String> REGISTERED = new HashSet<>();

  private RaftPools() {}

  /// Must precede the start of a group.
  static synchronized void register(String group) {
    if (REGISTERED.isEmpty()) {
      // Each thread would keep up to 256 buffers of 4 MiB for appends, outside the memory budget.
      System.getProperties().putIfAbsent("jraft.recyclers.maxCapacityPerThread", "0");
      builtIn()
          .forEach(pool -> pool.setRejectedExecutionHandler((task, _) -> OVERFLOW.execute(task)));
    }
    if (REGISTERED.add(group)) {
      ThreadPoolsFactory.registerThreadPool(group, GROUPS);
    }
  }

  /// Returns the pools that JRaft has no setting for.
  private static List<ThreadPoolExecutor> builtIn() {
    try {
      return List.of(
          pool(RpcUtils.class, "RPC_CLOSURE_EXECUTOR"),
          pool(Utils.class, "CLOSURE_EXECUTOR"),
          pool(
              Class.forName(ThreadPoolsFactory.class.getName() + "$InternalClosureExecutorHolder"),
              "INSTANCE"));
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("this version of JRaft is not supported", e);
    }
  }

  private static ThreadPoolExecutor pool(Class<?> owner, String name)
      throws ReflectiveOperationException {
    Field field = owner.getDeclaredField(name);
    field.setAccessible(true);
    return (ThreadPoolExecutor) field.get(null);
  }
}
