package guides;

import io.miso.sdk.LogEntry;
import io.miso.sdk.StatefulObject;
import java.util.List;

public record ActivityFeed(StatefulObject feeds) {
  private static final int MAX_ENTRIES = 100;

  public void post(String user, String event) {
    feeds.getLog(user, MAX_ENTRIES).append(event);
  }

  public List<String> latest(String user, int count) {
    return feeds.getLog(user).latest(count).stream().map(LogEntry::element).toList();
  }
}
