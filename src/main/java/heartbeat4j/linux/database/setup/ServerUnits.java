package heartbeat4j.linux.database.setup;

import heartbeat4j.linux.HelperProcess;
import heartbeat4j.linux.database.cluster.ClusterProcesses;
import heartbeat4j.linux.database.cluster.NamedLayout;
import heartbeat4j.linux.database.cluster.PathStamp;
import heartbeat4j.linux.database.cluster.PostgresqlCluster;
import heartbeat4j.linux.database.cluster.PostgresqlInstance;
import heartbeat4j.linux.database.cluster.Postmaster;
import heartbeat4j.linux.database.settings.ManagedSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Replaces the units that have started a server of a {@link NamedLayout} by one of its own. */
final class ServerUnits {
  private static final Path DIRECTORY = Path.of("/etc/systemd/system");
  private static final Pattern SERVICE = Pattern.compile("(?m)/([^/]+\\.service)$");

  /** The owner reads the file "environment", because it could be a link to a secret of root's. */
  private static final String UNIT =
      """
      [Unit]
      Description=PostgreSQL cluster %1$s
      ConditionPathExists=%2$s/postgresql.conf
      RequiresMountsFor=%3$s
      After=network.target

      [Service]
      Type=forking
      User=%4$d
      Group=%5$d
      WorkingDirectory=%2$s
      ExecStart=/bin/sh -ac '[ ! -e environment ] || . ./environment; exec %6$s'
      ExecReload=/bin/kill -HUP $MAINPID
      PIDFile=%3$s/postmaster.pid
      KillMode=mixed
      KillSignal=SIGINT
      TimeoutStartSec=infinity
      TimeoutStopSec=1h
      OOMScoreAdjust=-900
      OOMPolicy=continue
      Environment=PG_OOM_ADJUST_FILE=/proc/self/oom_score_adj
      RuntimeDirectory=%7$s
      RuntimeDirectoryPreserve=yes

      [Install]
      WantedBy=multi-user.target
      """;

  /**
   * Unlike a mask, this also works for a unit in /etc, and for one whose server keeps running. When
   * that server ends, a stop command of the unit could hit the next one.
   */
  private static final String BLOCK =
      """
      [Unit]
      AssertPathExists=!%s

      [Service]
      Restart=no
      ExecStop=
      ExecStopPost=
      KillMode=mixed
      KillSignal=SIGINT
      RuntimeDirectoryPreserve=yes
      """;

  private final PostgresqlCluster cluster;
  private final PostgresqlInstance instance;
  private final NamedLayout layout;

  ServerUnits(PostgresqlCluster cluster) {
    this.cluster = cluster;
    instance = cluster.instance();
    layout = instance.layout().orElseThrow();
  }

  List<String> plan() throws IOException {
    // A server that was started by hand is in some unit too, but not as its main process.
    long pid = Postmaster.find(cluster).map(it -> it.process().pid()).orElse(0L);
    Matcher running = SERVICE.matcher(ClusterProcesses.Entry.read(pid, "cgroup"));
    if (running.find()
        && !layout.units().contains(running.group(1))
        && !running.group(1).equals(instance.unit())
        && show(running.group(1), "MainPID").equals(Long.toString(pid))) {
      throw new IOException(
          "%1$s runs the server, and could start a second primary; add --unit %1$s"
              .formatted(running.group(1)));
    }
    List<String> steps =
        new ArrayList<>(
            List.of("install " + instance.unit() + " for the programs in " + layout.programs()));
    for (String unit : layout.units()) {
      steps.add("prevent every start of " + unit + ", and take over its Environment=");
      List<String> lost =
          Stream.of(show(unit, "FragmentPath", "DropInPaths", "EnvironmentFiles").split("\\s+"))
              .filter(it -> it.startsWith("/etc/") && !it.endsWith(ManagedSettings.GENERAL))
              .toList();
      if (!lost.isEmpty()) {
        steps.add(
            "IGNORE the other settings in %s; add those that you need with systemctl edit %s"
                .formatted(String.join(", ", lost), instance.unit()));
      }
    }
    return steps;
  }

  void install() throws IOException {
    List<String> runtimeDirectories = new ArrayList<>();
    StringBuilder variables = new StringBuilder();
    for (String unit : layout.units()) {
      runtimeDirectories.add(show(unit, "RuntimeDirectory"));
      // systemctl quotes the assignments for a shell.
      variables.append(show(unit, "Environment")).append('\n');
      LayoutChange.writeAsRoot(
          DIRECTORY.resolve(unit + ".d", ManagedSettings.GENERAL),
          BLOCK.formatted(instance.configFile()));
    }
    Path environment = instance.configDirectory().resolve("environment");
    if (!PathStamp.exists(environment)) {
      String text = variables.toString().replaceAll("(?m)^(?=.)", "export ");
      cluster.write(environment, text, PostgresqlCluster.PRIVATE_MODE);
    }
    LayoutChange.writeAsRoot(
        DIRECTORY.resolve(instance.unit()),
        UNIT.formatted(
            instance,
            instance.configDirectory(),
            layout.data(),
            cluster.owner().userId(),
            cluster.owner().groupId(),
            String.join(" ", instance.startArguments()),
            String.join(" ", runtimeDirectories)));
    systemctl("daemon-reload");
    // The start at boot ends only with the setup of replication, which may yet be refused.
    for (String unit : layout.units()) {
      if (show(unit, "UnitFileState").equals("enabled")) {
        systemctl("enable", instance.unit());
        systemctl("disable", unit);
      }
    }
  }

  private static String show(String unit, String... properties) throws IOException {
    return systemctl("show", "--value", "--property=" + String.join(",", properties), "--", unit);
  }

  static String systemctl(String... arguments) throws IOException {
    return LayoutChange.run(
        HelperProcess.of(Stream.concat(Stream.of("systemctl"), Stream.of(arguments)).toList()));
  }
}
