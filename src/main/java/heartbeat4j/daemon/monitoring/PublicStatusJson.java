package heartbeat4j.daemon.monitoring;

import heartbeat4j.daemon.control.Version;
import heartbeat4j.daemon.control.status.StatusJson;
import heartbeat4j.protocol.model.status.DatabaseStatus;
import heartbeat4j.protocol.model.status.StatusProblem;
import heartbeat4j.protocol.model.status.StatusProblems;
import java.util.List;
import java.util.Optional;

/**
 * The content of the status page for programs. The components of these records are the JSON keys:
 * add, but never rename.
 *
 * @param virtualServices absent while the load balancer's thread is stalled
 */
record PublicStatusJson(
    int schema,
    String version,
    String cluster,
    String self,
    boolean operational,
    boolean settled,
    Optional<Boolean> quorate,
    List<PublicStatus.Node> nodes,
    List<PublicStatus.ResourceGroup> groups,
    List<DatabaseStatus> databases,
    Optional<List<PublicStatus.VirtualService>> virtualServices,
    StatusProblems.Verdict verdict,
    List<StatusProblem> problems) {
  static final String CONTENT_TYPE = "application/json";

  static String render(PublicStatus status, Optional<List<PublicStatus.VirtualService>> services) {
    return StatusJson.writeRedacted(
        new PublicStatusJson(
            StatusJson.SCHEMA,
            Version.text(),
            status.clusterName(),
            status.self(),
            status.operational(),
            status.settled(),
            status.quorate(),
            status.nodes(),
            List.copyOf(status.groups().values()),
            status.databases(),
            services,
            status.problems().verdict(),
            status.problems().list()));
  }
}
