package guides;

import io.miso.sdk.StatefulObject;
import java.time.Duration;
import java.util.Optional;

public record SessionStore(StatefulObject sessions) {
  public void logIn(String token, String user, Duration idle) {
    sessions.withTtl(idle).getLWWRegister(token).assign(user);
  }

  public Optional<String> userOf(String token, Duration idle) {
    return sessions.getLWWRegister(token).getAndRenew(idle);
  }

  public void logOut(String token) {
    sessions.deleteCrdt(token);
  }
}
