package heartbeat4j.migrate;

import heartbeat4j.migrate.keepalived.ServerPool;

import java.util.ArrayList;
import java.util.List;

/**
 * The script that runs keepalived's MISC_CHECK commands for ldirectord: that knows one program for
 * all servers of a service, and none with arguments.
 */
final class CheckScript {
    /** Its name beside ldirectord.cf. */
    static final String NAME = "ldirectord-checks";

    static final String PATH = "/etc/ha.d/" + NAME;

    private final List<String> cases = new ArrayList<>();

    /**
     * Adds the commands of a service.
     *
     * @param service as ldirectord names it to the script: address and port, or a mark and 0
     */
    void add(String service, ServerPool pool) {
        for (ServerPool.Server server : pool.servers) {
            if (server.check.isEmpty()) {
                continue;
            }
            boolean alone =
                    pool.servers.stream().filter(s -> s.host.equals(server.host)).count() == 1;
            String address =
                    server.host.v4() ? server.host.text() : "[" + server.host.compressed() + "]";
            String port = alone ? ":\"*" : ":" + server.port.orElse("0") + "\"";
            ServerPool.Check check = server.check.get();
            String run =
                    check.dynamic()
                            ? check.command() + "; [ $? -ne 1 ]"
                            : "exec " + check.command();
            cases.add("\"" + service + " " + address + port + ") " + run + " ;;");
        }
    }

    void addAll(CheckScript other) {
        other.cases.stream().filter(line -> !cases.contains(line)).forEach(cases::add);
    }

    boolean isEmpty() {
        return cases.isEmpty();
    }

    String text(String origin) {
        return """
        #!/bin/sh
        # Made by "ha import" from %s of keepalived: its MISC_CHECK commands.
        # ldirectord names the service and the server: ADDRESS PORT ADDRESS PORT.
        case "$1:$2 $3:$4" in
        %s
        esac
        # A server without a command is good.
        """
                .formatted(origin, String.join("\n", cases));
    }
}
