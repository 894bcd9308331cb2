package heartbeat4j.tools.remote;

import heartbeat4j.linux.HelperProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * One attempt to reach a node with ssh, and the diagnosis of its failure.
 *
 * @param spellings how the operator has written the node's name, if not in lower case
 * @param ssh the program, after a command that changes the local user if there is one
 * @param user the remote user, unless ssh is to choose
 * @param agentHidden whether sudo has removed the address of the operator's ssh agent
 */
record SshLogin(
    String node,
    List<String> spellings,
    List<String> ssh,
    Optional<String> user,
    boolean agentHidden) {
  /**
   * The only remote command. Names, files and keys travel on its standard input. It prefers the
   * link in sbin to the one in bin, because sudoers names that path.
   */
  private static final String REMOTE_COMMAND =
      "sh -c 'PATH=$PATH:/usr/local/sbin:/usr/sbin;"
          + " ha=$(command -v ha) || { echo ha is not installed >&2; exit 127; };"
          + " [ \"$(id -u)\" = 0 ] && exec \"$ha\" serve;"
          + " for it in /usr/sbin/ha /usr/local/sbin/ha;"
          + " do [ $it -ef \"$ha\" ] && ha=$it; done;"
          + " export LANGUAGE=C; exec sudo -n \"$ha\" serve'";

  /** At this log level, ssh prints its errors, but neither banners nor added host keys. */
  private static final List<String> OPTIONS =
      List.of(
          "-T",
          "-oLogLevel=ERROR",
          "-oConnectTimeout=20",
          "-oServerAliveInterval=5",
          "-oServerAliveCountMax=6",
          "-oClearAllForwardings=yes",
          "-oRemoteCommand=none");

  /** The configuration of ssh can make it resolve names and run commands. */
  private static final Duration SETTINGS_TIMEOUT = Duration.ofSeconds(30);

  Session open() {
    return ProcessTransport.open(node, command("--", node, REMOTE_COMMAND), this::diagnose);
  }

  private NodeException diagnose(FailedLogin login) {
    if (login.exitCode() != FailedLogin.SSH_ERROR) {
      return login.ofCommand();
    }
    return login.ofChangedHostKey().orElseGet(() -> diagnoseConnection(login));
  }

  private NodeException diagnoseConnection(FailedLogin login) {
    List<String> settings = settingsFor(node);
    String host = valueOf("hostname", settings).orElse(node);
    int port = valueOf("port", settings).map(Integer::valueOf).orElse(Reachability.SSH_PORT);
    // Behind a jump host, a node may be up although it does not answer this host.
    boolean direct =
        valueOf("proxyjump", settings).or(() -> valueOf("proxycommand", settings)).isEmpty();
    // A host may block this one as soon as it has rejected a login.
    boolean rejected = login.mentions("Permission denied|Host key verification failed");
    Reachability reachability =
        direct && !rejected ? Reachability.of(host, port) : Reachability.ANSWERS;
    NodeException.Kind kind =
        switch (reachability) {
          case ANSWERS -> NodeException.Kind.REFUSED;
          case SILENT -> NodeException.Kind.UNREACHABLE;
          case UNRESOLVED -> NodeException.Kind.UNRESOLVED;
        };
    String remedy =
        switch (reachability) {
          case ANSWERS -> remedyForRefusal(login);
          case SILENT -> "%s does not answer on port %d; %s".formatted(host, port, test());
          case UNRESOLVED -> "add " + host + " to /etc/hosts or to ~/.ssh/config";
        };
    return login.failure(kind, "cannot log in", remedyForSpelling(settings).orElse(remedy));
  }

  private String remedyForRefusal(FailedLogin login) {
    if (login.mentions("Host key verification failed")) {
      return "run \"ssh %s\" once, and verify its host key".formatted(destination());
    }
    return agentHidden && login.mentions("Permission denied")
        ? test() + "; if it needs your ssh agent, run this command without sudo"
        : test();
  }

  /** ssh compares a Host pattern with the name as it is given. */
  private Optional<String> remedyForSpelling(List<String> settings) {
    return spellings.stream()
        .filter(it -> !settingsFor(it).equals(settings))
        .findFirst()
        .map(it ->
            ("node names reach ssh in lower case; write \"Host %s %s\" in its" + " configuration")
                .formatted(it, node));
  }

  private String test() {
    return "check that \"ssh %s\" works".formatted(destination());
  }

  private String destination() {
    return user.map(it -> it + "@").orElse("") + node;
  }

  /** The settings that ssh would use, as lines of a keyword and a value; it does not connect. */
  private List<String> settingsFor(String name) {
    return HelperProcess.of(command("-G", "--", name)).query(SETTINGS_TIMEOUT).stream()
        .flatMap(String::lines)
        .filter(it -> !it.startsWith("host "))
        .toList();
  }

  private static Optional<String> valueOf(String keyword, List<String> settings) {
    return settings.stream()
        .filter(it -> it.startsWith(keyword + " "))
        .map(it -> it.substring(keyword.length() + 1))
        .findFirst();
  }

  private List<String> command(String... arguments) {
    List<String> command = new ArrayList<>(ssh);
    command.addAll(OPTIONS);
    user.ifPresent(name -> command.addAll(List.of("-l", name)));
    command.addAll(List.of(arguments));
    return command;
  }
}
