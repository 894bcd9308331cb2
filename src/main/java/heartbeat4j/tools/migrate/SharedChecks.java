package heartbeat4j.tools.migrate;

import heartbeat4j.balancer.config.DirectorDirective;
import heartbeat4j.tools.migrate.keepalived.ServerPool;
import heartbeat4j.tools.migrate.keepalived.ServerPool.Server;
import heartbeat4j.tools.migrate.keepalived.ServerPool.Setting;
import heartbeat4j.tools.migrate.syntax.Remarks;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Determines the health check settings that all real servers of a service share, so that they are
 * written once. Where the servers differ, the service gets a lenient value that fails no healthy
 * server if ldirectord reads the file, and each server keeps its own value as an option on its
 * line.
 */
final class SharedChecks {
  /** The directives that together define what a health check requests. */
  private static final List<String> REQUEST_DIRECTIVES =
      List.of("checktype", "service", "virtualhost");

  /** keepalived's defaults; ldirectord's default timeout is six times as long. */
  private static final Map<String, String> DEFAULTS =
      Map.of(
          "alpha",
          "no",
          "dynamicweight",
          "no",
          "checktype",
          "on",
          "checktimeout",
          "5",
          "checkinterval",
          ServerPool.INTERVAL_SECONDS,
          "failurecount",
          "1",
          "status",
          "200-299",
          "quiescent",
          "no");

  /** Defaults of ldirectord.cf, which need not be written. */
  private static final Map<String, String> IMPLIED =
      Map.of("alpha", "no", "dynamicweight", "no", "failurecount", "1", "status", "200-299");

  private static final Comparator<String> NUMBERS = Comparator.comparing(Integer::valueOf);

  private static final Optional<String> PING = Optional.of("ping");
  private static final Optional<String> NEGOTIATE = Optional.of("negotiate");

  private final ServerPool pool;
  private final Remarks remarks;

  /** The service-level settings, by ldirectord.cf directive. */
  final Map<String, String> serviceSettings = new LinkedHashMap<>();

  /** The service-level request, if the checks send one. */
  Optional<String> request = Optional.empty();

  SharedChecks(ServerPool pool, Remarks remarks) {
    this.pool = pool;
    this.remarks = remarks;
    if (pool.servers.isEmpty()) {
      return;
    }
    selectServiceLevelCheck();

    setServiceLevelValue("checkport", _ -> Optional.empty());
    setServiceLevelValue("checktimeout", this::highestServerValue);
    setServiceLevelValue("checkinterval", this::lowestServerValue);
    setServiceLevelValue("failurecount", this::highestServerValue);
    setServiceLevelValue("quiescent", _ -> Optional.of("yes"));
    for (String directive : List.of("status", "digest", "dynamicweight", "alpha")) {
      setServiceLevelValue(directive, _ -> Optional.empty());
    }
    IMPLIED.forEach(serviceSettings::remove);
  }

  private static Optional<String> settingOrDefault(Server server, String directive) {
    return Optional.ofNullable(server.settings.get(directive))
        .map(Setting::value)
        .or(() -> Optional.ofNullable(DEFAULTS.get(directive)));
  }

  private static Optional<String> checktype(Server server) {
    return settingOrDefault(server, "checktype");
  }

  private boolean isSameForAllServers(Function<Server, Optional<String>> value) {
    return pool.servers.stream().map(value).distinct().count() == 1;
  }

  private void selectServiceLevelCheck() {
    pool.servers.stream()
        .filter(server -> !checktype(server).equals(NEGOTIATE))
        .flatMap(server -> Optional.ofNullable(server.settings.get("virtualhost")).stream())
        .forEach(name ->
            remarks.note(
                name.place(),
                "%s: has no effect, because the health check requests no URL",
                name.original()));
    Server first = pool.servers.getFirst();
    boolean sameCheckType = isSameForAllServers(SharedChecks::checktype);
    boolean sameServiceAndHost =
        !checktype(first).equals(NEGOTIATE)
            || (isSameForAllServers(s -> settingOrDefault(s, "service"))
                && isSameForAllServers(s -> settingOrDefault(s, "virtualhost")));
    if (sameCheckType && sameServiceAndHost) {
      REQUEST_DIRECTIVES.forEach(directive ->
          settingOrDefault(first, directive).ifPresent(v -> serviceSettings.put(directive, v)));
      if (serviceSettings.get("checktype").equals("negotiate")) {
        request = pool.servers.stream().flatMap(server -> server.request.stream()).findFirst();
      } else {
        serviceSettings.remove("virtualhost");
      }
      return;
    }
    boolean ping =
        pool.servers.stream().anyMatch(s -> settingOrDefault(s, "checktype").equals(PING));
    serviceSettings.put("checktype", ping ? "ping" : "connect");
  }

  /** Sets the value that all servers share, or else the one that {@code otherwise} gives. */
  private void setServiceLevelValue(
      String directive, Function<String, Optional<String>> otherwise) {
    Optional<String> value = settingOrDefault(pool.servers.getFirst(), directive);
    (isSameForAllServers(server -> settingOrDefault(server, directive))
            ? value
            : otherwise.apply(directive))
        .ifPresent(v -> serviceSettings.put(directive, v));
  }

  private Optional<String> lowestServerValue(String directive) {
    return serverValues(directive).min(NUMBERS);
  }

  private Optional<String> highestServerValue(String directive) {
    return serverValues(directive).max(NUMBERS);
  }

  private Stream<String> serverValues(String directive) {
    return pool.servers.stream().flatMap(server -> settingOrDefault(server, directive).stream());
  }

  /** Returns the per-server options for a server's line; ldirectord ignores them. */
  String serverOptions(Server server) {
    StringBuilder text = new StringBuilder();
    boolean needsOwnRequest =
        checktype(server).equals(NEGOTIATE) && !serviceSettings.containsKey("service");
    for (String directive : DirectorDirective.namesAllowedIn(DirectorDirective.Scope.SERVER)) {
      Optional<String> value = settingOrDefault(server, directive);
      boolean isRequestDirective = directive.equals("service") || directive.equals("virtualhost");
      if ((needsOwnRequest || !isRequestDirective)
          && !value.equals(
              Optional.ofNullable(serviceSettings.getOrDefault(directive, IMPLIED.get(directive))))
          && value.filter(v -> v.matches("[^\\s\"#]+")).isPresent()) {
        text.append(' ').append(directive).append(':').append(value.get());
      }
    }
    return text.toString();
  }
}
