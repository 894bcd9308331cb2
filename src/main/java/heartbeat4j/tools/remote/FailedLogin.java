package heartbeat4j.tools.remote;

import heartbeat4j.protocol.membership.VersionFloor;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * How ssh or sudo ended without starting {@code ha serve}. Their messages only select the remedy;
 * they never make a host count as unreachable.
 *
 * @param lines the end of standard output, and then that of standard error
 */
record FailedLogin(String node, int exitCode, List<String> lines) {
  static final int SSH_ERROR = 255;
  private static final int USAGE_ERROR = 2;
  private static final int NOT_FOUND = 127;

  /** The failure of a login that reached a shell. */
  NodeException ofCommand() {
    String remedy;
    if (mentions("sudo: .*must have a tty")) {
      remedy =
          "sudo requires a terminal there; add \"Defaults:USER !requiretty\" to sudoers"
              + " for this user, or log in as root";
    } else if (mentions("sudo: a password is required|not allowed to \\w+|not in the sudoers")) {
      remedy = "allow this user to run \"ha serve\" with sudo and NOPASSWD, or log in as root";
    } else if (exitCode == NOT_FOUND || exitCode == USAGE_ERROR) {
      remedy =
          "the node needs heartbeat4j %s or later, and sudo for a login other than root"
              .formatted(VersionFloor.RELEASE);
    } else {
      remedy =
          "the login ended with exit code "
              + exitCode
              + "; if this account may not run commands, name another with"
              + " --ssh-user";
    }
    return failure(NodeException.Kind.REFUSED, "ha did not start", remedy);
  }

  /** A short replacement for the page that ssh prints about a changed host key. */
  Optional<NodeException> ofChangedHostKey() {
    String file =
        find("Offending \\S+ key in (.+):\\d+").map(it -> " -f " + it.group(1)).orElse("");
    return find("[Hh]ost key for (\\S+) has changed")
        .map(it ->
            new NodeException(
                ("%s: cannot log in: its host key has changed; if the host"
                        + " was reinstalled, run here: ssh-keygen%s"
                        + " -R '%s'")
                    .formatted(node, file, it.group(1))));
  }

  /** The last line is the cause; the earlier ones precede it on lines of their own. */
  NodeException failure(NodeException.Kind kind, String event, String remedy) {
    List<String> message = new ArrayList<>(lines);
    String cause = message.isEmpty() ? "" : ": " + message.removeLast().replaceFirst("\\.$", "");
    message.add(event + cause + "; " + remedy);
    message.replaceAll(it -> node + ": " + it);
    return new NodeException(kind, String.join("\n", message));
  }

  boolean mentions(String regex) {
    return find(regex).isPresent();
  }

  private Optional<MatchResult> find(String regex) {
    return Pattern.compile(regex).matcher(String.join("\n", lines)).results().findFirst();
  }
}
