package heartbeat4j.migrate;

import heartbeat4j.migrate.keepalived.KeepalivedConfig;
import heartbeat4j.migrate.keepalived.TimeFormat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Lists the steps that remain for the operator after an import, in order. */
final class OperatorTasks {
    private OperatorTasks() {}

    static List<String> of(
            List<KeepalivedConfig> hosts,
            List<String> nodes,
            List<ImportedGroup> groups,
            LinkDirectiveWriter links,
            TimingDirectives timings) {
        List<String> toDo = new ArrayList<>();
        String first = nodes.getFirst();
        for (String node : nodes) {
            if (node.startsWith(KeepalivedImport.UNNAMED)) {
                toDo.add(
                        """
                        replace %s in ha.cf and haresources with the peer's host name (uname \
                        -n), or import again with --peer NAME"""
                                .formatted(node));
            }
        }
        for (String device : links.devicesWithUnknownAddress()) {
            toDo.add(
                    """
                    ha.cf: enter the address of %s on %s in the #ucast line and uncomment it; \
                    otherwise the peer cannot reach %s"""
                            .formatted(first, device, first));
        }
        if (hosts.size() == 1) {
            toDo.add(
                    """
                    only the file of %s was read, so the preferred nodes are inferred: %s. \
                    Correct haresources if necessary, or import the files of all hosts \
                    together"""
                            .formatted(first, describePreferredNodes(groups)));
        }
        if (links.devices().size() == 1) {
            toDo.add(
                    """
                    ha.cf: %s is the only heartbeat link, so its failure looks like a node \
                    failure; add a second link (ucast, bcast or mcast on another interface)"""
                            .formatted(links.devices().getFirst()));
        }
        if (!timings.hasRoomForLease()) {
            toDo.add(
                    """
                    ha.cf: deadtime %s matches keepalived but is too short for an address \
                    lease; keepalive 250ms and deadtime 2600ms allow one"""
                            .formatted(TimeFormat.forHeartbeat3(timings.deadMillis())));
        }
        toDo.add("copy the files to /etc/ha.d on each node, and run \"ha check\" there");
        toDo.add(
                """
                stop keepalived on all nodes (systemctl disable --now keepalived), and then start \
                heartbeat on all (systemctl enable --now heartbeat)""");
        return toDo;
    }

    private static String describePreferredNodes(List<ImportedGroup> groups) {
        return groups.stream()
                .map(
                        group ->
                                group.keepalivedName()
                                        + " prefers "
                                        + group.ranking().nodes().getFirst())
                .collect(Collectors.joining(", "));
    }
}
