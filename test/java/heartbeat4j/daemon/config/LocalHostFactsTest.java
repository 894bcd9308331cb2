package heartbeat4j.daemon.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.config.model.HostFacts.FileKind;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.Set;

class LocalHostFactsTest {
    @TempDir private Path folder;

    private LocalHostFacts here() {
        return new LocalHostFacts(folder, Optional.empty());
    }

    @Test
    void nodeinfoCountsOnlyWithANewline() throws IOException {
        String own = here().nodeName();
        Files.writeString(folder.resolve("nodeinfo"), "other");
        assertEquals(own, here().nodeName());

        Files.writeString(folder.resolve("nodeinfo"), "other\nrest");
        assertEquals("other", here().nodeName());
    }

    @Test
    void loopbackIsAnInterfaceAndAnotherNameIsNot() {
        assertTrue(here().networkInterface("lo").orElseThrow().loopback());
        assertEquals(Optional.empty(), here().networkInterface("nosuch0"));
    }

    @Test
    void rootExistsAndNobodyElseByAccident() {
        assertTrue(here().userExists("root"));
        assertTrue(here().groupExists("root"));
        assertFalse(here().userExists("no-such-user"));
        assertFalse(here().groupExists("no-such-group"));
    }

    @Test
    void aUserHasNumbersAndNobodyElseHas() {
        assertEquals(0, here().user("root").orElseThrow().id());
        assertTrue(here().user("root").orElseThrow().groups().contains(0));
        assertEquals(65534, here().user("nobody").orElseThrow().id());
        assertEquals(Set.of(65534), here().user("nobody").orElseThrow().groups());
        assertEquals(Optional.empty(), here().user("no-such-user"));
        assertEquals(Optional.empty(), here().user("-G"));
    }

    @Test
    void aLinkIsTakenForItselfWithItsTarget() throws IOException {
        Path file = Files.writeString(folder.resolve("f"), "");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-x-w-"));
        Path link = Files.createSymbolicLink(folder.resolve("l"), Path.of("f"));

        assertEquals(0100752, here().entry(file.toString()).orElseThrow().mode());
        assertEquals("f", here().entry(link.toString()).orElseThrow().target());
        assertEquals(Files.getOwner(file).getName(), here().entry(file.toString()).get().owner());
        assertEquals(Optional.empty(), here().entry(folder + "/nosuch"));
        assertEquals(Optional.empty(), here().entry("/a\0b"));
    }

    @Test
    void theTextOfAResourceScriptIsThatOfTheOneThatWouldRun() throws IOException {
        Path script = Files.createDirectory(folder.resolve("resource.d")).resolve("own");
        Files.writeString(script, "text");
        assertEquals(Optional.empty(), here().resourceScript("own"));

        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwxr-xr-x"));

        assertEquals(Optional.of("text"), here().resourceScript("own"));
    }

    @Test
    void filesAreToldApart() throws IOException {
        Path file = Files.writeString(folder.resolve("f"), "");
        assertEquals(FileKind.PLAIN, here().file(file.toString()));
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
        assertEquals(FileKind.EXECUTABLE, here().file(file.toString()));
        assertEquals(FileKind.DIRECTORY, here().file(folder.toString()));
        assertEquals(FileKind.MISSING, here().file(folder + "/nosuch"));
        assertEquals(FileKind.MISSING, here().file("/a\0b"));
        assertEquals(FileKind.DEVICE, here().file("/dev/null"));
        assertEquals(FileKind.TERMINAL, here().file("/dev/tty"));
    }

    @Test
    void modeOfAuthkeysIsThatOfTheTargetOfALink() throws IOException {
        assertTrue(here().authkeys().isEmpty());
        Path target = Files.writeString(folder.resolve("target"), "");
        Files.setPosixFilePermissions(target, PosixFilePermissions.fromString("rw-r-----"));
        Files.createSymbolicLink(folder.resolve("authkeys"), target);

        assertEquals(0640, here().authkeys().orElseThrow().mode() & 0777);
    }

    @Test
    void addressesOfTheHostsFileAreFoundAndInventedNamesAreNot() {
        assertEquals("127.0.0.1", here().resolve("localhost").orElseThrow().getHostAddress());
        assertEquals(Optional.empty(), here().resolve("no-such-host.invalid"));
    }
}
