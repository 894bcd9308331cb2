package heartbeat4j.daemon.config;

import static heartbeat4j.config.model.Capability.NET_ADMIN;
import static heartbeat4j.config.model.Capability.NET_RAW;
import static heartbeat4j.config.model.Capability.SYS_ADMIN;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class ProcessCapabilitiesTest {
  private static final String DOCKER = "00000000a80425fb";
  private static final String ALL = "000001ffffffffff";

  private static ProcessCapabilities of(int user, String effective, String bounding) {
    return ProcessCapabilities.parse(
        "Name:\tjava\nUid:\t%d\t%d\t0\t0\nCapEff:\t%s\nCapBnd:\t%s\n"
            .formatted(user, user, effective, bounding));
  }

  @Test
  void capabilitiesOfRootComeFromTheEffectiveSet() {
    ProcessCapabilities root = of(0, DOCKER, ALL);

    assertTrue(root.lacksAsRoot(NET_ADMIN));
    assertTrue(root.lacks(SYS_ADMIN));
    assertFalse(root.lacks(NET_RAW));
  }

  @Test
  void nonRootUserInfersRootsCapabilitiesFromTheBoundingSet() {
    ProcessCapabilities user = of(1000, "0000000000000000", DOCKER);

    assertTrue(user.lacks(NET_RAW));
    assertFalse(user.lacksAsRoot(NET_RAW));
    assertTrue(user.lacksAsRoot(NET_ADMIN));
  }

  @Test
  void emptyProcessStatusReportsNoMissingCapability() {
    assertFalse(ProcessCapabilities.parse("").lacks(NET_ADMIN));
  }
}
