package heartbeat4j.linux;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Names the cgroup that controls the CPU time of this process, for messages. */
final class CpuCgroup {
  private static final String UNKNOWN = "of this process";

  private CpuCgroup() {}

  static String ofThisProcess() {
    try {
      return of(Files.readAllLines(Path.of("/proc/self/cgroup")));
    } catch (IOException _) {
      return UNKNOWN;
    }
  }

  /** Each line is ID:CONTROLLERS:PATH. That of cgroup v2 lists no controllers. */
  static String of(List<String> lines) {
    String unified = UNKNOWN;
    for (String line : lines) {
      String[] fields = line.split(":", 3);
      if (fields.length == 3 && List.of(fields[1].split(",")).contains("cpu")) {
        return fields[2];
      } else if (fields.length == 3 && fields[1].isEmpty()) {
        unified = fields[2];
      }
    }
    return unified;
  }
}
