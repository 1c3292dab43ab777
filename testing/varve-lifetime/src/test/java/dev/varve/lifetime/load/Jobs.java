package dev.varve.lifetime.load;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import redis.clients.jedis.UnifiedJedis;
import redis.clients.jedis.args.ListDirection;
import redis.clients.jedis.params.SetParams;

/// A Redis job queue whose jobs finish once each, in order. Results expire and events are trimmed,
/// so it should take constant space.
final class Jobs {
  private static final List<String> KEYS =
      List.of("{q}waiting", "{q}active", "{q}jobs", "{q}counts", "{q}events");
  private static final String ADD =
"""
local n = redis.call('HINCRBY', KEYS[4], 'added', 1)
redis.call('HSET', KEYS[3], n, string.rep(redis.sha1hex(n), 10))
redis.call('LPUSH', KEYS[1], n)
return n
""";
  private static final String FINISH =
"""
local job = redis.call('HGET', KEYS[3], ARGV[1])
if job ~= string.rep(redis.sha1hex(ARGV[1]), 10) then return -1 end
redis.call('LREM', KEYS[2], 1, ARGV[1])
redis.call('HDEL', KEYS[3], ARGV[1])
redis.call('XADD', KEYS[5], 'MAXLEN', '~', 1000, '*', 'finished', ARGV[1])
return redis.call('HINCRBY', KEYS[4], 'finished', 1)
""";
  private static final String COUNT =
"""
local counts = redis.call('HMGET', KEYS[4], 'added', 'finished')
return {tonumber(counts[1]), tonumber(counts[2]), redis.call('HLEN', KEYS[3]),
  redis.call('LLEN', KEYS[1]) + redis.call('LLEN', KEYS[2])}
""";

  final Count added = new Count("added jobs", 0);
  final Count finished = new Count("finished jobs", 0);

  void add(Client client) {
    UnifiedJedis redis = client.redis();
    added.raise(() -> (Long) redis.eval(ADD, KEYS, List.of()));
  }

  void work(Client client) {
    UnifiedJedis redis = client.redis();
    String interrupted = redis.lindex(KEYS.get(1), -1);
    String job =
        interrupted != null
            ? interrupted
            : redis.blmove(KEYS.get(0), KEYS.get(1), ListDirection.RIGHT, ListDirection.LEFT, 0.05);
    if (job != null) {
      redis.set("result:" + job, job.repeat(50), SetParams.setParams().ex(30));
      finished.raise(() -> (Long) redis.eval(FINISH, KEYS, List.of(job)));
      assertEquals(Long.parseLong(job), finished.acknowledged(), "the order of jobs");
    }
  }

  void audit(UnifiedJedis redis, Map<String, Long> floors) {
    List<?> counts = (List<?>) redis.eval(COUNT, KEYS, List.of());
    added.check((Long) counts.get(0), floors.get(added.writer));
    finished.check((Long) counts.get(1), floors.get(finished.writer));
    long open = (Long) counts.get(0) - (Long) counts.get(1);
    assertEquals(List.of(open, open), counts.subList(2, 4), "stored and queued jobs");
  }
}
