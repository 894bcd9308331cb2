package heartbeat4j.daemon.control.status;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import heartbeat4j.protocol.assessment.StatusDocuments;
import heartbeat4j.protocol.model.status.GroupSummary;
import heartbeat4j.protocol.model.status.StatusDocument;
import java.util.List;

/** Derives test documents from {@link StatusFixture#healthy}, which has no groups at first here. */
public final class StatusEditor {
  private final JsonObject json =
      JsonParser.parseString(StatusJson.write(StatusFixture.healthy())).getAsJsonObject();

  /** The nodes primary and secondary, without a ping node, health checks or waits. */
  public StatusEditor() {
    json.getAsJsonArray("nodes").remove(2);
    set("groups", "[]").set("checks", "[]").set("condition.waits", "[]");
    set("condition.untimedWaits", "[]");
  }

  /** Replaces the value at a path such as nodes.1.state; the JSON may be lenient. */
  public StatusEditor set(String path, String value) {
    List<String> keys = List.of(path.split("\\.", -1));
    JsonElement parent = json;
    for (String key : keys.subList(0, keys.size() - 1)) {
      parent =
          parent instanceof JsonArray array
              ? array.get(Integer.parseInt(key))
              : parent.getAsJsonObject().get(key);
    }
    parent.getAsJsonObject().add(keys.getLast(), JsonParser.parseString(value));
    return this;
  }

  /** Adds a group that has been running on its owner for three hours. */
  public StatusEditor group(String owner, String line) {
    List<String> resources = List.of(line.split(" ", -1));
    boolean here = owner.equals("primary");
    String group =
        """
        {name:'%s',preferred:primary,claimed:%s,state:%s,reason:'the reason',
        standing:{owners:[%s],words:''},resources:%s,ageMillis:10800000}
        """
            .formatted(
                resources.getFirst(),
                here,
                here ? "running" : "stopped",
                owner,
                resources.stream().map("{text:'%s',lastRun:''}"::formatted).toList());
    json.getAsJsonArray("groups").add(JsonParser.parseString(group));
    return this;
  }

  /** Replaces the findings by one of this kind. */
  public StatusEditor finding(String kind, String subject) {
    return set(
        "condition.findings",
        "[{kind:%s,subject:'%s',text:'the finding'}]".formatted(kind, subject));
  }

  public StatusEditor peerDead() {
    return set("nodes.1.state", "dead")
        .set("nodes.1.links.0.state", "dead")
        .set("nodes.1.silentMillis", "45000");
  }

  /** Assesses the status from its codes and flags, as a daemon does, and reads the result. */
  public StatusDocument document() {
    return assess(json.toString());
  }

  /** Reads the status as it is, like that of a daemon of this or a later release. */
  public StatusDocument documentWithProblems(String problems) {
    JsonObject assessed = JsonParser.parseString(StatusJson.write(document())).getAsJsonObject();
    assessed.add("problems", JsonParser.parseString(problems));
    return read(assessed.toString());
  }

  /** Reads an edited status, and assesses it again. */
  public static StatusDocument assess(String text) {
    JsonObject facts = JsonParser.parseString(text).getAsJsonObject();
    facts.add("problems", new JsonArray());
    StatusJson.objects(facts, "groups")
        .forEach(it -> it.add("cluster", StatusBinding.toJson(GroupSummary.UNKNOWN)));
    return read(StatusJson.write(StatusDocuments.assess(read(facts.toString()))));
  }

  private static StatusDocument read(String text) {
    StatusJson.Read result = StatusJson.read(text);
    return assertInstanceOf(StatusJson.Read.Valid.class, result, result::toString).document();
  }
}
