package heartbeat4j.tools.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/**
 * Imports complete configurations like those of keepalived tutorials. {@code -Drewrite} updates the
 * expected files; review them before committing.
 */
class ImportCommandTest {
  private static final Path CASES = Path.of("test/config/keepalived");

  @TempDir private Path directory;

  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  private int run(Object... arguments) {
    String[] words = Stream.of(arguments).map(Object::toString).toArray(String[]::new);
    return new CommandLine(new ImportCommand())
        .setOut(new PrintWriter(out))
        .setErr(new PrintWriter(err))
        .execute(words);
  }

  @Test
  void loadBalancerFileMayBeAsLargeAsTheDaemonAllows() throws IOException {
    Path file = directory.resolve("ldirectord.cf");
    String comments = ("#" + "-".repeat(999) + "\n").repeat(1500);
    Files.writeString(file, comments + "virtual = 192.0.2.1:80\n\treal = 192.0.2.7:80 masq\n");

    assertEquals(0, run(file), err::toString);
  }

  @Test
  void equalRemarksAreOneStep() throws IOException {
    Path file = directory.resolve("alice.conf");
    String instance = "vrrp_instance V {\ninterface eth0\nvirtual_router_id 1\n%s}\n";
    String body = "colour\n".repeat(3) + "virtual_ipaddress {\n192.0.2.1\n}\n";
    Files.writeString(file, instance.formatted(body));

    run(file, "--node", "alice", "-o", directory.resolve("new"));

    List<String> steps = out.toString().lines().filter(it -> it.contains("colour")).toList();
    assertEquals(1, steps.size(), out::toString);
    assertTrue(steps.getFirst().endsWith(" (also lines 5, 6)"), steps::toString);
  }

  static List<String> cases() throws IOException {
    try (Stream<Path> folders = Files.list(CASES)) {
      return folders.map(path -> path.getFileName().toString()).sorted().toList();
    }
  }

  @ParameterizedTest
  @MethodSource("cases")
  void importProducesTheExpectedFiles(String name) throws IOException {
    Path from = CASES.resolve(name);
    Path expected = from.resolve("expected");
    List<Object> arguments = new ArrayList<>(List.of("-o", directory, from.resolve("alice.conf")));
    boolean both = Files.exists(from.resolve("bob.conf"));
    arguments.addAll(both ? List.of(from.resolve("bob.conf")) : List.of("--node", "alice"));

    int exit = run(arguments.toArray());

    assertEquals(0, exit, out + " " + err);
    String output = out.toString().replace(from + "/", "").replace(directory.toString(), "DIR");
    Files.writeString(directory.resolve("output.txt"), output);
    Files.deleteIfExists(directory.resolve("authkeys"));
    for (String file : names(directory)) {
      String text = Files.readString(directory.resolve(file));
      if (System.getProperty("rewrite") != null) {
        Files.createDirectories(expected);
        Files.writeString(expected.resolve(file), text);
      }
      assertEquals(Files.readString(expected.resolve(file)), text, file);
    }
    assertEquals(names(expected), names(directory));
  }

