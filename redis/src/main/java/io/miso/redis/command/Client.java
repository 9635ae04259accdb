package io.miso.redis.command;

import io.miso.redis.resp.Reply;

/** A connected client. Only the databases' event loop may call the methods, and a handler must leave changes to {@link Call#afterCommit}. */
public interface Client {

  /** Returns an id that is unique within this server. */
  long id();

  /** Returns the function whose databases the client uses. */
  String function();

  /** Returns 2 or 3. */
  int protocol();

  /** Returns the name from {@code CLIENT SETNAME}, or the empty string. */
  String name();

  /** Returns the remote address as {@code host:port}. */
  String address();

  /** Returns true if the client may use commands with {@link Flag#ADMIN}, which concern the whole node. */
  boolean isOperator();

  /** Sends a message, after the reply of the client's running command. A client whose output buffer is full is disconnected. */
  void push(Reply message);

  /** Records the numbers of subscriptions. A RESP2 client with any is restricted to the commands of subscribed mode. */
  void setSubscriptions(int channels, int patterns, int shardChannels);

  boolean isSubscriber();

  /** Counts memory that the server keeps for this client between commands, or releases it if negative. {@link Call#reserve} checks the limit. */
  void retain(long bytes);

  /** Runs an action once, when the client disconnects, sends {@code RESET} or changes its function. */
  void onReset(Runnable action);

  /** Returns the databases that the client's committed commands have changed, with bit n for database n. */
  int writtenDatabases();

  /** Removes bits from {@link #writtenDatabases}. */
  void clearWrittenDatabases(int bits);
}
