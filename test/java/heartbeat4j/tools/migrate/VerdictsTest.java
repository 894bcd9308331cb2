package heartbeat4j.tools.migrate;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.tools.migrate.KeepalivedImport.Input;
import heartbeat4j.tools.migrate.syntax.IncludeResolver;
import heartbeat4j.tools.migrate.syntax.Remark;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Compares verdicts on single lines with those of keepalived 2.2.7 and ldirectord 4.12. */
class VerdictsTest {
  private static final String INSTANCE =
      """
      vrrp_script chk {
        script "/bin/true"
      }
      vrrp_track_process prc {
        process cat
      }
      track_file fil {
        file /tmp/none
      }
      vrrp_instance V1 {
        interface eth0
        virtual_router_id 5
        virtual_ipaddress {
          192.0.2.100/24
        }
        %s
      }
      """;

  private static final String SERVICE =
      "checktimeout=3\n%s\nvirtual=192.0.2.10:80\n\treal=192.0.2.101:80 gate 1\n%s\n";

  @Test
  void verdictsMatchKeepalivedExceptForTheListedLines() throws IOException {
    List<String> different = differingLines("keepalived-lines.txt", VerdictsTest::keepalived);

    // The import also reports surplus words, and only notes what changes nothing here.
    assertEquals(
        List.of(
            "state master",
            "priority 100 x",
            "nopreempt x",
            "lvs_sync_daemon_interface eth0",
            "authentication { auth_type X }",
            "virtual_rules { from 192.0.2.0/24 table 1 }"),
        different);
  }

  @Test
  void verdictsMatchLdirectordExceptForTheListedLines() throws IOException {
    List<String> different = differingLines("ldirectord-lines.txt", VerdictsTest::ldirectord);

    // A trailing space is harmless here; ldirectord misinterprets the other lines.
    assertEquals(
        List.of("autoreload=yes_", "virtual=192.0.2.11", ">checktype=x5", ">scheduler=wlc2"),
        different);
  }

  /** The lines on which the other program's verdict is not ours. */
  private static List<String> differingLines(String file, Function<String, ImportResult> imported)
      throws IOException {
    List<String> different = new ArrayList<>();
    for (String row : Files.readAllLines(Path.of("test/config", file))) {
      if (row.startsWith("#")) {
        continue;
      }
      String[] parts = row.split(" ", 3);
      ImportResult result = imported.apply(parts[2]);
      boolean accepted =
          result instanceof ImportResult.Ready ready
              && ready.remarks().stream().noneMatch(it -> it.kind() == Remark.Kind.TOLERATED);
      assertEquals(parts[1].equals("accept"), accepted, () -> row + " " + result);
      if (!parts[0].equals(parts[1])) {
        different.add(parts[2]);
      }
    }
    return different;
  }

  private static ImportResult keepalived(String line) {
    String lines = line.replace(" { ", " {\n").replace(" }", "\n}");
    Input input = new Input("alice", "a.conf", INSTANCE.formatted(lines));
    return KeepalivedImport.run(
        List.of(input), List.of("bob"), IncludeResolver.NONE, "00".repeat(32));
  }

  private static ImportResult ldirectord(String line) {
    String text = line.replaceFirst("^>", "\t").replaceFirst("_$", " ");
    boolean inside = line.startsWith(">") || line.startsWith("  ");
    return LdirectordImport.run(
        "ldirectord.cf", SERVICE.formatted(inside ? "" : text, inside ? text : ""));
  }
}
