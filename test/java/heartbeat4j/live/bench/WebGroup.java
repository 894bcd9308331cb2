package heartbeat4j.live.bench;

import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.Pair;
import heartbeat4j.live.lab.Shell;
import heartbeat4j.live.lab.WebServer;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;

/**
 * Two hosts, alice and bob, with a shared ext4 disk and an init script for an nginx that serves a
 * page from that disk.
 *
 * @param device the loop device of the disk
 * @param deviceHandle keeps the device attached; the kernel detaches it after the last close
 */
record WebGroup(Lab lab, String device, FileChannel deviceHandle) implements AutoCloseable {
  static final String ADDRESS = "198.51.100.101";
  static final String MOUNT = "/run/www";
  static final String SERVICE = "web";

  /** The image is in memory, so that other I/O on the machine does not delay a mount. */
  private static final String CREATE_DISK =
      """
      set -e
      directory=$(mktemp -d -p /dev/shm)
      trap 'rm -r "$directory"' EXIT
      mkdir "$directory/files"
      echo page >"$directory/files/index.html"
      mkfs.ext4 -q -d "$directory/files" "$directory/image" 16M >/dev/null
      losetup --find --show "$directory/image"
      """;

  private static final String INIT_SCRIPT =
      """
      #!/bin/sh
      running() { [ -s /run/nginx.pid ] && read -r pid </run/nginx.pid && kill -0 "$pid"; }
      case $1 in
      start) running || nginx -c /etc/ha.d/nginx.conf -e /var/log/nginx.log ;;
      stop)
          if running; then kill "$pid"; fi
          while running; do sleep 0.005; done
          ;;
      status) if running; then echo running; else echo stopped; exit 3; fi ;;
      *) exit 2 ;;
      esac
      """;

  /** Prints the microseconds for starting and for stopping the file system and the service. */
  private static final String TIME_SCRIPTS =
      """
      set -e
      export OCF_ROOT=/usr/lib/ocf OCF_RESOURCE_INSTANCE=files
      export OCF_RESKEY_device=$1 OCF_RESKEY_directory=$2 OCF_RESKEY_fstype=ext4
      agent=$OCF_ROOT/resource.d/heartbeat/Filesystem service=/etc/init.d/$3
      {
          begin=${EPOCHREALTIME/[.,]/}
          $agent start
          $service start
          started=${EPOCHREALTIME/[.,]/}
          # nginx can miss a SIGTERM that arrives while it is still starting.
          curl --silent --fail --max-time 10 --noproxy '*' http://127.0.0.1/
          stopping=${EPOCHREALTIME/[.,]/}
          $service stop
          $agent stop
          stopped=${EPOCHREALTIME/[.,]/}
      } >/var/log/scripts.log 2>&1
      echo $((started - begin)) $((stopped - stopping))
      """;

  /** The run time of the scripts that both cluster managers call. */
  record ScriptTimes(double startMillis, double stopMillis) {}

  static WebGroup build() throws IOException {
    // If a later step fails, the lab's shutdown hook removes the hosts.
    Lab lab = Lab.build(Pair.BOTH_HEARTBEAT4J, 2, "alice", "bob");
    for (LabHost host : lab.hosts()) {
      WebServer.configure(
          host,
          "listen 80; root %s; add_header %s %s;"
              .formatted(MOUNT, PageWatch.HOST_HEADER, host.name()));
      host.write("init.d/" + SERVICE, "rwxr-xr-x", INIT_SCRIPT);
    }
    String device = Shell.run(List.of("sh", "-c", CREATE_DISK)).mustSucceed().line();
    try {
      return new WebGroup(lab, device, FileChannel.open(Path.of(device)));
    } finally {
      // Deferred while the device is open, so even a killed JVM leaves none behind.
      Shell.run(List.of("losetup", "--detach", device)).mustSucceed();
    }
  }

  /** Starts and stops the file system and the service; no cluster manager may be running. */
  ScriptTimes timeScripts() {
    String[] micros =
        lab.host("alice")
            .run("bash", "-c", TIME_SCRIPTS, "bash", device, MOUNT, SERVICE)
            .mustSucceed()
            .line()
            .split(" ", -1);
    return new ScriptTimes(Long.parseLong(micros[0]) / 1e3, Long.parseLong(micros[1]) / 1e3);
  }

  @Override
  public void close() throws IOException {
    try (deviceHandle) {
      lab.close();
    }
  }
}
