package heartbeat4j.balancer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.balancer.dataplane.DataPlane;
import heartbeat4j.balancer.model.DirectorFile;
import heartbeat4j.balancer.model.TrafficDistribution;
import heartbeat4j.protocol.model.Moment;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each file goes to its data plane, also when its choice changes. */
class DataPlanesTest {
  @TempDir private Path run;

  private final List<String> calls = new ArrayList<>();

  private DataPlanes newDataPlanes() {
    calls.clear();
    return new DataPlanes(
        DataPlaneFixture.context(run, () -> new Moment(0), new ArrayList<>()),
        () -> new Recorder("nft"),
        new Recorder("ipvs"));
  }

  /** File 1 has a service on port 1, and so on. */
  private static void configureAndApply(DataPlanes planes, String... choices) {
    Map<String, DirectorFile> files = new TreeMap<>();
    for (String choice : choices) {
      int number = files.size() + 1;
      String text = "dataplane = %s\nvirtual = 198.51.100.100:%d\n".formatted(choice, number);
      files.put("" + number, DataPlaneFixture.file(text));
    }
    planes.configure(files);
    planes.applyDistributions(DataPlaneFixture.distributions(files));
  }

  @Test
  void callsAreRoutedToEachFilesDataPlaneAndErrorsAreMerged() {
    DataPlanes planes = newDataPlanes();

    configureAndApply(planes, "ipvs", "nftables");
    planes.activateFile("2");

    assertEquals(
        List.of(
            "nft configure [2]",
            "ipvs configure [1]",
            "nft apply [198.51.100.100:2 tcp]",
            "ipvs apply [198.51.100.100:1 tcp]",
            "nft activate 2"),
        calls);
    assertEquals(Optional.of("nft; ipvs"), planes.status().error());
  }

  @Test
  void nftablesIsNotTouchedWhenNoFileUsesIt() {
    DataPlanes planes = newDataPlanes();

    configureAndApply(planes, "ipvs");
    planes.removeKernelState();
    planes.close();

    assertEquals(List.of(), calls.stream().filter(it -> it.startsWith("nft")).toList());
  }

  @Test
  void activeFileStaysActiveOnItsNewPlane() {
    DataPlanes planes = newDataPlanes();
    configureAndApply(planes, "nftables");
    planes.adoptActiveFile("1");
    calls.clear();

    configureAndApply(planes, "ipvs");

    assertEquals(
        List.of(
            "nft deactivate 1",
            "nft configure []",
            "ipvs configure [1]",
            "ipvs activate 1",
            "nft remove",
            "nft close",
            "ipvs apply [198.51.100.100:1 tcp]"),
        calls);
  }

  @Test
  void tablesOfAnEarlierDaemonAreRemovedOnce() {
    configureAndApply(newDataPlanes(), "nftables");

    configureAndApply(newDataPlanes(), "ipvs");
    assertEquals(List.of("nft remove", "nft close"), calls.subList(1, 3));

    configureAndApply(newDataPlanes(), "ipvs");
    assertEquals(List.of("ipvs configure [1]", "ipvs apply [198.51.100.100:1 tcp]"), calls);
  }

  private final class Recorder implements DataPlane {
    private final String name;

    Recorder(String name) {
      this.name = name;
    }

    @Override
    public void configure(Map<String, DirectorFile> files) {
      calls.add(name + " configure " + files.keySet());
    }

    @Override
    public void applyDistributions(List<TrafficDistribution> shares) {
      calls.add(name + " apply " + shares.stream().map(it -> it.service().virtual()).toList());
    }

    @Override
    public void reconcile() {
      calls.add(name + " reconcile");
    }

    @Override
    public void adoptActiveFile(String file) {
      calls.add(name + " adopt " + file);
    }

    @Override
    public void activateFile(String file) {
      calls.add(name + " activate " + file);
    }

    @Override
    public void deactivateFile(String file) {
      calls.add(name + " deactivate " + file);
    }

    @Override
    public Status status() {
      return new Status(Optional.of(name), List.of(), List.of(), Set.of());
    }

    @Override
    public void removeKernelState() {
      calls.add(name + " remove");
    }

    @Override
    public void close() {
      calls.add(name + " close");
    }
  }
}
