package heartbeat4j.linux.address;

import static heartbeat4j.linux.address.ScriptCall.assertKeepsLsbContract;
import static heartbeat4j.linux.address.ScriptCall.assumeAvailable;
import static heartbeat4j.linux.address.ScriptCall.hasCommand;
import static heartbeat4j.linux.address.ScriptCall.script;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.linux.process.ScriptRunnerTest;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ResourceStatus;
import heartbeat4j.protocol.model.resource.ScriptResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class ResourceScriptsTest {
  private static final String AGENT =
      """
      state=%s/agent.state
      echo "$1 $OCF_RESOURCE_PROVIDER $OCF_RESOURCE_TYPE $OCF_RESOURCE_INSTANCE \
      $OCF_ROOT $OCF_RESKEY_device $OCF_RESKEY_other" >>%s/agent.log
      case $1 in
          start) touch "$state" ;;
          stop) rm -f "$state" ;;
          monitor) echo chatter; [ -e "$state" ] || exit 7 ;;
          *) exit 3 ;;
      esac
      """;

  @TempDir Path directory;

  @Test
  void shippedScriptsAreCleanForShellcheck() throws Exception {
    assumeAvailable(hasCommand("shellcheck"), "shellcheck");
    List<String> command = new ArrayList<>(List.of("shellcheck", "-x", "-s", "sh"));
    command.add("resources.d/" + AddressScripts.FUNCTIONS);
    command.add("resources.d/hto-mapfuncs");
    command.addAll(scripts().map(Path::toString).toList());
    command.add("test/lab/lsb-test.sh");
    command.add("src/main/scripts/systemd-resource");

    ScriptCall call = ScriptCall.run(directory, Map.of(), command);

    assertEquals(0, call.exitCode(), call.output());
  }

  @Test
  void everyBundledScriptIsExecutableAndPrintsItsUsage() throws Exception {
    for (Path script : scripts().toList()) {
      assertTrue(Files.isExecutable(script), script + " is not executable");

      ScriptCall call = script(directory, Map.of(), script.getFileName().toString());

      // drbddisk keeps the conventions of the script that it replaces.
      boolean replacement = script.endsWith("drbddisk");
      assertEquals(replacement ? 1 : 2, call.exitCode(), script + ": " + call.output());
      assertTrue(
          call.output().contains(replacement ? "Usage: " : "usage: "),
          script + ": " + call.output());
    }
  }

  private static Stream<Path> scripts() throws IOException {
    try (Stream<Path> files = Files.list(ScriptCall.RESOURCES)) {
      List<Path> scripts =
          files
              .filter(f -> !f.toString().matches(".*(\\.conf|\\.sh|/hto-mapfuncs)"))
              .sorted()
              .toList();
      assertEquals(11, scripts.size());
      return scripts.stream();
    }
  }

  @Test
  void delayScriptIsLsbCompliant() throws Exception {
    assertKeepsLsbContract(directory, Map.of(), List.of(), "Delay", "0");
    assertKeepsLsbContract(directory, Map.of(), List.of(), "Delay", "0", "1");
  }

  @Test
  void delayRejectsANonNumericArgument() throws Exception {
    assertEquals(2, script(directory, Map.of(), "Delay", "5s", "start").exitCode());
  }

  @Test
  void delaySleepsOnStartAndStopUnlessAlreadyStopped() throws Exception {
    Path slept = directory.resolve("slept");
    Map<String, String> path = ScriptCall.installStub(directory, "sleep", "echo \"$1\" >>" + slept);

    script(directory, path, "Delay", "7", "9", "stop");
    assertFalse(Files.exists(slept));
    script(directory, path, "Delay", "7", "9", "start");
    script(directory, path, "Delay", "7", "9", "stop");

    assertEquals(List.of("7", "9"), Files.readAllLines(slept));
  }

  @Test
  void mailGoesOutOnceAtTheStartAndOnceAtTheStop() throws Exception {
    Path mails = directory.resolve("mails");
    Map<String, String> path =
        ScriptCall.installStub(directory, "sendmail", "cat | grep : >>" + mails);
    Map<String, String> environment = Map.of("PATH", path.get("PATH"), "HA_CURHOST", "alice");

    assertKeepsLsbContract(
        directory, environment, List.of(), "MailTo", "ops@example.org,b@example.org", "Shop");

    ScriptRunnerTest.await(() -> subjects(mails).size() == 2);
    assertEquals(
        List.of("Subject: Shop: leaves alice", "Subject: Shop: now on alice"), subjects(mails));
    assertTrue(Files.readString(mails).contains("To: ops@example.org, b@example.org"));
  }

  // Both mails go out in the background, so that their order is not fixed.
  private static List<String> subjects(Path mails) {
    try {
      return Files.readAllLines(mails).stream()
          .filter(line -> line.startsWith("Subject: "))
          .sorted()
          .toList();
    } catch (IOException e) {
      return List.of();
    }
  }

  @Test
  void hangingSendmailDoesNotBlockTheStartOfMailTo() throws Exception {
    Path pid = directory.resolve("pid");
    Map<String, String> path =
        ScriptCall.installStub(directory, "sendmail", "echo $$ >" + pid + "; exec sleep 600");

    assertEquals(0, script(directory, path, "MailTo", "a@example.org", "start").exitCode());

    ScriptRunnerTest.await(() -> pid.toFile().length() > 0);
    ProcessHandle.of(Long.parseLong(Files.readString(pid).strip())).orElseThrow().destroyForcibly();
  }

  @ParameterizedTest
  @CsvSource({"thing,data,", "own,thing,data"})
  void ocfAgentRunsWithItsParameters(String first, String second, String third) throws Exception {
    Path root = installAgent("own");
    writeParameters("device=/dev/sda1\n# other=no\n  OCF_RESKEY_other='a b'\n");
    String[] words = Stream.of(first, second, third).filter(w -> w != null).toArray(String[]::new);

    assertKeepsLsbContract(directory, environment(root), List.of(), "OCF", words);

    String tail = " own thing data " + root + " /dev/sda1 a b";
    assertEquals(
        Stream.of("start", "start", "monitor", "stop", "stop", "monitor")
            .map(action -> action + tail)
            .toList(),
        Files.readAllLines(directory.resolve("agent.log")));
  }

  @Test
  void ocfInstanceKeepsItsParametersUntilItHasStopped() throws Exception {
    Map<String, String> environment =
        environment(installAgent("own", "echo \"$OCF_RESKEY_pid $OCF_RESKEY_password\""));
    writeParameters("pid=old\npassword=first\n");
    script(directory, environment, "OCF", "thing", "data", "start");

    writeParameters("pid=new\npassword=second\n");

    for (String expected : List.of("old second\n", "new second\n")) {
      assertEquals(
          new ScriptCall(0, expected),
          script(directory, environment, "OCF", "thing", "data", "stop"));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"name", "action", "type", "agent", "file", "instance", "provider"})
  void ocfParameterArrivesUnchangedWhateverItsName(String name) throws Exception {
    Path root = installAgent("own", "echo \"$1 $OCF_RESKEY_" + name + " $OCF_RESOURCE_TYPE\"");
    writeParameters(name + "=block\n");

    ScriptCall call = script(directory, environment(root), "OCF", "thing", "data", "start");

    assertEquals(new ScriptCall(0, "start block thing\n"), call);
  }

  @ParameterizedTest
  @CsvSource({
    "0,RUNNING",
    "8,RUNNING",
    "190,RUNNING",
    "191,RUNNING",
    "7,STOPPED",
    "1,FAILED",
    "2,FAILED",
    "3,FAILED",
    "5,FAILED",
    "6,FAILED",
    "9,FAILED"
  })
  void ocfExitCodeHasTheSameMeaningUnderAnyScriptName(int code, ResourceStatus expected)
      throws Exception {
    Map<String, String> environment =
        environment(installAgent("heartbeat", "exit $OCF_RESKEY_code"));
    writeParameters("code=" + code + "\n");

    ScriptCall named = script(directory, environment, "OCF", "thing", "data", "status");
    ScriptCall adapted =
        script(
            directory, environment, "OCF", "--parameters", "thing", "x", "code=" + code, "status");

    assertEquals(expected, status("OCF::thing::data", named));
    assertEquals(expected, status("LVM::data", adapted));
  }

  @ParameterizedTest
  @CsvSource({
    "exit 1,FAILED",
    "exit 7,STOPPED",
    "exit 9,FAILED",
    "exit 2,UNKNOWN",
    "exit 5,UNKNOWN",
    "exit 6,UNKNOWN",
    "/missing/program,UNKNOWN",
    "kill -KILL $$,UNKNOWN"
  })
  void periodicOcfMonitorFailsOnlyOnEvidenceAboutTheService(String agent, ResourceStatus expected)
      throws Exception {
    Map<String, String> environment = new HashMap<>(environment(installAgent("own", agent)));
    environment.put("OCF_RESKEY_CRM_meta_interval", "5000");
    writeParameters("");

    ScriptCall call = script(directory, environment, "OCF", "thing", "data", "status");

    assertEquals(expected, status("OCF::thing::data", call));
  }

  @Test
  void ocfAgentThatIsNotExecutableIsNamed() throws Exception {
    Path root = installAgent("own");
    Path agent = root.resolve("resource.d/own/thing");
    Files.setPosixFilePermissions(agent, PosixFilePermissions.fromString("rw-r--r--"));
    writeParameters("");

    ScriptCall call = script(directory, environment(root), "OCF", "thing", "data", "status");

    assertEquals(ResourceStatus.UNKNOWN, status("OCF::thing::data", call));
    assertTrue(call.output().contains("is not executable; run: chmod +x " + agent), call.output());
  }

  /** The script OCF has one, whose failure tells it that the disk is full. */
  @Test
  void bundledScriptsNeedNoTemporaryFiles() throws Exception {
    for (Path folder : List.of(ScriptCall.RESOURCES, Path.of("src/main/scripts"))) {
      try (Stream<Path> files = Files.list(folder)) {
        for (Path file : files.toList()) {
          List<String> uses =
              Files.readAllLines(file).stream()
                  .filter(line -> line.matches("[^#]*(<<-?['\"]?[A-Z<]|mktemp|/tmp\\b).*"))
                  .toList();

          assertEquals(file.endsWith("OCF") ? 1 : 0, uses.size(), file + ": " + uses);
        }
      }
    }
  }

  @Test
  void ocfParameterFileExpandsProviderTypeInstanceAndAction() throws Exception {
    Path root = installAgent("own", "echo $OCF_RESKEY_pid $OCF_RESKEY_CRM_meta_timeout");
    writeParameters("pid=$provider.$type.$instance.$action\n");

    ScriptCall call = script(directory, environment(root), "OCF", "thing", "data", "stop");

    assertEquals(new ScriptCall(0, "own.thing.data.stop 20000\n"), call);
  }

  private static ResourceStatus status(String resource, ScriptCall call) {
    return ResourceStatus.of(
        Resource.parse(resource), new ScriptResult(call.exitCode(), false, call.output(), ""));
  }

  @Test
  void missingOcfAgentExitsWith5() throws Exception {
    Path root = installAgent("own");
    writeParameters("");

    ScriptCall none = script(directory, environment(root), "OCF", "nothing", "data", "start");
    ScriptCall other =
        script(directory, environment(root), "OCF", "other", "thing", "data", "start");

    assertEquals(5, none.exitCode());
    assertTrue(none.output().contains("no agent nothing below " + root), none.output());
    assertEquals(5, other.exitCode());
  }

  @Test
  void missingOcfParameterFileExitsWith6() throws Exception {
    ScriptCall call =
        script(directory, environment(installAgent("own")), "OCF", "thing", "data", "start");

    assertEquals(6, call.exitCode());
    assertTrue(call.output().contains("create "), call.output());
  }

  @ParameterizedTest
  @ValueSource(strings = {"../thing", ".hidden", ""})
  void pathTraversalInOcfTypeOrInstanceIsRejected(String name) throws Exception {
    Map<String, String> environment = environment(installAgent("own"));

    assertEquals(2, script(directory, environment, "OCF", name, "data", "start").exitCode());
    assertEquals(2, script(directory, environment, "OCF", "thing", name, "start").exitCode());
  }

  private Path installAgent(String provider) throws IOException {
    return installAgent(provider, AGENT.formatted(directory, directory));
  }

  private Path installAgent(String provider, String body) throws IOException {
    Path root = directory.resolve("ocf");
    ScriptCall.writeExecutable(root.resolve("resource.d").resolve(provider).resolve("thing"), body);
    return root;
  }

  private void writeParameters(String text) throws IOException {
    Path file = directory.resolve("ha.d/conf/OCF/thing/data");
    Files.createDirectories(file.getParent());
    Files.writeString(file, text);
  }

  private Map<String, String> environment(Path root) {
    return Map.of(
        "OCF_ROOT",
        root.toString(),
        "HA_DIR",
        directory.resolve("ha.d").toString(),
        "HA_RSCTMP",
        directory.resolve("rsctmp").toString());
  }
}
