package heartbeat4j.migrate.keepalived;

import heartbeat4j.migrate.keepalived.ServerPool.Setting;
import heartbeat4j.migrate.syntax.Remarks;
import heartbeat4j.migrate.syntax.Statement;
import heartbeat4j.migrate.syntax.StatementValues;
import heartbeat4j.migrate.syntax.Word;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Reads the health check of one real server. */
final class CheckReader {
    private static final double SECONDS_MAX = 1_000_000;

    /** keepalived's checkers and their ldirectord equivalents, most thorough first. */
    private static final List<Kind> KINDS =
            List.of(
                    new Kind("MISC_CHECK", "external", "", 0),
                    new Kind("HTTP_GET", "negotiate", "http", 1),
                    new Kind("SSL_GET", "negotiate", "https", 1),
                    new Kind("SMTP_CHECK", "negotiate", "smtp", 1),
                    new Kind("DNS_CHECK", "negotiate", "dns", 3),
                    new Kind("TCP_CHECK", "connect", "", 1),
                    new Kind("UDP_CHECK", "connect", "", 1),
                    new Kind("PING_CHECK", "ping", "", 1));

    private final ServerPool.Server server;
    private final StatementValues values;
    private final Remarks remarks;

    /** The checker's virtualhost statement, which applies to all its URLs. */
    private Optional<Statement> host = Optional.empty();

    CheckReader(ServerPool.Server server, StatementValues values, Remarks remarks) {
        this.server = server;
        this.values = values;
        this.remarks = remarks;
    }

    /** A checker type, with its default for {@code retry} from keepalived.conf(5). */
    private record Kind(String keyword, String checktype, String service, int retry) {}

    private static Optional<Kind> kind(Statement block) {
        return KINDS.stream().filter(k -> k.keyword().equals(block.keyword())).findFirst();
    }

    /** Imports the most thorough checker, because ldirectord runs one check per server. */
    void read(List<Statement> checks) {
        checks.stream()
                .filter(check -> kind(check).isEmpty())
                .forEach(check -> remarks.unused("real_server", check));
        Optional<Statement> best =
                checks.stream()
                        .filter(check -> kind(check).isPresent())
                        .min(Comparator.comparing(check -> KINDS.indexOf(kind(check).get())));
        for (Statement check : checks) {
            if (kind(check).isPresent() && check != best.get()) {
                remarks.leftOut(
                        check,
                        "%s: only one health check per real server is supported; %s on line %d is"
                                + " used",
                        check.keyword(),
                        best.get().keyword(),
                        best.get().place().line());
            }
        }
        best.ifPresent(check -> read(check, kind(check).orElseThrow()));
    }

    private void read(Statement check, Kind kind) {
        set("checktype", kind.checktype(), check);
        if (!kind.service().isEmpty()) {
            set("service", kind.service(), check);
        }
        if (kind.keyword().equals("MISC_CHECK")) {
            misc(check);
        }
        check.inside().forEach(this::detail);
        retries(check, kind);
        if (kind.keyword().equals("DNS_CHECK")
                && check.inside().stream().noneMatch(line -> line.keyword().equals("type"))) {
            connectOnly(check, "keepalived queries SOA records, ldirectord only A records");
        }
        if (!kind.checktype().equals(server.settings.get("checktype").value())) {
            check.markReported();
        }
    }

    private void retries(Statement check, Kind kind) {
        if (!server.settings.containsKey("failurecount")) {
            set("failurecount", "" + (kind.retry() + 1), check);
        }
        // DNS_CHECK waits for delay_loop before a retry, as the load balancer does.
        if (!server.settings.get("failurecount").value().equals("1")
                && !kind.keyword().equals("DNS_CHECK")) {
            server.quickRetry = Optional.of(check.place());
        }
    }

    private void set(String word, String value, Statement line) {
        set(server.settings, word, value, line);
    }

    private static void set(
            Map<String, Setting> settings, String word, String value, Statement line) {
        settings.put(word, new Setting(value, line.place(), line.title()));
    }

