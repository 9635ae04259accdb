package io.miso.node.site;

import java.util.regex.Pattern;

/** The names of sites, and the keys by which a site refers to its neighbours. A child's key is its name. */
public final class SiteNames {
  /** The key of the parent site. No name equals it. */
  public static final String PARENT = "..";

  /** The key of the node's own site. No name equals it. */
  public static final String OWN = ".";

  /** The rule for a name, to complete "must be". */
  public static final String RULE =
      "1 to 63 letters, digits, '.', '_' or '-', starting with a letter or digit";

  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,62}");

  private SiteNames() {}

  public static boolean isValid(String name) {
    return NAME.matcher(name).matches();
  }

  /** Names a site in a message. */
  public static String describe(String name) {
    return name.isEmpty() ? "the default site" : "site '" + name + "'";
  }
}
