package heartbeat4j.balancer.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;

import heartbeat4j.balancer.model.DirectorFile;
import heartbeat4j.balancer.model.VirtualService;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ServiceCacheTest {
  private static final String FIRST =
      """
      virtual = 192.0.2.100:80
          real = 198.51.100.11:80 masq 5
      # a remark
          real = 198.51.100.12:80 masq 5

      """;
  private static final String SECOND =
      """
      virtual = 192.0.2.101:80
          real = 198.51.100.13:80 masq 5
      """;

  private final ServiceCache cache = new ServiceCache();

  private DirectorFile.Read read(String text) {
    return DirectorFileParser.parse(text, new FakeHostResolver(), cache);
  }

  private List<VirtualService> services(String text) {
    return assertInstanceOf(DirectorFile.Read.Accepted.class, read(text)).file().services();
  }

  @Test
  void onlyChangedServicesAreRebuilt() {
    List<VirtualService> old = services(FIRST + SECOND);

    List<VirtualService> now = services("\n" + FIRST + SECOND.replace("masq 5", "masq 6"));

    assertSame(old.get(0), now.get(0));
    assertEquals(6, now.get(1).servers().getFirst().weight());
  }

  @Test
  void globalDirectiveRebuildsAllServices() {
    List<VirtualService> old = services(FIRST + SECOND);

    List<VirtualService> now = services(FIRST + SECOND + "failurecount = 3\n");

    assertNotSame(old.getFirst(), now.getFirst());
    assertEquals(3, now.getFirst().servers().getFirst().fall());
  }

  @Test
  void duplicateServiceIsRejectedEvenIfCached() {
    services(FIRST + SECOND);

    DirectorFile.Read twice = read(FIRST + SECOND + "\n" + FIRST);

    assertEquals(
        "service 192.0.2.100:80 tcp is already defined on line 1",
        assertInstanceOf(DirectorFile.Read.Refused.class, twice).problems().getFirst().text());
  }

  /** Reads every ordered pair of sample files. */
  @Test
  void resultIsIndependentOfTheCacheContents() throws IOException {
    List<String> texts = new ArrayList<>();
    try (var files = Files.list(Path.of("test/resources/ldirectord"))) {
      for (Path file : files.filter(it -> it.toString().endsWith(".cf")).sorted().toList()) {
        texts.add(Files.readString(file, StandardCharsets.ISO_8859_1));
      }
    }
    for (String one : texts) {
      for (String other : texts) {
        read(one);

        assertEquals(
            file(DirectorFileParser.parse(other, new FakeHostResolver())), file(read(other)), one);
      }
    }
  }

  private static Object file(DirectorFile.Read read) {
    return read instanceof DirectorFile.Read.Accepted(DirectorFile file, _) ? file : "refused";
  }
}
