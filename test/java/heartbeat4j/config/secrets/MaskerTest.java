package heartbeat4j.config.secrets;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.gson.Gson;
import com.google.gson.JsonPrimitive;
import heartbeat4j.balancer.config.DirectorDirective;
import heartbeat4j.config.model.ConfigText;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class MaskerTest {
  /** Each row has a format and a line, in which "%%" stands for the secret. */
  private static final String PLACES =
      """
      AUTHKEYS 1 sha1 %%
      AUTHKEYS 2 sha256 %% # current
      AUTHKEYS #1 sha1 %%
      AUTHKEYS ## 1 md5 %% # former
      AUTHKEYS 1 %%
      AUTHKEYS 1 shaa %%
      AUTHKEYS %%
      AUTHKEYS auth %%
      AUTHKEYS auth 1 sha1 %%
      HA_CF stonith_host bob external/ipmi alice 192.0.2.61 admin %% lanplus
      HA_CF #stonith_host * baytech 192.0.2.3 admin %%
      HA_CF stonith_hots bob external/ipmi alice %%
      HA_CF stonith_host bob external/ipmi hostname=alice passwd=%%
      HA_CF fence_agent bob fence_ipmilan ip=192.0.2.61 password=%% lanplus=1
      HA_CF fence_agent bob fence_apc_snmp community=%%
      HA_CF fence_agent bob fence_ipmilan pasword=%%
      HA_CF fence_agent bob fence_ipmilan -p %%
      HA_CF # fence_agent bob fence_ipmilan password=%%
      HA_CF    password=%%
      HA_CF    admin %% lanplus
      HA_CF fence_command /usr/local/sbin/fence %%
      HA_CF track_script db interval=2s mysqladmin -p%% ping
      HA_CF track_script db interval=2s "redis-cli -a %% ping"
      HA_CF track_script db env PGPASSWORD=%% psql
      HA_CF track_script db sh -c 'check --password %% | grep ok'
      HA_CF monitor nginx url=http://bob:%%@localhost/health
      HA_CF monitor nginx interval=2s url=http://localhost/health?k=%%
      HA_CF monitor mysql command="mysqladmin -p%% ping" user=nobody
      HA_CF monitor redis command='redis-cli -a %% ping'
      HA_CF monitor db command=check %%
      HA_CF track_script web curl -u bob:%% localhost
      HA_CF track_script web curl https://bob:%%@example.org/
      HA_CF notify curl -H "Authorization: Bearer %%" example.org
      HA_CF notify curl -H 'X-Api-Key: %%' example.org
      HA_CF notify_fault curl 'https://example.org/send?k=%%'
      HA_CF notify_master /usr/local/bin/page %%
      HA_CF respawn root /usr/bin/agent --login=%%
      HA_CF failfast root /usr/bin/agent '%%'
      HA_CF env DB=%%
      HA_CF metrics bob:%%@127.0.0.1:9694
      HARESOURCES alice 192.0.2.1 Db::main::%% nginx
      HARESOURCES alice db::%%
      HARESOURCES alice Db::password=%%
      HARESOURCES alice Filesystem:://nas/a::/srv::cifs::user=bob,pass=%%,vers=3
      HARESOURCES alice Filesystem:://nas/a::/srv::cifs::user=bob%%%
      LOAD_BALANCER     passwd = "%%"
      LOAD_BALANCER     secret="%%"
      LOAD_BALANCER #   passwd = "%%"
      LOAD_BALANCER     passwd "%%"
      LOAD_BALANCER     paswd = "%%"
      LOAD_BALANCER     passwd = "%%
      LOAD_BALANCER     request = "/health?auth=%%"
      LOAD_BALANCER     request = "AUTH %%\\r\\nPING"
      LOAD_BALANCER     request = "GET /\\r\\nAuthorization: Basic %%\\r\\n"
      LOAD_BALANCER     real = 192.0.2.7:80 masq 1 "http://a:%%@web/", "ok"
      LOAD_BALANCER     checkcommand = /usr/local/sbin/check %%
      LOAD_BALANCER callback = "/usr/local/sbin/sync %%"
      ASSIGNMENTS token = %%
      ASSIGNMENTS export OCF_RESKEY_monitor_password='%%'
      ASSIGNMENTS credit="%%" # the account
      ASSIGNMENTS conninfo="host=db password=%% user=a"
      ASSIGNMENTS %%
      STONITH bob 192.0.2.61 admin %% lanplus
      SECRET %%
      """;

  private final Masker masker = newMasker();

  private static Masker newMasker() {
    return new Masker(
        new PublicWords(List.of("alice", "bob"), List.of("nginx"), DirectorDirective.ALL.keySet()));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"tigerlily", "Zq7xK2vw", "73914628", "/Zq7+xK2/vw==", "Zq7$x!K2v", "Zq7#xK2v"})
  void plantedSecretIsMaskedInItsFileAndInOtherTexts(String secret) {
    List<String> leaks = new ArrayList<>();

    for (String row : PLACES.lines().toList()) {
      String[] columns = row.split(" ", 2);
      ConfigFormat format = ConfigFormat.valueOf(columns[0]);
      String line = columns[1].replaceFirst("%%(?!%)", Matcher.quoteReplacement(secret));
      Masker fresh = newMasker();
      fresh.learn(format, line);
      String shown = fresh.maskFile(format, line) + fresh.mask(" | rejected " + secret + ".");
      if (shown.contains(secret.substring(0, 3)) || shown.contains(secret.substring(5))) {
        leaks.add(row + " -> " + shown + "\n");
      }
    }

    assertEquals(List.of(), leaks);
  }

  @Test
  void portOfAStonithDeviceIsNoSecret() {
    String file =
        "stonith_host * apcmastersnmp 192.0.2.7 161 Zq7x\nstonith_host * wti_nps bob 4711";
    masker.learn(ConfigFormat.HA_CF, file);

    assertEquals(file.replaceAll("Zq7x|4711", "***"), masker.maskFile(ConfigFormat.HA_CF, file));
    assertEquals("port 161", masker.mask("port 161"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "HA_CF node alice bob\nucast eth0 192.0.2.6\ndeadtme 10\napiauth dopd uid=hacluster\n",
        "HA_CF fence_agent bob fence_ipmilan ip=bmc.example.org lanplus=1 username=ADMIN",
        "HA_CF fence_agent bob fence_apc_snmp ip=192.0.2.7 ipport=161 port=4",
        "HA_CF monitor nginx url=http://localhost/health interval=500ms grace=1m",
        "HA_CF monitor postgresql command=\"pg_isready -q\" user=postgres fall=3",
        "HA_CF track_script web fall=3 user=nobody \"curl -fs http://localhost/health\"",
        "HA_CF track_script web systemctl is-active --quiet nginx\r\nmetrics [::1]:9694\r\n",
        "HARESOURCES alice IPv6addr::2001:db8::10/64/eth0 drbddisk::data OCF::pgsql::main",
        "HARESOURCES alice 192.0.2.1/24/eth0 Filesystem::/dev/drbd0::/pg::ext4"
            + " Own::/srv/a::30",
        "LOAD_BALANCER virtual6 = [2001:db8::1]:80\n\tpassive = yes\n\trequest"
            + " = \"index.html\"",
        "ASSIGNMENTS"
            + " OCF_RESKEY_device=/dev/sda1\nfstype=ext4\n"
            + "token_file=/etc/ha.d/floatip.token",
        "AUTHKEYS auth 1\n1 crc\n"
      })
  void ordinaryConfigurationStaysReadable(String row) {
    String[] columns = row.split(" ", 2);

    assertEquals(columns[1], learnAndMask(ConfigFormat.valueOf(columns[0]), columns[1]));
  }

  private String learnAndMask(ConfigFormat format, String text) {
    masker.learn(format, text);
    return masker.maskFile(format, text);
  }

  @Test
  void commentsAreMaskedButTheirWordsStayInTheLogs() {
    String text = "# notify runs when the owner changes\n#\nnode alice # login bob/tiger\n";

    assertEquals("# ***\n#\nnode alice # ***\n", learnAndMask(ConfigFormat.HA_CF, text));
    assertEquals("when the owner changes", masker.mask("when the owner changes"));
  }

  @Test
  void sampleFilesMaskNothingInOtherTexts() throws IOException {
    masker.learn(ConfigFormat.HA_CF, Files.readString(Path.of("etc-ha.d/ha.cf")));
    masker.learn(ConfigFormat.AUTHKEYS, Files.readString(Path.of("etc-ha.d/authkeys")));
    masker.learn(ConfigFormat.ASSIGNMENTS, Files.readString(Path.of("resources.d/floatip.conf")));
    String line = "heartbeat4j is waiting for the key ...";

    assertEquals(line, masker.mask(line));
  }

  @Test
  void shortAndCommonSecretsAreMaskedInPlace() {
    assertEquals(
        "1 sha1 ***\n2 md5 ***\n3 md5 ***\n4 md5 ***",
        learnAndMask(ConfigFormat.AUTHKEYS, "1 sha1 x\n2 md5 alice\n3 md5 art\n4 md5 #abc"));
    assertEquals("x alice started *** ***", masker.mask("x alice started art #abc"));
  }

  @Test
  void escapedAndTruncatedSpellingsAreMasked() {
    String secret = "a\"b\\c<d'\u00e4/" + "z!".repeat(40);
    String bytes = Masker.toBytes(secret);
    masker.learn(ConfigFormat.AUTHKEYS, "1 sha1 " + bytes);

    for (String spelling :
        List.of(
            new Gson().toJson(secret),
            new Gson().toJson(bytes),
            new JsonPrimitive(secret).toString(),
            '"' + URLEncoder.encode(secret, UTF_8) + '"')) {
      assertEquals("\"***\"", masker.mask(Masker.toBytes(spelling)), spelling);
    }
    assertEquals("\"***...\"", masker.mask(Masker.toBytes(ConfigText.quoted(bytes))));
    assertEquals("*** [cut off]", masker.mask(bytes.substring(0, 6) + " [cut off]"));
  }

  @Test
  void overlappingSecretsLeaveNoRemainder() {
    masker.learn(ConfigFormat.SECRET, "abcd1234 abcd1234efgh efgh5678");

    assertEquals("<***>", masker.mask("<abcd1234efgh5678>"));
  }

  @Test
  void resourcesWithMaskedArgumentsStayDistinct() {
    masker.learn(ConfigFormat.HARESOURCES, "alice Db::first\nbob Db::sec\\\nond\n");

    assertEquals("Db::***1, Db::***2", masker.mask("Db::first, Db::second"));
  }

  @Test
  void webhookAndPassphraseAreMasked() {
    assertEquals(
        "notify post https://example.org/hooks/***/*** '***'",
        learnAndMask(
            ConfigFormat.HA_CF, "notify post https://example.org/hooks/T01/aB3dE5gH 'blue horse'"));
    assertEquals("*** ***", masker.mask("aB3dE5gH blue horse"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "info: Running /etc/ha.d/resource.d/Db %s start",
        "{\"group\":\"Db::%s\",\"address\":\"fd00::1234\"}",
        "{\"error\":\"PGPASSWORD=%s\",\"next\":1}",
        "{\"access_token\": \"%s\"}",
        "cannot reach postgres://app:%s@db/main",
        "> Authorization: Bearer %s",
        "login --password %s failed"
      })
  void formerSecretIsRecognisedByItsContext(String line) {
    assertEquals(line.replace("%s", "***"), masker.mask(line.replace("%s", "tigerlily")));
  }

  @ParameterizedTest
  @EnumSource(ConfigFormat.class)
  void arbitraryTextKeepsItsLines(ConfigFormat format) {
    List<String> pieces =
        List.of(
            "notify ",
            "stonith_host ",
            "request",
            "1 md5 ",
            "pass",
            "=",
            " ",
            "\"",
            "'",
            "\\",
            "#",
            "::",
            "://",
            "@",
            "a",
            "-p",
            "%",
            "\0",
            "\u0085",
            "\n",
            "\n");
    String text =
        new Random(1)
                .ints(3000, 0, pieces.size())
                .mapToObj(pieces::get)
                .collect(Collectors.joining())
            + "\nenv "
            + "a=".repeat(5000);

    assertEquals(text.lines().count(), learnAndMask(format, text).lines().count());
  }
}
