package heartbeat4j.tools.remote;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import heartbeat4j.config.model.ConfigText;
import heartbeat4j.daemon.config.LocalHostFacts;
import heartbeat4j.daemon.control.RuntimePaths;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Reaches other nodes with the operator's ssh, and this node directly. A picocli mixin. */
public final class SshConnector implements Connector {
  /** The operator's ssh configuration may pass a name to a shell, as in ProxyCommand. */
  private static final Pattern PLAIN_NAME = Pattern.compile("\\w[\\w.-]*");

  @Option(
      names = "--ssh-user",
      paramLabel = "USER",
      description =
          "Log in to the other nodes as this user, who must be root or have sudo"
              + " (default: as ssh is configured).")
  private Optional<String> user = Optional.empty();

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  /** Whether the name can be given to ssh as a host name. */
  public static boolean isHostName(String name) {
    return PLAIN_NAME.matcher(name).matches();
  }

  @Override
  public String localNode() {
    return new LocalHostFacts(configDirectory(), Optional.empty())
        .nodeName()
        .toLowerCase(Locale.ROOT);
  }

  @Override
  public Session connect(String node) {
    if (node.equalsIgnoreCase(localNode())) {
      return connectLocally(node);
    }
    if (!isHostName(node)) {
      throw new NodeException(ConfigText.quoted(node) + " is not a host name for ssh");
    }
    String operator = System.getenv().getOrDefault("SUDO_USER", "root");
    return isRoot() && !operator.equals("root")
        ? connectUnderSudo(node, operator)
        : new SshLogin(node, spellingsOf(node), List.of("ssh"), user, false).open();
  }

  private Session connectLocally(String node) {
    if (isRoot() || Files.isWritable(configDirectory())) {
      return Session.inProcess(node, ((Services.Provider) spec.root().userObject()).newServices());
    }
    return ProcessTransport.open(
        node,
        List.of("sudo", commandForSudo(), "serve"),
        it ->
            it.failure(
                NodeException.Kind.REFUSED,
                "ha did not start",
                "run this command as root, or allow this user to run \"ha serve\" with sudo"));
  }

  /** Prefers the link in sbin to the one in bin, because sudoers names that path. */
  private static String commandForSudo() {
    String command = System.getProperty("heartbeat.command", "ha");
    String inSbin = command.replaceFirst("^(/usr|/usr/local|)/bin/ha$", "$1/sbin/ha");
    return Files.isExecutable(Path.of(inSbin)) ? inSbin : command;
  }

  /** The login may be set up for the user who ran sudo, or for root. */
  private Session connectUnderSudo(String node, String operator) {
    List<String> spellings = spellingsOf(node);
    List<String> asOperator = List.of("runuser", "-u", operator, "--", "ssh");
    boolean agentHidden = System.getenv("SSH_AUTH_SOCK") == null;
    try {
      return new SshLogin(node, spellings, asOperator, user, agentHidden).open();
    } catch (NodeException first) {
      // Printed now, because ssh may ask for root's password next.
      PrintWriter err = spec.commandLine().getErr();
      first.getMessage().lines().forEach(it -> err.println("ha: " + it));
      err.println("ha: %s: that was the login of %s; trying root's".formatted(node, operator));
      err.flush();
      try {
        return new SshLogin(node, spellings, List.of("ssh"), user, false).open();
      } catch (NodeException second) {
        // A host that has answered either login is up.
        throw first.kind() == NodeException.Kind.REFUSED
            ? new NodeException(second.getMessage())
            : second;
      }
    }
  }

  /** The name with capital letters, where the command line or ha.cf has it. */
  private List<String> spellingsOf(String node) {
    List<String> words = new ArrayList<>(spec.root().commandLine().getParseResult().originalArgs());
    try {
      words.addAll(
          ConfigText.splitValues(Files.readString(configDirectory().resolve("ha.cf"), ISO_8859_1)));
    } catch (IOException _) {
      // The spellings only improve a message.
    }
    return words.stream()
        .filter(it -> it.equalsIgnoreCase(node) && !it.equals(node))
        .distinct()
        .toList();
  }

  private static boolean isRoot() {
    return "root".equals(System.getProperty("user.name"));
  }

  private static Path configDirectory() {
    return RuntimePaths.of(System.getenv()).configuration();
  }
}
