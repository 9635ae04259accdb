package io.miso.redis.random;

import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Generates commands over a few keys and values, so that they often meet. No reply depends on time or chance. */
final class RandomCommands {

  /** Each type has two keys. Sometimes a command gets a key of another type. */
  static final List<String> KEYS =
      List.of("s0", "s1", "h0", "h1", "e0", "e1", "z0", "z1", "l0", "l1", "x0", "x1", "p0", "p1");

  /** A word that starts with {@code $} is replaced by one of its choices, or by a key of that type. */
  private static final List<String> TEMPLATES = Stream.of("""
          SET $s $value | SET $s $value $set | SET $s $value PXAT $time | SETNX $s $value | GET $s | GETSET $s $value | GETDEL $s
          GETEX $s PERSIST | GETEX $s PXAT $time | MSET $s $value $s $value | MSETNX $s $value $s $value | MGET $s $h $s | APPEND $s $value
          STRLEN $s | GETRANGE $s $count $count | SETRANGE $s $count $value | INCR $s | INCR $s | DECR $s | INCRBY $s $integer
          DECRBY $s $integer | INCRBYFLOAT $s $fraction | SETBIT $s $count 1 | GETBIT $s $count | BITCOUNT $s | BITPOS $s 1
          BITOP XOR $s $s $s | BITFIELD $s INCRBY u4 $count 3
          DEL $key | DEL $key $key | EXISTS $key $key | TYPE $key | PEXPIREAT $key $time | PEXPIREAT $key $time $expire | PEXPIREAT $key 1
          PERSIST $key | PEXPIRETIME $key | RENAME $s $s | RENAME $h $h | RENAME $z $z | RENAME $l $l | RENAMENX $e $e | COPY $z $z REPLACE
          COPY $x $x | RENAME $p $p | DBSIZE | KEYS * | SORT $l ALPHA
          HSET $h $member $value | HSET $h $member $value $member $value | HSETNX $h $member $value | HGET $h $member | HDEL $h $member
          HINCRBY $h $member $integer | HINCRBYFLOAT $h $member $fraction | HLEN $h | HGETALL $h | HMGET $h $member $member | HSTRLEN $h $member
          SADD $e $member | SADD $e $member $member | SREM $e $member | SISMEMBER $e $member | SMEMBERS $e | SCARD $e | SMOVE $e $e $member
          SINTER $e $e | SDIFF $e $e | SUNIONSTORE $e $e $e | SINTERSTORE $e $e $e | SINTERCARD 2 $e $e
          ZADD $z $score $member | ZADD $z $score $member $score $member | ZADD $z $add $score $member | ZADD $z $add CH $score $member
          ZINCRBY $z $score $member | ZREM $z $member | ZSCORE $z $member | ZRANK $z $member | ZREVRANK $z $member | ZCARD $z
          ZRANGE $z $index $index WITHSCORES | ZRANGE $z $bound $bound BYSCORE REV LIMIT $index $index | ZCOUNT $z $bound $bound
          ZRANGEBYSCORE $z $bound $bound WITHSCORES | ZREMRANGEBYRANK $z $index $index | ZREMRANGEBYSCORE $z $bound $bound | ZPOPMIN $z
          ZPOPMAX $z $count | ZUNIONSTORE $z 2 $z $z AGGREGATE MAX | ZINTERSTORE $z 2 $z $e | ZDIFF 2 $z $z WITHSCORES | ZMPOP 2 $z $z MIN
          ZRANGESTORE $z $z $index $index
          LPUSH $l $member | RPUSH $l $member $member | RPUSH $l $member | LPUSHX $l $member | LPOP $l | RPOP $l $count | LLEN $l
          LRANGE $l $index $index | LINDEX $l $index | LSET $l $index $member | LINSERT $l $side $member $member | LREM $l $index $member
          LTRIM $l $index $index | LPOS $l $member RANK $index | LMOVE $l $l $end $end | LMPOP 2 $l $l $end
          XADD $x $id $member $value | XADD $x $id $member $value | XADD $x MAXLEN $count $id $member $value | XLEN $x | XRANGE $x - +
          XREVRANGE $x + $count COUNT 2 | XDEL $x $entry | XTRIM $x MINID $count | XREAD STREAMS $x $entry | XGROUP CREATE $x g 0
          XREADGROUP GROUP g $member COUNT 2 STREAMS $x > | XACK $x g $entry | XPENDING $x g | XGROUP DESTROY $x g
          PFADD $p $member | PFADD $p $value $value | PFCOUNT $p | PFCOUNT $p $p | PFMERGE $p $p
          """.split("[|\n]", -1))
      .map(String::strip)
      .filter(each -> !each.isEmpty())
      .toList();

  private static final Map<String, List<String>> CHOICES = Map.ofEntries(
      choices(
          "value", "a bc 0 7 -3 1.5 007 9223372036854775807 \"\" \"\\xff\\x00\" \"\\xc3\\xa4\""),
      choices("member", "a b c 1 2 \"\" \"\\xfe\" \"\\xc3\\xa4\""),
      choices("integer", "1 -1 5 0 100 9223372036854775807 -9223372036854775807 x"),
      choices("fraction", "0.5 -0.25 3 1e2 x"),
      choices("score", "0 1 2 -1 0.5 2.25 1000 inf -inf"),
      choices("bound", "0 1 (1 2 (0.5 -inf +inf"),
      choices("index", "0 1 2 -1 -2 5 -7"),
      choices("count", "0 1 2 3 9"),
      choices("time", "4000000000000 4000000001000 5000000000000"),
      choices("id", "1-* 2-* 3-* 5-* 9-* 9-*"),
      choices("entry", "1-0 2-0 3-1 9-0 9-1"),
      choices("set", "NX XX GET KEEPTTL"),
      choices("expire", "NX XX GT LT"),
      choices("add", "NX XX GT LT INCR"),
      choices("side", "BEFORE AFTER"),
      choices("end", "LEFT RIGHT"));

  private final Random random;

  RandomCommands(Random random) {
    this.random = random;
  }

  private static Map.Entry<String, List<String>> choices(String name, String words) {
    return Map.entry(name, List.of(words.split(" ", -1)));
  }

  /** Returns an inline command. */
  String next() {
    return Stream.of(pick(TEMPLATES).split(" ", -1))
        .map(word -> word.startsWith("$") ? choose(word.substring(1)) : word)
        .collect(Collectors.joining(" "));
  }

  private String choose(String name) {
    List<String> choices = CHOICES.get(name);
    if (choices != null) {
      return pick(choices);
    }
    // A sketch is a string whose bytes depend on its encoding, so only its own commands use its
    // keys.
    if (name.equals("key") || (!name.equals("p") && random.nextInt(25) == 0)) {
      return pick(name.equals("key") ? KEYS : KEYS.subList(0, KEYS.indexOf("p0")));
    }
    return name + random.nextInt(2);
  }

  private String pick(List<String> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
