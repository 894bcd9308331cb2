package heartbeat4j.control.status;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;

import heartbeat4j.core.Holdings;
import heartbeat4j.core.policy.Failback;
import heartbeat4j.core.status.Status;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Writes a status as one line of JSON and reads it back, field by field, so that the format changes
 * only on purpose. Gson's record binding is not used: its first write takes about 40 ms of CPU on
 * the event loop instead of 5, and its first read 90 ms instead of 3, even with an AOT cache.
 */
public final class StatusJson {
    /** Incremented when a key is removed or changes its meaning, but not when one is added. */
    public static final int SCHEMA = 1;

    private StatusJson() {}

    /** A parsed status, or the reason why the text is invalid. */
    public sealed interface Read {
        record Valid(StatusDocument document) implements Read {}

        record Invalid(String reason) implements Read {}
    }

    public static String write(StatusDocument document) {
        JsonObject json = new JsonObject();
        json.addProperty("schema", SCHEMA);
        json.addProperty("version", document.version());
        json.addProperty("pid", document.pid());
        json.addProperty("self", document.self());
        json.addProperty("state", document.state().text());
        json.addProperty("phase", document.phase());
        json.addProperty("settled", document.settled());
        json.addProperty("holdings", document.holdings().text());
        json.addProperty("failback", document.failback().text());
        json.addProperty("generation", document.generation());
        json.add("nodes", array(document.nodes(), StatusJson::node));
        json.add("groups", array(document.groups(), StatusJson::group));
        json.addProperty("pings", document.pings());
        document.quorum().ifPresent(quorum -> json.add("quorum", quorum(quorum)));
        json.add("decisions", array(document.decisions(), StatusJson::decision));
        JsonObject parameters = new JsonObject();
        document.parameters().forEach(parameters::addProperty);
        json.add("parameters", parameters);
        json.add("links", array(document.links(), StatusJson::counters));
        json.add("helpers", array(document.helpers(), StatusJson::helper));
        document.balancer().ifPresent(it -> json.add("balancer", balancer(it)));
        json.add("overlaps", array(document.overlaps(), AddressJson::write));
        json.add("condition", ConditionJson.write(document.condition()));
        json.add("fences", array(document.fences(), FenceJson::write));
        json.add("addresses", array(document.addresses(), AddressJson::write));
        // Kept for scripts that read this key from before the two lists were merged.
        json.add("leases", array(leased(document), AddressJson::write));
        json.add("checks", array(document.checks(), HealthJson::write));
        json.add("notified", array(document.notified(), HealthJson::write));
        json.add("admin", AdminJson.write(document.admin()));
        json.add("dropped", numbers(document.dropped()));
        json.add("ignored", numbers(document.ignored()));
        document.observed().ifPresent(observed -> json.add("observed", observed(observed)));
        // Derived from the other keys, and so not read back.
        StatusProblems problems = StatusProblems.of(document);
        json.addProperty("verdict", problems.verdict().id());
        json.add("problems", array(problems.list(), StatusJson::problem));
        return json.toString();
    }

    private static JsonObject problem(StatusProblem problem) {
        JsonObject json = new JsonObject();
        json.addProperty("code", problem.code().id());
        json.addProperty("severity", problem.severity().id());
        json.addProperty("subject", problem.subject());
        json.addProperty("text", problem.text());
        json.addProperty("nextStep", problem.nextStep());
        return json;
    }

    private static JsonObject node(StatusDocument.Node node) {
        JsonObject json = new JsonObject();
        json.addProperty("name", node.name());
        json.addProperty("type", node.type().text());
        json.addProperty("self", node.self());
        json.addProperty("state", node.state().text());
        json.addProperty("generation", node.generation());
        node.silentMillis().ifPresent(millis -> json.addProperty("silentMillis", millis));
        node.holdings().ifPresent(it -> json.addProperty("holdings", it.text()));
        json.add("links", array(node.links(), StatusJson::link));
        node.version().ifPresent(version -> json.addProperty("version", version));
        return json;
    }

    private static JsonObject link(StatusDocument.Link link) {
        JsonObject json = new JsonObject();
        json.addProperty("name", link.name());
        json.addProperty("state", link.state().text());
        return json;
    }

    private static JsonObject group(StatusDocument.GroupView group) {
        JsonObject json = new JsonObject();
        json.addProperty("name", group.name());
        json.addProperty("preferred", group.preferred());
        json.addProperty("claimed", group.claimed());
        json.addProperty("state", group.state().text());
        json.addProperty("reason", group.reason());
        group.standing().ifPresent(standing -> json.add("standing", standing(standing)));
        group.wanted().ifPresent(wanted -> json.add("wanted", wanted(wanted)));
        json.add("resources", array(group.resources(), StatusJson::resource));
        group.ageMillis().ifPresent(millis -> json.addProperty("ageMillis", millis));
        return json;
    }

    private static JsonObject quorum(StatusDocument.Quorum quorum) {
        JsonObject json = new JsonObject();
        json.addProperty("present", quorum.present());
        json.addProperty("words", quorum.summary());
        return json;
    }

