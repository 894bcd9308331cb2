package heartbeat4j.tools.migrate;

import heartbeat4j.tools.migrate.keepalived.ServerPool;
import heartbeat4j.tools.migrate.keepalived.ServerPool.Server;
import heartbeat4j.tools.migrate.keepalived.ServerPool.Setting;
import heartbeat4j.tools.migrate.syntax.Remarks;
import java.util.List;
import java.util.Optional;

/** Reports where an imported health check can reach another verdict than keepalived's. */
final class CheckDifferences {
  private static final String RETRY_DELAY =
      """
      failed health checks are retried after checkinterval, not after delay_before_retry, \
      so a dead server can stay in service longer; lower checkinterval or failurecount to \
      compensate\
      """;

  private static final String REDIRECTS =
      """
      HTTP health checks follow a redirect, which keepalived counts as a failure; if a \
      failed server redirects, set receive to a text of the healthy page\
      """;

  private static final String NO_HELO =
      """
      SMTP health checks read the greeting but send no HELO; write a checkcommand if a \
      failed server still greets with 220\
      """;

  private static final String TIME_LIMIT =
      """
      notify and quorum commands of the load balancer are now killed after a minute, whereas \
      keepalived set no time limit; start a longer task with systemd-run\
      """;

  private CheckDifferences() {}

  static void report(List<GeneratedService> services, Remarks remarks) {
    List<Server> servers = services.stream().flatMap(it -> it.pool().servers.stream()).toList();
    // These apply to nearly every check of their kind, so each is reported once.
    servers.stream()
        .flatMap(server -> server.quickRetry.stream())
        .findFirst()
        .ifPresent(place -> remarks.reportDifferent(place, "%s", RETRY_DELAY));
    services.stream()
        .map(GeneratedService::pool)
        .filter(CheckDifferences::hasNotifyCommand)
        .findFirst()
        .ifPresent(pool -> remarks.reportDifferent(pool.place, "%s", TIME_LIMIT));
    firstCheckWithoutDigest(servers, "https?")
        .ifPresent(it -> remarks.reportDifferent(it.place(), "%s", REDIRECTS));
    firstCheckWithoutDigest(servers, "smtp")
        .ifPresent(it -> remarks.reportDifferent(it.place(), "%s", NO_HELO));
    for (GeneratedService service : services) {
      boolean udp = !service.address().mark() && service.protocol().equals("udp");
      service.pool().servers.forEach(server -> reportConnectCheck(server, udp, remarks));
    }
    servers.stream()
        .flatMap(server -> server.settings.values().stream())
        .filter(it -> it.original().matches("(delay_loop|\\w+_timeout) \\d*\\.0*[1-9]\\d*"))
        .forEach(it ->
            remarks.reportDifferent(
                it.place(),
                "%s: rounded up to %s, because ldirectord.cf takes whole seconds",
                it.original(),
                it.value()));
  }

  private static boolean hasNotifyCommand(ServerPool pool) {
    return pool.quorum.keySet().stream().anyMatch(it -> it.startsWith("quorum_"))
        || pool.servers.stream().anyMatch(it -> !it.notifyCommands.isEmpty());
  }

  private static Optional<Setting> firstCheckWithoutDigest(List<Server> servers, String service) {
    return servers.stream()
        .filter(server -> !server.settings.containsKey("digest"))
        .flatMap(server -> Optional.ofNullable(server.settings.get("service")).stream())
        .filter(setting -> setting.value().matches(service))
        .findFirst();
  }

  private static void reportConnectCheck(Server server, boolean udp, Remarks remarks) {
    Setting check = server.settings.get("checktype");
    if (check == null || !check.value().equals("connect")) {
      return;
    }
    if (udp || check.original().startsWith("UDP_CHECK")) {
      remarks.reportDifferent(
          check.place(),
          "%s of %s: %s; set service or checkcommand to check the application",
          check.original(),
          server.address(),
          udp
              ? "the real servers of a UDP service are checked by ping and must answer it"
              : "the TCP port is checked instead");
    }
  }
}
