package heartbeat4j.linux.address;

import static heartbeat4j.linux.address.AddressScripts.FUNCTIONS;
import static heartbeat4j.linux.address.ScriptCall.RESOURCES;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Address scripts that an upgrade has kept, or that an operator has copied, linked or modified. */
class CopiedAddressScriptsTest {
  private static final ScriptCall STOPPED = new ScriptCall(3, "stopped\n");

  @TempDir private Path tempDir;
  private Path bundled;
  private Path local;
  private AddressScripts scripts;
  private Map<String, String> environment;

  @BeforeEach
  void install() throws IOException {
    bundled = Files.createDirectories(tempDir.resolve("home/etc/ha.d/resource.d"));
    local = Files.createDirectory(tempDir.resolve("resource.d"));
    for (String name : List.of("IPaddr", "IPaddr2", "IPv6addr", FUNCTIONS)) {
      copy(name, bundled);
    }
    scripts = new AddressScripts(Optional.of(bundled));
    Path tools = Files.createDirectories(tempDir.resolve("home/share/heartbeat"));
    environment = new HashMap<>(ScriptCall.installStub(tempDir, "ip", "exit 0"));
    environment.put("HA_NOARCHBIN", tools.toString());
  }

  @ParameterizedTest
  @ValueSource(strings = {"18442bc", "8a47d4b"})
  void unmodifiedReleasedScriptsKeepTheBuiltInImplementationAndLeases(String release)
      throws Exception {
    keepScriptsOf(release);

    for (String name : AddressScripts.names()) {
      Path script = scripts.bundledIfSuperseded(local.resolve(name));
      assertTrue(scripts.isUnmodified(script, false), name);
      assertTrue(scripts.isUnmodified(script, true), name);
      assertTrue(AddressResource.scriptSupportsAddressVariables(script), name);
    }
  }

  @Test
  void upgradedIpaddrStillDelegatesToAModifiedOlderIpaddr2() throws Exception {
    keepScriptsOf("8a47d4b");
    modify(local.resolve("IPaddr2"), "status() {");
    copy("IPaddr", local);
    copy(FUNCTIONS, local);

    Path script = scripts.bundledIfSuperseded(local.resolve("IPaddr"));

    assertFalse(scripts.isUnmodified(script, false));
    assertTrue(AddressResource.scriptSupportsAddressVariables(script));
    assertEquals(new ScriptCall(3, "modified\nstopped\n"), status(script, "192.0.2.10"));
  }

  @Test
  void olderIpaddr2StillDelegatesToAModifiedIpv6addr() throws Exception {
    keepScriptsOf("8a47d4b");
    modify(local.resolve("IPv6addr"), "status() {");

    Path script = scripts.bundledIfSuperseded(local.resolve("IPaddr2"));

    assertTrue(scripts.isUnmodified(script, false));
    assertFalse(scripts.isUnmodified(script, true));
    assertEquals(new ScriptCall(3, "modified\nstopped\n"), status(script, "2001:db8::10"));
  }

  @ParameterizedTest
  @CsvSource({"IPaddr2, 192.0.2.10", "IPv6addr, 2001:db8::10"})
  void scriptCopiedWithoutTheFunctionsFileUsesTheBundledOne(String name, String address)
      throws Exception {
    Path script = copy(name, local);
    assertTrue(scripts.isUnmodified(script, false));
    assertEquals(STOPPED, status(script, address));

    modify(bundled.resolve(FUNCTIONS), "run_action() {");

    assertFalse(scripts.isUnmodified(script, false));
    assertEquals(new ScriptCall(3, "modified\nstopped\n"), status(script, address));
  }

  @ParameterizedTest
  @CsvSource({"IPaddr2, 192.0.2.10", "IPv6addr, 2001:db8::10"})
  void aModifiedCopyRunsAndKeepsItsLease(String name, String address) throws Exception {
    Path script = copy(name, local);
    modify(script, "status() {");

    assertFalse(scripts.isUnmodified(script, false));
    assertTrue(AddressResource.scriptSupportsAddressVariables(script));
    assertEquals(new ScriptCall(3, "modified\nstopped\n"), status(script, address));
  }

  @ParameterizedTest
  @CsvSource({"IPaddr2, 192.0.2.10", "IPv6addr, 2001:db8::10"})
  void aSymbolicLinkUsesTheFunctionsNextToItsTarget(String name, String address) throws Exception {
    Path link = Files.createSymbolicLink(local.resolve(name), bundled.resolve(name));
    modify(copy(FUNCTIONS, local), "run_action() {");
    environment.put("HA_NOARCHBIN", tempDir.resolve("missing").toString());

    assertTrue(new AddressScripts(Optional.empty()).isUnmodified(link, false));
    assertEquals(STOPPED, status(link, address));
  }

  @ParameterizedTest
  @CsvSource({"IPaddr2, 192.0.2.10", "IPv6addr, 2001:db8::10"})
  void missingFunctionsAreReportedWithTheRemedy(String name, String address) throws Exception {
    Path script = copy(name, local);
    Files.delete(bundled.resolve(FUNCTIONS));

    ScriptCall call = status(script, address);

    assertFalse(scripts.isUnmodified(script, false));
    assertEquals(5, call.exitCode());
    String expected = "cannot read " + local.resolve(FUNCTIONS) + "; copy it from";
    assertTrue(call.output().contains(expected), call.output());
  }

  @Test
  void functionsFileCannotBeUsedAsAResourceScript() throws Exception {
    Path file = bundled.resolve(FUNCTIONS);
    ScriptLocator locator = new ScriptLocator(List.of(bundled), scripts);
    assertInstanceOf(ScriptLocator.Located.Missing.class, locator.locate(FUNCTIONS));

    assertTrue(file.toFile().setExecutable(true));
    ScriptCall call = status(file, "192.0.2.10");

    assertFalse(scripts.isUnmodified(file, false));
    assertEquals(2, call.exitCode());
    assertTrue(call.output().contains("not a resource script"), call.output());
  }

  private void keepScriptsOf(String release) throws Exception {
    ScriptCall.assumeAvailable(ScriptCall.hasCommand("git"), "git");
    for (String name : AddressScripts.names()) {
      List<String> show = List.of("git", "show", release + ":resources.d/" + name);
      ScriptCall call = ScriptCall.run(tempDir, Map.of(), show);
      ScriptCall.assumeAvailable(call.exitCode() == 0, "the history with commit " + release);
      Path script = Files.writeString(local.resolve(name), call.output());
      assertTrue(script.toFile().setExecutable(true));
    }
  }

  private static Path copy(String name, Path directory) throws IOException {
    return Files.copy(
        RESOURCES.resolve(name),
        directory.resolve(name),
        StandardCopyOption.COPY_ATTRIBUTES,
        StandardCopyOption.REPLACE_EXISTING);
  }

  private static void modify(Path file, String function) throws IOException {
    Files.writeString(
        file, Files.readString(file).replace(function, function + "\n    echo modified"));
  }

  /** Through a shell, as the daemon runs scripts. */
  private ScriptCall status(Path script, String address) throws Exception {
    return ScriptCall.run(
        tempDir,
        environment,
        List.of("sh", "-c", "exec \"$0\" \"$1\" status", script.toString(), address));
  }
}
