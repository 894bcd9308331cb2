package heartbeat4j.protocol.model.resource;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.protocol.model.Fixture;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ResourceIdentityTest {
  @ParameterizedTest
  @CsvSource({"nginx, true", "drbddisk::r0, true", "MailTo::root, false", "Delay::5, false"})
  void onlyStatefulResourcesGiveTwoGroupsACommonExclusiveKey(String shared, boolean tied) {
    List<String> web = ResourceIdentity.colocationKeys(Fixture.group(Fixture.ALICE, "web", shared));
    List<String> mail =
        ResourceIdentity.colocationKeys(Fixture.group(Fixture.ALICE, "mail", shared));

    assertEquals(tied, !Collections.disjoint(web, mail));
  }
}
