import io.miso.sdk.GCounter;
import io.miso.sdk.Miso;
import io.miso.sdk.MisoException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/**
 * Increments a counter in each of some functions, with the SDK's default call timeout: {@code Caller HOST COUNTER FUNCTION...}. For each call, it prints the
 * function, the Unix time in milliseconds, and the counter's value or the failure.
 */
final class Caller {
  private static final long INTERVAL_NANOS = 20_000_000;

  public static void main(String[] args) {
    for (String function : List.of(args).subList(2, args.length)) {
      Miso miso = Miso.builder().host(args[0]).function(function).connectTimeout(Duration.ofMinutes(1)).connect();
      new Thread(() -> call(function, miso.statefulObject().getGCounter(args[1]))).start();
    }
  }

  private static void call(String function, GCounter counter) {
    while (true) {
      String result;
      try {
        result = Long.toString(counter.add(1));
      } catch (MisoException e) {
        result = e.toString();
      }
      System.out.println(function + " " + System.currentTimeMillis() + " " + result);
      LockSupport.parkNanos(INTERVAL_NANOS);
    }
  }
}
