package heartbeat4j.protocol.membership;

import java.lang.module.ModuleDescriptor.Version;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The oldest release of heartbeat4j with which this one cooperates. The status names an older peer,
 * and commands refuse an older node or daemon. The heartbeats of such a peer still count, because
 * it would otherwise look dead, and be fenced or have its groups started twice.
 */
public final class VersionFloor {
  public static final String RELEASE = "4.5.0";

  private static final Pattern NUMBER = Pattern.compile("\\d{1,6}(\\.\\d{1,6}){1,2}");

  private VersionFloor() {}

  /** False for Heartbeat 3, for an unknown version, and for a build that has no number. */
  public static boolean excludes(String version) {
    return isBefore(version, RELEASE);
  }

  /** Whether a peer of that version starts exclusive storage without proof that it is free. */
  public static boolean takesStorageOnSilence(String version) {
    return version.equals(PeerVersion.HEARTBEAT_3) || isBefore(version, "5.0.0");
  }

  /** Whether a peer of that version needs the fields that are encrypted, and cannot read them. */
  public static boolean cannotDecrypt(String version) {
    return isBefore(version, "5.0.0");
  }

  /** Whether a peer of that version keeps the lists of connections, and prompts their clients. */
  public static boolean promptsClients(String version) {
    return !version.equals(PeerVersion.HEARTBEAT_3) && !isBefore(version, "5.0.0");
  }

  /** Whether a node of that version can run PostgreSQL in other layouts than Debian's. */
  public static boolean supportsLayouts(String version) {
    return !isBefore(version, "5.0.0");
  }

  private static boolean isBefore(String version, String release) {
    Matcher number = NUMBER.matcher(version);
    return number.lookingAt()
        && Version.parse(number.group()).compareTo(Version.parse(release)) < 0;
  }
}
