package heartbeat4j.tools.common;

import heartbeat4j.config.ConfigFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Tells the operator of a host that has never been configured how to begin. */
public final class FreshInstallation {
  private FreshInstallation() {}

  /** Present if the directory has no ha.cf, or only a copy of the shipped sample. */
  public static Optional<String> hint(Path directory) {
    Path file = directory.resolve(ConfigFiles.HA_CF);
    return Files.notExists(file) || isSample(file)
        ? Optional.of(
            """
            This host is in no cluster yet.
              To create one: ha init NODE... --vip ADDRESS
              To join one, run on a member: ha node add NODE\
            """)
        : Optional.empty();
  }

  private static boolean isSample(Path file) {
    Path home = Path.of(System.getProperty("heartbeat.home", "/usr/lib/heartbeat4j"));
    Path sample = home.resolve("etc/ha.d").resolve(ConfigFiles.HA_CF);
    try {
      return !Files.isSameFile(sample, file) && Files.mismatch(sample, file) < 0;
    } catch (IOException _) {
      return false;
    }
  }
}
