package heartbeat4j.cli.remote;

import heartbeat4j.config.model.ConfigText;
import heartbeat4j.control.RuntimePaths;
import heartbeat4j.daemon.config.LocalHostFacts;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reaches other nodes with the operator's ssh, and this node directly. A picocli mixin. */
public final class SshConnector implements Connector {
    /** The only remote command. Names, files and keys travel on its standard input. */
    private static final String REMOTE_COMMAND =
            "sh -c 'PATH=$PATH:/usr/local/sbin:/usr/sbin;"
                    + " ha=$(command -v ha) || { echo ha is not installed >&2; exit 127; };"
                    + " [ \"$(id -u)\" = 0 ] && exec \"$ha\" serve;"
                    + " exec sudo -n \"$ha\" serve'";

    private static final List<String> SSH =
            List.of(
                    "ssh",
                    "-T",
                    "-oConnectTimeout=20",
                    "-oServerAliveInterval=5",
                    "-oServerAliveCountMax=6",
                    "-oClearAllForwardings=yes",
                    "-oRemoteCommand=none");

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
        List<String> ssh = new ArrayList<>(SSH);
        user.ifPresent(name -> ssh.addAll(List.of("-l", name)));
        ssh.addAll(List.of("--", node, REMOTE_COMMAND));
        String operator = System.getenv().getOrDefault("SUDO_USER", "root");
        return isRoot() && !operator.equals("root")
                ? connectUnderSudo(node, operator, ssh)
                : ProcessTransport.open(node, ssh);
    }

    private Session connectLocally(String node) {
        if (isRoot() || Files.isWritable(configDirectory())) {
            return Session.inProcess(
                    node, ((Services.Provider) spec.root().userObject()).newServices());
        }
        return ProcessTransport.open(
                node, List.of("sudo", System.getProperty("heartbeat.command", "ha"), "serve"));
    }

    /** The login may be set up for the user who ran sudo, or for root. */
    private static Session connectUnderSudo(String node, String operator, List<String> ssh) {
        List<String> asOperator = new ArrayList<>(List.of("runuser", "-u", operator, "--"));
        asOperator.addAll(ssh);
        try {
            return ProcessTransport.open(node, asOperator);
        } catch (NodeException first) {
            try {
                return ProcessTransport.open(node, ssh);
            } catch (NodeException second) {
                throw first.getMessage().equals(second.getMessage())
                        ? first
                        : new NodeException(
                                first.kind() == second.kind()
                                        ? first.kind()
                                        : NodeException.Kind.REFUSED,
                                "%s (as %s)\n%s (as root)"
                                        .formatted(
                                                first.getMessage(), operator, second.getMessage()));
            }
        }
    }

    private static boolean isRoot() {
        return "root".equals(System.getProperty("user.name"));
    }

    private static Path configDirectory() {
        return RuntimePaths.of(System.getenv()).configuration();
    }
}
