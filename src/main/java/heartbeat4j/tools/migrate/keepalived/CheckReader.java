package heartbeat4j.tools.migrate.keepalived;

import heartbeat4j.config.model.ConfigText;
import heartbeat4j.tools.migrate.keepalived.ServerPool.Setting;
import heartbeat4j.tools.migrate.syntax.IpAddress;
import heartbeat4j.tools.migrate.syntax.Remarks;
import heartbeat4j.tools.migrate.syntax.Statement;
import heartbeat4j.tools.migrate.syntax.StatementValues;
import heartbeat4j.tools.migrate.syntax.Word;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the health check of one real server. */
final class CheckReader {
  /** keepalived's limit for a timeout. */
  private static final long TIMEOUT_MICROS_MAX = 0xffff_ffffL;

  private static final int INTERVAL_SECONDS_MAX = 1_000_000;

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

  private static final Pattern STATUS_CODES = Pattern.compile("([1-5]\\d\\d)(?:-([1-5]\\d\\d))?");

  private static final List<String> DNS_TYPES =
      List.of("A", "NS", "CNAME", "SOA", "MX", "TXT", "AAAA", "RRSIG", "DNSKEY");

  private final ServerPool.Server server;
  private final ServerCommandReader commands;
  private final StatementValues values;
  private final Remarks remarks;

  /** The checker's virtualhost statement, which applies to all its URLs. */
  private Optional<Statement> virtualHost = Optional.empty();

  /** The command of each MISC_CHECK block that keepalived runs. */
  private final Map<Statement, String> miscCommands = new HashMap<>();

