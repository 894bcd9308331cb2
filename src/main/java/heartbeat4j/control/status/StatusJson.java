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
        json.add("nodes", writeArray(document.nodes(), StatusJson::writeNode));
        json.add("groups", writeArray(document.groups(), StatusJson::writeGroup));
        json.addProperty("pings", document.pings());
        document.quorum().ifPresent(quorum -> json.add("quorum", writeQuorum(quorum)));
        json.add("decisions", writeArray(document.decisions(), StatusJson::writeDecision));
        JsonObject parameters = new JsonObject();
        document.parameters().forEach(parameters::addProperty);
        json.add("parameters", parameters);
        json.add("links", writeArray(document.links(), StatusJson::writeCounters));
        json.add("helpers", writeArray(document.helpers(), StatusJson::writeHelper));
        document.balancer().ifPresent(it -> json.add("balancer", writeBalancer(it)));
        json.add("overlaps", writeArray(document.overlaps(), AddressJson::write));
        json.add("condition", ConditionJson.write(document.condition()));
        json.add("fences", writeArray(document.fences(), FenceJson::write));
        json.add("addresses", writeArray(document.addresses(), AddressJson::write));
        // The key "leases" repeats the addresses that have a lease. It is kept for scripts that
        // were written before leases became part of "addresses".
        json.add("leases", writeArray(leasedAddresses(document), AddressJson::write));
        json.add("checks", writeArray(document.checks(), HealthJson::write));
        json.add("notified", writeArray(document.notified(), HealthJson::write));
        json.add("admin", AdminJson.write(document.admin()));
        json.add("dropped", writeNumbers(document.dropped()));
        json.add("ignored", writeNumbers(document.ignored()));
        document.keys().ifPresent(keys -> json.add("keys", writeKeys(keys)));
        document.observed().ifPresent(observed -> json.add("observed", writeObserved(observed)));
        // Derived from the other keys, and so not read back.
        StatusProblems problems = StatusProblems.of(document);
        json.addProperty("verdict", problems.verdict().id());
        json.add("problems", writeArray(problems.list(), StatusJson::writeProblem));
        return json.toString();
    }

    private static JsonObject writeKeys(StatusDocument.Keys keys) {
        JsonObject json = new JsonObject();
        json.addProperty("signing", keys.signing());
        JsonArray accepted = new JsonArray();
        keys.accepted().forEach(accepted::add);
        json.add("accepted", accepted);
        return json;
    }

    private static StatusDocument.Keys readKeys(JsonObject json) {
        return new StatusDocument.Keys(
                json.get("signing").getAsInt(),
                json.getAsJsonArray("accepted").asList().stream()
                        .map(JsonElement::getAsInt)
                        .toList());
    }

    private static JsonObject writeProblem(StatusProblem problem) {
        JsonObject json = new JsonObject();
        json.addProperty("code", problem.code().id());
        json.addProperty("severity", problem.severity().id());
        json.addProperty("subject", problem.subject());
        json.addProperty("text", problem.text());
        json.addProperty("nextStep", problem.nextStep());
        return json;
    }

    private static JsonObject writeNode(StatusDocument.Node node) {
        JsonObject json = new JsonObject();
        json.addProperty("name", node.name());
        json.addProperty("type", node.type().text());
        json.addProperty("self", node.self());
        json.addProperty("state", node.state().text());
        json.addProperty("generation", node.generation());
        node.silentMillis().ifPresent(millis -> json.addProperty("silentMillis", millis));
        node.holdings().ifPresent(it -> json.addProperty("holdings", it.text()));
        json.add("links", writeArray(node.links(), StatusJson::writeLink));
        node.version().ifPresent(version -> json.addProperty("version", version));
        if (node.witness()) {
            json.addProperty("witness", true);
        }
        if (node.shutDown()) {
            json.addProperty("shutDown", true);
        }
        return json;
    }

    private static JsonObject writeLink(StatusDocument.Link link) {
        JsonObject json = new JsonObject();
        json.addProperty("name", link.name());
        json.addProperty("state", link.state().text());
        return json;
    }

    private static JsonObject writeGroup(StatusDocument.GroupView group) {
        JsonObject json = new JsonObject();
        json.addProperty("name", group.name());
        json.addProperty("preferred", group.preferred());
        json.addProperty("claimed", group.claimed());
        json.addProperty("state", group.state().text());
        json.addProperty("reason", group.reason());
        group.ownership().ifPresent(ownership -> json.add("standing", writeOwnership(ownership)));
        group.wanted().ifPresent(wanted -> json.add("wanted", writeWanted(wanted)));
        json.add("resources", writeArray(group.resources(), StatusJson::writeResource));
        group.ageMillis().ifPresent(millis -> json.addProperty("ageMillis", millis));
        return json;
    }

    private static JsonObject writeQuorum(StatusDocument.Quorum quorum) {
        JsonObject json = new JsonObject();
        json.addProperty("present", quorum.present());
        json.addProperty("words", quorum.summary());
        return json;
    }

    private static JsonObject writeBalancer(StatusDocument.Balancer balancer) {
        JsonObject json = new JsonObject();
        json.addProperty("services", balancer.services());
        json.add("withoutServer", writeStrings(balancer.withoutServer()));
        json.add("problems", writeStrings(balancer.problems()));
        json.add("notes", writeStrings(balancer.notes()));
        return json;
    }

    private static JsonArray writeStrings(List<String> texts) {
        JsonArray array = new JsonArray();
        texts.forEach(array::add);
        return array;
    }

    /** Empty where an older daemon omits the key. */
    private static List<String> readStrings(JsonObject json, String key) {
        List<String> texts = new ArrayList<>();
        if (json.has(key)) {
            json.getAsJsonArray(key).forEach(text -> texts.add(text.getAsString()));
        }
        return texts;
    }

    private static StatusDocument.Balancer readBalancer(JsonObject json) {
        return new StatusDocument.Balancer(
                json.get("services").getAsInt(),
                readStrings(json, "withoutServer"),
                readStrings(json, "problems"),
                readStrings(json, "notes"));
    }

    private static JsonObject writeWanted(StatusDocument.Wanted wanted) {
        JsonObject json = new JsonObject();
        json.addProperty("node", wanted.node());
        json.addProperty("because", wanted.reason());
        return json;
    }

    private static JsonObject writeOwnership(StatusDocument.GroupOwnershipView ownership) {
        JsonObject json = new JsonObject();
        JsonArray owners = new JsonArray();
        ownership.owners().forEach(owners::add);
        json.add("owners", owners);
        json.addProperty("words", ownership.summary());
        return json;
    }

    private static JsonObject writeResource(StatusDocument.ResourceView resource) {
        JsonObject json = new JsonObject();
        json.addProperty("text", resource.text());
        json.addProperty("lastRun", resource.lastRun());
        resource.monitor().ifPresent(monitor -> json.addProperty("monitor", monitor));
        return json;
    }

    private static JsonObject writeDecision(StatusDocument.Decision decision) {
        JsonObject json = new JsonObject();
        json.addProperty("agoMillis", decision.agoMillis());
        json.addProperty("what", decision.text());
        json.addProperty("because", decision.reason());
        return json;
    }

    private static JsonObject writeHelper(StatusDocument.Helper helper) {
        JsonObject json = new JsonObject();
        json.addProperty("name", helper.name());
        json.addProperty("state", helper.state().text());
        json.addProperty("reason", helper.reason());
        json.addProperty("attention", helper.needsAttention());
        return json;
    }

    private static List<StatusDocument.Address> leasedAddresses(StatusDocument document) {
        return document.addresses().stream().filter(a -> a.lease().isPresent()).toList();
    }

    private static JsonObject writeCounters(StatusDocument.Counters counters) {
        JsonObject json = new JsonObject();
        json.addProperty("link", counters.link());
        json.add("counters", writeNumbers(counters.values()));
        return json;
    }

    private static JsonObject writeNumbers(SortedMap<String, Long> numbers) {
        JsonObject json = new JsonObject();
        numbers.forEach(json::addProperty);
        return json;
    }

    private static JsonObject writeObserved(StatusDocument.Observed observed) {
        JsonObject json = new JsonObject();
        JsonArray differences = new JsonArray();
        observed.differences().forEach(differences::add);
        json.add("differences", differences);
        JsonObject wanted = new JsonObject();
        observed.wanted().forEach(wanted::addProperty);
        json.add("wanted", wanted);
        return json;
    }

    static <T> JsonArray writeArray(List<T> items, Function<T, JsonObject> write) {
        JsonArray array = new JsonArray(items.size());
        items.forEach(item -> array.add(write.apply(item)));
        return array;
    }

    public static Read read(String text) {
        try {
            JsonObject json = JsonParser.parseString(text).getAsJsonObject();
            int schema = json.get("schema").getAsInt();
            return schema == SCHEMA
                    ? new Read.Valid(readDocument(json))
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

    private static StatusDocument readDocument(JsonObject json) {
        return new StatusDocument(
                readString(json, "version"),
                json.get("pid").getAsLong(),
                readString(json, "self"),
                OpenEnum.parse(NodeStatus.values(), readString(json, "state")),
                readString(json, "phase"),
                json.get("settled").getAsBoolean(),
                OpenEnum.parse(Holdings.values(), readString(json, "holdings")),
                OpenEnum.parse(Failback.values(), readString(json, "failback")),
                json.get("generation").getAsLong(),
                readList(json, "nodes", StatusJson::readNode),
                readList(json, "groups", StatusJson::readGroup),
                readString(json, "pings"),
                Optional.ofNullable(json.getAsJsonObject("quorum"))
                        .map(
                                it ->
                                        new StatusDocument.Quorum(
                                                it.get("present").getAsBoolean(),
                                                readString(it, "words"))),
                readList(json, "decisions", StatusJson::readDecision),
                readMap(json.getAsJsonObject("parameters"), JsonElement::getAsString),
                readList(json, "links", StatusJson::readCounters),
                // A daemon of an earlier release omits some of the following keys.
                json.has("helpers") ? readList(json, "helpers", StatusJson::readHelper) : List.of(),
                Optional.ofNullable(json.getAsJsonObject("balancer")).map(StatusJson::readBalancer),
                json.has("addresses")
                        ? readList(json, "addresses", AddressJson::readAddress)
                        : List.of(),
                json.has("overlaps")
                        ? readList(json, "overlaps", AddressJson::readOverlap)
                        : List.of(),
                ConditionJson.read(json),
                json.has("fences") ? readList(json, "fences", FenceJson::read) : List.of(),
                json.has("checks") ? readList(json, "checks", HealthJson::readCheck) : List.of(),
                json.has("notified")
                        ? readList(json, "notified", HealthJson::readNotifyStatus)
                        : List.of(),
                Optional.ofNullable(json.getAsJsonObject("admin"))
                        .map(AdminJson::read)
                        .orElse(AdminView.NONE),
                readMap(json.getAsJsonObject("dropped"), JsonElement::getAsLong),
                readMap(json.getAsJsonObject("ignored"), JsonElement::getAsLong),
                Optional.ofNullable(json.getAsJsonObject("keys")).map(StatusJson::readKeys),
                Optional.ofNullable(json.getAsJsonObject("observed"))
                        .map(StatusJson::readObserved));
    }

    private static StatusDocument.Observed readObserved(JsonObject json) {
        List<String> differences = new ArrayList<>();
        json.getAsJsonArray("differences").forEach(text -> differences.add(text.getAsString()));
        return new StatusDocument.Observed(
                differences, readMap(json.getAsJsonObject("wanted"), JsonElement::getAsString));
    }

    private static StatusDocument.Node readNode(JsonObject json) {
        JsonElement silent = json.get("silentMillis");
        return new StatusDocument.Node(
                readString(json, "name"),
                OpenEnum.parse(Status.Kind.values(), readString(json, "type")),
                json.get("self").getAsBoolean(),
                OpenEnum.parse(NodeStatus.values(), readString(json, "state")),
                json.get("generation").getAsLong(),
                silent == null ? OptionalLong.empty() : OptionalLong.of(silent.getAsLong()),
                Optional.ofNullable(json.get("holdings"))
                        .map(it -> OpenEnum.parse(Holdings.values(), it.getAsString())),
                readList(json, "links", StatusJson::readLink),
                Optional.ofNullable(json.get("version")).map(JsonElement::getAsString),
                json.has("witness") && json.get("witness").getAsBoolean(),
                json.has("shutDown") && json.get("shutDown").getAsBoolean());
    }

    private static StatusDocument.Link readLink(JsonObject json) {
        return new StatusDocument.Link(
                readString(json, "name"),
                OpenEnum.parse(LinkStatus.values(), readString(json, "state")));
    }

    private static StatusDocument.GroupView readGroup(JsonObject json) {
        return new StatusDocument.GroupView(
                readString(json, "name"),
                readString(json, "preferred"),
                json.get("claimed").getAsBoolean(),
                OpenEnum.parse(GroupStatus.values(), readString(json, "state")),
                readString(json, "reason"),
                Optional.ofNullable(json.getAsJsonObject("standing"))
                        .map(StatusJson::readOwnership),
                Optional.ofNullable(json.getAsJsonObject("wanted"))
                        .map(
                                it ->
                                        new StatusDocument.Wanted(
                                                readString(it, "node"), readString(it, "because"))),
                readList(
                        json,
                        "resources",
                        r ->
                                new StatusDocument.ResourceView(
                                        readString(r, "text"),
                                        readString(r, "lastRun"),
                                        Optional.ofNullable(r.get("monitor"))
                                                .map(JsonElement::getAsString))),
                json.has("ageMillis")
                        ? OptionalLong.of(json.get("ageMillis").getAsLong())
                        : OptionalLong.empty());
    }

    private static StatusDocument.GroupOwnershipView readOwnership(JsonObject json) {
        List<String> owners = new ArrayList<>();
        json.getAsJsonArray("owners").forEach(owner -> owners.add(owner.getAsString()));
        return new StatusDocument.GroupOwnershipView(owners, readString(json, "words"));
    }

    private static StatusDocument.Decision readDecision(JsonObject json) {
        return new StatusDocument.Decision(
                json.get("agoMillis").getAsLong(),
                readString(json, "what"),
                readString(json, "because"));
    }

    private static StatusDocument.Helper readHelper(JsonObject json) {
        return new StatusDocument.Helper(
                readString(json, "name"),
                HelperStatus.parse(readString(json, "state")),
                readString(json, "reason"),
                json.get("attention").getAsBoolean());
    }

    private static StatusDocument.Counters readCounters(JsonObject json) {
        return new StatusDocument.Counters(
                readString(json, "link"),
                readMap(json.getAsJsonObject("counters"), JsonElement::getAsLong));
    }

    private static String readString(JsonObject json, String name) {
        return json.get(name).getAsString();
    }

    static <T> List<T> readList(JsonObject json, String name, Function<JsonObject, T> read) {
        List<T> items = new ArrayList<>();
        json.getAsJsonArray(name).forEach(item -> items.add(read.apply(item.getAsJsonObject())));
        return items;
    }

    private static <T> SortedMap<String, T> readMap(
            JsonObject json, Function<JsonElement, T> read) {
        SortedMap<String, T> values = new TreeMap<>();
        for (Map.Entry<String, JsonElement> entry : json.entrySet()) {
            values.put(entry.getKey(), read.apply(entry.getValue()));
        }
        return values;
    }
}
