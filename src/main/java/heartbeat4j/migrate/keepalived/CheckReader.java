package heartbeat4j.migrate.keepalived;

import heartbeat4j.migrate.keepalived.ServerPool.Setting;
import heartbeat4j.migrate.syntax.IpAddress;
import heartbeat4j.migrate.syntax.Remarks;
import heartbeat4j.migrate.syntax.Statement;
import heartbeat4j.migrate.syntax.StatementValues;
import heartbeat4j.migrate.syntax.Word;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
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
                    new Kind("DNS_CHECK", "negotiate", "dns_noerror", 3),
                    new Kind("TCP_CHECK", "connect", "", 1),
                    new Kind("UDP_CHECK", "connect", "", 1),
                    new Kind("PING_CHECK", "ping", "", 1));

    private static final List<String> DNS_TYPES =
            List.of("A", "NS", "CNAME", "SOA", "MX", "TXT", "AAAA", "RRSIG", "DNSKEY");

    private final ServerPool.Server server;
    private final ServerCommandReader commands;
    private final StatementValues values;
    private final Remarks remarks;

    /** The checker's virtualhost statement, which applies to all its URLs. */
    private Optional<Statement> virtualHost = Optional.empty();

    private String dnsName = ".";
    private String dnsType = "SOA";

    CheckReader(
            ServerPool.Server server,
            ServerCommandReader commands,
            StatementValues values,
            Remarks remarks) {
        this.server = server;
        this.commands = commands;
        this.values = values;
        this.remarks = remarks;
    }

    /** A checker type, with its default for {@code retry} from keepalived.conf(5). */
    private record Kind(String keyword, String checktype, String service, int retry) {}

    private static Optional<Kind> kindOf(Statement block) {
        return KINDS.stream().filter(k -> k.keyword().equals(block.keyword())).findFirst();
    }

    /** Imports the most thorough checker, because ldirectord runs one check per server. */
    void read(List<Statement> checks) {
        checks.stream()
                .filter(check -> kindOf(check).isEmpty())
                .forEach(check -> remarks.reportUnhandled("real_server", check));
        Optional<Statement> best =
                checks.stream()
                        .filter(check -> kindOf(check).isPresent())
                        .min(Comparator.comparing(check -> KINDS.indexOf(kindOf(check).get())));
        for (Statement check : checks) {
            if (kindOf(check).isPresent() && check != best.get()) {
                remarks.reportOmitted(
                        check,
                        "%s: only one health check per real server is supported; %s on line %d is"
                                + " used. To run them all, write a checkcommand",
                        check.keyword(),
                        best.get().keyword(),
                        best.get().place().line());
            }
        }
        best.ifPresent(check -> read(check, kindOf(check).orElseThrow()));
    }

    private void read(Statement check, Kind kind) {
        putSetting("checktype", kind.checktype(), check);
        if (!kind.service().isEmpty()) {
            putSetting("service", kind.service(), check);
        }
        check.children().forEach(this::readSetting);
        applyRetryDefaults(check, kind);
        if (kind.keyword().equals("MISC_CHECK")) {
            readMiscCheck(check);
        } else if (kind.keyword().equals("DNS_CHECK")) {
            server.request = Optional.of(dnsName + " " + dnsType);
        }
        // Only the notify commands depend on alpha: no server gets traffic before its first check.
        if (server.alpha && !server.notifyCommands.isEmpty()) {
            putSetting("alpha", "yes", check);
        }
    }

    static boolean readAlpha(Statement line) {
        return line.value(0).filter(word -> word.text().matches("off|false|no")).isEmpty();
    }

    private void applyRetryDefaults(Statement check, Kind kind) {
        if (!server.settings.containsKey("failurecount")) {
            putSetting("failurecount", "" + (kind.retry() + 1), check);
        }
        // DNS_CHECK waits for delay_loop before a retry, as the load balancer does.
        if (!server.settings.get("failurecount").value().equals("1")
                && !kind.keyword().equals("DNS_CHECK")) {
            server.quickRetry = Optional.of(check.place());
        }
    }

    private void putSetting(String directive, String value, Statement line) {
        putSetting(server.settings, directive, value, line);
    }

    private static void putSetting(
            Map<String, Setting> settings, String directive, String value, Statement line) {
        settings.put(directive, new Setting(value, line.place(), line.textWithoutBlock()));
    }

    /** Reads a setting that is valid at service, server and checker level; false for any other. */
    static boolean readCommonSetting(
            Statement line, Map<String, Setting> settings, StatementValues values) {
        switch (line.keyword()) {
            case "virtualhost" ->
                    values.requireFirst(line, "a host name")
                            .ifPresent(
                                    word -> putSetting(settings, "virtualhost", word.text(), line));
            case "delay_loop" -> readTime(line, settings, "checkinterval", values);
            case "connect_timeout", "misc_timeout" ->
                    readTime(line, settings, "checktimeout", values);
            case "retry", "nb_get_retry" ->
                    // keepalived's retry count excludes the first attempt.
                    values.parseNumber(line, 0, 1_000_000)
                            .ifPresent(
                                    n -> putSetting(settings, "failurecount", "" + (n + 1), line));
            case "inhibit_on_failure" ->
                    putSetting(settings, "quiescent", values.parseFlag(line) ? "yes" : "no", line);
            default -> {
                return false;
            }
        }
        return true;
    }

    /** Rounds up, because ldirectord.cf takes whole seconds. */
    private static void readTime(
            Statement line,
            Map<String, Setting> settings,
            String directive,
            StatementValues values) {
        values.parseSecondsAsMillis(line, SECONDS_MAX)
                .map(millis -> Math.max(1, (millis + 999) / 1000))
                .ifPresent(seconds -> putSetting(settings, directive, "" + seconds, line));
    }

    private void readMiscCheck(Statement check) {
        boolean dynamic = hasKeyword(check, "misc_dynamic");
        server.check = commands.readCheck(check).map(it -> new ServerPool.Check(it, dynamic));
        if (dynamic) {
            putSetting("dynamicweight", "yes", check);
        }
        if (!hasKeyword(check, "misc_timeout")) {
            // keepalived then gives the command a whole delay_loop, whatever connect_timeout is.
            Setting interval = server.settings.get("checkinterval");
            putSetting(
                    "checktimeout",
                    interval == null ? ServerPool.INTERVAL_SECONDS : interval.value(),
                    check);
        }
    }

    private static boolean hasKeyword(Statement block, String keyword) {
        return block.children().stream().anyMatch(line -> line.keyword().equals(keyword));
    }

    private void readSetting(Statement line) {
        switch (line.keyword()) {
            case "url" -> readUrl(line);
            case "host" -> line.children().forEach(this::readSetting);
            case "connect_port" ->
                    values.parseNumber(line, 1, 65_535)
                            .filter(port -> !server.port.equals(Optional.of("" + port)))
                            .ifPresent(port -> putSetting("checkport", "" + port, line));
            case "misc_path", "misc_dynamic", "user" -> {}
            // The virtualhost is always sent as the TLS server name.
            case "enable_sni" -> {}
            case "connect_ip" -> readConnectAddress(line);
            case "alpha" -> server.alpha = readAlpha(line);
            case "type" -> values.requireFirst(line, "a type").ifPresent(this::readDnsType);
            case "name" -> values.requireFirst(line, "a name").ifPresent(it -> dnsName = it.text());
            default -> {
                virtualHost =
                        line.keyword().equals("virtualhost") ? Optional.of(line) : virtualHost;
                if (!readCommonSetting(line, server.settings, values)) {
                    remarks.reportUnhandled("checker", line);
                }
            }
        }
    }

    private void readConnectAddress(Statement line) {
        if (line.value(0)
                .flatMap(it -> IpAddress.parse(it.text()))
                .filter(server.host::equals)
                .isEmpty()) {
            remarks.reportUnhandled("checker", line);
        }
    }

    private void readDnsType(Word type) {
        String name = type.text().toUpperCase(Locale.ROOT);
        if (DNS_TYPES.contains(name)) {
            dnsType = name;
        } else {
            remarks.reportOmitted(
                    type.place(),
                    "type %s: keepalived does not know this type, so %s is queried; correct"
                            + " request in ldirectord.cf if necessary",
                    type.text(),
                    dnsType);
        }
    }

    private void readDigest(Statement line) {
        String digest = line.value(0).map(Word::text).orElse("").toLowerCase(Locale.ROOT);
        if (digest.matches("[0-9a-f]{32}")) {
            putSetting("digest", digest, line);
        } else {
            remarks.reportOmitted(
                    line,
                    "%s: not an MD5 digest, so the page is not compared; set digest in"
                            + " ldirectord.cf to the md5sum of the page",
                    line.textWithoutBlock());
        }
    }

    private void readUrl(Statement block) {
        if (server.request.isPresent()) {
            remarks.reportOmitted(
                    block,
                    "url: only one URL per health check is supported; the first is used. To"
                            + " check them all, write a checkcommand");
            return;
        }
        server.request = Optional.of("/");
        for (Statement line : block.children()) {
            switch (line.keyword()) {
                case "path" -> server.request = values.requireFirst(line, "a path").map(Word::text);
                case "virtualhost" -> {
                    virtualHost.ifPresent(
                            other ->
                                    remarks.note(
                                            other.place(),
                                            "%s: overridden by the virtualhost in the url block",
                                            other.textWithoutBlock()));
                    readCommonSetting(line, server.settings, values);
                }
                case "digest" -> readDigest(line);
                case "status_code" ->
                        putSetting(
                                "status",
                                line.values().stream()
                                        .map(Word::text)
                                        .collect(Collectors.joining(",")),
                                line);
                default -> remarks.reportUnhandled("url", line);
            }
        }
    }
}
