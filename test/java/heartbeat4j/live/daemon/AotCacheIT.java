package heartbeat4j.live.daemon;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Pair;
import heartbeat4j.live.lab.Program;
import heartbeat4j.live.lab.Shell;
import org.junit.jupiter.api.Test;

/**
 * Tests what {@code make-archives} installs, with shell scripts as the JVM. The build runs it with
 * the real JVM before the live tests.
 */
@LabTest
class AotCacheIT {
  /** Records a cache at once, and runs the given command when it is to verify one. */
  private static final String RECORDING_JAVA =
      """
      #!/bin/sh
      for option; do
          case $option in
          -XX:AOTCacheOutput=*) echo recorded >"${option#*=}" ;;
          -XX:AOTCache=*) echo "loading ${option##*/}" ;;
          -XX:AOTMode=on) %s ;;
          esac
      done
      """;

  /** Ignores SIGTERM and leaves an unfinished cache. */
  private static final String HANGING_JAVA =
      """
      #!/bin/sh
      trap '' TERM
      : >/var/lib/heartbeat/copy/lib/training.aot.d/commands.aot
      exec sleep 4242
      """;

  @Test
  void onlyVerifiedCachesAreInstalledAndAFailedRunLeavesThePreviousOnes() {
    try (Lab lab = Lab.up(Pair.BOTH_HEARTBEAT4J, 1, "primary")) {
      LabHost host = lab.host("primary");
      host.write("lib/java/release", "rw-r--r--", "JAVA_VERSION=\"99\"\n");
      String copy = "mkdir tmp copy; tar -C '%s' --exclude='*.aot*' -c . | tar -C copy -x";
      run(host, copy.formatted(Program.HOME.toAbsolutePath())).mustSucceed();

      String progress =
          makeArchives(host, RECORDING_JAVA.formatted("true"), "").mustSucceed().text();
      assertEquals(
          5, progress.lines().filter(it -> it.matches("  Step \\d of 5: .*")).count(), progress);
      assertEquals("loading commands.aot", run(host, "copy/bin/heartbeat -V").line());
      assertEquals("loading heartbeat-daemon.aot", run(host, "copy/bin/heartbeat -f").line());
      String installed = listFiles(host);

      Shell.Output rejected = makeArchives(host, RECORDING_JAVA.formatted("exit 1"), "");
      assertFailed(rejected, "make-archives: the JVM cannot load");
      assertEquals(installed, listFiles(host));

      Shell.Output hung = makeArchives(host, HANGING_JAVA, "--timeout 2");
      assertFailed(hung, "make-archives: not finished");
      lab.await(
          "its processes have ended",
          () -> host.run("pgrep", "-f", "^sleep (4242|infinity)$").exit() == 1);
      assertEquals(installed, listFiles(host));
    }
  }

  private static Shell.Output makeArchives(LabHost host, String java, String options) {
    host.write("lib/java/bin/java", "rwxr-xr-x", java);
    return run(host, "copy/lib/make-archives " + options);
  }

  /** Lists the caches with their inodes, and the temporary files. */
  private static String listFiles(LabHost host) {
    return run(host, "ls tmp; ls -di copy/lib/*.aot*").mustSucceed().text();
  }

  private static void assertFailed(Shell.Output output, String message) {
    assertEquals(1, output.exit(), output::text);
    assertTrue(output.text().contains(message), output::text);
  }

  private static Shell.Output run(LabHost host, String command) {
    String setup = "cd /var/lib/heartbeat; export JAVA_HOME=$PWD/java TMPDIR=$PWD/tmp; ";
    return host.run("sh", "-ec", setup + command);
  }
}
