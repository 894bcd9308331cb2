package heartbeat4j.balancer.ipvs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Running ipvsadm and reading /proc, with a script and a file in their place. */
class LinuxIpvsTest {
  private static final List<String> LARGE = Collections.nCopies(50_000, "-D -t 192.0.2.1:80");

  @TempDir private Path root;

  private LinuxIpvs withIpvsadm(String script, Duration timeout) throws IOException {
    Path program = Files.createDirectories(root.resolve("usr/sbin")).resolve("ipvsadm");
    Files.writeString(program, "#!/bin/sh\n" + script + "\n");
    Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
    return new LinuxIpvs(root, timeout);
  }

  private static String failure(LinuxIpvs kernel) {
    return assertThrows(IOException.class, () -> kernel.runIpvsadm(LARGE, _ -> {})).getMessage();
  }

  @Test
  void batchLargerThanAPipeDoesNotDeadlock() throws IOException {
    List<String> output = new ArrayList<>();

    withIpvsadm("exec cat", Duration.ofMinutes(1)).runIpvsadm(LARGE, output::add);

    assertEquals(LARGE, output);
  }

  @Test
  void errorOutputIsAFailureEvenWithExitCodeZero() throws IOException {
    LinuxIpvs kernel = withIpvsadm("echo No such service >&2", Duration.ofMinutes(1));

    assertEquals("ipvsadm: No such service", failure(kernel));
  }

  @Test
  void hangingIpvsadmTimesOut() throws IOException {
    LinuxIpvs kernel = withIpvsadm("exec sleep 600", Duration.ofSeconds(1));

    assertEquals("ipvsadm timed out after 1 s", failure(kernel));
  }

  @Test
  void missingIpvsadmIsReportedAsNotInstalled() {
    assertEquals("ipvsadm is not installed", failure(new LinuxIpvs(root, Duration.ZERO)));
  }

  @Test
  void checksumCoversWeightsButNotConnectionCounts() throws IOException {
    long idle = checksum("3      0          0         ");

    assertEquals(idle, checksum("3      12345      7         "));
    assertNotEquals(idle, checksum("4      0          0         "));
  }

  private long checksum(String columns) throws IOException {
    Files.writeString(
        Files.createDirectories(root.resolve("proc/net")).resolve("ip_vs"),
        "TCP  C6336464:0050 wrr  \n  -> C0000207:1F90      Masq    " + columns + "\n");
    return new LinuxIpvs(root, Duration.ZERO).serviceTableChecksum();
  }
}