  private static List<String> names(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.map(path -> path.getFileName().toString()).sorted().toList();
    }
  }

  @Test
  void generatedKeyIsRandomAndReadableOnlyByItsOwner() throws IOException {
    Path web = CASES.resolve("web/alice.conf");

    run(web, "--node", "alice", "--peer", "bob", "-o", directory.resolve("one"));
    run(web, "--node", "alice", "--peer", "bob", "-o", directory.resolve("two"));

    Path keys = directory.resolve("one/authkeys");
    String text = Files.readString(keys);
    assertTrue(text.matches("(?s).*\nauth 1\n1 sha256 [0-9a-f]{64}\n"), text);
    assertFalse(text.contains("swordfish"), text);
    assertNotEquals(text, Files.readString(directory.resolve("two/authkeys")));
    assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(keys)));
    assertFalse(out.toString().contains("sha256"), out.toString());
  }

  @Test
  void secondImportKeepsTheKeyAndOverwritesOnlyWithForce() throws IOException {
    Path web = CASES.resolve("web/alice.conf");
    run(web, "--node", "alice", "--peer", "bob", "-o", directory);
    String key = Files.readString(directory.resolve("authkeys"));

    int same = run(web, "--node", "alice", "--peer", "bob", "-o", directory);
    int other = run(web, "--node", "alice", "--peer", "carol", "-o", directory);
    int forced = run(web, "--node", "alice", "--peer", "carol", "-o", directory, "--force");

    assertEquals(List.of(0, 1, 0), List.of(same, other, forced), out.toString());
    assertEquals(key, Files.readString(directory.resolve("authkeys")));
    assertTrue(Files.readString(directory.resolve("ha.cf")).contains("node alice carol"));
  }

  @Test
  void errorsAreReportedWithTheirPositionAndNothingIsWritten() throws IOException {
    Path bad = Files.writeString(directory.resolve("bad.conf"), "vrrp_instance V1 {\n");

    int exit = run(bad, "--peer", "bob", "-o", directory.resolve("new"));

    assertEquals(5, exit);
    assertTrue(out.toString().startsWith(bad + ":1:1: expected a vrrp_instance"), out.toString());
    assertFalse(Files.exists(directory.resolve("new")));
  }

  @Test
  void includeExpandsShellGlobs() throws IOException {
    Path parts = Files.createDirectories(directory.resolve("conf.d"));
    Files.writeString(
        parts.resolve("web.conf"),
        "vrrp_instance V {\nvirtual_ipaddress {\n192.0.2.9/24\n}\nvirtual_router_id 9\n}");
    Files.writeString(parts.resolve("web.conf~"), "}");
    Path all = Files.writeString(directory.resolve("all.conf"), "include conf.d/*.conf\n");

    int exit = run(all, "--node", "alice", "--peer", "bob", "-o", directory.resolve("new"));

    assertEquals(0, exit, out.toString());
    assertTrue(Files.readString(directory.resolve("new/haresources")).contains("192.0.2.9/24"));
  }

  @ParameterizedTest
  @CsvSource({
    "'', /usr/sbin/conntrackd -c, true",
    "'/bin/sh ', $CONNTRACKD -c # see conntrackd(8), true",
    "'', '  # conntrackd is not used here', false"
  })
  void notifyScriptThatUsesConntrackdGetsItsCommitBeforeTheAddress(
      String interpreter, String line, boolean expected) throws IOException {
    Path script = Files.writeString(directory.resolve("master"), "#!/bin/sh\n" + line + "\n");
    String text = instance("notify_master \"" + interpreter + script + "\"");
    Path file = Files.writeString(directory.resolve("alice.conf"), text);

    int exit = run(file, "--node", "alice", "--peer", "bob", "-o", directory.resolve("new"));

    assertEquals(0, exit, out.toString());
    String haresources = Files.readString(directory.resolve("new/haresources"));
    assertEquals(expected, haresources.contains("alice Conntrackd::1 "), haresources);
  }

  @Test
  void missingIncludeIsReportedAsAManualStep() throws IOException {
    Path web = Files.copy(CASES.resolve("web/alice.conf"), directory.resolve("a.conf"));
    Files.writeString(web, "include conf.d/*.conf\n", StandardOpenOption.APPEND);
    Files.createDirectories(directory.resolve("conf.d/folder.conf"));

    int exit = run(web, "--node", "alice", "--peer", "bob", "-o", directory.resolve("new"));

    assertEquals(0, exit, out.toString());
    assertTrue(out.toString().contains("include conf.d/*.conf: file not found"), "" + out);
    assertTrue(out.toString().contains("  2. copy the missing"), out.toString());
  }

  @ParameterizedTest
  @ValueSource(strings = {"conf.d", "/etc/keepalived/conf.d", "${_PWD}/conf.d"})
  void eachHostIncludesTheFilesOfItsOwnDirectory(String included) throws IOException {
    for (String host : List.of("alice", "bob")) {
      Path parts = Files.createDirectories(directory.resolve(host + "/conf.d"));
      Files.writeString(parts.resolve("db.conf"), instance("notify_backup /bin/on-" + host));
      Files.writeString(parts.resolveSibling(host + ".conf"), "include " + included + "/*.conf\n");
    }

    int exit =
        run(
            directory.resolve("alice/alice.conf"),
            directory.resolve("bob/bob.conf"),
            "-o",
            directory);

    assertEquals(0, exit, out.toString());
    String haCf = Files.readString(directory.resolve("ha.cf"));
    assertTrue(haCf.contains("nodes=alice timeout=1h /bin/on-alice"), haCf);
    assertTrue(haCf.contains("nodes=bob timeout=1h /bin/on-bob"), haCf);
    assertFalse(out.toString().contains("another host's file"), out.toString());
  }

  @Test
  void fileThatTwoHostsIncludeIsAManualStep() throws IOException {
    Path part = Files.writeString(directory.resolve("db.inc"), instance(""));
    Path alice = Files.writeString(directory.resolve("alice.conf"), "include db.inc\n");
    Path bob = Files.writeString(directory.resolve("bob.conf"), "include " + part + "\n");

    assertEquals(0, run(alice, bob, "-o", directory), out.toString());

    assertTrue(
        out.toString()
            .contains("changes at %s:1: include: %s was read for %1$s".formatted(bob, part)),
        out.toString());
  }

  @Test
  void fileThatTwoHostsIncludeByDifferentPathsIsAManualStep() throws IOException {
    Files.writeString(directory.resolve("db.inc"), instance(""));
    Path alice = Files.writeString(directory.resolve("alice.conf"), "include db.inc\n");
    Path bob = Files.writeString(directory.resolve("bob.conf"), "include db.inc\n");

    int exit = run(alice, Path.of("").toAbsolutePath().relativize(bob), "-o", directory);

    assertEquals(0, exit, out.toString());
    assertTrue(out.toString().contains("may be another host's file"), out.toString());
  }

  @Test
  void equalStepsOfSeveralIncludedFilesAreAllListed() throws IOException {
    String text = instance("advert_int 1s\nuse_vmac");
    Files.writeString(directory.resolve("a.inc"), text);
    Files.writeString(directory.resolve("b.inc"), text.replace(" V ", " W ").replace('9', '8'));
    Path file = Files.writeString(directory.resolve("all.conf"), "include *.inc\n");

    assertEquals(0, run(file, "--node", "alice", "-o", directory), out.toString());

    for (String step : List.of("a.inc:5: advert", "b.inc:5: advert", "b.inc:6: use_vmac")) {
      assertTrue(out.toString().contains(step), out.toString());
    }
  }

  @Test
  void patternThatMultipliesPathsIsAManualStep() throws IOException {
    for (int i = 0; i < 100; i++) {
      Files.createDirectory(directory.resolve("part" + i));
    }
    String include = "include " + "*/../".repeat(8) + "x\n";
    Path file = Files.writeString(directory.resolve("a.conf"), include + instance(""));

    assertEquals(0, run(file, "--node", "alice", "-o", directory), out.toString());

    assertTrue(out.toString().contains("100000 searched paths"), out.toString());
  }

  @Test
  void fileThatIncludesItselfIsReadOnce() throws IOException {
    Path file = Files.writeString(directory.resolve("a.conf"), "include ./*.conf\n" + instance(""));

    assertEquals(0, run(file, "--node", "alice", "-o", directory), out.toString());

    assertTrue(out.toString().contains("includes itself"), out.toString());
  }

  @Test
  void checkReceivesItsArgumentsUnchanged() throws Exception {
    List<String> arguments =
        List.of("--key=a$b1", "$(id)", "`id`", "*", "~", "a b", "", "it's", "|", "user=x");
    String command = "/usr/bin/printf [%s] --key=a$b1 $(id) `id` * ~ 'a b' '' it\\\\'s | user=x";
    Path file =
        Files.writeString(
            directory.resolve("a.conf"),
            "vrrp_script s {\nscript \"" + command + "\"\n}\n" + instance("track_script { s }"));

    assertEquals(0, run(file, "--node", "alice", "-o", directory), out.toString());

    String line =
        Files.readString(directory.resolve("ha.cf"))
            .replaceFirst("(?s).*\ntrack_script s .*? required=yes ", "");
    byte[] printed =
        new ProcessBuilder("sh", "-c", "exec " + line).start().getInputStream().readAllBytes();
    assertEquals(
        "[" + String.join("][", arguments) + "]", new String(printed, StandardCharsets.UTF_8));
  }

  private static String instance(String line) {
    return """
    vrrp_instance V {
      interface eth0
      virtual_router_id 9
      virtual_ipaddress { 192.0.2.9/24 }
      %s
    }
    """
        .formatted(line);
  }

  @Test
  void emptyLdirectordFileIsAnError() throws IOException {
    assertEquals(5, run(Files.writeString(directory.resolve("ldirectord.cf"), "\n")));

    assertTrue(out.toString().contains("found an empty file"), out.toString());
  }

  @Test
  void nodeCanBeMappedToAKeepalivedConfigId() throws IOException {
    Path one =
        Files.writeString(
            directory.resolve("one.conf"),
            """
            vrrp_instance V {
              interface eth0
              virtual_router_id 9
              virtual_ipaddress {
                192.0.2.9/24
              }
            @high priority 50
            @low priority 150
            }
            """);

    int exit = run(one, "--node", "alice=high", "--peer", "bob=low", "-o", directory);

    assertEquals(0, exit, out.toString());
    assertTrue(Files.readString(directory.resolve("haresources")).contains("\nbob 192.0.2.9"));
    assertFalse(out.toString().contains("@high"), out.toString());
  }

  @Test
  void miscCheckCommandsKeepTheirArguments() throws Exception {
    Path file =
        Files.writeString(
            directory.resolve("a.conf"),
            """
            virtual_server 192.0.2.10 80 {
              real_server 198.51.100.21 80 {
                MISC_CHECK {
                  misc_path "/usr/bin/test 'a  b' = 'a  b'"
                }
              }
              real_server 198.51.100.22 80 {
                MISC_CHECK {
                  misc_path "/bin/sh -c 'exit 7'"
                  misc_dynamic
                }
              }
              real_server 198.51.100.23 80 {
                MISC_CHECK {
                  misc_path "/bin/sh -c 'exit 7'"
                }
              }
            }
            virtual_server 2001:db8::10 80 {
              real_server 2001:db8::1 80 {
                MISC_CHECK {
                  misc_path "/bin/sh -c 'exit 6'"
                }
              }
            }
            """);

    assertEquals(0, run(file, "--node", "alice", "-o", directory), out.toString());

    assertEquals(0, runCheckScript("192.0.2.10", "198.51.100.21"));
    assertEquals(7, runCheckScript("192.0.2.10", "198.51.100.22"));
    assertEquals(7, runCheckScript("192.0.2.10", "198.51.100.23"));
    assertEquals(6, runCheckScript("[2001:db8::10]", "[2001:db8::1]"));
    assertEquals(0, runCheckScript("192.0.2.10", "198.51.100.24"));
  }

  @ParameterizedTest
  @CsvSource({"'', NAT", "0, NAT", "81, DR"})
  void checkScriptDistinguishesRealServersWithOneAddressByPort(String port, String method)
      throws Exception {
    Path file =
        Files.writeString(
            directory.resolve("a.conf"),
            """
            virtual_server 192.0.2.10 80 {
              lb_kind NAT
              real_server 198.51.100.21 8080 {
                MISC_CHECK {
                  misc_path "/bin/sh -c 'exit 6'"
                }
              }
              real_server 198.51.100.21 %s {
                lvs_method %s
                MISC_CHECK {
                  misc_path "/bin/sh -c 'exit 7'"
                }
              }
            }
            """
                .formatted(port, method));

    assertEquals(0, run(file, "--node", "alice", "-o", directory), out.toString());

    assertEquals(7, runCheckScript("192.0.2.10", "198.51.100.21"));
    assertEquals(6, runCheckScript("192.0.2.10", "198.51.100.21", "8080"));
  }

  private int runCheckScript(String service, String server) throws Exception {
    return runCheckScript(service, server, "80");
  }

  /** Runs the generated check script with the arguments that ldirectord passes. */
  private int runCheckScript(String service, String server, String port) throws Exception {
    String script = directory.resolve("ldirectord-checks").toString();
    return new ProcessBuilder(script, service, "80", server, port).start().waitFor();
  }

  @Test
  void ldirectordFileIsPrintedInCanonicalForm() throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("ldirectord.cf"),
            "virtual=192.0.2.9:80\n\treal=192.0.2.1:80 gate\n\tcomment=\u00c5rhus\n");

    int exit = run(file);

    assertEquals(0, exit, err.toString());
    assertEquals(
        """
        # IPVS where available, for direct routing.
        dataplane = auto

        virtual = 192.0.2.9:80
            real = 192.0.2.1:80 gate
            comment = \u00c5rhus
        """,
        out.toString());
  }

  @Test
  void validationErrorsGoToStderrWhenTheFileIsPrinted() throws IOException {
    String text = "virtual = 192.0.2.9:80\n    real = 192.0.2.1:80 masq\n    scheduler = best\n";

    int exit = run(Files.writeString(directory.resolve("ldirectord.cf"), text));

    assertEquals(0, exit, err.toString());
    assertEquals(text, out.toString());
    assertTrue(err.toString().contains("\"ha check\" refuses: scheduler best"), err.toString());
  }

  @Test
  void commentAfterAGlobalDirectiveIsExplainedInAnyLanguage() throws IOException {
    // The UTF-8 form of this letter has the byte 0x85, which is a line end in Latin-1.
    String text = "quiescent=no # \u00c5rhus\nvirtual=192.0.2.9:80\n";

    assertEquals(5, run(Files.writeString(directory.resolve("ldirectord.cf"), text)));

    assertTrue(out.toString().contains("move it to a line of its own"), out.toString());
  }

  @Test
  void filesWithoutNodeNamesAreAUsageError() {
    Path web = CASES.resolve("web/alice.conf");

    int exit = run(web, web, "-o", directory);

    assertEquals(2, exit);
    assertTrue(err.toString().contains("--node NAME --node NAME"), err.toString());
  }

  @Test
  void missingFileIsReportedInOneLine() {
    int exit = run(directory.resolve("none.conf"), "-o", directory);

    assertEquals(1, exit);
    assertEquals(directory.resolve("none.conf") + ": there is no such file\n", err.toString());
  }
}
