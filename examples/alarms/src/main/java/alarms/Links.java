package alarms;

import java.util.Map;

/** The switches between the sites and the cloud. Only the page uses them; {@link Fleet} does not. */
interface Links {
  /** Returns, for each site, whether its link is switched on. */
  Map<String, Boolean> states();

  void set(String site, boolean isUp);
}
