package heartbeat4j.live.daemon;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.Cluster;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Program;
import heartbeat4j.live.lab.Shell;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An update replaces the JVM and the daemon's jars while the daemon runs. */
@LabTest
class ExchangedFilesIT {
  @TempDir Path directory;

  @Test
  void daemonWhoseJavaAndJarsAreGoneTakesOverAnswersAndStops() throws IOException {
    try (Cluster cluster = Cluster.build("off", 1, "compression bz2", "metrics 127.0.0.1:9694")) {
      LabHost survivor = cluster.secondary;
      survivor.setDaemon(installPrivateCopies());
      cluster.startAndAwaitGroups();

      replaceFiles();
      cluster.primary.powerCut();

      cluster.awaitAll(survivor);
      cluster.awaitOwner("p", survivor);
      cluster.assertAddressOn(survivor);
      Shell.Output status = survivor.command("ha", "status", "--verbose");
      assertTrue(status.text().contains("holds all groups"), status::text);
      String metrics = survivor.run("curl", "-s", "http://127.0.0.1:9694/metrics").text();
      assertTrue(metrics.contains("\nheartbeat_group_owner"), cluster.lab::diagnostics);
      survivor.command("heartbeat", "-r").mustSucceed();
      survivor.command("heartbeat", "-k").mustSucceed();
      assertFalse(survivor.serves("p"), cluster.lab::diagnostics);
      assertFalse(survivor.serves("s"), cluster.lab::diagnostics);
      assertFalse(survivor.holds(Cluster.FLOATING), cluster.lab::diagnostics);
    }
  }

  /**
   * Copies the build and the JVM, and returns the command that starts a daemon from these copies.
   */
  private List<String> installPrivateCopies() {
    copy(Path.of(System.getProperty("java.home")), "java");
    copy(Program.HOME.toAbsolutePath(), "heartbeat");
    return List.of(
        "env",
        "JAVA_HOME=" + directory.resolve("java"),
        directory.resolve("heartbeat/bin/heartbeat").toString(),
        "-f");
  }

  private void copy(Path from, String name) {
    Shell.run(List.of("cp", "-a", from.toString(), directory.resolve(name).toString()))
        .mustSucceed();
  }

  /** Deletes the JVM, as a package manager does, and overwrites the jars in place, as cp does. */
  private void replaceFiles() throws IOException {
    Shell.run(List.of("rm", "-r", directory.resolve("java").toString())).mustSucceed();
    try (DirectoryStream<Path> jars =
        Files.newDirectoryStream(directory.resolve("heartbeat/lib"), "*.jar")) {
      for (Path jar : jars) {
        byte[] other = new byte[(int) Files.size(jar)];
        Arrays.fill(other, (byte) 'x');
        Files.write(jar, other);
      }
    }
  }
}
