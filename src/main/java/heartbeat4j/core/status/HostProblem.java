package heartbeat4j.core.status;

/**
 * The most severe of the problems that only a node itself can detect, as its peers learn it.
 *
 * @param code the problem's code in the status of that node, such as watchdog_failed
 */
public record HostProblem(String code, boolean critical) {
    public static final HostProblem PING_NODE_DEAD =
            new HostProblem("ping_node_dead", /* critical= */ false);
    public static final HostProblem CHECK_FAILING =
            new HostProblem("check_failing", /* critical= */ false);
    public static final HostProblem RESOURCE_UNKNOWN =
            new HostProblem("resource_unknown", /* critical= */ false);
    public static final HostProblem RELOAD_INCOMPLETE =
            new HostProblem("reload_incomplete", /* critical= */ false);

    public static final HostProblem REMOVED_NODE_SILENT =
            new HostProblem("removed_node_silent", /* critical= */ false);
}
