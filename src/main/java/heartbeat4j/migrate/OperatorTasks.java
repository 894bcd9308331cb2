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
            List<ImportedGroup> units,
            LinkDirectiveWriter links,
            TimingDirectives timings) {
        List<String> toDo = new ArrayList<>();
        String first = nodes.getFirst();
        for (String node : nodes) {
            if (node.startsWith(KeepalivedImport.UNNAMED)) {
                toDo.add(
                        """
                        write the name of the other host, as "uname -n" prints it there, in place \
                        of %s in ha.cf and haresources, or import again with --peer NAME"""
                                .formatted(node));
            }
        }
        for (String device : links.unknown()) {
            toDo.add(
                    """
                    ha.cf: write the address of %s on %s into the line #ucast and take the # away; \
                    the other node does not reach %s without it"""
                            .formatted(first, device, first));
        }
        if (hosts.size() == 1) {
            toDo.add(
                    """
                    only the file of %s was read, and the rest follows from it: %s. Correct \
                    haresources, or import the files of all hosts together"""
                            .formatted(first, owners(units)));
        }
        if (links.devices().size() == 1) {
            toDo.add(
                    """
                    ha.cf: the nodes hear each other by %s only; add a second way (ucast, bcast or \
                    mcast on another interface), since a cut there looks like the death of the \
                    other node"""
                            .formatted(links.devices().getFirst()));
        }
        if (!timings.roomForLease()) {
            toDo.add(
                    """
                    ha.cf: deadtime %s is as short as keepalived's and leaves no room for an \
                    address lease; keepalive 250ms and deadtime 2600ms do"""
                            .formatted(TimeFormat.plain(timings.deadMillis())));
        }
        toDo.add("copy the files to /etc/ha.d on each node, and run \"ha check\" there");
        toDo.add(
                """
                stop keepalived on all nodes (systemctl disable --now keepalived), and then start \
                heartbeat on all (systemctl enable --now heartbeat)""");
        return toDo;
    }

    private static String owners(List<ImportedGroup> units) {
        return units.stream()
                .map(unit -> unit.title() + " belongs to " + unit.rank().nodes().getFirst())
                .collect(Collectors.joining(", "));
    }
}
