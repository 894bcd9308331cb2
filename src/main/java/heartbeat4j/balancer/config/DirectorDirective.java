package heartbeat4j.balancer.config;

import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A directive of ldirectord.cf.
 *
 * @param scopes the scopes in which it is allowed
 */
public record DirectorDirective(String name, List<Scope> scopes, Kind kind) {
  /** The scope in which a directive appears. */
  public enum Scope {
    /** At the top, for all services. */
    GLOBAL,
    /** Indented below a virtual line. */
    SERVICE,
    /** An option of one real server, as in {@code checkport:8081}; a heartbeat4j extension. */
    SERVER
  }

  /** The syntax of a directive's value. */
  public enum Kind {
    POSITIVE,
    NUMBER,
    PORT,
    TRUTH,
    /** Text that must be quoted. */
    QUOTED,
    /** Text, optionally quoted. */
    TEXT,
    /** Text that may be empty. */
    REMARK,
    /** A host name, optionally quoted. */
    HOST_HEADER,
    FALLBACK,
    CHECKTYPE,
    DATAPLANE,
    DIGEST,
    /** Node names, separated by commas or spaces. */
    NODES,
    /** An interface name, yes or no. */
    SYNC_INTERFACE,
    SYNC_ID,
    SERVICE,
    SCHEDULER,
    PROTOCOL,
    NETMASK,
    METHOD,
    STATES,
    MAIL_SERVER,
    /** As {@code "Name" <address>}. */
    SENDER,
    STATUS
  }

  /** Name, allowed scopes (Global, Service, sErver) and value syntax. */
  private static final String TABLE =
      """
      agentport SE PORT
      alpha SE TRUTH
      autoreload G TRUTH
      cafile S QUOTED
      callback G QUOTED
      checkcommand S TEXT
      checkcount GS POSITIVE
      checkinterval GSE POSITIVE
      checkport SE PORT
      checktimeout GSE POSITIVE
      checktype SE CHECKTYPE
      cleanstop GS TRUTH
      comment S REMARK
      database S QUOTED
      dataplane G DATAPLANE
      digest SE DIGEST
      dynamicweight SE TRUTH
      emailalert GS TEXT
      emailalertfreq GS NUMBER
      emailalertfrom G SENDER
      emailalertstatus GS STATES
      execute G REMARK
      failover S TRUTH
      failurecount GSE POSITIVE
      fallback GS FALLBACK
      fallback6 GS FALLBACK
      fallbackcommand GS TEXT
      fork G TRUTH
      httpmethod S METHOD
      hysteresis S NUMBER
      ipvs_sync G SYNC_INTERFACE
      ipvs_syncid G SYNC_ID
      load S QUOTED
      logfile G QUOTED
      login S QUOTED
      maintenancedir G TEXT
      monitorfile S TEXT
      negotiatetimeout GS POSITIVE
      netmask S NETMASK
      nodes S NODES
      notify_down S TEXT
      notify_up S TEXT
      omega S TRUTH
      ops S TRUTH
      passive GS TRUTH
      passwd S QUOTED
      persistent S NUMBER
      protocol S PROTOCOL
      quiescent GSE TRUTH
      quorum S POSITIVE
      quorum_down S TEXT
      quorum_up S TEXT
      readdquiescent G TRUTH
      receive S QUOTED
      request S QUOTED
      risecount GSE POSITIVE
      schedflags S TEXT
      scheduler S SCHEDULER
      secret S QUOTED
      service SE SERVICE
      servicename S REMARK
      smtp GS MAIL_SERVER
      status SE STATUS
      supervised G TRUTH
      virtualhost SE HOST_HEADER
      """;

  public static final Map<String, DirectorDirective> ALL = parseTable();

  /** heartbeat4j extensions, which ldirectord rejects. */
  private static final List<String> EXTENSIONS =
      List.of(
          "alpha",
          "dataplane",
          "digest",
          "dynamicweight",
          "failover",
          "hysteresis",
          "ipvs_sync",
          "ipvs_syncid",
          "nodes",
          "notify_down",
          "notify_up",
          "omega",
          "passive",
          "quorum",
          "quorum_down",
          "quorum_up",
          "risecount",
          "status");

  private static Map<String, DirectorDirective> parseTable() {
    Map<String, DirectorDirective> all = new LinkedHashMap<>();
    for (String row : TABLE.lines().toList()) {
      String[] parts = row.split(" ");
      List<Scope> scopes =
          Arrays.stream(parts[1].split(""))
              .map(letter ->
                  switch (letter) {
                    case "G" -> Scope.GLOBAL;
                    case "S" -> Scope.SERVICE;
                    default -> Scope.SERVER;
                  })
              .toList();
      all.put(parts[0], new DirectorDirective(parts[0], scopes, Kind.valueOf(parts[2])));
    }
    return Collections.unmodifiableMap(all);
  }

  static boolean isExtension(String name) {
    return EXTENSIONS.contains(name);
  }

  boolean isAllowedIn(Scope scope) {
    return scopes.contains(scope);
  }

  /** Whether the value must be kept out of messages. */
  public boolean isSecret() {
    return name.equals("passwd") || name.equals("secret");
  }

  /** Formats a value for the file, with quotation marks where ldirectord requires them. */
  String formatValue(String normalised, String original) {
    return switch (kind) {
      case QUOTED -> '"' + normalised + '"';
      case TEXT, REMARK, HOST_HEADER, SENDER -> original;
      default -> normalised;
    };
  }

  /** Returns the names of the directives that are allowed in a scope. */
  public static List<String> namesAllowedIn(Scope scope) {
    return ALL.values().stream()
        .filter(directive -> directive.isAllowedIn(scope))
        .map(DirectorDirective::name)
        .toList();
  }
}
