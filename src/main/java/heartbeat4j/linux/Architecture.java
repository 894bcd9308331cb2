package heartbeat4j.linux;

import java.util.List;
import java.util.Optional;

/**
 * The CPU architectures whose Linux headers were compared with the constants of the native calls.
 * Others may differ: on ppc64le, the number used for SO_PEERCRED makes every client appear as root.
 */
public final class Architecture {
  private static final List<String> CHECKED = List.of("amd64", "aarch64", "riscv64", "s390x");

  private Architecture() {}

  /** Why the daemon must not run with this value of the property {@code os.arch}. */
  public static Optional<String> unsupportedReason(String name) {
    if (CHECKED.contains(name)) {
      return Optional.empty();
    }
    return Optional.of(
        "the CPU architecture "
            + name
            + " is not supported, because its system call constants may differ;"
            + " use one of "
            + String.join(", ", CHECKED));
  }
}
