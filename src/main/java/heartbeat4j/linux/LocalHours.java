package heartbeat4j.linux;

import java.io.IOException;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.LocalTime;
import java.time.ZoneId;

/** Provides the local time of day in the host's current time zone. */
public final class LocalHours {
  private static final Path ZONE = Path.of("/etc/localtime");
  private static final String ZONES = "/zoneinfo/";

  private LocalHours() {}

  public static LocalTime now() {
    return LocalTime.now(System.getenv("TZ") == null ? readTimeZone(ZONE) : ZoneId.systemDefault());
  }

  /** The JVM reads the zone only once, but an operator may change it while the daemon runs. */
  static ZoneId readTimeZone(Path link) {
    try {
      String file = link.toRealPath().toString();
      int name = file.indexOf(ZONES);
      return name < 0 ? ZoneId.systemDefault() : ZoneId.of(file.substring(name + ZONES.length()));
    } catch (IOException | DateTimeException e) {
      // Without that file the host uses UTC, and so does the JVM's default.
      return ZoneId.systemDefault();
    }
  }
}
