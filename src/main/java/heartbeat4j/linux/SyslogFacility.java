package heartbeat4j.linux;

import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The names of the syslog facilities; unlike {@link NativeSyslog}, it links no C function. */
public final class SyslogFacility {
  private static final List<String> FACILITIES =
      List.of(
          "kern",
          "user",
          "mail",
          "daemon",
          "auth",
          "syslog",
          "lpr",
          "news",
          "uucp",
          "cron",
          "authpriv",
          "ftp");
  private static final int LOCAL0 = 16;

  private SyslogFacility() {}

  /** Returns the code of a logfacility name from ha.cf; empty if the name is unknown. */
  public static Optional<Integer> code(String name) {
    String lower = name.toLowerCase(Locale.ROOT);
    if (lower.matches("local[0-7]")) {
      return Optional.of(LOCAL0 + lower.charAt(5) - '0');
    }
    int number = FACILITIES.indexOf(lower.equals("security") ? "auth" : lower);
    return number < 0 ? Optional.empty() : Optional.of(number);
  }
}
