import io.lettuce.core.RedisClient;
import io.lettuce.core.pubsub.RedisPubSubAdapter;
import java.io.PrintStream;
import java.util.Arrays;

/** {@code Lettuce HOST FILE CHANNEL...} appends each message to the file. */
final class Lettuce {
  public static void main(String[] args) throws Exception {
    PrintStream file = new PrintStream(args[1]);
    var connection = RedisClient.create("redis://jobs:any@" + args[0]).connectPubSub();
    connection.addListener(new RedisPubSubAdapter<>() {
      @Override
      public void message(String channel, String message) {
        file.println(channel + " " + message);
      }
    });
    connection.sync().subscribe(Arrays.copyOfRange(args, 2, args.length));
    Thread.currentThread().join();
  }
}
