package heartbeat4j.tools.demo;

import heartbeat4j.linux.HelperProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/** Detects missing prerequisites of the demo and suggests a remedy. */
final class DemoPrerequisites {
  /** The Debian package of each required program. */
  private static final Map<String, String> PROGRAMS =
      new TreeMap<>(
          Map.of(
              "bash", "bash",
              "ip", "iproute2",
              "hostname", "hostname",
              "nsenter", "util-linux",
              "setsid", "util-linux",
              "unshare", "util-linux"));

  private DemoPrerequisites() {}

  static Optional<String> findMissing(DemoProgram program) {
    if (DemoProgram.hostsScript().isEmpty()) {
      return Optional.of("share/lab/hosts.sh is missing from this installation");
    }
    if (!Files.isExecutable(program.daemonPath())) {
      return Optional.of(
          "no daemon at " + program.daemonPath() + "; fix: " + program.installHint());
    }
    List<String> programs = new ArrayList<>();
    TreeSet<String> packages = new TreeSet<>();
    PROGRAMS.forEach((name, debianPackage) -> {
      if (!isInSystemBinDirectory(name)) {
        programs.add(name);
        packages.add(debianPackage);
      }
    });
    return programs.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "missing: "
                + String.join(", ", programs)
                + "; fix: apt-get install "
                + String.join(" ", packages));
  }

  private static boolean isInSystemBinDirectory(String name) {
    return List.of("/usr/sbin", "/usr/bin", "/sbin", "/bin").stream()
        .anyMatch(directory -> Files.isExecutable(Path.of(directory, name)));
  }

  static boolean isRoot() throws IOException {
    return Files.getAttribute(Path.of("/proc/self"), "unix:uid").equals(0);
  }

  /** Why an unprivileged user cannot create the namespaces; empty if that works. */
  static Optional<String> namespaceObstacle() throws IOException {
    List<String> command =
        List.of(
            "unshare",
            "-Ur",
            "unshare",
            "--net",
            "--uts",
            "--mount",
            "--ipc",
            "--pid",
            "--fork",
            "--mount-proc",
            "true");
    HelperProcess.Result result =
        HelperProcess.of(command).withErrorsInOutput().run(Duration.ofMinutes(1));
    return result.succeeded()
        ? Optional.empty()
        : Optional.of(explainNamespaceFailure(result.text().strip()));
  }

  private static String explainNamespaceFailure(String output) {
    String problem = "cannot create namespaces without root (" + output + ").";
    if (readSysctl("/proc/sys/kernel/unprivileged_userns_clone").equals("0")) {
      return problem + sysctlRemedy("kernel.unprivileged_userns_clone=1");
    }
    if (readSysctl("/proc/sys/kernel/apparmor_restrict_unprivileged_userns").equals("1")) {
      return problem + sysctlRemedy("kernel.apparmor_restrict_unprivileged_userns=0");
    }
    if (readSysctl("/proc/sys/user/max_user_namespaces").equals("0")) {
      return problem + sysctlRemedy("user.max_user_namespaces=10000");
    }
    return problem + "\nRun it as root: sudo ha demo (in a container: started --privileged)";
  }

  private static String sysctlRemedy(String sysctl) {
    return "\nEither run it as root: sudo ha demo\nor allow it: sudo sysctl -w " + sysctl;
  }

  private static String readSysctl(String file) {
    try {
      return Files.readString(Path.of(file)).strip();
    } catch (IOException e) {
      // This kernel has no such sysctl, so it is not the cause.
      return "";
    }
  }
}
