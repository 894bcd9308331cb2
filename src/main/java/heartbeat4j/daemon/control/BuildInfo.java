package heartbeat4j.daemon.control;

import java.io.IOException;
import java.io.InputStream;
import java.util.Properties;

/**
 * The source that this program was built from, as recorded by {@code src/build/build-info.sh}.
 *
 * @param commit the Git commit; empty if it is unknown
 * @param modified whether the source had uncommitted changes
 */
public record BuildInfo(boolean release, String commit, boolean modified) {
  /** Reads the jar by its path, so a daemon must call this before an upgrade replaces it. */
  public static BuildInfo read() {
    Properties properties = new Properties();
    try (InputStream in = BuildInfo.class.getResourceAsStream("build.properties")) {
      if (in != null) {
        properties.load(in);
      }
    } catch (IOException _) {
      // The build is only displayed, so the daemon starts without knowing it.
    }
    return of(properties);
  }

  static BuildInfo of(Properties properties) {
    return new BuildInfo(
        Boolean.parseBoolean(properties.getProperty("release")),
        properties.getProperty("commit", ""),
        Boolean.parseBoolean(properties.getProperty("modified")));
  }

  public String describe() {
    return (release ? "release" : "development build")
        + ", commit "
        + (commit.isEmpty() ? "unknown" : commit)
        + (modified ? " with uncommitted changes" : "");
  }
}
