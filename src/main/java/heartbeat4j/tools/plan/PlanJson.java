package heartbeat4j.tools.plan;

import com.google.gson.Gson;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import heartbeat4j.config.diagnostics.Problem;
import heartbeat4j.protocol.model.resource.GroupLabels;
import heartbeat4j.protocol.plan.Plan;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;

/** Formats a {@link Plan}, or the reason why there is none, as one line of JSON. */
final class PlanJson {
  private PlanJson() {}

  static String formatPlan(
      Plan plan, GroupLabels labels, List<Problem> problems, List<String> needsRestart) {
    JsonObject json = commonFields(true, problems, needsRestart);
    json.add("steps", toJsonArray(plan.steps(), it -> stepToJson(it, labels)));
    json.add("groups", toJsonArray(plan.groups(), it -> outcomeToJson(it, labels)));
    json.add("assumptions", toJsonArray(plan.assumptions(), JsonPrimitive::new));
    return json.toString();
  }

  static String formatNoPlan(String reason, List<Problem> problems, List<String> needsRestart) {
    JsonObject json = commonFields(false, problems, needsRestart);
    json.addProperty("reason", reason);
    return json.toString();
  }

  private static JsonObject commonFields(
      boolean planned, List<Problem> problems, List<String> needsRestart) {
    JsonObject json = new JsonObject();
    json.addProperty("planned", planned);
    json.add(
        "problems", new Gson().toJsonTree(problems.stream().map(Problem::jsonValues).toList()));
    json.add("needsRestart", toJsonArray(needsRestart, JsonPrimitive::new));
    return json;
  }

  private static JsonObject stepToJson(Plan.Step step, GroupLabels labels) {
    JsonObject json = new JsonObject();
    json.addProperty("node", step.node().text());
    switch (step) {
      case Plan.Fence fence -> {
        json.addProperty("action", "fence");
        json.addProperty("target", fence.victim().text());
      }
      case Plan.Scripts scripts -> {
        json.addProperty("action", scripts.verb().word());
        json.addProperty("group", scripts.group().text());
        labels.labelOf(scripts.group().text()).ifPresent(it -> json.addProperty("label", it));
        json.add("resources", toJsonArray(scripts.resources(), it -> new JsonPrimitive(it.text())));
      }
    }
    return json;
  }

  private static JsonObject outcomeToJson(Plan.Outcome outcome, GroupLabels labels) {
    JsonObject json = new JsonObject();
    json.addProperty("name", outcome.group().text());
    labels.labelOf(outcome.group().text()).ifPresent(it -> json.addProperty("label", it));
    json.addProperty("effect", outcome.effect().name().toLowerCase(Locale.ROOT));
    outcome.from().ifPresent(it -> json.addProperty("from", it.text()));
    outcome.to().ifPresent(it -> json.addProperty("to", it.text()));
    outcome.alternative().ifPresent(it -> json.addProperty("alternative", it.text()));
    json.addProperty("reason", outcome.reason());
    return json;
  }

  private static <T> JsonArray toJsonArray(List<T> values, Function<T, JsonElement> element) {
    JsonArray array = new JsonArray();
    values.forEach(it -> array.add(element.apply(it)));
    return array;
  }
}
