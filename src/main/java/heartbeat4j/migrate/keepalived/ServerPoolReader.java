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
    private static final int PERSISTENT_DEFAULT = 360;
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
    private final ServerCommandReader commands;

    public ServerPoolReader(
            Statement block, GlobalDefs globals, Problems problems, Remarks remarks) {
        this.commands = new ServerCommandReader(globals, remarks);
        this.pool = new ServerPool(block.place());
        this.block = block;
        this.values = new StatementValues(problems);
        this.problems = problems;
        this.remarks = remarks;
    }

    public ServerPool read() {
        // Real servers inherit the service's settings, wherever those are in the block.
        List<Statement> lines = block.children();
        lines.stream().filter(l -> !l.keyword().equals("real_server")).forEach(this::readSetting);
        lines.stream().filter(l -> l.keyword().equals("real_server")).forEach(this::readRealServer);
        for (Setting setting : pool.settings.values()) {
            boolean effective =
                    pool.servers.isEmpty()
                            || pool.servers.stream()
                                    .anyMatch(s -> s.settings.containsValue(setting));
            if (!effective) {
                remarks.note(
                        setting.place(), "%s: every real server overrides it", setting.original());
            }
        }
        return pool;
    }

    private void readSetting(Statement line) {
        switch (line.keyword()) {
            case "lvs_sched", "lb_algo" ->
                    values.requireFirst(line, "a scheduler").ifPresent(this::readScheduler);
            case "lvs_method", "lb_kind" ->
                    readForwardingMethod(line).ifPresent(word -> pool.forward = word);
            case "sorry_server_lvs_method" -> pool.fallbackForward = readForwardingMethod(line);
            case "weight" -> values.parseNumber(line, 0, 65_535).ifPresent(n -> pool.weight = n);
            case "protocol" -> readProtocol(line);
            case "persistence_timeout" -> readPersistence(line);
            case "persistence_granularity" -> readNetmask(line);
            case "sorry_server" ->
                    pool.fallback =
                            readAddress(line)
                                    .map(ServerPool::formatHost)
                                    .map(h -> h + readPort(line).map(p -> ":" + p).orElse(""));
            case "ops" -> pool.onePacket = true;
            case "quorum" -> readQuorum(line, 1);
            case "hysteresis" -> readQuorum(line, 0);
            case "omega" -> pool.quorum.put("omega", "yes");
            case "alpha" -> pool.alpha = CheckReader.readAlpha(line);
            case "quorum_up", "quorum_down" ->
                    commands.readQuorum(line)
                            .ifPresent(command -> pool.quorum.put(line.keyword(), command));
            case "sh-port", "sh-fallback", "mh-port", "mh-fallback", "flag-1", "flag-2", "flag-3" ->
                    pool.flags.add(line.keyword());
            default -> {
                if (!CheckReader.readCommonSetting(line, pool.settings, values)) {
                    remarks.reportUnhandled("virtual_server", line);
                }
            }
        }
    }

    private void readScheduler(Word name) {
        if (SCHEDULERS.contains(name.text())) {
            pool.scheduler = name.text();
        } else {
            remarks.reportOmitted(
                    name.place(),
                    "unknown scheduler %s is ignored, as in keepalived, whose default is wlc%s",
                    ConfigText.quoted(name.text()),
                    ConfigText.didYouMean(name.text(), SCHEDULERS));
        }
    }

    private void readQuorum(Statement line, int min) {
        values.parseNumber(line, min, 1_000_000)
                .ifPresent(n -> pool.quorum.put(line.keyword(), "" + n));
    }

    private void readProtocol(Statement line) {
        String protocol =
                values.requireFirst(line, "TCP or UDP")
                        .map(word -> word.text().toLowerCase(Locale.ROOT))
                        .orElse("");
        pool.protocol = Optional.of(protocol).filter(word -> word.matches("tcp|udp|"));
        if (pool.protocol.isEmpty()) {
            remarks.reportOmitted(
                    line.place(),
                    "%s: only TCP and UDP are supported; this virtual_server is not imported",
                    line.textWithoutBlock());
            block.markReported();
        }
    }

    private void readPersistence(Statement line) {
        if (line.valueCount() == 0) {
            pool.persistent = Optional.of(PERSISTENT_DEFAULT);
        } else if (line.value(0).orElseThrow().text().matches("0+")) {
            remarks.note(
                    line.place(), "persistence_timeout 0: persistence stays off, as in keepalived");
        } else {
            pool.persistent = values.parseNumber(line, 1, PERSISTENT_MAX);
        }
    }

    private void readNetmask(Statement line) {
        pool.netmask =
                values.requireFirst(line, "a netmask")
                        .map(Word::text)
                        .filter(mask -> mask.matches("\\d+(\\.\\d+){3}|\\d{1,3}"));
        if (pool.netmask.isEmpty()) {
            remarks.reportOmitted(line.place(), "%s: invalid netmask", line.textWithoutBlock());
        }
    }

    private Optional<String> readForwardingMethod(Statement line) {
        Optional<Word> word = values.requireFirst(line, "NAT, DR or TUN");
        Optional<String> forward = word.map(w -> FORWARDS.get(w.text()));
        if (word.isPresent() && forward.isEmpty()) {
            problems.at(word.get().place())
                    .error(
                            "expected NAT, DR or TUN, found %s",
                            ConfigText.quoted(word.get().text()));
        }
        if (line.valueCount() > 1 && !line.textWithoutBlock().endsWith("TUN type ipip")) {
            remarks.reportOmitted(
                    line, "%s: only ipip tunnels are supported", line.textWithoutBlock());
        } else {
            line.consumeAllWords();
        }
        return forward;
    }

    private Optional<IpAddress> readAddress(Statement line) {
        return values.requireFirst(line, "an address").flatMap(values::parseAddress);
    }

    private static Optional<String> readPort(Statement line) {
        return line.value(1).map(Word::text);
    }

    private void readRealServer(Statement line) {
        Optional<IpAddress> address = readAddress(line);
        if (address.isEmpty()) {
            return;
        }
        ServerPool.Server server =
                new ServerPool.Server(line.place(), address.get(), readPort(line), pool);
        // Checkers inherit the real server's settings, so read those first.
        line.children().stream()
                .filter(l -> !isCheck(l))
                .forEach(l -> readServerSetting(server, l));
        new CheckReader(server, commands, values, remarks)
                .read(line.children().stream().filter(ServerPoolReader::isCheck).toList());
        pool.servers.add(server);
    }

    private static boolean isCheck(Statement line) {
        return line.keyword().endsWith("_GET") || line.keyword().endsWith("_CHECK");
    }

    private void readServerSetting(ServerPool.Server server, Statement line) {
        switch (line.keyword()) {
            case "weight" -> values.parseNumber(line, 0, 65_535).ifPresent(n -> server.weight = n);
            case "lvs_method", "lb_kind" ->
                    readForwardingMethod(line).ifPresent(word -> server.forward = word);
            case "alpha" -> server.alpha = CheckReader.readAlpha(line);
            case "notify_up", "notify_down" -> readNotify(server, line);
            case "lthreshold" ->
                    readThreshold(line).ifPresent(n -> server.limits = " l:" + n + server.limits);
            case "uthreshold" -> readThreshold(line).ifPresent(n -> server.limits += " u:" + n);
            default -> {
                if (!CheckReader.readCommonSetting(line, server.settings, values)) {
                    remarks.reportUnhandled("real_server", line);
                }
            }
        }
    }

    private void readNotify(ServerPool.Server server, Statement line) {
        if (server.notifyCommands.containsKey(line.keyword())) {
            remarks.reportOmitted(
                    line,
                    "%s: a real server has only one such command; the first is used",
                    line.textWithoutBlock());
            return;
        }
        commands.readNotify(line)
                .map(command -> new Setting(command, line.place(), line.textWithoutBlock()))
                .ifPresent(command -> server.notifyCommands.put(line.keyword(), command));
    }

    private Optional<Integer> readThreshold(Statement line) {
        return values.parseNumber(line, 0, 999_999_999);
    }
}