    private static JsonObject balancer(StatusDocument.Balancer balancer) {
        JsonObject json = new JsonObject();
        json.addProperty("services", balancer.services());
        json.add("withoutServer", strings(balancer.idle()));
        json.add("problems", strings(balancer.problems()));
        json.add("notes", strings(balancer.notes()));
        return json;
    }

    private static JsonArray strings(List<String> texts) {
        JsonArray array = new JsonArray();
        texts.forEach(array::add);
        return array;
    }

    /** Empty where an older daemon omits the key. */
    private static List<String> strings(JsonObject json, String key) {
        List<String> texts = new ArrayList<>();
        if (json.has(key)) {
            json.getAsJsonArray(key).forEach(text -> texts.add(text.getAsString()));
        }
        return texts;
    }

    private static StatusDocument.Balancer readBalancer(JsonObject json) {
        return new StatusDocument.Balancer(
                json.get("services").getAsInt(),
                strings(json, "withoutServer"),
                strings(json, "problems"),
                strings(json, "notes"));
    }

    private static JsonObject wanted(StatusDocument.Wanted wanted) {
        JsonObject json = new JsonObject();
        json.addProperty("node", wanted.node());
        json.addProperty("because", wanted.because());
        return json;
    }

    private static JsonObject standing(StatusDocument.Standing standing) {
        JsonObject json = new JsonObject();
        JsonArray owners = new JsonArray();
        standing.owners().forEach(owners::add);
        json.add("owners", owners);
        json.addProperty("words", standing.summary());
        return json;
    }

    private static JsonObject resource(StatusDocument.ResourceView resource) {
        JsonObject json = new JsonObject();
        json.addProperty("text", resource.text());
        json.addProperty("lastRun", resource.lastRun());
        return json;
    }

    private static JsonObject decision(StatusDocument.Decision decision) {
        JsonObject json = new JsonObject();
        json.addProperty("agoMillis", decision.agoMillis());
        json.addProperty("what", decision.what());
        json.addProperty("because", decision.because());
        return json;
    }

    private static JsonObject helper(StatusDocument.Helper helper) {
        JsonObject json = new JsonObject();
        json.addProperty("name", helper.name());
        json.addProperty("state", helper.state().text());
        json.addProperty("reason", helper.reason());
        json.addProperty("attention", helper.attention());
        return json;
    }

    private static List<StatusDocument.Address> leased(StatusDocument document) {
        return document.addresses().stream().filter(a -> a.lease().isPresent()).toList();
    }

    private static JsonObject counters(StatusDocument.Counters counters) {
        JsonObject json = new JsonObject();
        json.addProperty("link", counters.link());
        json.add("counters", numbers(counters.values()));
        return json;
    }

    private static JsonObject numbers(SortedMap<String, Long> numbers) {
        JsonObject json = new JsonObject();
        numbers.forEach(json::addProperty);
        return json;
    }

    private static JsonObject observed(StatusDocument.Observed observed) {
        JsonObject json = new JsonObject();
        JsonArray differences = new JsonArray();
        observed.differences().forEach(differences::add);
        json.add("differences", differences);
        JsonObject wanted = new JsonObject();
        observed.wanted().forEach(wanted::addProperty);
        json.add("wanted", wanted);
        return json;
    }

    static <T> JsonArray array(List<T> items, Function<T, JsonObject> write) {
        JsonArray array = new JsonArray(items.size());
        items.forEach(item -> array.add(write.apply(item)));
        return array;
    }

    public static Read read(String text) {
        try {
            JsonObject json = JsonParser.parseString(text).getAsJsonObject();
            int schema = json.get("schema").getAsInt();
            return schema == SCHEMA
                    ? new Read.Valid(document(json))
                    : new Read.Invalid(
                            "the daemon uses status schema "
                                    + schema
                                    + ", this command "
                                    + SCHEMA
                                    + "; install the same version of both");
        } catch (JsonParseException
                | IllegalStateException
                | NullPointerException
                | UnsupportedOperationException
                | NumberFormatException e) {
            return new Read.Invalid("invalid status from the daemon: " + e.getMessage());
        }
    }

