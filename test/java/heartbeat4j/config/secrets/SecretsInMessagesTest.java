package heartbeat4j.config.secrets;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.balancer.config.DirectorFileParser;
import heartbeat4j.balancer.config.FakeHostResolver;
import heartbeat4j.balancer.model.DirectorFile;
import heartbeat4j.config.ConfigResult;
import heartbeat4j.config.FakeHostFacts;
import heartbeat4j.config.TestConfig;
import heartbeat4j.config.explain.ConfigSummary;
import heartbeat4j.config.explain.Explanation;
import heartbeat4j.config.model.HostFacts.FileKind;
import heartbeat4j.tools.migrate.ImportResult;
import heartbeat4j.tools.migrate.KeepalivedImport;
import heartbeat4j.tools.migrate.LdirectordImport;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Plants a password in a line, damages the line as people do, and searches all messages for it. */
class SecretsInMessagesTest {
  private static final int TRIES_PER_LINE = Integer.getInteger("secrets.tries", 25);

  /** The password has two halves, so that a parser that splits it leaks one. */
  private static final String FIRST = "Zq7xK2vw";

  private static final String SECOND = "Jm4pW9yd";
  private static final String PLACEHOLDER = "PASSWORD_HERE";
  private static final Pattern POSITION = Pattern.compile("[a-z]:\\d+: ");
  private static final List<String> SEPARATORS =
      List.of("", "", "", "#", ",", ";", "=", ":", "@", "/", "&", "$", "\"", "'", "\u00c2\u00a0");

  /** Nothing identifies a password that has become a program, a script or a mount option. */
  private static final Pattern UNRECOGNISABLE =
      Pattern.compile(
          "(?:true|sync|mysqladmin-p|^(?i:primary).*\\s|cifs(?!.*\\bpassword=).*)" + PLACEHOLDER);

  @Test
  void noMessageAboutHaCfHasThePassword() {
    assertNoLeak(
        """
        monitor httpd url=http://watch:PASSWORD_HERE@localhost/health interval=5s
        monitor httpd url=http://localhost/health?token=PASSWORD_HERE
        monitor httpd command="PGPASSWORD=PASSWORD_HERE pidof httpd" user=nobody
        monitor httpd command="env DB=PASSWORD_HERE pidof httpd"
        monitor httpd command="pidof -u watch -pPASSWORD_HERE httpd"
        track_script db interval=2s pidof -a PASSWORD_HERE ping
        track_script db "pidof --password=PASSWORD_HERE"
        notify_master user=root /bin/true https://watch:PASSWORD_HERE@example.org/page
        respawn root /bin/true --login PASSWORD_HERE
        stonith_host * baytech 192.0.2.3 admin PASSWORD_HERE
        stonith_host primary external/ipmi secondary 192.0.2.61 admin PASSWORD_HERE lanplus
        fence_agent primary fence_ipmilan ip=192.0.2.61 password=PASSWORD_HERE lanplus=1
        fence_command /bin/true PASSWORD_HERE
        env DB_PASSWORD=PASSWORD_HERE
        resource_timeout Db::password=PASSWORD_HERE start=5s
        """,
        line -> describe(TestConfig.validate(TestConfig.HA_CF + line + "\n", host())));
  }

  @Test
  void noMessageAboutHaresourcesHasThePassword() {
    assertNoLeak(
        """
        primary Db::main::PASSWORD_HERE httpd
        primary 198.51.100.50 httpd::password=PASSWORD_HERE
        primary Filesystem:://nas/a::/srv::cifs::user=bob,password=PASSWORD_HERE::ro
        """,
        line -> {
          String haCf = TestConfig.HA_CF + "monitor Db\nmonitor unknown\n";
          return describe(TestConfig.validate(haCf, host(), line + "\n" + line + "\n"))
              + describe(TestConfig.validate(haCf, host(), line + "\n"))
              + describe(TestConfig.validate(TestConfig.HA_CF, host(), line + "\n"));
        });
  }

  @Test
  void noMessageAboutAuthkeysHasTheKey() {
    assertNoLeak(
        "1 sha1 PASSWORD_HERE", line -> describe(TestConfig.authkeys("auth 1\n" + line + "\n")));
  }

  @Test
  void noMessageAboutAParameterFileHasThePassword() {
    assertNoLeak(
        "password=PASSWORD_HERE\nexport OCF_RESKEY_login='PASSWORD_HERE'",
        line -> {
          FakeHostFacts host = host();
          String file = host.configDirectory() + "/conf/OCF/mysql/db";
          host.files.put(file, FileKind.PLAIN);
          host.fileContents.put(file, line + "\n");
          return describe(TestConfig.validate(TestConfig.HA_CF, host, "primary OCF::mysql::db\n"));
        });
  }

