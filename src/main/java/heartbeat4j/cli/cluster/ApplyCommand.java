package heartbeat4j.cli.cluster;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code ha apply}: puts this node's configuration into effect on all nodes. */
@Command(
        name = "apply",
        description = {
            "Copy this node's configuration to all nodes, and reload them.",
            "Reaches the nodes with ssh, shows the differences and the plan, and validates"
                    + " the files on every node first. If a node refuses, all return to their"
                    + " previous files."
        })
public final class ApplyCommand extends ClusterCommand {
    @Option(names = "--dry-run", description = "Show and validate, but change nothing.")
    private boolean dryRun;

    @Option(
            names = "--force",
            description = "Continue despite a reported risk, such as a missing resource script.")
    private boolean force;

    /** Set by the script ha_propagate. */
    @Option(names = "--propagate", hidden = true)
    private boolean propagate;

    @Override
    void run(Coordinator coordinator) {
        yes |= propagate;
        new ConfigDistribution(coordinator, dryRun, force, propagate).run();
    }
}
