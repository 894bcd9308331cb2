package heartbeat4j.live.monitoring;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.Program;
import heartbeat4j.live.lab.Shell;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/** A Prometheus server on a lab host, with the shipped rules; it ends with that host. */
final class LabPrometheus {
  static final Path FILES = Program.HOME.toAbsolutePath().resolve("share/monitoring");
  static final Path RULES = FILES.resolve("prometheus-alerts.yml");
  static final String JOB = "cluster";

  private static final String ADDRESS = "127.0.0.1:9090";
  private static final String CONFIGURATION =
      """
      global: {scrape_interval: 2s, evaluation_interval: 1s}
      rule_files: [%s]
      scrape_configs:
        - job_name: %s
          static_configs:
            - targets: [%s]
      """;

  private final LabHost host;

  /** Starts the server, which scrapes that port of all hosts. */
  LabPrometheus(Lab lab, LabHost host, int port) {
    this.host = host;
    String targets =
        lab.hosts().stream()
            .map(it -> "'" + it.address() + ":" + port + "'")
            .collect(Collectors.joining(", "));
    host.write("lib/prometheus.yml", "rw-r--r--", CONFIGURATION.formatted(RULES, JOB, targets));
    host.runInBackground(
        "prometheus",
        "prometheus",
        "--config.file=/var/lib/heartbeat/prometheus.yml",
        "--storage.tsdb.path=/var/lib/heartbeat/prometheus",
        "--web.listen-address=" + ADDRESS);
  }

  /** The labels of each series in the result; none while the server is starting. */
  List<JsonObject> query(String expression) {
    Shell.Output answer =
        host.run(
            "curl",
            "-sfm30",
            "--data-urlencode",
            "query=" + expression,
            "http://" + ADDRESS + "/api/v1/query");
    if (answer.exit() != 0) {
      return List.of();
    }
    JsonObject data =
        JsonParser.parseString(answer.text()).getAsJsonObject().getAsJsonObject("data");
    return data.getAsJsonArray("result").asList().stream()
        .map(JsonElement::getAsJsonObject)
        .map(series -> series.getAsJsonObject("metric"))
        .toList();
  }
}
