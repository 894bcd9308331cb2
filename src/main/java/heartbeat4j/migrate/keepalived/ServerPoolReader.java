package heartbeat4j.migrate.keepalived;

import heartbeat4j.config.model.ConfigText;
import heartbeat4j.diagnostics.Problems;
import heartbeat4j.migrate.keepalived.ServerPool.Setting;
import heartbeat4j.migrate.syntax.IpAddress;
import heartbeat4j.migrate.syntax.Remarks;
import heartbeat4j.migrate.syntax.Statement;
import heartbeat4j.migrate.syntax.StatementValues;
import heartbeat4j.migrate.syntax.Word;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Reads the block of a virtual_server. */
public final class ServerPoolReader {
    private static final int PERSISTENT = 360;
    private static final int PERSISTENT_MAX = 2_678_400;

    private static final Map<String, String> FORWARDS =
            Map.of("NAT", "masq", "DR", "gate", "TUN", "ipip");

    private static final List<String> SCHEDULERS =
            List.of("rr wrr lc wlc lblc lblcr sh mh dh fo ovf sed nq twos".split(" "));

    private final ServerPool pool;
    private final Statement block;
    private final StatementValues values;
    private final Problems problems;
    private final Remarks remarks;

    public ServerPoolReader(Statement block, Problems problems, Remarks remarks) {
        this.pool = new ServerPool(block.place());
        this.block = block;
        this.values = new StatementValues(problems);
        this.problems = problems;
        this.remarks = remarks;
    }

    public ServerPool read() {
        // Real servers inherit the service's settings, wherever those are in the block.
        List<Statement> lines = block.inside();
        lines.stream().filter(l -> !l.keyword().equals("real_server")).forEach(this::setting);
        lines.stream().filter(l -> l.keyword().equals("real_server")).forEach(this::server);
        for (Setting setting : pool.settings.values()) {
            boolean counts =
                    pool.servers.isEmpty()
                            || pool.servers.stream()
                                    .anyMatch(s -> s.settings.containsValue(setting));
            if (!counts) {
                remarks.leftOut(
                        setting.place(), "%s: every real server overrides it", setting.original());
            }
        }
        return pool;
    }

    private void setting(Statement line) {
        switch (line.keyword()) {
            case "lvs_sched", "lb_algo" ->
                    values.first(line, "a scheduler").ifPresent(this::scheduler);
            case "lvs_method", "lb_kind" -> forward(line).ifPresent(word -> pool.forward = word);
            case "sorry_server_lvs_method" -> pool.fallbackForward = forward(line);
            case "weight" -> values.number(line, 0, 65_535).ifPresent(n -> pool.weight = n);
            case "protocol" -> protocol(line);
            case "persistence_timeout" -> persistence(line);
            case "persistence_granularity" -> netmask(line);
            case "sorry_server" ->
                    pool.fallback =
                            address(line)
                                    .map(ServerPool::host)
                                    .map(h -> h + port(line).map(p -> ":" + p).orElse(""));
            case "ops" -> pool.onePacket = true;
            case "quorum" -> quorum(line, 1);
            case "hysteresis" -> quorum(line, 0);
            case "omega" -> pool.quorum.put("omega", "yes");
            // Always the case: a server gets no traffic before its first successful check.
            case "alpha" -> line.used();
            case "quorum_up", "quorum_down" ->
                    CommandConverter.whole(line, remarks)
                            .ifPresent(command -> pool.quorum.put(line.keyword(), command));
            case "sh-port", "sh-fallback", "mh-port", "mh-fallback", "flag-1", "flag-2", "flag-3" ->
                    pool.flags.add(line.keyword());
            default -> {
                if (!CheckReader.common(line, pool.settings, values)) {
                    remarks.unused("virtual_server", line);
                }
            }
        }
    }

    private void scheduler(Word name) {
        if (SCHEDULERS.contains(name.text())) {
            pool.scheduler = name.text();
        } else {
            remarks.leftOut(
                    name.place(),
                    "unknown scheduler %s is ignored, as in keepalived, whose default is wlc%s",
                    ConfigText.quoted(name.text()),
                    ConfigText.didYouMean(name.text(), SCHEDULERS));
        }
    }

