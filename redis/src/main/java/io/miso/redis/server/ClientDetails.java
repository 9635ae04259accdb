package io.miso.redis.server;

/** The properties of a client that {@code CLIENT LIST} shows. Times are {@link Server#seconds}. */
final class ClientDetails {

  /** The maximum length of a name or version. */
  static final int MAX_LABEL_BYTES = 1024;

  final long connectedAt;
  long activeAt;

  /** The time of the connection or of the last {@code RESET} that ended a login. */
  long resetAt;

  String name = "";
  String libraryName = "";
  String libraryVersion = "";
  String lastCommand = "NULL";
  int channels;
  int patterns;
  int shardChannels;
  long commands;
  boolean isMonitor;
  boolean isNoEvict;
  boolean isNoTouch;
  boolean isReadOnly;

  ClientDetails(long now) {
    connectedAt = now;
    activeAt = now;
    resetAt = now;
  }

  int labelBytes() {
    return name.length() + libraryName.length() + libraryVersion.length();
  }

  boolean isSubscriber() {
    return channels + patterns + shardChannels > 0;
  }

  void reset() {
    name = "";
    isNoEvict = false;
    isNoTouch = false;
    isReadOnly = false;
  }
}
