import io.miso.sdk.ElementType;
import io.miso.sdk.Miso;
import io.miso.sdk.MisoException;
import io.miso.sdk.StatefulObject;
import java.time.Duration;

/** A function that changes and reads a little of everything, at the node of MISO_HOST_IP and MISO_HOST_PORT, until it is ended. */
final class Busy {
  private Busy() {}

  public static void main(String[] args) throws InterruptedException {
    Duration patience = Duration.ofMinutes(1); // six JVMs start at once
    try (Miso miso = Miso.builder().connectTimeout(patience).callTimeout(patience).connect()) {
      StatefulObject object = miso.statefulObject();
      for (long i = 0; ; i++) {
        object.getPNCounter("sum").add(1);
        object.getORSet("recent", ElementType.NUMBER).add(i % 100);
        object.getLWWRegister("last", ElementType.NUMBER).assign(i);
        object.getEWFlag("even").getValue();
        try {
          object.getPNCounter("x".repeat(1025) + i).add(1);
          throw new IllegalStateException("a name of any length is taken");
        } catch (MisoException expected) {
          // One of the things that the metrics are to show.
        }
        Thread.sleep(20);
      }
    }
  }
}