  @Test
  void noMessageAboutALoadBalancerFileHasThePassword() {
    assertNoLeak(
        """
        \tpasswd = "PASSWORD_HERE"
        \tsecret = "PASSWORD_HERE"
        \trequest = "/health?token=PASSWORD_HERE"
        \tcheckcommand = /usr/local/sbin/check --password PASSWORD_HERE
        \treal = 192.0.2.8:80 masq 1 "http://watch:PASSWORD_HERE@web/", "ok"
        execute = "/usr/local/sbin/sync PASSWORD_HERE"
        """,
        line -> {
          String text = "virtual = 192.0.2.1:80\n\treal = 192.0.2.7:80 masq\n" + line + "\n";
          DirectorFile.Read read = DirectorFileParser.parse(text, new FakeHostResolver());
          return read.problems()
              + (read instanceof DirectorFile.Read.Accepted it ? "" + it.file().limits() : "")
              + describe(LdirectordImport.run("ldirectord.cf", text));
        });
  }

  @Test
  void noMessageAboutAKeepalivedFileHasThePassword() {
    String instance =
        """
        vrrp_instance web {
          interface eth0
          virtual_router_id 1
          virtual_ipaddress {
            192.0.2.1/24
          }
        %s
        }
        """;
    assertNoLeak(
        """
        auth_pass PASSWORD_HERE
        authentication { auth_type PASS auth_pass PASSWORD_HERE }
        notify_master "/usr/local/bin/page -p PASSWORD_HERE"
        notify_fault /usr/local/bin/page --token PASSWORD_HERE
        script "mysqladmin -pPASSWORD_HERE ping | grep alive"
        """,
        line ->
            importKeepalived(instance.formatted(line))
                + importKeepalived(instance.formatted("authentication {\n" + line + "\n}"))
                + importKeepalived(
                    "vrrp_script db {\n%s\n}\n".formatted(line)
                        + instance.formatted("track_script {\ndb\n}")));
  }

  @Test
  void messagesKeepTheWordsThatExplainThem() {
    assertEquals(
        List.of(
            "ha.cf:7: unknown directive \"heartbeat_interval\"",
            "ha.cf:9: unknown directive \"***\""),
        TestConfig.errors(
            TestConfig.haCfWith(
                "heartbeat_interval 2\nstonith_host other baytech 192.0.2.3 admin\ntigerlily\n")));
  }

  private static void assertNoLeak(String lines, Function<String, String> messagesAbout) {
    Random random = new Random(1);
    List<String> leaks = new ArrayList<>();
    int linesWithMessages = 0;
    for (String line : lines.lines().toList()) {
      for (int i = 0; i < TRIES_PER_LINE; i++) {
        String password = FIRST + pick(SEPARATORS, random) + SECOND;
        String damaged = damage(line, random);
        if (UNRECOGNISABLE.matcher(damaged).find()) {
          continue;
        }
        damaged = damaged.replace(PLACEHOLDER, password);
        String shown = messagesAbout.apply(damaged).toLowerCase(Locale.ROOT);
        linesWithMessages += POSITION.matcher(shown).find() ? 1 : 0;
        if (Stream.of(FIRST, SECOND)
            .anyMatch(it -> shown.contains(it.substring(0, 6).toLowerCase(Locale.ROOT)))) {
          leaks.add(damaged + "\n  -> " + excerpt(shown) + "\n");
        }
      }
    }
    assertEquals(List.of(), leaks);
    assertTrue(linesWithMessages > 0, "no damaged line got a message");
  }

  private static String excerpt(String shown) {
    int at = Math.max(shown.indexOf("zq7xk2"), shown.indexOf("jm4pw9"));
    return shown.substring(Math.max(0, at - 90), Math.min(shown.length(), at + 30));
  }

  /** Makes one mistake, or none, outside the password. */
  private static String damage(String line, Random random) {
    int start = line.indexOf(PLACEHOLDER);
    int at = random.nextInt(line.length() - PLACEHOLDER.length());
    at += at < start ? 0 : PLACEHOLDER.length();
    String before = line.substring(0, at);
    String after = line.substring(at);
    String mark = pick(List.of(" ", "=", "\"", ":"), random);
    return switch (random.nextInt(7)) {
      case 0 -> before + after.substring(1);
      case 1 -> before + pick(List.of(" ", "\"", "'", ",", "x", "\u00c2\u00a0"), random) + after;
      case 2 -> before + after.replaceFirst(" ", "\n");
      case 3 -> before + after.replaceFirst(mark, "");
      case 4 -> before + after.replaceFirst(mark, " " + mark + " ");
      case 5 -> before.toUpperCase(Locale.ROOT) + after;
      default -> line;
    };
  }

  private static String pick(List<String> choices, Random random) {
    return choices.get(random.nextInt(choices.size()));
  }

  private static FakeHostFacts host() {
    FakeHostFacts host = new FakeHostFacts();
    host.files.put("/usr/bin/env", FileKind.EXECUTABLE);
    return host;
  }

  /** All text that {@code ha check --verbose} prints. */
  private static String describe(ConfigResult result) {
    String problems = result.problemsOfAChange().toString();
    return result instanceof ConfigResult.Accepted it
        ? problems + ConfigSummary.of(it.configuration()) + Explanation.of(it.configuration())
        : problems;
  }

  private static String importKeepalived(String text) {
    var input = new KeepalivedImport.Input("alice", "keepalived.conf", text);
    return describe(KeepalivedImport.run(List.of(input), List.of("bob"), (_, _) -> List.of(), "0"));
  }

  private static String describe(ImportResult result) {
    return result instanceof ImportResult.Ready ready
        ? ready.notes() + " " + ready.remainingSteps()
        : result.toString();
  }
}
