package heartbeat4j.tools.cluster;

import heartbeat4j.tools.cluster.ConfigDistribution.Mode;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code ha apply}: puts this node's configuration into effect on all nodes. */
@Command(
    name = "apply",
    description = {
      "Copy this node's configuration to all nodes, and reload them.",
      "Reaches the nodes with ssh, shows the differences and the plan, and validates"
          + " the files on every node first. It also inspects new resources and tries new"
          + " checks. If a node refuses, all return to their"
          + " previous files. A node that has missed a change gets the newer files"
          + " instead of overwriting them."
    })
public final class ApplyCommand extends ReportingCommand {
  @Option(
      names = "--force",
      description = "Continue despite a reported risk, such as a missing resource script.")
  private boolean force;

  @Option(
      names = "--skip-offline",
      description =
          "Change resources and checks although a member is off. Run ha apply again"
              + " when it is back.")
  private boolean skipOffline;

  @Option(names = "--undo", description = "Restore the files from before the last change.")
  private boolean undo;

  /** Set by the script ha_propagate. */
  @Option(names = "--propagate", hidden = true)
  private boolean propagate;

  @Override
  protected void run(Coordinator coordinator) {
    yes |= propagate;
    Set<Mode> modes = EnumSet.noneOf(Mode.class);
    Map.of(
            Mode.DRY_RUN, dryRun,
            Mode.FORCE, force,
            Mode.PROPAGATE, propagate,
            Mode.SKIP_OFFLINE, skipOffline,
            Mode.UNDO, undo)
        .forEach((mode, given) -> {
          if (given) {
            modes.add(mode);
          }
        });
    new ConfigDistribution(coordinator, modes).run();
  }
}
