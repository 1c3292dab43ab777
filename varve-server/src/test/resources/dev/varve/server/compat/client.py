"""Exercises the server on the given port through redis-py."""
import sys

import redis

r = redis.Redis(host="127.0.0.1", port=int(sys.argv[1]), db=3, decode_responses=True)
assert r.set("greeting", "grüß", ex=1000) and r.get("greeting") == "grüß"
r.hset("user", mapping={"name": "x", "age": 3})
assert r.hgetall("user") == {"name": "x", "age": "3"}
r.zadd("scores", {"a": 1.5, "b": 2})
assert r.zrange("scores", 0, -1, withscores=True) == [("a", 1.5), ("b", 2.0)]
assert r.pipeline().incr("n").incr("n").execute() == [1, 2]
r.mset({f"key:{i}": i for i in range(500)})
assert len(set(r.scan_iter("key:*"))) == 500
entry = r.xadd("events", {"f": "v"})
r.xgroup_create("events", "g", "0")
assert r.xreadgroup("g", "c", {"events": ">"}) == [["events", [(entry, {"f": "v"})]]]
assert r.xinfo_stream("events")["length"] == 1
assert r.info()["db3"]["keys"] == 505
assert r.command()["get"]["arity"] == 2
assert r.client_info()["db"] == 3
subscriber = r.pubsub()
subscriber.subscribe("news")
messages = subscriber.listen()
next(messages)
r.publish("news", "hello")
assert next(messages)["data"] == "hello"
print("done")