  private boolean hasMiscTimeout;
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
  void read(List<Statement> all) {
    List<Statement> checks = all.stream().filter(this::isComplete).toList();
    checks.stream().filter(check -> kindOf(check).isEmpty()).forEach(remarks::reportUnhandled);
    Optional<Statement> best =
        checks.stream()
            .filter(check -> kindOf(check).isPresent())
            .min(Comparator.comparingInt(check -> KINDS.indexOf(kindOf(check).get())));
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

  /** keepalived removes a check that has nothing to request or run. */
  private boolean isComplete(Statement check) {
    if (check.keyword().endsWith("_GET")
        && check.children().stream().noneMatch(url -> hasKeyword(url, "path"))) {
      remarks.reportIgnored(check, "it has no url with a path");
      return false;
    } else if (check.keyword().equals("MISC_CHECK")) {
      commands
          .readCheck(check)
          .ifPresentOrElse(
              command -> miscCommands.put(check, command),
              () -> remarks.reportIgnored(check, "it has no command that runs"));
      return miscCommands.containsKey(check);
    }
    return true;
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

  /** Reads a setting that is valid at service and server level; false for any other. */
  static boolean readCommonSetting(
      Statement line, Map<String, Setting> settings, StatementValues values) {
    switch (line.keyword()) {
      case "virtualhost" ->
          values
              .firstOrIgnore(line)
              .ifPresent(name -> putSetting(settings, "virtualhost", name, line));
      case "delay_loop" ->
          values
              .parseSecondsAsMillis(line, 1, INTERVAL_SECONDS_MAX * 1_000_000L)
              .ifPresent(time -> putSeconds(settings, "checkinterval", time, line));
      case "connect_timeout" ->
          values
              .parseSecondsAsMillis(line, 1, TIMEOUT_MICROS_MAX)
              .ifPresent(time -> putSeconds(settings, "checktimeout", time, line));
      case "retry" ->
          values
              .parseExactNumber(line, 1, Integer.MAX_VALUE)
              .ifPresent(count -> putRetries(settings, count, line));
      default -> {
        return false;
      }
    }
    return true;
  }

  /** Rounds up, because ldirectord.cf takes whole seconds. */
  private static void putSeconds(
      Map<String, Setting> settings, String directive, long millis, Statement line) {
    putSetting(settings, directive, "" + Math.max(1, (millis + 999) / 1000), line);
  }

  /** keepalived's retry count excludes the first attempt. */
  private static void putRetries(Map<String, Setting> settings, int count, Statement line) {
    putSetting(settings, "failurecount", "" + (count + 1L), line);
  }

  private void readMiscCheck(Statement check) {
    boolean dynamic = hasKeyword(check, "misc_dynamic");
    server.check = Optional.of(new ServerPool.Check(miscCommands.get(check), dynamic));
    if (dynamic) {
      putSetting("dynamicweight", "yes", check);
    }
    if (!hasMiscTimeout) {
      // keepalived then gives the command a whole delay_loop, whatever connect_timeout is.
      Setting interval = server.settings.get("checkinterval");
      putSetting(
          "checktimeout", interval == null ? ServerPool.INTERVAL_SECONDS : interval.value(), check);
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
          values
              .parseNumber(line, 1, 65_535)
              .filter(port -> !server.port.equals(Optional.of("" + port)))
              .ifPresent(port -> putSetting("checkport", "" + port, line));
      case "misc_path", "misc_dynamic", "user" -> {}
      // The virtualhost is always sent as the TLS server name.
      case "enable_sni" -> {}
      case "connect_ip" -> readConnectAddress(line);
      case "alpha" -> values.parseFlag(line).ifPresent(on -> server.alpha = on);
      case "retry", "nb_get_retry" ->
          values
              .parseNumber(line, 0, Integer.MAX_VALUE)
              .ifPresent(count -> putRetries(server.settings, count, line));
      case "misc_timeout" ->
          values
              .parseNumber(line, 0, (int) (TIMEOUT_MICROS_MAX / 1_000_000))
              .ifPresent(seconds -> {
                hasMiscTimeout = seconds > 0;
                putSetting("checktimeout", "" + seconds, line);
              });
      case "type" -> values.requireFirst(line, "a type").ifPresent(this::readDnsType);
      case "name" -> values.requireFirst(line, "a name").ifPresent(it -> dnsName = it.text());
      default -> {
        virtualHost = line.keyword().equals("virtualhost") ? Optional.of(line) : virtualHost;
        if (!readCommonSetting(line, server.settings, values)) {
          remarks.reportUnhandled(line);
        }
      }
    }
  }

  private void readConnectAddress(Statement line) {
    if (line.value(0)
        .flatMap(it -> IpAddress.parse(it.text()))
        .filter(server.host::equals)
        .isEmpty()) {
      remarks.reportUnhandled(line);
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

  /** The codes of several lines add up. */
  private void readStatusCodes(Statement line) {
    for (Word word : line.values()) {
      Matcher range = STATUS_CODES.matcher(word.text());
      if (range.matches()
          && (range.group(2) == null || range.group(1).compareTo(range.group(2)) <= 0)) {
        Setting earlier = server.settings.get("status");
        putSetting("status", (earlier == null ? "" : earlier.value() + ",") + word.text(), line);
      } else {
        remarks.reportTolerated(
            line.place(),
            "status_code %s: ignored, as in keepalived, because it is not a code or"
                + " range from 100 to 599",
            ConfigText.printable(word.text()));
      }
    }
  }

  private void readUrl(Statement block) {
    if (!hasKeyword(block, "path")) {
      remarks.reportIgnored(block, "it has no path");
      return;
    }
    if (server.request.isPresent()) {
      remarks.reportOmitted(
          block,
          "url: only one URL per health check is supported; the first is used. To"
              + " check them all, write a checkcommand");
      return;
    }

    for (Statement line : block.children()) {
      switch (line.keyword()) {
        case "path" -> server.request = values.requireFirst(line, "a path").map(Word::text);
        case "virtualhost" -> {
          virtualHost.ifPresent(other ->
              remarks.note(
                  other.place(),
                  "%s: overridden by the virtualhost in the url block",
                  other.textWithoutBlock()));
          readCommonSetting(line, server.settings, values);
        }
        case "digest" -> readDigest(line);
        case "status_code" -> readStatusCodes(line);
        default -> remarks.reportUnhandled(line);
      }
    }
  }
}
