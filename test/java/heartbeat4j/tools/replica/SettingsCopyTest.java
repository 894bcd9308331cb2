package heartbeat4j.tools.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import heartbeat4j.tools.agent.NodeFile;
import heartbeat4j.tools.agent.NodeSettings.Shared;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which of alice's PostgreSQL files bob gets. */
class SettingsCopyTest {
  private static final String MAIN = "postgresql.conf";

  private final Map<String, NodeFile> alice = new TreeMap<>();
  private final Map<String, NodeFile> bob = new TreeMap<>();
  private final SettingsCopy copy =
      new SettingsCopy(
          new Shared(alice, Optional.of("192.0.2.1"), true),
          new Shared(bob, Optional.of("192.0.2.2"), true));

  @Test
  void commentsLayoutLocationsAndManagedRulesAreNoDifference() {
    put(
        alice,
        MAIN,
        "work_mem = 8MB # tuned\ndata_directory = '/a'\nlisten_addresses = '192.0.2.1'");
    put(
        bob,
        MAIN,
        "# old\n\twork_mem  =  8MB\nlisten_addresses = '192.0.2.2'\nDATA_DIRECTORY='/b'");
    put(
        alice,
        "pg_hba.conf",
        """
        # BEGIN heartbeat; changes in this block are overwritten.
        host replication heartbeat_replication 192.0.2.2/32 reject
        # END heartbeat
        """);

    assertEquals(Map.of(), copy.changes());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          log_line_prefix = '# a'               | log_line_prefix = '# b'
          log_line_prefix = 'it''s # a'         | log_line_prefix = 'it''s # b'
          log_line_prefix = 'a b'               | log_line_prefix = 'a  b'
          host all all all ldap ldapprefix="#a" | host all all all ldap ldapprefix="#b"
          `# continued \\`                      | `# continued`
          hostnossl all heartbeat_replication all reject | `#`
          """)
  void quotedTextContinuationsAndOwnRulesForTheRoleAreCompared(String one, String other) {
    put(alice, "file", one);
    put(bob, "file", other);

    assertEquals(alice, copy.changes());
  }

  @Test
  void targetKeepsEachOfItsLocations() {
    put(alice, MAIN, "hba_file = '/a/hba'\nident_file = '/a/id'\nport = 5433");
    put(bob, MAIN, "data_directory = '/b'\nhba_file = '/b/hba'");
    put(bob, "conf.d/paths.conf", "external_pid_file = '/b/pid'\nport = 5434");

    Map<String, NodeFile> changes = copy.changes();

    assertEquals(
        "hba_file = '/b/hba'\nport = 5433\ndata_directory = '/b'\n", changes.get(MAIN).text());
    assertEquals("external_pid_file = '/b/pid'\n", changes.get("conf.d/paths.conf").text());
  }

  @Test
  void fileThatOnlyTheTargetHasIsRemoved() {
    put(bob, "conf.d/old.conf", "work_mem = 1MB");

    assertFalse(copy.changes().get("conf.d/old.conf").exists());
    assertEquals("\n  - work_mem = 1MB", copy.describeLines("conf.d/old.conf"));
  }

  @Test
  void passwordInARuleIsNotShown() {
    put(alice, "pg_hba.conf", "host all all all ldap ldapbindpasswd=s3cret");

    assertFalse(copy.describeLines("pg_hba.conf").contains("s3cret"));
  }

  private static void put(Map<String, NodeFile> files, String name, String text) {
    files.put(name, NodeFile.of(text + "\n", "rw-r--r--"));
  }
}
