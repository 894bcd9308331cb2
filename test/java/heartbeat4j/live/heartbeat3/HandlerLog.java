package heartbeat4j.live.heartbeat3;

import heartbeat4j.live.lab.LabHost;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Logs each call of an rc.d handler with its arguments and environment, then runs the handler. */
final class HandlerLog {
  private static final String FILE = "handlers.log";
  private static final String BEGIN = "=== ";

  /** One call of a handler. */
  record Run(double at, List<String> arguments, Map<String, String> environment) {
    Run {
      arguments = List.copyOf(arguments);
      environment = new TreeMap<>(environment);
    }

    String get(String name) {
      return environment.getOrDefault(name, "");
    }
  }

  private HandlerLog() {}

  /** Wraps each of these handlers in a logging script, whether the handler exists or not. */
  static void install(LabHost host, String... types) {
    for (String type : types) {
      String path = "ha.d/rc.d/" + type;
      host.run("sh", "-c", "mv /etc/ha.d/rc.d/" + type + " /etc/ha.d/rc.d/shipped-" + type);
      host.write(
          path,
          "rwxr-xr-x",
          """
          #!/bin/bash
          # dd appends the record in one write, because handlers may run concurrently.
          {
              echo "%s$EPOCHREALTIME $*"
              env
          } | dd bs=1M iflag=fullblock status=none >>/var/log/%s
          shipped=/etc/ha.d/rc.d/shipped-%s
          [ ! -x $shipped ] || exec $shipped "$@"
          """
              .formatted(BEGIN, FILE, type));
    }
  }

  static List<Run> of(LabHost host, String type) {
    List<Run> runs = new ArrayList<>();
    for (String text : host.log(FILE).split("(?m)^" + BEGIN)) {
      List<String> lines = text.lines().toList();
      if (!lines.isEmpty()) {
        runs.add(run(lines));
      }
    }
    return runs.stream().filter(run -> run.get("HA_t").equals(type)).toList();
  }

  private static Run run(List<String> lines) {
    String[] words = lines.getFirst().split(" ");
    Map<String, String> environment = new TreeMap<>();
    for (String line : lines.subList(1, lines.size())) {
      int equals = line.indexOf('=');
      if (equals > 0) {
        environment.put(line.substring(0, equals), line.substring(equals + 1));
      }
    }
    return new Run(
        Double.parseDouble(words[0]), List.of(words).subList(1, words.length), environment);
  }
}
