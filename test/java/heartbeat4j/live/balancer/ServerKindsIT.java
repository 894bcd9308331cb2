package heartbeat4j.live.balancer;

import static heartbeat4j.live.balancer.BalancerLab.view;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.Await;
import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabCondition;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Pair;
import heartbeat4j.live.lab.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Health checks of each protocol against a real server that is healthy, answers wrongly, hangs or
 * is dead.
 */
@LabTest
@Order(1)
@Tag("long")
class ServerKindsIT {
  private static final int FIRST_PORT = 1001;
  private static final String SECRET = "secret word";
  private static final String LOGIN = "login = \"look\"; passwd = \"" + SECRET + "\"; ";
  private static final String WRONG_LOGIN = "login = \"look\"; passwd = \"wrong word\"; ";
  private static final String CERTIFICATE = "cafile = \"/etc/ha.d/cert.pem\"; ";

  /**
   * The directives of a passing and a failing health check, and the result of each.
   *
   * @param dead the result without a listener; over UDP, a refusal is not always reported
   */
  private record Check(
      String service,
      int port,
      String good,
      String seen,
      String wrong,
      String reason,
      String dead) {
    static Check of(
        String service, int port, String good, String seen, String wrong, String reason) {
      String dead = good.contains("udp") ? " after " : "connection refused";
      return new Check(service, port, good, seen, wrong, reason, dead);
    }
  }

  private static final List<Check> CHECKS =
      List.of(
          Check.of(
              "dns",
              53,
              "protocol = udp; request = \"www.example.org\"; receive = \"2.77$\"",
              "answer 192.0.2.77",
              "protocol = udp; request = \"www.example.org\"; receive = \"2.78$\"",
              "answer 192.0.2.77, 2001:db8::77 does not match \"2.78$\""),
          Check.of(
              "dns",
              53,
              "request = \"six.example.org\"; receive = \"2001:db8::66\"",
              "answer 2001:db8::66",
              "request = \"nobody.example.org\"",
              "answer NXDOMAIN"),
          Check.of(
              "ftp",
              21,
              "request = \"pub/health\"; receive = \"fine\"",
              "/pub/health exists and matches",
              LOGIN,
              "login as look failed: 530"),
          Check.of("pop", 110, LOGIN, "logged in as look", WRONG_LOGIN, "login as look failed: -"),
          Check.of("pops", 995, LOGIN, "logged in as look", WRONG_LOGIN, "login as look failed: -"),
          Check.of("imap", 143, LOGIN, "logged in as look", WRONG_LOGIN, "login as look failed: N"),
          Check.of(
              "imaps", 993, LOGIN, "logged in as look", WRONG_LOGIN, "login as look failed: N"),
          Check.of(
              "tls",
              993,
              CERTIFICATE + "virtualhost = \"www.example.org\"",
              "TLSv1.3, certificate expires 20",
              CERTIFICATE + "virtualhost = \"other.example.org\"",
              "the certificate is for CN=www.example.org, not for other.example.org"),
          Check.of(
              "ldap",
              389,
              LOGIN.replace("look", "cn=look,dc=example,dc=org")
                  + "request = \"dc=example,dc=org\"",
              "entry \"dc=example,dc=org\"",
              WRONG_LOGIN.replace("look", "cn=look,dc=example,dc=org"),
              "Invalid Credentials"),
          Check.of(
              "ldaps",
              636,
              "request = \"dc=example,dc=org\"; receive = \"example\"",
              "entry \"dc=example,dc=org\"",
              "request = \"dc=other,dc=org\"",
              "no entry \"dc=other,dc=org\""),
          Check.of(
              "redis",
              6379,
              "passwd = \"secret word\"; request = \"INFO replication\"; "
                  + "receive = \"role:master\"",
              "INFO replication succeeded, the reply matches",
              "passwd = \"wrong word\"",
              "WRONGPASS"),
          Check.of(
              "mysql",
              3306,
              LOGIN + "request = \"SELECT 1\"",
              "the query returned a row",
              WRONG_LOGIN,
              "Access denied for user 'look'"),
          Check.of(
              "pgsql",
              5432,
              LOGIN + "database = \"postgres\"",
              "the query returned a row",
              LOGIN + "database = \"postgres\"; request = \"SELECT 1 WHERE 1 = 2\"",
              "the query returned no rows"),
          new Check(
              "radius",
              1812,
              LOGIN + "secret = \"between us\"",
              "Access-Accept for look",
              WRONG_LOGIN + "secret = \"between us\"",
              "Access-Reject for look",
              "no answer"),
          Check.of(
              "sip",
              5060,
              "protocol = udp",
              "answer \"SIP/2.0 200 OK\"",
              "protocol = udp; checkport = 53",
              "no answer"),
          Check.of("sip", 5060, "", "answer \"SIP/2.0 200 OK\"", "checkport = 21", "answer"));

