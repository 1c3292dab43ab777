package dev.varve.server.redis.session;

import dev.varve.server.datatype.Databases;
import dev.varve.server.datatype.EventClass;
import dev.varve.server.datatype.KeyEvent;
import dev.varve.server.datatype.KeyListener;
import dev.varve.server.writepath.Shard;

/// Passes what happens to one shard's keys on to the sessions that wait for it.
record KeyChanges(RedisService service, Shard shard) implements KeyListener {
  @Override
  public void changed(int database, byte[] key) {
    service.multiExec.changed(database, key);
    service.blocking.changed(database, key);
    if (database != Databases.INTERNAL) {
      service.tracking.changed(shard, key);
    }
  }

  @Override
  public void replaced(int database) {
    service.multiExec.replaced(database);
    service.blocking.replaced(database);
    service.tracking.replaced(shard);
  }

  @Override
  public void flushedEmpty() {
    service.tracking.replaced(shard);
  }

  @Override
  public boolean wants(EventClass type) {
    return service.notifications.wants(type);
  }

  @Override
  public void announced(KeyEvent event) {
    service.notifications.announce(shard, event);
  }
}