    private static StatusDocument document(JsonObject json) {
        return new StatusDocument(
                text(json, "version"),
                json.get("pid").getAsLong(),
                text(json, "self"),
                OpenEnum.parse(NodeStatus.values(), text(json, "state")),
                text(json, "phase"),
                json.get("settled").getAsBoolean(),
                OpenEnum.parse(Holdings.values(), text(json, "holdings")),
                OpenEnum.parse(Failback.values(), text(json, "failback")),
                json.get("generation").getAsLong(),
                list(json, "nodes", StatusJson::readNode),
                list(json, "groups", StatusJson::readGroup),
                text(json, "pings"),
                Optional.ofNullable(json.getAsJsonObject("quorum"))
                        .map(
                                it ->
                                        new StatusDocument.Quorum(
                                                it.get("present").getAsBoolean(),
                                                text(it, "words"))),
                list(json, "decisions", StatusJson::readDecision),
                map(json.getAsJsonObject("parameters"), JsonElement::getAsString),
                list(json, "links", StatusJson::readCounters),
                // A daemon that was started from an older version does not tell.
                json.has("helpers") ? list(json, "helpers", StatusJson::readHelper) : List.of(),
                Optional.ofNullable(json.getAsJsonObject("balancer")).map(StatusJson::readBalancer),
                json.has("addresses")
                        ? list(json, "addresses", AddressJson::readAddress)
                        : List.of(),
                json.has("overlaps") ? list(json, "overlaps", AddressJson::readOverlap) : List.of(),
                ConditionJson.read(json),
                json.has("fences") ? list(json, "fences", FenceJson::read) : List.of(),
                json.has("checks") ? list(json, "checks", HealthJson::readCheck) : List.of(),
                json.has("notified") ? list(json, "notified", HealthJson::readNotified) : List.of(),
                Optional.ofNullable(json.getAsJsonObject("admin"))
                        .map(AdminJson::read)
                        .orElse(AdminView.NONE),
                map(json.getAsJsonObject("dropped"), JsonElement::getAsLong),
                map(json.getAsJsonObject("ignored"), JsonElement::getAsLong),
                Optional.ofNullable(json.getAsJsonObject("observed"))
                        .map(StatusJson::readObserved));
    }

    private static StatusDocument.Observed readObserved(JsonObject json) {
        List<String> differences = new ArrayList<>();
        json.getAsJsonArray("differences").forEach(text -> differences.add(text.getAsString()));
        return new StatusDocument.Observed(
                differences, map(json.getAsJsonObject("wanted"), JsonElement::getAsString));
    }

    private static StatusDocument.Node readNode(JsonObject json) {
        JsonElement silent = json.get("silentMillis");
        return new StatusDocument.Node(
                text(json, "name"),
                OpenEnum.parse(Status.Kind.values(), text(json, "type")),
                json.get("self").getAsBoolean(),
                OpenEnum.parse(NodeStatus.values(), text(json, "state")),
                json.get("generation").getAsLong(),
                silent == null ? OptionalLong.empty() : OptionalLong.of(silent.getAsLong()),
                Optional.ofNullable(json.get("holdings"))
                        .map(it -> OpenEnum.parse(Holdings.values(), it.getAsString())),
                list(json, "links", StatusJson::readLink),
                Optional.ofNullable(json.get("version")).map(JsonElement::getAsString));
    }

    private static StatusDocument.Link readLink(JsonObject json) {
        return new StatusDocument.Link(
                text(json, "name"), OpenEnum.parse(LinkStatus.values(), text(json, "state")));
    }

    private static StatusDocument.GroupView readGroup(JsonObject json) {
        return new StatusDocument.GroupView(
                text(json, "name"),
                text(json, "preferred"),
                json.get("claimed").getAsBoolean(),
                OpenEnum.parse(GroupStatus.values(), text(json, "state")),
                text(json, "reason"),
                Optional.ofNullable(json.getAsJsonObject("standing")).map(StatusJson::readStanding),
                Optional.ofNullable(json.getAsJsonObject("wanted"))
                        .map(
                                it ->
                                        new StatusDocument.Wanted(
                                                text(it, "node"), text(it, "because"))),
                list(
                        json,
                        "resources",
                        r -> new StatusDocument.ResourceView(text(r, "text"), text(r, "lastRun"))),
                json.has("ageMillis")
                        ? OptionalLong.of(json.get("ageMillis").getAsLong())
                        : OptionalLong.empty());
    }

    private static StatusDocument.Standing readStanding(JsonObject json) {
        List<String> owners = new ArrayList<>();
        json.getAsJsonArray("owners").forEach(owner -> owners.add(owner.getAsString()));
        return new StatusDocument.Standing(owners, text(json, "words"));
    }

    private static StatusDocument.Decision readDecision(JsonObject json) {
        return new StatusDocument.Decision(
                json.get("agoMillis").getAsLong(), text(json, "what"), text(json, "because"));
    }

    private static StatusDocument.Helper readHelper(JsonObject json) {
        return new StatusDocument.Helper(
                text(json, "name"),
                HelperStatus.parse(text(json, "state")),
                text(json, "reason"),
                json.get("attention").getAsBoolean());
    }

    private static StatusDocument.Counters readCounters(JsonObject json) {
        return new StatusDocument.Counters(
                text(json, "link"), map(json.getAsJsonObject("counters"), JsonElement::getAsLong));
    }

    private static String text(JsonObject json, String name) {
        return json.get(name).getAsString();
    }

    static <T> List<T> list(JsonObject json, String name, Function<JsonObject, T> read) {
        List<T> items = new ArrayList<>();
        json.getAsJsonArray(name).forEach(item -> items.add(read.apply(item.getAsJsonObject())));
        return items;
    }

    private static <T> SortedMap<String, T> map(JsonObject json, Function<JsonElement, T> read) {
        SortedMap<String, T> values = new TreeMap<>();
        for (Map.Entry<String, JsonElement> entry : json.entrySet()) {
            values.put(entry.getKey(), read.apply(entry.getValue()));
        }
        return values;
    }
}