  /**
   * The good ones have odd ports, the wrong ones even ones. The timeout must cover all logins and
   * TLS handshakes at once on a busy machine. It also exceeds the 5 s after which PostgreSQL's
   * driver would give up by default.
   */
  private static String services(String server) {
    StringBuilder text = new StringBuilder("checkinterval = 5\nnegotiatetimeout = 15\n");
    int port = FIRST_PORT;
    for (Check check : CHECKS) {
      for (String directives : List.of(check.good(), check.wrong())) {
        text.append("virtual = 203.0.113.1:%d\n".formatted(port++));
        text.append("    service = %s\n".formatted(check.service()));
        text.append("    real = %s:%d masq\n".formatted(server, check.port()));
        directives
            .lines()
            .flatMap(line -> Pattern.compile("; *").splitAsStream(line))
            .filter(it -> !it.isEmpty())
            .forEach(it -> text.append("    " + it + "\n"));
      }
    }
    return text.toString();
  }

  @Test
  void eachProtocolIsCheckedAgainstARealServer() {
    for (String tool :
        List.of(
            "dnsmasq:dnsmasq-base",
            "dovecot:dovecot-core",
            "freeradius:freeradius",
            "mariadbd:mariadb-server-core",
            "redis-check-rdb:redis-tools",
            "sipp:sip-tester",
            "slapd:slapd",
            "vsftpd:vsftpd")) {
      LabCondition.need(tool.split(":")[0], tool.split(":")[1]);
    }
    try (Lab lab = Lab.up(Pair.BOTH_HEARTBEAT4J, 1, "alice", "bob")) {
      LabHost alice = lab.host("alice");
      LabHost servers = lab.host("bob");
      servers.run(Lab.DIRECTORY.resolve("servers.sh").toString(), "/run/servers").mustSucceed();
      start(alice, servers);

      awaitAll(lab, alice, "good ones are in, wrong ones out", Check::seen, true);

      servers.run("sh", "-c", "kill -STOP -1").mustSucceed();
      awaitAll(lab, alice, "hanging ones are out", _ -> "no answer", false);

      servers.run("sh", "-c", "kill -CONT -1").mustSucceed();
      awaitAll(lab, alice, "resumed ones are in", Check::seen, true);

      servers.run("sh", "-c", "kill -KILL -1").mustSucceed();
      awaitAll(lab, alice, "dead ones are out", Check::dead, false);

      String log = alice.log("ha-log");
      assertTrue(log.contains("login as look failed"), log);
      assertFalse(log.contains(SECRET) || log.contains("between us"), log);
    }
  }

  private static void start(LabHost alice, LabHost servers) {
    String readable = "rw-r--r--";
    alice.write("ha.d/cert.pem", readable, servers.run("cat", "/run/servers/cert.pem").text());
    alice.write(
        "ha.d/ha.cf",
        readable,
        """
        node alice bob
        ucast eth0 %s
        deadtime 4
        initdead 5
        auto_failback off
        logfile /var/log/ha-log
        """
            .formatted(servers.address()));
    alice.write("ha.d/authkeys", "rw-------", "auth 1\n1 sha1 only-a-test\n");
    alice.write(
        "ha.d/haresources", readable, "alice 203.0.113.1/24/eth0 director::ldirectord.cf\n");
    alice.write("ha.d/ldirectord.cf", "rw-------", services(servers.address()));
    Shell.Output checked = alice.command("ha", "check");
    assertEquals(0, checked.exit(), checked.text());
    // The package's own Java has few modules: the drivers of databases must find theirs.
    Path packaged = Path.of("target/runtime").toAbsolutePath();
    if (Files.isDirectory(packaged)) {
      alice.setDaemon(List.of("env", "JAVA_HOME=" + packaged, alice.program().daemon(), "-f"));
    }
    alice.startDaemon();
  }

  /**
   * Waits until one poll shows all verdicts.
   *
   * @param in the state of the good servers; those with a wrong answer are always out
   */
  private static void awaitAll(
      Lab lab, LabHost alice, String fact, Function<Check, String> reason, boolean in) {
    Await.until(
        fact,
        () -> mismatches(view(alice), reason, in) + "\n" + lab.diagnostics(),
        () -> mismatches(view(alice), reason, in).isEmpty());
  }

  private static String mismatches(String view, Function<Check, String> reason, boolean in) {
    StringBuilder mismatches = new StringBuilder();
    int port = FIRST_PORT;
    for (Check check : CHECKS) {
      String good = line(view, port++);
      if (!shows(good, in ? "in" : "out", reason.apply(check))) {
        mismatches.append("\n%s: %s".formatted(check.service(), good));
      }
      String wrong = line(view, port++);
      if (!shows(wrong, "out", in ? check.reason() : "")) {
        mismatches.append("\nwrong %s: %s".formatted(check.service(), wrong));
      }
    }
    return mismatches.toString();
  }

  /** Matches the state by its column, because a result such as "logged in as" contains one. */
  private static boolean shows(String line, String state, String result) {
    return line.matches(".* weight \\d+ +" + state + " .*") && line.contains(result);
  }

  /** A real server is listed below its virtual service. */
  private static String line(String view, int port) {
    List<String> lines = view.lines().toList();
    for (int i = 0; i + 1 < lines.size(); i++) {
      if (lines.get(i).startsWith("203.0.113.1:" + port + " ")) {
        return lines.get(i + 1);
      }
    }
    return "";
  }
}
