package heartbeat4j.linux.link;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** Creates two connected network namespaces before each test, and removes them afterwards. */
abstract class TwoHostFixture {
  Host alice;
  Host bob;

  @BeforeEach
  void connectTwoMachines() {
    boolean root = "root".equals(System.getProperty("user.name"));
    assumeTrue(root, "network namespaces need root");
    alice = new Host("alice");
    bob = new Host("bob");
    Host.connectWithVeth(alice, "198.51.100.5/24", bob, "198.51.100.6/24", "eth0");
  }

  @AfterEach
  void removeMachines() {
    if (bob != null) {
      bob.close();
    }
    if (alice != null) {
      alice.close();
    }
  }
}
