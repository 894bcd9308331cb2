package heartbeat4j.linux.address;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which scripts count as unmodified, so that the built-in implementation replaces them. */
class ShippedScriptsTest {
  private static final List<String> SCRIPTS = List.of("IPaddr", "IPaddr2", "IPv6addr");

  @TempDir private Path directory;

  @BeforeEach
  void install() throws IOException {
    Files.copy(
        ScriptCall.RESOURCES.resolve(AddressScripts.FUNCTIONS),
        directory.resolve(AddressScripts.FUNCTIONS));
    for (String name : SCRIPTS) {
      Files.copy(
          ScriptCall.RESOURCES.resolve(name),
          directory.resolve(name),
          StandardCopyOption.COPY_ATTRIBUTES);
    }
  }

  private List<Boolean> asShipped(boolean v6) {
    return SCRIPTS.stream()
        .map(name -> AddressScripts.isAsShipped(directory.resolve(name), v6))
        .toList();
  }

  private void change(String name, String from, String to) throws IOException {
    String text = Files.readString(directory.resolve(name));
    Files.writeString(directory.resolve(name), text.replace(from, to));
  }

  @Test
  void addedCommentsDoNotCountAsAModification() throws Exception {
    change("IPaddr2", "#!/bin/sh\n", "#!/bin/sh\n# Ours since 2009.\n\n");

    assertEquals(List.of(true, true, true), asShipped(false));
    assertEquals(List.of(true, true, true), asShipped(true));
  }

  @Test
  void modificationAlsoAffectsScriptsThatDelegateToIt() throws Exception {
    assertEquals(List.of(true, true, true), asShipped(false));

    change("IPaddr2", "start() {", "start() {\n    logger taken");

    assertEquals(List.of(false, false, true), asShipped(false));
  }

  @Test
  void modifiedSharedFunctionsDisableTheBuiltInImplementation() throws Exception {
    change(AddressScripts.FUNCTIONS, "say() {", "# A comment.\nsay() {");
    assertEquals(List.of(true, true, true), asShipped(true));

    change(AddressScripts.FUNCTIONS, "say() {", "say() {\n    logger taken");

    assertEquals(List.of(false, false, false), asShipped(false));
  }

  @Test
  void missingIpv6addrDisablesTheBuiltInImplementationOnlyForIpv6() throws Exception {
    Files.delete(directory.resolve("IPv6addr"));

    assertEquals(List.of(true, true, false), asShipped(false));
    assertEquals(List.of(false, false, false), asShipped(true));
  }
}
