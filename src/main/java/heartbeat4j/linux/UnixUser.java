package heartbeat4j.linux;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The numeric user and group IDs of a user, which the JDK exposes only as names. */
public record UnixUser(int userId, Set<Integer> groupIds) {
  /** An unresponsive directory server must not block the start of a node. */
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private static final String ID_COMMAND = "id -u -- \"$1\" && id -G -- \"$1\"";

  public UnixUser {
    groupIds = Set.copyOf(groupIds);
  }

  /** Resolves a user through id(1), and so through NSS; empty if the lookup fails. */
  public static Optional<UnixUser> lookUp(String name) {
    if (name.equals("root")) {
      return Optional.of(new UnixUser(0, Set.of(0)));
    }
    List<String> command = List.of("/bin/sh", "-c", ID_COMMAND, "sh", name);
    return HelperProcess.of(ByteText.toCommand(command)).query(TIMEOUT).map(UnixUser::parse);
  }

  private static UnixUser parse(String numbers) {
    int[] all = Arrays.stream(numbers.strip().split("\\s+")).mapToInt(Integer::parseInt).toArray();
    return new UnixUser(all[0], Arrays.stream(all).skip(1).boxed().collect(Collectors.toSet()));
  }
}
