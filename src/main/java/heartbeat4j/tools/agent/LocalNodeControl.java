package heartbeat4j.tools.agent;

import heartbeat4j.daemon.control.ControlClient;
import heartbeat4j.daemon.control.ControlRequest;
import heartbeat4j.daemon.control.ControlResult;
import heartbeat4j.daemon.control.RuntimePaths;
import heartbeat4j.daemon.control.Version;
import heartbeat4j.daemon.control.status.StatusJson;
import heartbeat4j.protocol.model.status.GroupStatus;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.tools.common.RequestFailure;
import heartbeat4j.tools.remote.NodeException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Controls this host's daemon through its control socket and the init system. */
public record LocalNodeControl(RuntimePaths paths) implements NodeControl {
  private static final String UNIT = "heartbeat.service";
  private static final String INIT_SCRIPT = "/etc/init.d/heartbeat";
  private static final String UPDATE_RC = "/usr/sbin/update-rc.d";

  /** A request is repeated until the daemon has not responded for this long. */
  private static final Duration WAIT_MAX = Duration.ofSeconds(20);

  private enum InitSystem {
    SYSTEMD,
    SCRIPT,
    NONE
  }

  @Override
  public NodeNetwork network() {
    return NodeNetwork.ofThisHost(paths);
  }

  @Override
  public Optional<DaemonView> status() {
    return readStatus().map(DaemonView::of);
  }

  /** Whether the daemon has started the group on this node, and has not begun to stop it. */
  boolean runsHere(String group) {
    return readStatus().stream()
        .flatMap(it -> it.groups().stream())
        .anyMatch(it -> it.name().equals(group) && it.state().is(GroupStatus.RUNNING));
  }

  private Optional<StatusDocument> readStatus() {
    return switch (send(new ControlRequest.Status())) {
      case ControlResult.Answered(List<String> lines) ->
          switch (StatusJson.read(String.join("", lines))) {
            case StatusJson.Read.Valid(StatusDocument status) -> Optional.of(status);
            case StatusJson.Read.Invalid(String reason) -> throw new NodeException(reason);
          };
      case ControlResult.NotRunning _ -> {
        if (Files.exists(paths.pidFile()) && HostProgram.succeeds(launcher(), "-s")) {
          throw new NodeException(
              "heartbeat runs, but accepts no commands: it is starting or"
                  + " stopping, or it is Heartbeat 3");
        }
        yield Optional.empty();
      }
      case ControlResult.Unanswered failure ->
          throw new NodeException(RequestFailure.of(failure).reason());
    };
  }

  @Override
  public Optional<ControlResult.Refused> tryReload() {
    return switch (send(new ControlRequest.Reload())) {
      case ControlResult.Answered _, ControlResult.NotRunning _ -> Optional.empty();
      case ControlResult.Refused refusal -> Optional.of(refusal);
      case ControlResult.Hung hung -> throw unconfirmedReload(hung);
      case ControlResult.Failed failed -> throw unconfirmedReload(failed);
      case ControlResult.Unanswered failure ->
          Optional.of(new ControlResult.Refused(RequestFailure.of(failure).reason(), false));
    };
  }

  @Override
  public boolean runsInstalledVersion() {
    return send(new ControlRequest.Version())
        .equals(new ControlResult.Answered(List.of(Version.text())));
  }

  private static NodeException unconfirmedReload(ControlResult.Unanswered failure) {
    return new NodeException(
        NodeException.Kind.UNREACHABLE,
        "the reload was not confirmed, but may still take effect: "
            + RequestFailure.of(failure).reason());
  }

  @Override
  public Optional<String> removalObstacle() {
    return switch (send(new ControlRequest.RemovalCheck())) {
      case ControlResult.Refused(String reason, _) -> Optional.of(reason);
      case ControlResult.Answered _, ControlResult.NotRunning _ -> Optional.empty();
      case ControlResult.Unanswered failure ->
          throw new NodeException(RequestFailure.of(failure).reason());
    };
  }

  private ControlResult send(ControlRequest request) {
    Duration waited = Duration.ZERO;
    while (true) {
      ControlResult result = ControlClient.send(paths.controlSocket(), request);
      if (!(result instanceof ControlResult.Hung hung)) {
        return result;
      }
      waited = waited.plus(hung.waited());
      if (waited.compareTo(WAIT_MAX) >= 0) {
        return new ControlResult.Hung(waited);
      }
    }
  }

  @Override
  public boolean enableAndStart() {
    InitSystem init = initSystem();
    if (status().isEmpty()) {
      switch (init) {
        case SYSTEMD -> HostProgram.run("systemctl", "start", UNIT);
        case SCRIPT -> HostProgram.run(INIT_SCRIPT, "start");
        case NONE -> HostProgram.run(launcher());
      }
    }
    return setAtBoot(init, "enable");
  }

  @Override
  public void disableAndStop() {
    InitSystem init = initSystem();
    // If this fails, the removal of ha.cf still prevents a start.
    var _ = setAtBoot(init, "disable");
    switch (init) {
      case SYSTEMD -> HostProgram.run("systemctl", "stop", UNIT);
      case SCRIPT -> HostProgram.run(INIT_SCRIPT, "stop");
      case NONE -> {}
    }
    // The daemon may have been started by hand.
    if (Files.exists(paths.pidFile())) {
      HostProgram.run(launcher(), "-k");
    }
    // The daemon may have ended for a planned restart, whose successor is now never to start.
    var _ = paths.controlSocket().resolveSibling("restart_state").toFile().delete();
  }

  private static boolean setAtBoot(InitSystem init, String action) {
    return switch (init) {
      case SYSTEMD -> HostProgram.succeeds("systemctl", action, UNIT);
      case SCRIPT ->
          HostProgram.succeeds(UPDATE_RC, "heartbeat", "defaults")
              && HostProgram.succeeds(UPDATE_RC, "heartbeat", action);
      case NONE -> false;
    };
  }

  /** A service of the same name may belong to Heartbeat 3, or use other directories. */
  private InitSystem initSystem() {
    if (!paths.equals(RuntimePaths.of(Map.of()))) {
      return InitSystem.NONE;
    }
    if (Files.isDirectory(Path.of("/run/systemd/system"))) {
      return HostProgram.succeeds("systemctl", "cat", UNIT) ? InitSystem.SYSTEMD : InitSystem.NONE;
    }
    return Files.isExecutable(Path.of(INIT_SCRIPT))
            && HostProgram.isSameFile(Path.of("/usr/sbin/heartbeat"), Path.of(launcher()))
        ? InitSystem.SCRIPT
        : InitSystem.NONE;
  }

  private static String launcher() {
    return HostProgram.home().resolve("bin/heartbeat").toString();
  }
}
