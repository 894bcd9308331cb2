package heartbeat4j.balancer;

import heartbeat4j.protocol.model.BalancerFinding;
import java.util.List;

/**
 * The status of the load balancer, as shown to operators.
 *
 * @param file the configuration file names, separated by commas
 * @param owner whether the group of at least one file runs on this node
 * @param trouble the data plane error; usually empty
 * @param problems other conditions that need an operator's attention
 * @param notes facts that are not problems
 * @param findings the error, the problems and the notes, with their codes
 */
public record DirectorView(
    String file,
    boolean owner,
    String trouble,
    List<String> problems,
    List<String> notes,
    List<BalancerFinding> findings,
    List<File> files,
    List<Service> services) {
  public DirectorView {
    problems = List.copyOf(problems);
    notes = List.copyOf(notes);
    findings = List.copyOf(findings);
    files = List.copyOf(files);
    services = List.copyOf(services);
  }

  /** A configuration file, and whether its resource group runs on this node. */
  public record File(String name, boolean owner) {}

  /**
   * A virtual service.
   *
   * @param fallback the fallback server, while it receives the connections; usually empty
   */
  public record Service(
      String address, String scheduler, boolean up, String fallback, List<Server> servers) {
    public Service {
      servers = List.copyOf(servers);
    }
  }

  /**
   * A real server of a virtual service.
   *
   * @param weight the effective weight
   * @param state in, out, drained, maintenance, full or unknown
   * @param check the last health check result, such as "HTTP 500 after 12 ms, 2 of 2 failures"
   * @param checkedMillis the age of that result; -1 if there is none
   * @param outReason why it is out, in a fixed phrase that holds no secret; otherwise empty
   */
  public record Server(
      String address,
      String forward,
      int weight,
      String state,
      String check,
      long checkedMillis,
      String outReason) {}
}
