package heartbeat4j.live.lab;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;

/** The release from which a rolling upgrade starts, as test/lab/release.sh builds it. */
public final class PreviousRelease {
  public static final String VERSION = "4.5.0";

  private static final String COMMIT = "e4348fa3";

  /** The result of {@code release.sh --deb}. */
  public static final Path DEBIAN_PACKAGE = Path.of("target/releases", COMMIT + ".deb");

  private PreviousRelease() {}

  /** Returns the counterpart of {@link Program#HOME}, or skips the test if it is not built. */
  public static Path home() {
    Path home = Path.of("target/releases", COMMIT).toAbsolutePath();
    assumeTrue(Files.isDirectory(home), home + " is missing; run test/lab/release.sh");
    return home;
  }
}