    private void quorum(Statement line, int least) {
        values.number(line, least, 1_000_000)
                .ifPresent(n -> pool.quorum.put(line.keyword(), "" + n));
    }

    private void protocol(Statement line) {
        String protocol =
                values.first(line, "TCP or UDP")
                        .map(word -> word.text().toLowerCase(Locale.ROOT))
                        .orElse("");
        pool.protocol = Optional.of(protocol).filter(word -> word.matches("tcp|udp|"));
        if (pool.protocol.isEmpty()) {
            remarks.leftOut(
                    line.place(),
                    "%s: only TCP and UDP are supported; this virtual_server is not imported",
                    line.title());
            block.markReported();
        }
    }

    private void persistence(Statement line) {
        if (line.size() == 0) {
            pool.persistent = Optional.of(PERSISTENT);
        } else if (line.value(0).orElseThrow().text().matches("0+")) {
            remarks.leftOut(
                    line.place(), "persistence_timeout 0: persistence stays off, as in keepalived");
        } else {
            pool.persistent = values.number(line, 1, PERSISTENT_MAX);
        }
    }

    private void netmask(Statement line) {
        pool.netmask =
                values.first(line, "a netmask")
                        .map(Word::text)
                        .filter(mask -> mask.matches("\\d+(\\.\\d+){3}|\\d{1,3}"));
        if (pool.netmask.isEmpty()) {
            remarks.leftOut(line.place(), "%s: invalid netmask", line.title());
        }
    }

    private Optional<String> forward(Statement line) {
        Optional<Word> word = values.first(line, "NAT, DR or TUN");
        Optional<String> forward = word.map(w -> FORWARDS.get(w.text()));
        if (word.isPresent() && forward.isEmpty()) {
            problems.at(word.get().place())
                    .error(
                            "expected NAT, DR or TUN, found %s",
                            ConfigText.quoted(word.get().text()));
        }
        if (line.size() > 1 && !line.title().endsWith("TUN type ipip")) {
            remarks.leftOut(line, "%s: only ipip tunnels are supported", line.title());
        } else {
            line.used();
        }
        return forward;
    }

    private Optional<IpAddress> address(Statement line) {
        return values.first(line, "an address").flatMap(values::address);
    }

    private static Optional<String> port(Statement line) {
        return line.value(1).map(Word::text);
    }

    private void server(Statement line) {
        Optional<IpAddress> address = address(line);
        if (address.isEmpty()) {
            return;
        }
        ServerPool.Server server =
                new ServerPool.Server(line.place(), address.get(), port(line), pool);
        // Checkers inherit the real server's settings, so read those first.
        line.inside().stream().filter(l -> !isCheck(l)).forEach(l -> detail(server, l));
        new CheckReader(server, values, remarks)
                .read(line.inside().stream().filter(ServerPoolReader::isCheck).toList());
        pool.servers.add(server);
    }

    private static boolean isCheck(Statement line) {
        return line.keyword().endsWith("_GET") || line.keyword().endsWith("_CHECK");
    }

    private void detail(ServerPool.Server server, Statement line) {
        switch (line.keyword()) {
            case "weight" -> values.number(line, 0, 65_535).ifPresent(n -> server.weight = n);
            case "lvs_method", "lb_kind" -> forward(line).ifPresent(word -> server.forward = word);
            case "alpha" -> line.used();
            case "lthreshold" ->
                    limit(line).ifPresent(n -> server.limits = " l:" + n + server.limits);
            case "uthreshold" -> limit(line).ifPresent(n -> server.limits += " u:" + n);
            default -> {
                if (!CheckReader.common(line, server.settings, values)) {
                    remarks.unused("real_server", line);
                }
            }
        }
    }

    private Optional<Integer> limit(Statement line) {
        return values.number(line, 0, 999_999_999);
    }
}
