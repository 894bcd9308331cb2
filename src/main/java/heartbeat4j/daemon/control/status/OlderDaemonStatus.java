package heartbeat4j.daemon.control.status;

import static heartbeat4j.daemon.control.status.StatusJson.objects;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import heartbeat4j.protocol.assessment.StatusDocuments;
import heartbeat4j.protocol.model.status.AdminView;
import heartbeat4j.protocol.model.status.GroupSummary;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.model.status.StatusProblem.Code;

/**
 * Assesses the status of a daemon before 4.3.0, which does not say where its groups run, and before
 * 4.1.0 lists no problems. Such a daemon gives some facts only in sentences. The phrases here are
 * those of the released versions, and must not follow a change of today's messages.
 */
final class OlderDaemonStatus {
  /** The sections that 4.0 may omit. */
  private static final String DEFAULTS =
      """
            {helpers: [], overlaps: [], fences: [], addresses: [], checks: [], notified: [],
            condition: {health: 0, words: '', tiebreaker: '', waits: [], unheard: {}}}
            """;

  private static final String BALANCER_DEFAULTS = "{withoutServer: [], problems: [], notes: []}";

  private OlderDaemonStatus() {}

  static boolean lacksAssessment(JsonObject status) {
    return !status.has("problems")
        || objects(status, "groups").stream().anyMatch(it -> !it.has("cluster"));
  }

  /** Completes the JSON in place, and applies the rules of this release to it. */
  static StatusDocument assess(JsonObject status) {
    addMissing(status, JsonParser.parseString(DEFAULTS));
    if (status.get("balancer") instanceof JsonObject balancer) {
      addMissing(balancer, JsonParser.parseString(BALANCER_DEFAULTS));
    }
    status.asMap().putIfAbsent("admin", StatusBinding.toJson(AdminView.NONE));
    status.add("problems", new JsonArray());
    objects(status, "addresses")
        .forEach(it -> it.asMap().putIfAbsent("group", new JsonPrimitive("")));
    objects(status, "groups").forEach(OlderDaemonStatus::completeGroup);
    completeCondition(status.getAsJsonObject("condition"));
    boolean listsFences = !objects(status, "fences").isEmpty();
    objects(status, "helpers").forEach(it -> completeHelper(it, listsFences));
    return StatusDocuments.assess(StatusBinding.toDocument(status));
  }

  private static void addMissing(JsonObject json, JsonElement defaults) {
    for (var entry : defaults.getAsJsonObject().entrySet()) {
      if (json.asMap().putIfAbsent(entry.getKey(), entry.getValue())
          instanceof JsonObject section) {
        addMissing(section, entry.getValue());
      }
    }
  }

  private static void completeCondition(JsonObject condition) {
    JsonArray untimed = new JsonArray();
    condition
        .getAsJsonArray("waits")
        .forEach(it -> untimed.add(it.getAsString().replaceFirst(" in [0-9.]+ m?s$", "")));
    condition.add("untimedWaits", untimed);
  }

  private static void completeGroup(JsonObject group) {
    group.add("cluster", StatusBinding.toJson(GroupSummary.UNKNOWN));
    String reason = group.get("reason").getAsString();
    group.addProperty(
        "addressInUse", reason.contains(", from which no heartbeat was ever received,"));
    for (JsonObject resource : objects(group, "resources")) {
      String lastRun = resource.get("lastRun").getAsString();
      resource.addProperty("stateUnknown", lastRun.startsWith("status: unknown"));
    }
  }

  private static void completeHelper(JsonObject helper, boolean listsFences) {
    boolean fencing = listsFences && helper.get("state").getAsString().startsWith("resetting ");
    if (!helper.get("attention").getAsBoolean() || fencing || helper.has("code")) {
      return;
    }
    Code code =
        switch (helper.get("name").getAsString().split(" ", 2)[0]) {
          case "watchdog" -> Code.WATCHDOG_FAILED;
          case "respawn", "failfast" -> Code.RESPAWN_FAILED;
          case "metrics" -> Code.METRICS_NOT_LISTENING;
          case "configuration" -> Code.CONFIGURATION_INVALID;
          case "state" -> Code.STATE_UNWRITABLE;
          case "takeover" -> Code.TAKEOVER_AT_RISK;
          default -> Code.FENCE_DEVICE_FAILED;
        };
    helper.addProperty("code", code.id());
  }
}
