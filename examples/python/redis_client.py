"""A leaderboard through the Redis protocol. Usage: python3 redis_client.py [PORT]"""

import sys

import redis

port = int(sys.argv[1]) if len(sys.argv) > 1 else 6379
varve = redis.Redis(host="127.0.0.1", port=port, decode_responses=True)

with varve.pipeline(transaction=True) as transaction:
    transaction.zadd("scores", {"ada": 90, "grace": 70})
    transaction.zincrby("scores", 25, "grace")
    transaction.execute()  # durable on return

print("leader:", varve.zrevrange("scores", 0, 0, withscores=True)[0])