    /** Reads a setting that is valid at service, server and checker level; false for any other. */
    static boolean common(Statement line, Map<String, Setting> settings, StatementValues values) {
        switch (line.keyword()) {
            case "virtualhost" ->
                    values.first(line, "a host name")
                            .ifPresent(word -> set(settings, "virtualhost", word.text(), line));
            case "delay_loop" -> time(line, settings, "checkinterval", values);
            case "connect_timeout", "misc_timeout" -> time(line, settings, "checktimeout", values);
            case "retry", "nb_get_retry" ->
                    // keepalived's retry count excludes the first attempt.
                    values.number(line, 0, 1_000_000)
                            .ifPresent(n -> set(settings, "failurecount", "" + (n + 1), line));
            case "inhibit_on_failure" ->
                    set(settings, "quiescent", values.flag(line) ? "yes" : "no", line);
            default -> {
                return false;
            }
        }
        return true;
    }

    /** Rounds up, because ldirectord.cf takes whole seconds. */
    private static void time(
            Statement line, Map<String, Setting> settings, String word, StatementValues values) {
        values.seconds(line, SECONDS_MAX)
                .map(millis -> Math.max(1, (millis + 999) / 1000))
                .ifPresent(seconds -> set(settings, word, "" + seconds, line));
    }

    private void misc(Statement check) {
        boolean dynamic =
                check.inside().stream().anyMatch(line -> line.keyword().equals("misc_dynamic"));
        check.inside().stream()
                .filter(line -> line.keyword().equals("misc_path"))
                .findFirst()
                .flatMap(line -> CommandConverter.inScript(line, remarks))
                .ifPresent(
                        command ->
                                server.check = Optional.of(new ServerPool.Check(command, dynamic)));
    }

    private void detail(Statement line) {
        switch (line.keyword()) {
            case "url" -> url(line);
            case "host" -> line.inside().forEach(this::detail);
            case "connect_port" ->
                    values.number(line, 1, 65_535)
                            .filter(port -> !server.port.equals(Optional.of("" + port)))
                            .ifPresent(port -> set("checkport", "" + port, line));
            case "misc_path" -> {}
            case "alpha" -> line.used();
            case "type" -> type(line);
            case "misc_dynamic" ->
                    remarks.different(
                            line.place(),
                            "misc_dynamic: exit codes 0, and 2 or higher, count as healthy, but"
                                    + " no longer change the weight");
            case "name" -> server.request = values.first(line, "a name").map(Word::text);
            default -> {
                host = line.keyword().equals("virtualhost") ? Optional.of(line) : host;
                if (!common(line, server.settings, values)) {
                    remarks.unused("checker", line);
                }
            }
        }
    }

    /** ldirectord can query only A records. */
    private void type(Statement line) {
        if (!values.first(line, "a type").map(Word::text).equals(Optional.of("A"))) {
            connectOnly(line, "ldirectord queries only A records");
        }
    }

    /** Falls back to a connect check, because a different query could fail healthy servers. */
    private void connectOnly(Statement line, String reason) {
        remarks.different(
                line.place(), "%s: %s; a connect check is used instead", line.title(), reason);
        set("checktype", "connect", line);
        server.settings.remove("service");
        server.request = Optional.empty();
    }

    private void url(Statement block) {
        if (server.request.isPresent()) {
            remarks.leftOut(
                    block, "url: only one URL per health check is supported; the first is used");
            return;
        }
        server.request = Optional.of("/");
        for (Statement line : block.inside()) {
            switch (line.keyword()) {
                case "path" -> server.request = values.first(line, "a path").map(Word::text);
                case "virtualhost" -> {
                    host.ifPresent(
                            other ->
                                    remarks.leftOut(
                                            other.place(),
                                            "%s: overridden by the virtualhost in the url block",
                                            other.title()));
                    common(line, server.settings, values);
                }
                case "status_code" ->
                        set(
                                "status",
                                line.values().stream()
                                        .map(Word::text)
                                        .collect(Collectors.joining(",")),
                                line);
                default -> remarks.unused("url", line);
            }
        }
    }
}
