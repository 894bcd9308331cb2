package heartbeat4j.live.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Pair;
import heartbeat4j.live.lab.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Installs each file of a release on a host without Java. */
@LabTest
@Tag("release")
@Execution(ExecutionMode.SAME_THREAD)
class InstallationIT {
  private static final String HOME = "/usr/lib/heartbeat4j";

  private static final String NEW_HOST =
      """
      dpkg --purge heartbeat
      rm -rf /var/lib/systemd/deb-systemd-helper-enabled
      sed -i '/^hacluster /d' /var/lib/dpkg/statoverride
      sed -i '/^hacluster:/d; /^haclient:/d' /etc/passwd /etc/shadow /etc/group /etc/gshadow
      mount --mkdir -t tmpfs tmpfs /usr/lib/jvm
      ! command -v java
      """;

  @ParameterizedTest
  @EnumSource
  void installsWithoutJavaRunsTheDemoAndIsRemoved(ReleaseFormat format) throws IOException {
    try (Lab lab = Lab.withOwnSystem(Pair.BOTH_HEARTBEAT3, "alice")) {
      LabHost host = lab.host("alice");
      run(host, NEW_HOST);
      // All formats call the same function for the AOT caches, which takes a minute.
      boolean withCaches = format == ReleaseFormat.DEB;
      if (!withCaches) {
        run(host, "ln -sf true /usr/bin/nice");
      }

      String output = format.install(lab, host).mustSucceed().text();

      assertEquals("hacluster : haclient", run(host, "groups hacluster"));
      assertEquals("enabled", run(host, "systemctl is-enabled heartbeat"));
      String caches = run(host, "find " + HOME + "/lib -name '*.aot'");
      assertEquals(withCaches ? 2 : 0, caches.lines().count(), output);
      // An ordinary user can run the commands, and gets the bundled runtime.
      String version = run(host, "setpriv --reuid=65534 /usr/bin/ha version");
      assertTrue(version.contains(HOME + "/runtime"), version);
      assertTrue(version.contains(expectedBuild()), version);
      String demo = run(host, "ha demo --fast");
      assertTrue(demo.contains("TCP client: answered by bob"), demo);
      assertTrue(demo.contains("3. alice returns"), demo);

      format.remove(host).mustSucceed();
      String left = "find /usr/bin /usr/sbin /usr/lib -maxdepth 1 -name heartbeat4j -o ";
      assertEquals("", run(host, left + "-lname '*/heartbeat4j/*'"));
    }
  }

  private static String expectedBuild() {
    String commit = Shell.run(List.of("git", "rev-parse", "--short=7", "HEAD")).line();
    boolean committed = Shell.run(List.of("git", "status", "--porcelain")).line().isEmpty();
    return (committed ? "release, commit " : "commit ") + commit;
  }

  @Test
  void installScriptRefusesAnUnsuitableHostAndChangesNothing() throws IOException {
    try (Lab lab = Lab.withOwnSystem(Pair.BOTH_HEARTBEAT3, "alice")) {
      LabHost host = lab.host("alice");
      Path archive = lab.directory().resolve("alice/log/release.tar.gz");
      Files.copy(ReleaseFormat.ARCHIVE.file(), archive);
      run(host, "mkdir /opt/new; tar -C /opt/new --strip-components=1 -xf /var/log/*.tar.gz");
      String install = "/opt/new/install.sh";

      assertRefused(host, install, "belongs to a package");
      run(host, NEW_HOST);
      assertRefused(host, "setpriv --reuid=65534 " + install, "as root");
      assertRefused(host, install + " --remove", "is not installed");
      assertRefused(host, stub("uname", "sparc64") + install, "this host is sparc64");
      assertRefused(host, stub("getconf", "glibc 2.9") + install, "needs glibc 2.28");
      for (String path : List.of("/usr/local/sbin/ha", "/usr/sbin/hb_standby")) {
        assertRefused(host, "echo other >" + path + "; " + install, path);
        assertEquals("other", run(host, "cat " + path + "; rm " + path));
      }

      run(host, "mkdir " + HOME + "; mount -t tmpfs -o size=8m tmpfs " + HOME);
      assertNotEquals(0, host.run(install).exit());
      assertEquals("", run(host, "find " + HOME + " /etc/ha.d/ /usr/sbin -name '*.new~'"));
      assertEquals("", run(host, "find " + HOME + " -type f"));
      run(host, "umount " + HOME + "; rmdir " + HOME);

      run(host, "truncate -s 1000 /opt/new/root" + HOME + "/runtime/lib/modules");
      assertRefused(host, install, "incomplete or damaged");
    }
  }

  /** Shell commands that replace a program with one that prints the answer. */
  private static String stub(String program, String answer) {
    return "cd $(mktemp -d); echo 'echo %2$s' >%1$s; chmod +x %1$s; PATH=$PWD:$PATH "
        .formatted(program, answer);
  }

  private static void assertRefused(LabHost host, String command, String reason) {
    Shell.Output output = host.run("sh", "-c", command);

    assertEquals(1, output.exit(), output.text());
    assertTrue(output.text().contains(reason), output.text());
    assertEquals(1, host.run("test", "-e", HOME).exit(), command);
  }

  /** JAVA_HOME names the tests' own JDK. */
  private static String run(LabHost host, String script) {
    return host.run("env", "-u", "JAVA_HOME", "sh", "-ec", script).mustSucceed().line();
  }
}
