package heartbeat4j;

/**
 * Parts of the product's messages whose absence a test asserts. Such an assertion would always pass
 * after a rewording, so {@link ProductTextTest} fails until the constant has the new wording too.
 */
public enum ProductText {
  ADDRESS_STILL_ANSWERED("still answers for it", "ConflictRules.java"),
  CAPABILITY_MISSING("CAP_", "Capability.java"),
  CHECK_PROCESS_FAILED("has failed", "CheckSupervisor.java"),
  CLIENT_RESPAWNED("Respawning", "RespawnedProgram.java"),
  CONFIG_ERRORS("Config errors", "Heartbeat.java"),
  DOPD_TIMED_OUT("no answer", "drbd-peer-outdater"),
  FILE_INVALID("INVALID", "CheckCommand.java", 4),
  FILE_UNUSED("does not name it", "CheckCommand.java"),
  GROUP_GIVEN_UP("due to failure", "GroupStarts.java"),
  GROUP_OWNER_METRIC("group_owner", "Metrics.java"),
  GROUP_RELEASING("Releasing resource group", "GroupStops.java"),
  GROUP_RELEASING_PREFIX("Releasing resource group: ", "GroupStops.java"),
  GROUP_RUNS_NOWHERE("runs nowhere", "GroupProblems.java"),
  HEARTBEAT3_NOTE("Heartbeat 3", "Heartbeat3Notes.java", 2),
  HISTORY_UNREACHABLE("it is down or unreachable", "HistoryService.java"),
  INSTALLATION_INCOMPLETE("installation is incomplete", "heartbeat-java.sh"),
  INTERFACE_HAS_CARRIER(" has carrier", "InterfaceMonitor.java"),
  LATE_HEARTBEAT("Late heartbeat", "Membership.java"),
  METRICS_LISTENER("metrics", "MetricsService.java", 7),
  NFT_TABLE_CHANGED("was changed", "NftDataPlane.java"),
  NODE_DEAD("%s: is dead", "Membership.java"),
  NODE_IN_STANDBY("is in standby", "Administration.java"),
  NODE_NEVER_HEARD("never", "Cell.java"),
  NODE_RETURNING("returning after partition", "Membership.java"),
  NO_LOCAL_HEARTBEAT("No local heartbeat", "StallResponse.java"),
  OBSERVED_DIFFERENCE("Difference: ", "ObservedResourceSet.java", 2),
  RESOURCES_ACQUIRED("acquired from %s", "ResourceSets.java"),
  RESOURCE_SHARED("shared", "ExclusionChecks.java", 2),
  SERVER_DRAINED("drained", "ServerHealthTracker.java"),
  SERVER_UNKNOWN("unknown", "ServerHealthTracker.java"),
  SIGNING_KEY("signed with key", "Explanation.java"),
  STATEMENT_OVERLOOKED(": not imported", "ImportCoverage.java"),
  STATE_FILE_DAMAGED("damaged", "LineFile.java"),
  UNKNOWN_DIRECTIVE("unknown directive", "HaCfParser.java", 2),
  WATCHDOG("watchdog", "WatchdogManager.java", 12);

  private final String template;
  private final String fileName;
  private final int occurrences;

  ProductText(String template, String fileName) {
    this(template, fileName, 1);
  }

  ProductText(String template, String fileName, int occurrences) {
    this.template = template;
    this.fileName = fileName;
    this.occurrences = occurrences;
  }

  /** The text without its placeholder, which is at one end if there is one. */
  public String text() {
    return with("");
  }

  /** The text with a value in place of {@code %s}. */
  public String with(String value) {
    return template.replace("%s", value);
  }

  String template() {
    return template;
  }

  /** The file under src/main that produces the message. */
  String fileName() {
    return fileName;
  }

  /** How many strings of that file contain the text, so that rewording one of them is noticed. */
  int occurrences() {
    return occurrences;
  }
}
