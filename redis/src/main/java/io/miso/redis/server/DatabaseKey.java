package io.miso.redis.server;

import io.miso.node.operation.ObjectKey;
import io.miso.redis.keyspace.Key;

/** A key in one function's database. */
record DatabaseKey(ObjectKey database, Key key) {}
