package heartbeat4j.daemon.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.protocol.model.resource.Resource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which holders of a disk end with the stop of a resource. */
class OwnCgroupTest {
  @ParameterizedTest
  @CsvSource({
    "shop, shop.service, true",
    "shop.service, shop.service, true",
    "shop, system-shop.slice/shop@main.service, true",
    "shop, shop-backup.service, false",
    "shop, docker-1f.scope, false",
    "shop, heartbeat.service, true",
    "OCF::docker::shop, docker-1f.scope, true",
    "shop-container, docker-1f.scope, true",
    "shop.target, worker.service, true"
  })
  void aResourceOwnsItsUnitAndAnyContainerThatItMayHaveStarted(
      String resource, String cgroup, boolean owns, @TempDir Path scripts) throws IOException {
    Files.writeString(scripts.resolve("shop-container"), "docker $1 shop");

    assertEquals(
        owns,
        ConfiguredMounts.mayOwn(Resource.parse(resource), "0::/system.slice/" + cgroup, scripts));
  }
}
