package heartbeat4j.balancer.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import heartbeat4j.balancer.model.DirectorFile;
import java.net.InetAddress;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

class ServerNamesTest {
  private static final String FILE =
      """
      virtual = 192.0.2.100:80
          real = 198.51.100.11:80 masq
          real = web.example.org:80 masq
      """;

  private record NameServer(boolean answers) implements HostResolver {
    @Override
    public String localHostName() {
      return "alice";
    }

    @Override
    public Optional<InetAddress> resolve(String host, boolean v6) {
      return Optional.of(InetAddress.ofLiteral("198.51.100.12")).filter(_ -> answers);
    }

    @Override
    public OptionalInt resolveServicePort(String service, String protocol) {
      return OptionalInt.empty();
    }

    @Override
    public boolean fileExists(String file) {
      return true;
    }

    @Override
    public String didYouMean(String word, Collection<String> known) {
      return "";
    }
  }

  private final ServerNames names = new ServerNames();
  private final ServiceCache cache = new ServiceCache(names);

  private int countServers(boolean nameServerAnswers) {
    DirectorFile.Read read =
        DirectorFileParser.parse(FILE, new NameServer(nameServerAnswers), cache);
    return assertInstanceOf(DirectorFile.Read.Accepted.class, read).file().serverCount();
  }

  @Test
  void daemonLeavesOutOnlyAServerWhoseNameHasNeverResolved() {
    assertEquals(1, countServers(false));
    assertEquals(List.of("web.example.org"), names.unresolved());

    assertEquals(2, countServers(true));
    assertEquals(2, countServers(false));
    assertEquals(List.of(), names.unresolved());
  }

  @Test
  void validationRejectsAnUnknownName() {
    assertInstanceOf(
        DirectorFile.Read.Refused.class,
        DirectorFileParser.parse(FILE, new NameServer(false), new ServiceCache()));
  }
}
