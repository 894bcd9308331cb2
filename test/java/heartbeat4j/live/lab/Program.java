package heartbeat4j.live.lab;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The implementation under test: heartbeat4j as built, or Debian's Heartbeat 3 as the control. */
public enum Program {
  HEARTBEAT4J,
  HEARTBEAT3;

  public static final Path HOME = Path.of(System.getProperty("heartbeat.home", "target/heartbeat"));

  public static Program underTest() {
    return valueOf(System.getProperty("lab.program", "HEARTBEAT4J"));
  }

  public String daemon() {
    return command("heartbeat");
  }

  /** The full path of one of the commands that both programs have. */
  public String command(String name) {
    return switch (this) {
      case HEARTBEAT4J -> HOME.toAbsolutePath().resolve("bin").resolve(name).toString();
      case HEARTBEAT3 ->
          switch (name) {
            case "heartbeat" -> "/usr/libexec/heartbeat/heartbeat";
            case "cl_status" -> "/usr/bin/cl_status";
            default -> "/usr/share/heartbeat/" + name;
          };
    };
  }

  /** What a fresh installation puts into /etc/ha.d. */
  public Path etc() {
    return switch (this) {
      case HEARTBEAT4J -> HOME.toAbsolutePath().resolve("etc/ha.d");
      case HEARTBEAT3 -> Path.of("/etc/ha.d");
    };
  }

  /** What comes first in the hosts' PATH. */
  Path commands() {
    return Path.of(command("hb_standby")).getParent();
  }

  /** Copies this build to where every user can run it; the checkout may be private. */
  public static Path publicCopy(Path directory) {
    Path copy = directory.resolve("heartbeat");
    Shell.run(List.of("cp", "-a", HOME + "/.", copy.toString())).mustSucceed();
    Shell.run(List.of("chmod", "-R", "a+rX", directory.toString())).mustSucceed();
    return copy;
  }

  boolean isInstalled() {
    return Files.isExecutable(Path.of(daemon()));
  }

  String remedy() {
    return switch (this) {
      case HEARTBEAT4J -> "no " + daemon() + "; build it with: mvn package";
      case HEARTBEAT3 -> "no " + daemon() + "; install the Debian package heartbeat";
    };
  }
}
