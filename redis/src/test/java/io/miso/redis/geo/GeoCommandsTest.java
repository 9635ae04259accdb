package io.miso.redis.geo;

import io.miso.redis.Transcript;
import org.junit.jupiter.api.Test;

/** The replies in the transcripts are those of Valkey 8.0.1. */
class GeoCommandsTest {

  @Test
  void positions_haveTheScoresAndDigitsOfRedis() {
    Transcript.check("""
        GEOADD g 16.3725 48.2083 Vienna 15.4395 47.0707 Graz 14.2858 48.3069 Linz -58.3816 -34.6037 Aires => 4
        ZSCORE g Vienna => 3673109837727290
        GEOPOS g Aires none => [[-58.38160246610641479, -34.60370022923218158], nil]
        GEOHASH g Vienna none => [u2edk841dy0, nil]
        GEODIST g Vienna Graz => 144562.7524
        GEODIST g Vienna Aires mi => 7340.5156
        GEODIST g Vienna none => nil
        GEOADD g XX CH 180 85.05112878 Graz 1 1 new => 1
        GEOPOS g Graz => [[180, 85.0511287799999991]]
        """);
  }

  @Test
  void searches_sortLimitAndStore() {
    Transcript.check("""
        GEOADD g 16.3725 48.2083 Vienna 15.4395 47.0707 Graz 14.2858 48.3069 Linz -58.3816 -34.6037 Aires => 4
        GEOSEARCH g FROMMEMBER Vienna BYRADIUS 150 km DESC WITHDIST => [[Graz, 144.5628], [Vienna, 0.0000]]
        GEOSEARCH g FROMLONLAT 15 48.2 BYBOX 300 50 km ASC => [Linz, Vienna]
        GEORADIUS g 15 47 500 km COUNT 1 WITHHASH => [[Graz, 3669962478100318]]
        GEORADIUS_RO g 15 47 20000 km => [Graz, Linz, Vienna, Aires]
        GEORADIUSBYMEMBER g Linz 1 m STOREDIST t => 1
        ZRANGE t 0 -1 WITHSCORES => [Linz, 0]
        GEOSEARCHSTORE t g FROMMEMBER Graz BYRADIUS 150 km => 2
        ZRANGE t 0 -1 => [Graz, Vienna]
        GEOSEARCHSTORE t none FROMMEMBER Graz BYRADIUS 1 km => 0
        EXISTS t => 0
        """);
  }

  @Test
  void invalidArguments_changeNothing() {
    Transcript.check("""
        GEOADD g 1 1 a 1 86 b => ERR invalid longitude,latitude pair 1.000000,86.000000
        GEOADD g NX XX 1 1 a => ERR syntax error
        GEOADD g 1 1 a => 1
        GEODIST g a a yards => ERR unsupported unit provided. please use M, KM, FT, MI
        GEORADIUS g 1 1 -1 m => ERR radius cannot be negative
        GEORADIUS_RO g 1 1 1 m STORE t => ERR syntax error
        GEORADIUS g 1 1 1 m ANY => ERR the ANY argument requires COUNT argument
        GEOSEARCH g FROMMEMBER b BYRADIUS 1 m => ERR could not decode requested zset member
        GEOSEARCH g FROMMEMBER a BYRADIUS 1 m BYBOX 1 1 m => ERR syntax error
        GEOSEARCH g FROMMEMBER a ASC COUNT 1 => ERR exactly one of BYRADIUS and BYBOX can be specified for GEOSEARCH
        """);
  }
}
