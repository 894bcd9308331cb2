package heartbeat4j.live.lab;

import java.util.ArrayList;
import java.util.List;

/** A real nginx on a host of the lab. */
public final class WebServer {
  private WebServer() {}

  /**
   * Writes nginx.conf without starting nginx.
   *
   * @param server the directives of the only server block
   */
  public static void configure(LabHost host, String server) {
    StringBuilder tempPaths = new StringBuilder();
    for (String kind : List.of("client_body", "proxy", "fastcgi", "uwsgi", "scgi")) {
      tempPaths.append("    %s_temp_path /run/nginx-%s;%n".formatted(kind, kind));
    }
    host.write(
        "ha.d/nginx.conf",
        "rw-r--r--",
        """
        user root;
        pid /run/nginx.pid;
        events {}
        http {
            access_log off;
        %s
            server {
        %s
            }
        }
        """
            .formatted(tempPaths, server));
  }

  /** Starts nginx, or with arguments such as "-s stop" signals it. */
  public static void run(LabHost host, String... more) {
    List<String> command =
        new ArrayList<>(List.of("nginx", "-c", "/etc/ha.d/nginx.conf", "-e", "/var/log/nginx.log"));
    command.addAll(List.of(more));
    host.run(command.toArray(String[]::new)).mustSucceed();
  }
}
