package heartbeat4j.tools.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.daemon.config.LocalHostFacts;
import heartbeat4j.daemon.control.RuntimePaths;
import heartbeat4j.protocol.model.resource.Resource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Finds services that run without the cluster, with real scripts and a mock systemd. */
class ServiceInspectorTest {
  @TempDir Path root;
  private final Map<String, String> units = new HashMap<>();

  @Test
  void runningScriptIsFoundAndItsRemedyStopsIt() throws IOException {
    Path flag = Files.createFile(root.resolve("it's up"));
    script("case $2 in status) test -e \"$1\" || exit 3 ;; stop) rm \"$1\" ;; esac");
    Resource resource = Resource.parse("lab-app::" + flag);

    HostInspection.Service service = inspect(resource);

    assertTrue(service.running());
    HostProgram.run("sh", "-ec", service.remedy().replaceFirst(".*run there: ", ""));
    assertEquals(
        new HostInspection.Service(true, false, false, "", Optional.empty()), inspect(resource));
  }

  @Test
  void scriptWithoutStatusIsNeitherRunningNorMonitored() {
    script("exit 0");

    HostInspection.Service service = inspect(Resource.parse("lab-app"));

    assertFalse(service.running());
    assertEquals(Optional.of("its script has no status action"), service.unmonitorable());
  }

  @Test
  void remedyCoversTheSocketAndThePartsOfAUnit() {
    unit(
        "lab-app.service",
        "UnitFileState=static TriggeredBy=lab-app.socket ConsistsOf=lab-db.service");
    unit("lab-app.socket", "UnitFileState=enabled ActiveState=active");
    unit("lab-db.service", "ActiveState=activating");

    HostInspection.Service service = inspect(Resource.parse("lab-app.service"));

    assertTrue(service.running() && service.startsAtBoot());
    assertEquals(
        "run there: systemctl disable --now lab-app.socket && systemctl stop lab-db.service",
        service.remedy());
  }

  @Test
  void unitOfAnInitScriptIsFoundAlthoughItIsStopped() {
    script(". /lib/lsb/init-functions.missing");
    unit("lab-app.service", "UnitFileState=enabled ActiveState=inactive");

    assertEquals(
        new HostInspection.Service(
            true,
            false,
            true,
            "run there: systemctl disable --now lab-app.service",
            Optional.empty()),
        inspect(Resource.parse("lab-app")));
  }

  @Test
  void unitThatIsNeverActiveIsNotMonitored() {
    unit("lab-app.service", "Type=oneshot RemainAfterExit=no");

    assertTrue(inspect(Resource.parse("lab-app.service")).unmonitorable().isPresent());
  }

  @Test
  void missingServiceIsNotInstalled() {
    assertFalse(inspect(Resource.parse("lab-app")).installed());
  }

  private void script(String body) {
    new FileStore(root)
        .replace(Map.of("resource.d/lab-app", NodeFile.of("#!/bin/sh\n" + body, "rwxr-xr-x")));
  }

  private void unit(String name, String properties) {
    units.put(name, "LoadState=loaded\n" + properties.replace(' ', '\n'));
  }

  private HostInspection.Service inspect(Resource resource) {
    return new ServiceInspector(
            RuntimePaths.of(Map.of("HA_DIR", root.toString())),
            new LocalHostFacts(root, Optional.empty()),
            name -> new Systemctl.Unit(name, units.getOrDefault(name, "")))
        .inspect(resource);
  }
}
