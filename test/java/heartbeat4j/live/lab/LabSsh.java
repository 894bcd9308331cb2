package heartbeat4j.live.lab;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Runs a real sshd on each host of a lab. Root and the user {@link #OPERATOR}, who has sudo, can
 * log in from every host to every other. All keys and accounts exist only in the hosts' own /etc.
 */
public final class LabSsh {
  public static final String OPERATOR = "labadmin";

  private static final String SERVER =
      """
      HostKey /etc/ssh/lab/host
      AuthorizedKeysFile /etc/ssh/lab/authorized
      AuthenticationMethods publickey
      KexAlgorithms curve25519-sha256
      StrictModes no
      UsePAM no
      PidFile /run/sshd.pid
      """;

  private static final String CLIENT =
      """
      IdentityFile /etc/ssh/lab/id-%u
      IdentitiesOnly yes
      UserKnownHostsFile /dev/null
      GlobalKnownHostsFile /etc/ssh/lab/known_hosts
      """;

  /** Root gets another home, so that the machine's ~/.ssh and login scripts are not read. */
  private static final String ACCOUNTS =
      """
      sed -i '/^root:/c root:*:0:0::/etc/ssh/lab:/bin/sh' /etc/passwd
      echo "$0:*:4242:65534::/etc/ssh/lab:/bin/sh" >>/etc/passwd
      printf '%s:*:20000::::::\\n' root "$0" >/etc/shadow
      chmod 755 /etc/ssh/lab
      chown "$0" "/etc/ssh/lab/id-$0"
      """;

  private LabSsh() {}

  /** Call this before building the lab. */
  public static void need() {
    LabCondition.need("sshd", "openssh-server");
    LabCondition.need("sudo", "sudo");
  }

  /** Sets up and starts the servers. Their logins find the commands of this build. */
  public static void install(Lab lab) throws IOException {
    // The checkout may be private, so the operator reaches it only through sudo.
    lab.hosts().forEach(host -> setCommand(host, host.program().command("ha")));
    installForPackage(lab);
  }

  /** Chooses the program that a login to this host finds as {@code ha}. */
  public static void setCommand(LabHost host, String program) {
    host.write("etc/ssh/lab/ha", "rwxr-xr-x", "#!/bin/sh\nexec '%s' \"$@\"\n".formatted(program));
  }

  /** As {@link #install}, for hosts that get their commands from the Debian package. */
  public static void installForPackage(Lab lab) throws IOException {
    Path key = lab.directory().resolve("ssh-key");
    Shell.run(List.of("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", key.toString()))
        .mustSucceed();
    String publicKey = Files.readString(key.resolveSibling("ssh-key.pub"));
    StringBuilder environment = new StringBuilder("SetEnv PATH=/etc/ssh/lab:/usr/bin:/bin");
    lab.hostEnvironment()
        .forEach((name, value) -> {
          if (name.equals("JAVA_HOME") || name.equals("HEARTBEAT_LAZY_JIT")) {
            environment.append(" \"%s=%s\"".formatted(name, value));
          }
        });
    for (LabHost host : lab.hosts()) {
      for (String name : List.of("host", "id-root", "id-" + OPERATOR)) {
        host.write("etc/ssh/lab/" + name, "rw-------", Files.readString(key));
      }
      host.write("etc/ssh/lab/authorized", "rw-r--r--", publicKey);
      host.write("etc/ssh/lab/known_hosts", "rw-r--r--", "* " + publicKey);
      host.write("etc/ssh/sshd_config", "rw-r--r--", SERVER + environment + "\n");
      host.write("etc/ssh/ssh_config", "rw-r--r--", CLIENT);
      host.write(
          "etc/sudoers",
          "r--r-----",
          "Defaults env_keep += \"JAVA_HOME HEARTBEAT_LAZY_JIT\"\n"
              + OPERATOR
              + " ALL=(root) NOPASSWD: ALL\n");
      host.run("sh", "-ec", ACCOUNTS, OPERATOR).mustSucceed();
      start(lab, host);
    }
  }

  /** Starts the host's server, also after a power cut. */
  public static void start(Lab lab, LabHost host) {
    host.run("sh", "-ec", "mkdir -p -m 755 /run/sshd; /usr/sbin/sshd -E /var/log/sshd")
        .mustSucceed();
    lab.await(
        "sshd listens on " + host.name(),
        () -> !host.run("ss", "-Hltn", "sport = 22").line().isEmpty());
  }
}
