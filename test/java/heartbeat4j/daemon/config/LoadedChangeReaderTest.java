package heartbeat4j.daemon.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.policy.Timing;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LoadedChangeReaderTest {
  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({
    "app::port=5432, conf/OCF/db/main, port=5432, rw-r--r--, false",
    "app::password=k7Q, conf/OCF/db/main, port=5432, rw-r--r--, true",
    "app::k7Q, haresources, alice app::k7Q, rw-------, true",
    "app, conf/OCF/db/main, OCF_RESKEY_repl_passwd=k7Q, rw-r--r--, true",
    "app, conf/OCF/db/main, # password=SECRET, rw-r--r--, false",
    "app, conf/OCF/db/main, login=k7Q, rw-r-----, true",
    "app, ha.cf, monitor app url=http://web:k7Q@localhost/, rw-------, true",
    "app, ha.cf, fence_agent bob fence_ipmilan password=k7Q, rw-------, false"
  })
  void filesHavePasswordsIfAChecksumMayDependOnOne(
      String resource, String name, String text, String mode, boolean expected) throws IOException {
    Path file = directory.resolve(name);
    Files.createDirectories(file.getParent());
    Files.writeString(file, text);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(mode));
    NodeName alice = NodeName.of("alice");
    Duration second = Duration.ofSeconds(1);
    Timing timing =
        new Timing(
            second,
            second.multipliedBy(3),
            second.multipliedBy(5),
            second.multipliedBy(20),
            second);
    Group line =
        Group.parse(new GroupName(resource), "alice " + resource + " OCF::db::main").orElseThrow();
    Policy policy = Policy.builder(alice, List.of(alice), timing).groups(List.of(line)).build();

    assertEquals(expected, LoadedChangeReader.read(directory, directory, policy).hasPasswords());
  }
}
