package heartbeat4j.daemon.config;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Finding IPVS modules in a made-up root directory. */
class IpvsModulesTest {
  @TempDir private Path root;

  private void write(String name, String text) throws IOException {
    Files.createDirectories(root.resolve(name).getParent());
    Files.writeString(root.resolve(name), text);
  }

  @BeforeEach
  void boot() throws IOException {
    write("proc/sys/kernel/osrelease", "6.1.0\n");
    write("proc/sys/kernel/modules_disabled", "0\n");
  }

  @Test
  void builtInAndLoadableModulesAreAvailable() throws IOException {
    write("lib/modules/6.1.0/modules.builtin", "kernel/net/netfilter/ipvs/ip_vs.ko\n");
    write("lib/modules/6.1.0/modules.dep", "kernel/net/netfilter/ipvs/ip_vs_lblcr.ko.xz:\n");

    assertTrue(IpvsModules.isAvailable(root, "ip_vs"));
    assertTrue(IpvsModules.isAvailable(root, "ip_vs_lblcr"));
    assertFalse(IpvsModules.isAvailable(root, "ip_vs_lblc"));

    write("proc/sys/kernel/modules_disabled", "1\n");
    assertTrue(IpvsModules.isAvailable(root, "ip_vs"));
    assertFalse(IpvsModules.isAvailable(root, "ip_vs_lblcr"));
  }

  @Test
  void withoutAModuleIndexModulesAreAvailableOnlyIfIpvsIsLoaded() throws IOException {
    assertFalse(IpvsModules.isAvailable(root, "ip_vs"));

    write("proc/net/ip_vs", "");
    assertTrue(IpvsModules.isAvailable(root, "ip_vs"));
    assertTrue(IpvsModules.isAvailable(root, "ip_vs_wrr"));
  }
}
