package heartbeat4j.tools.migrate;

import heartbeat4j.balancer.config.FileLayout.Service;
import heartbeat4j.tools.migrate.keepalived.ServerPool;
import heartbeat4j.tools.migrate.keepalived.VirtualServer;
import java.util.List;
import java.util.Map;

/**
 * One address of one host's virtual_server, as an ldirectord.cf service.
 *
 * @param service without the directives that name a generated script
 * @param commands the shell cases of the real servers, by the directive that runs them
 */
record GeneratedService(
    String node,
    VirtualServer address,
    ServerPool pool,
    Service service,
    Map<String, List<CheckScript.Case>> commands) {
  String protocol() {
    return pool.protocol.orElseThrow();
  }

  /** Identifies the service among those of one host. */
  String addressAndProtocol() {
    return address.scriptArgument() + " " + protocol();
  }

  boolean hasSameSettings(GeneratedService other) {
    return service.entries().equals(other.service.entries()) && commands.equals(other.commands);
  }
}
