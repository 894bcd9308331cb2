package heartbeat4j.director;

import java.util.List;

/**
 * What operators see of a load balancer.
 *
 * @param file its name; several are separated by commas
 * @param owner its group runs here, or one of several
 * @param trouble why the kernel does not do what it should; usually empty
 * @param problems what else needs an operator
 * @param notes facts that are not problems
 */
public record DirectorView(
        String file,
        boolean owner,
        String trouble,
        List<String> problems,
        List<String> notes,
        List<File> files,
        List<Service> services) {
    public DirectorView {
        problems = List.copyOf(problems);
        notes = List.copyOf(notes);
        files = List.copyOf(files);
        services = List.copyOf(services);
    }

    /** Each of them has a group of its own. */
    public record File(String name, boolean owner) {}

    /**
     * A virtual service.
     *
     * @param fallback who gets its connections now because no server is left; usually empty
     */
    public record Service(
            String address, String scheduler, boolean up, String fallback, List<Server> servers) {
        public Service {
            servers = List.copyOf(servers);
        }
    }

    /**
     * A server in it.
     *
     * @param weight that it has now
     * @param state in, out, drained, maintenance or unknown
     * @param check the last look, as "HTTP 500 after 12 ms, 2 of 2 failures"
     * @param checkedMillis since then; -1 when there was none
     */
    public record Server(
            String address,
            String forward,
            int weight,
            String state,
            String check,
            long checkedMillis) {}
}
