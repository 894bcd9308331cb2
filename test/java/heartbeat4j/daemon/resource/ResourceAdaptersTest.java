package heartbeat4j.daemon.resource;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.config.FakeHostFacts;
import heartbeat4j.config.host.SystemdUnits;
import heartbeat4j.daemon.resource.ResourceAdapters.Command;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ScriptResult;
import heartbeat4j.protocol.model.resource.StatusText;
import heartbeat4j.protocol.model.resource.Verb;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a bare name means while a package is being reinstalled. */
class ResourceAdaptersTest {
  private static final Resource WEB = Resource.parse("web");
  private static final String UNIT_FILE = "/usr/lib/systemd/system/web.service";
  private static final Command SCRIPT = new Command(Path.of("/etc/init.d/web"), List.of());

  private final FakeHostFacts host = new FakeHostFacts();
  private final ResourceAdapters adapters =
      new ResourceAdapters(Optional.of(Path.of("/opt/heartbeat")), new SystemdUnits(host));

  @BeforeEach
  void installUnit() {
    host.entries.put(UNIT_FILE, FakeHostFacts.link("root", "/opt/web.service"));
  }

  @Test
  void aUnitWhoseFileIsMissingCanStillBeQueriedAndStopped() {
    assertEquals(Optional.of(List.of("web.service")), arguments(Verb.START));

    host.entries.remove(UNIT_FILE);

    assertEquals(Optional.of(List.of("web.service")), arguments(Verb.STATUS));
    assertEquals(Optional.of(List.of("web.service")), arguments(Verb.STOP));
    assertEquals(Optional.empty(), arguments(Verb.START));
  }

  @Test
  void anInactiveUnitDoesNotAnswerForTheScriptThatStartedTheService() {
    succeed(Verb.START, "");
    assertEquals(Optional.of(List.of("--if-active", "web.service")), arguments(Verb.STOP));

    succeed(Verb.STOP, "");
    assertEquals(Optional.of(List.of("web.service")), arguments(Verb.START));
  }

  @Test
  void theUnitAnswersForAScriptThatRedirectedToIt() {
    succeed(Verb.START, "");

    succeed(Verb.STATUS, "running: " + StatusText.CONFIRMED_BY_SYSTEMD);

    assertEquals(Optional.of(List.of("web.service")), arguments(Verb.STATUS));
  }

  private void succeed(Verb verb, String output) {
    adapters.recordResult(WEB, SCRIPT, verb, new ScriptResult(0, false, output, ""));
  }

  private Optional<List<String>> arguments(Verb verb) {
    return adapters.agentOrUnitCommand(WEB, verb).map(Command::arguments);
  }
}
