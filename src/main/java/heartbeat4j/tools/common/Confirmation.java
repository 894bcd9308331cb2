package heartbeat4j.tools.common;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Asks the operator whether a command should continue. */
public final class Confirmation {
  private Confirmation() {}

  /** Returns the message with which the command ends, unless the answer is yes. */
  public static Optional<String> ask(PrintWriter err) {
    try {
      // Java has no console if the output is piped, as into tee.
      if (!Files.readSymbolicLink(Path.of("/proc/self/fd/0"))
          .toString()
          .matches("/dev/(pts/|tty|console|hvc).*")) {
        return Optional.of("nothing was changed: there is no terminal to ask on; add --yes");
      }
      err.append("Continue? [y/N] ").flush();
      String answer = new BufferedReader(new InputStreamReader(System.in, UTF_8)).readLine();
      return answer != null && answer.strip().matches("(?i)y|yes")
          ? Optional.empty()
          : Optional.of("nothing was changed");
    } catch (IOException _) {
      return Optional.of("nothing was changed: cannot read the answer; add --yes");
    }
  }
}
