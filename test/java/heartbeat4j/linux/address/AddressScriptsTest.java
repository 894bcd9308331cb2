package heartbeat4j.linux.address;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which scripts of Debian's heartbeat package are replaced by the bundled ones. */
class AddressScriptsTest {
  private static final Path HEARTBEAT3_SCRIPTS = Path.of("/etc/ha.d/resource.d");

  @TempDir private Path directory;
  private final AddressScripts scripts = new AddressScripts(Optional.of(ScriptCall.RESOURCES));

  @BeforeEach
  void needsHeartbeat() {
    ScriptCall.assumeAvailable(
        Files.exists(HEARTBEAT3_SCRIPTS.resolve("hto-mapfuncs")), "Debian's heartbeat");
  }

  @ParameterizedTest
  @ValueSource(strings = {"IPaddr", "IPaddr2", "IPv6addr"})
  void bundledScriptsReplaceThoseOfHeartbeat3(String name) {
    Path bundled = ScriptCall.RESOURCES.resolve(name);

    assertEquals(bundled, scripts.bundledIfSuperseded(HEARTBEAT3_SCRIPTS.resolve(name)));
    ScriptLocator locator = new ScriptLocator(List.of(HEARTBEAT3_SCRIPTS), scripts);
    assertEquals(new ScriptLocator.Located.Found(bundled), locator.locate(name));
  }

  @Test
  void scriptModifiedByAnOperatorIsNotReplaced() throws Exception {
    String text = Files.readString(HEARTBEAT3_SCRIPTS.resolve("IPaddr2"));
    Path commented = Files.writeString(directory.resolve("IPaddr2"), text + "# ours since 2009\n");
    assertEquals(ScriptCall.RESOURCES.resolve("IPaddr2"), scripts.bundledIfSuperseded(commented));

    Path changed =
        Files.writeString(
            directory.resolve("IPaddr2"),
            text.replace("OCF_RESKEY_lvs_support=1", "OCF_RESKEY_lvs_support=0"));

    assertEquals(changed, scripts.bundledIfSuperseded(changed));
  }

  @Test
  void nonAddressScriptOfHeartbeat3IsNotReplaced() {
    Path filesystem = HEARTBEAT3_SCRIPTS.resolve("Filesystem");

    assertEquals(filesystem, scripts.bundledIfSuperseded(filesystem));
  }

  @Test
  void heartbeat3ScriptsRunIfNoneAreBundled() {
    Path installed = HEARTBEAT3_SCRIPTS.resolve("IPaddr");

    assertEquals(installed, new AddressScripts(Optional.empty()).bundledIfSuperseded(installed));
    assertEquals(
        installed, new AddressScripts(Optional.of(directory)).bundledIfSuperseded(installed));
  }
}
