package heartbeat4j.host.address;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** With the scripts of Debian's package heartbeat. */
class AddressScriptsTest {
    private static final Path HEARTBEATS = Path.of("/etc/ha.d/resource.d");

    @TempDir private Path folder;
    private final AddressScripts scripts = new AddressScripts(Optional.of(ScriptCall.RESOURCES));

    @BeforeEach
    void needsHeartbeat() {
        ScriptCall.needs(Files.exists(HEARTBEATS.resolve("hto-mapfuncs")), "Debian's heartbeat");
    }

    @ParameterizedTest
    @ValueSource(strings = {"IPaddr", "IPaddr2", "IPv6addr"})
    void oursRunWhereHeartbeatsStand(String name) {
        Path ours = ScriptCall.RESOURCES.resolve(name);

        assertEquals(ours, scripts.inPlaceOf(HEARTBEATS.resolve(name)));
        ScriptLocator locator = new ScriptLocator(List.of(HEARTBEATS), scripts);
        assertEquals(new ScriptLocator.Located.Found(ours), locator.locate(name));
    }

    @Test
    void whatAnOperatorHasChangedIsHis() throws Exception {
        String text = Files.readString(HEARTBEATS.resolve("IPaddr2"));
        Path remark = Files.writeString(folder.resolve("IPaddr2"), text + "# ours since 2009\n");
        assertEquals(ScriptCall.RESOURCES.resolve("IPaddr2"), scripts.inPlaceOf(remark));

        Path changed =
                Files.writeString(
                        folder.resolve("IPaddr2"),
                        text.replace("OCF_RESKEY_lvs_support=1", "OCF_RESKEY_lvs_support=0"));

        assertEquals(changed, scripts.inPlaceOf(changed));
    }

    @Test
    void otherScriptsOfHeartbeatRun() {
        Path filesystem = HEARTBEATS.resolve("Filesystem");

        assertEquals(filesystem, scripts.inPlaceOf(filesystem));
    }

    @Test
    void withoutOursHeartbeatsRun() {
        Path there = HEARTBEATS.resolve("IPaddr");

        assertEquals(there, new AddressScripts(Optional.empty()).inPlaceOf(there));
        assertEquals(there, new AddressScripts(Optional.of(folder)).inPlaceOf(there));
    }
}
