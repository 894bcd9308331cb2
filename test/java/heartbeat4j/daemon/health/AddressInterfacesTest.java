package heartbeat4j.daemon.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.config.model.HealthConfig;
import heartbeat4j.config.model.HealthConfig.Watch;
import heartbeat4j.config.model.Probe;
import heartbeat4j.daemon.vip.KnownInterfaces;
import heartbeat4j.linux.address.AddressResource;
import heartbeat4j.linux.netlink.InterfaceState;
import heartbeat4j.protocol.model.CheckName;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.Check;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests which interfaces are tracked because they carry a virtual IP, and which failures count. */
class AddressInterfacesTest {
  private static final Group WEB = group("198.51.100.10/24/eth1", "httpd");
  private static final Group FILES = group("198.51.100.20", "10.0.0.20/24/eth1", "nfs");
  private static final Group BATCH = group("cron");
  private static final List<AddressResource> WITHOUT_INTERFACE =
      AddressInterfaces.addressesWithoutInterface(List.of(FILES));
  private static final HealthProbe.Result BAD = new HealthProbe.Result(false, "it is dead");

  private final KnownInterfaces known = new KnownInterfaces();
  private final AddressInterfaces interfaces = new AddressInterfaces(known, "br1"::equals);

  private static Group group(String... resources) {
    return new Group(
        new GroupName(resources[0]),
        List.of(NodeName.of("alice")),
        Arrays.stream(resources).map(Resource::parse).toList());
  }

  private static InterfaceState state(int index, String name, String kind, boolean carrier) {
    return new InterfaceState(
        index,
        name,
        List.of("enp%ds0".formatted(index)),
        Optional.empty(),
        true,
        carrier,
        false,
        kind,
        0);
  }

  private static InterfaceState setDown(int index, String name) {
    return new InterfaceState(index, name, Optional.empty(), false, false, false, "");
  }

  private static Watch unweightedWatch(String name, Group... groups) {
    return new Watch(
        new Probe.Interface(name),
        new Check(
            new CheckName(name),
            1,
            1,
            OptionalInt.empty(),
            Arrays.stream(groups).map(Group::name).toList()));
  }

  private List<Watch> watches(Group... groups) {
    return interfaces.implicitInterfaceChecks(List.of(groups), HealthConfig.NONE);
  }

  @BeforeEach
  void addInterfaces() {
    known.replaceAll(List.of(state(2, "eth0", "", true), state(3, "eth1", "", true)));
  }

  private void resolveToInterface(int index) {
    interfaces.recordLookup(WITHOUT_INTERFACE, Map.of(WITHOUT_INTERFACE.getFirst(), index));
  }

  @Test
  void interfaceIsTrackedForTheGroupsWithAnAddressOnIt() {
    resolveToInterface(2);

    assertEquals(
        List.of(unweightedWatch("eth1", WEB, FILES), unweightedWatch("eth0", FILES)),
        watches(WEB, FILES, BATCH));
    assertEquals(
        List.of(unweightedWatch("eth1"), unweightedWatch("eth0", FILES)),
        watches(WEB, FILES),
        "all");
    assertEquals(List.of(), watches(BATCH));
  }

  @Test
  void missingInterfaceIsNotTracked() {
    known.replaceAll(List.of(state(2, "eth0", "", true)));

    assertEquals(List.of(), watches(WEB, FILES), "a group may make it itself");
  }

  @Test
  void checkUsesTheInterfaceNameFromHaCf() {
    HealthConfig config =
        new HealthConfig(
            List.of(unweightedWatch("enp3s0")),
            true,
            List.of(),
            Map.of(),
            Set.of(),
            Duration.ZERO,
            Optional.empty(),
            List.of(),
            List.of());

    assertEquals(
        List.of(unweightedWatch("enp3s0")),
        interfaces.implicitInterfaceChecks(List.of(WEB), config));
  }

  @Test
  void downInterfaceStaysTrackedWhenTheRouteMovesToAnother() {
    resolveToInterface(2);
    known.update(setDown(2, "eth0"));

    resolveToInterface(3);

    assertEquals(List.of(unweightedWatch("eth0"), unweightedWatch("eth1")), watches(FILES));

    known.update(state(2, "eth0", "", true));
    resolveToInterface(3);

    assertEquals(List.of(unweightedWatch("eth1")), watches(FILES), "its network is elsewhere now");
  }

  @Test
  void interfaceThatTheGroupMayBringUpDoesNotFail() {
    known.replaceAll(
        List.of(
            state(2, "eth0", "", false),
            setDown(7, "eth2"),
            state(4, "tun0", "tun", false),
            state(5, "br0", "bridge", false),
            state(6, "br1", "bridge", false)));

    assertEquals(BAD, interfaces.healthyIfActivatedByGroup("eth0", BAD));
    assertEquals(BAD, interfaces.healthyIfActivatedByGroup("br0", BAD));
    for (String name : List.of("eth2", "tun0", "br1")) {
      assertEquals(
          new HealthProbe.Result(true, "it is dead"),
          interfaces.healthyIfActivatedByGroup(name, BAD),
          name);
    }

    known.update(state(7, "eth2", "", true));
    known.update(setDown(7, "eth2"));

    assertEquals(
        BAD, interfaces.healthyIfActivatedByGroup("eth2", BAD), "somebody has set it down");
  }
}
