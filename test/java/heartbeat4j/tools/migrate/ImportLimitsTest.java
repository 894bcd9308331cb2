package heartbeat4j.tools.migrate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.config.ConfigFiles;
import heartbeat4j.tools.migrate.KeepalivedImport.Input;
import heartbeat4j.tools.migrate.syntax.IncludeResolver;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that input beyond each limit of the import is refused, with the limit in the message. */
class ImportLimitsTest {
  private static final String INSTANCE =
      "vrrp_instance V {\ninterface eth0\nvirtual_router_id 1\n%s {\n%s\n}\n}\n";

  static Stream<Arguments> excessiveInputs() {
    return Stream.of(
        Arguments.of("200000 lines", "~SEQ(N, 0x7fffffffffffffff) priority $N"),
        Arguments.of("200000 references", "$A=$A\n$A"),
        Arguments.of("1023 bytes", "$A=$A $A\n$A"),
        Arguments.of("1023 bytes", "vrrp_script s {\nscript \"a " + "a".repeat(2000) + "\""),
        Arguments.of("500000 words", "~SEQ(N, 1100) " + "a ".repeat(490)),
        Arguments.of("16777216 bytes", "~SEQ(N, 99000) " + "a ".repeat(490)),
        Arguments.of("16777216 bytes", "$A=" + "a".repeat(1000) + "\n~SEQ(N, 17000) $A"),
        Arguments.of(
            "200000 checks",
            """
            ~SEQ(N, 500) vrrp_instance V${N} { }
            vrrp_sync_group G {
            group {
            ~SEQ(N, 500) V${N}
            }
            track_interface {
            ~SEQ(N, 401) eth${N}
            }
            }
            """),
        Arguments.of("1000 included files", "include more"),
        Arguments.of("5000 instances", "~SEQ(N, 5001) vrrp_instance V${N} { }"),
        Arguments.of("500 resources", INSTANCE.formatted("virtual_ipaddress", addresses(501))),
        Arguments.of("62 unicast peers", INSTANCE.formatted("unicast_peer", addresses(63))),
        Arguments.of(
            "20000 real servers",
            """
            virtual_server_group G { 192.0.2.1-250 80 }
            virtual_server group G {
            ~SEQ(N, 81) real_server 198.51.100.${N} 80 { }
            }
            """));
  }

  private static String addresses(int count) {
    return "~SEQ(N, " + count + ") 2001:db8::${N}";
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("excessiveInputs")
  void excessiveInputIsRefused(String limit, String text) {
    ImportResult.Refused refused = assertInstanceOf(ImportResult.Refused.class, run(text));

    String first = refused.errors().getFirst().toString();
    assertTrue(first.contains(limit), first);
  }

  @Test
  void groupWithTheMostResourcesIsImported() {
    ImportResult result = run(INSTANCE.formatted("virtual_ipaddress", addresses(500)));

    String haresources =
        assertInstanceOf(ImportResult.Ready.class, result).files().get(ConfigFiles.HARESOURCES);
    assertEquals(500, haresources.split("IPv6addr::").length - 1);
  }

  /** Each included file includes one with a new name. */
  private static ImportResult run(String text) {
    IncludeResolver endless =
        (_, from) -> List.of(new IncludeResolver.Source(from + "+", "include more"));
    return KeepalivedImport.run(
        List.of(new Input("alice", "a", text)), List.of("bob"), endless, "00".repeat(32));
  }
}
