package heartbeat4j.protocol.safety.resourcechange;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.config.TestConfig;
import heartbeat4j.protocol.model.policy.Policy;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Pins the checksums to those of release 8a47d4b. They hash names of records, record components and
 * enum constants, so a rename would cause a configuration mismatch in a mixed cluster.
 */
class ConfigChecksumsTest {
  private static final String HA_CF =
      """
      logfile /var/log/ha-log
      keepalive 500ms
      deadtime 10
      initdead 120
      bcast eth0
      """;

  private static final String HARESOURCES =
      """
      primary 198.51.100.50/24/eth0 Filesystem::/dev/sdb1::/srv::ext4 httpd
      secondary IPv6addr::2001:db8::50/64/eth0
      """;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          node primary secondary; auto_failback on \
            | auto_failback=xVxkFT, groups_move=NpXXwh, haresources=nfVNW8, \
          nodes=F8UAps, tiebreaker=mnn6e-, times=4YQ5O6
          node secondary primary; auto_failback off \
            ; tiebreaker ping 192.0.2.254 192.0.2.253; groups_move alone \
            | auto_failback=0AQisX, groups_move=WYVZnL, haresources=nfVNW8, \
          nodes=F8UAps, tiebreaker=Tqaw5j, times=4YQ5O6
          node primary secondary; auto_failback legacy \
            ; groups_move together \
            | auto_failback=Vm-0ko, groups_move=NpXXwh, haresources=nfVNW8, \
          nodes=F8UAps, tiebreaker=mnn6e-, times=4YQ5O6
          node secondary primary third; auto_failback on \
            ; witness third; groups_move together \
            | auto_failback=xVxkFT, groups_move=NpXXwh, haresources=uUJDM5, \
          nodes=OmOyVw, quorum=V65lNp, times=4YQ5O6
          node primary secondary third; auto_failback off \
            ; quorum off; groups_move alone \
            | auto_failback=0AQisX, groups_move=WYVZnL, haresources=uUJDM5, \
          nodes=LIDkc3, quorum=YvJS_j, times=4YQ5O6
          """)
  void checksumsStayCompatibleWithTheReleasedVersion(String directives, String checksums) {
    String haCf = HA_CF + directives.replaceAll(" *; ", "\n") + "\n";
    Policy policy =
        TestConfig.assertAccepted(TestConfig.validate(haCf, TestConfig.AUTHKEYS, HARESOURCES))
            .policy();

    assertEquals("{" + checksums + "}", ConfigChecksums.of(policy).toString());
  }
}
