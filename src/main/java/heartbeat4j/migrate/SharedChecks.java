package heartbeat4j.migrate;

import heartbeat4j.director.config.DirectorDirective;
import heartbeat4j.migrate.keepalived.ServerPool;
import heartbeat4j.migrate.keepalived.ServerPool.Server;
import heartbeat4j.migrate.keepalived.ServerPool.Setting;
import heartbeat4j.migrate.syntax.Remarks;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Finds what is alike for all servers of a service, and stands there once. Where keepalived has a
 * way for each, the service has one that takes no good server out, for an ldirectord that reads the
 * file; what each server had stays in its own line.
 */
final class SharedChecks {
    /** Words that say together what is asked. */
    private static final List<String> QUESTION = List.of("checktype", "service", "virtualhost");

    /** keepalived's own; ldirectord waits six times as long for an answer. */
    private static final Map<String, String> DEFAULTS =
            Map.of(
                    "checktype", "on",
                    "checktimeout", "5",
                    "checkinterval", "60",
                    "failurecount", "1",
                    "status", "200-299",
                    "quiescent", "no");

    /** What ldirectord.cf means without a word. */
    private static final Map<String, String> IMPLIED =
            Map.of("failurecount", "1", "status", "200-299");

    private static final Comparator<String> NUMBERS = Comparator.comparing(Integer::valueOf);

    private static final Optional<String> PING = Optional.of("ping");
    private static final Optional<String> NEGOTIATE = Optional.of("negotiate");

    private final ServerPool pool;
    private final Remarks notes;

    /** For all servers, by ldirectord's words. */
    final Map<String, String> section = new LinkedHashMap<>();

    /** For all servers, where they are asked for something. */
    Optional<String> request = Optional.empty();

    SharedChecks(ServerPool pool, Remarks notes) {
        this.pool = pool;
        this.notes = notes;
        if (pool.servers.isEmpty()) {
            return;
        }
        question();
        nameUdp();
        shared("checkport", _ -> Optional.empty());
        shared("checktimeout", this::highest);
        shared("checkinterval", this::lowest);
        shared("failurecount", this::highest);
        shared("quiescent", _ -> Optional.of("yes"));
        shared("status", _ -> Optional.empty());
        IMPLIED.forEach(section::remove);
    }

    private static Optional<String> value(Server server, String word) {
        return Optional.ofNullable(server.settings.get(word))
                .map(Setting::value)
                .or(() -> Optional.ofNullable(DEFAULTS.get(word)));
    }

    private static Optional<String> checktype(Server server) {
        return value(server, "checktype");
    }

    private boolean alike(Function<Server, Optional<String>> value) {
        return pool.servers.stream().map(value).distinct().count() == 1;
    }

    private void question() {
        pool.servers.stream()
                .filter(server -> !checktype(server).equals(NEGOTIATE))
                .flatMap(server -> Optional.ofNullable(server.settings.get("virtualhost")).stream())
                .forEach(
                        name ->
                                notes.leftOut(
                                        name.place(), "%s: no page is asked for", name.said()));
        Server first = pool.servers.getFirst();
        boolean asked = alike(SharedChecks::checktype);
        boolean named =
                !checktype(first).equals(NEGOTIATE)
                        || (alike(s -> value(s, "service")) && alike(s -> value(s, "virtualhost")));
        if (asked && named) {
            QUESTION.forEach(word -> value(first, word).ifPresent(v -> section.put(word, v)));
            if (section.get("checktype").equals("negotiate")) {
                request =
                        pool.servers.stream()
                                .flatMap(server -> server.request.stream())
                                .findFirst();
            } else {
                section.remove("virtualhost");
            }
            return;
        }
        boolean ping = pool.servers.stream().anyMatch(s -> value(s, "checktype").equals(PING));
        section.put("checktype", ping ? "ping" : "connect");
    }

    private void nameUdp() {
        if (!pool.protocol.equals(Optional.of("udp"))
                || !"connect".equals(section.get("checktype"))) {
            return;
        }
        for (Server server : pool.servers) {
            Setting own = server.settings.get("checktype");
            if (own != null && own.value().equals("connect")) {
                notes.different(
                        own.place(),
                        "%s of %s: the servers of a UDP service are pinged, so that they have"
                                + " to answer that",
                        own.said(),
                        server.address());
            }
        }
    }

    /** The value of all servers, or one for those that do not say their own. */
    private void shared(String word, Function<String, Optional<String>> otherwise) {
        Optional<String> value = value(pool.servers.getFirst(), word);
        (alike(server -> value(server, word)) ? value : otherwise.apply(word))
                .ifPresent(v -> section.put(word, v));
    }

    private Optional<String> lowest(String word) {
        return values(word).min(NUMBERS);
    }

    private Optional<String> highest(String word) {
        return values(word).max(NUMBERS);
    }

    private Stream<String> values(String word) {
        return pool.servers.stream().flatMap(server -> value(server, word).stream());
    }

    /** The words in a server's line that are for it alone; ldirectord skips them. */
    String own(Server server) {
        StringBuilder text = new StringBuilder();
        boolean asks = checktype(server).equals(NEGOTIATE) && !section.containsKey("service");
        for (String word : DirectorDirective.names(DirectorDirective.Place.SERVER)) {
            Optional<String> value = value(server, word);
            boolean question = word.equals("service") || word.equals("virtualhost");
            if ((asks || !question)
                    && !value.equals(
                            Optional.ofNullable(section.getOrDefault(word, IMPLIED.get(word))))
                    && value.filter(v -> v.matches("[^\\s\"#]+")).isPresent()) {
                text.append(' ').append(word).append(':').append(value.get());
            }
        }
        return text.toString();
    }
}
