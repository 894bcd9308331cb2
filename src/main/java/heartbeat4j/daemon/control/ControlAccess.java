package heartbeat4j.daemon.control;

import heartbeat4j.protocol.model.Passwords;
import heartbeat4j.protocol.model.ScriptText;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import jdk.net.ExtendedSocketOptions;
import jdk.net.UnixDomainPrincipal;

/**
 * Authorizes control requests by the peer credentials of the socket. Anybody may read; members of
 * group haclient may move groups and reload; the rest is for root and the user of the daemon.
 */
record ControlAccess(List<String> users, String group, Path groupFile) {
  static ControlAccess standard() {
    return new ControlAccess(
        List.of("root", System.getProperty("user.name")), "haclient", Path.of("/etc/group"));
  }

  boolean isAllowed(ControlRequest request, SocketChannel client) {
    return request.isReadOnly() || maySendCommand(request, client);
  }

  /**
   * Returns the answer as this client may see it: script output and passwords are only for root.
   */
  ControlAnswer redactForClient(ControlAnswer answer, SocketChannel client) {
    return switch (answer) {
      case ControlAnswer.Ok(List<String> lines) ->
          new ControlAnswer.Ok(lines.stream().map(it -> redactLineForClient(it, client)).toList());
      case ControlAnswer.Refused(String reason, boolean temporary) ->
          new ControlAnswer.Refused(redactLineForClient(reason, client), temporary);
      case ControlAnswer.Failed(String reason) ->
          new ControlAnswer.Failed(redactLineForClient(reason, client));
    };
  }

  private String redactLineForClient(String line, SocketChannel client) {
    if (!ScriptText.isMarked(line) && !Passwords.occurIn(line)) {
      return line;
    }
    if (isPrivileged(client)) {
      return ScriptText.reveal(line);
    }
    return Passwords.mask(
        line.startsWith("{\"") ? ScriptText.concealInJson(line) : ScriptText.conceal(line));
  }

  private boolean isPrivileged(SocketChannel client) {
    try {
      return users.contains(client.getOption(ExtendedSocketOptions.SO_PEERCRED).user().getName());
    } catch (IOException _) {
      return false;
    }
  }

  private boolean maySendCommand(ControlRequest request, SocketChannel client) {
    try {
      UnixDomainPrincipal peer = client.getOption(ExtendedSocketOptions.SO_PEERCRED);
      return maySendCommand(request, peer.user().getName(), peer.group().getName());
    } catch (IOException e) {
      return false; // Deny if the credentials are unavailable.
    }
  }

  boolean maySendCommand(ControlRequest request, String user, String primaryGroup) {
    return users.contains(user)
        || (isAllowedForHaclient(request)
            && (primaryGroup.equals(group) || isListedInGroupFile(user)));
  }

  private static boolean isAllowedForHaclient(ControlRequest request) {
    return request instanceof ControlRequest.Standby
        || request instanceof ControlRequest.Takeover
        || request instanceof ControlRequest.Move
        || request instanceof ControlRequest.Reload;
  }

  /**
   * Reads supplementary groups from the group file, because SO_PEERCRED reports only the primary
   * group. A group from a directory service therefore counts only as a primary group.
   */
  private boolean isListedInGroupFile(String user) {
    try {
      return Files.readAllLines(groupFile).stream()
          .map(line -> line.split(":", -1))
          .filter(fields -> fields.length == 4 && fields[0].equals(group))
          .anyMatch(fields -> List.of(fields[3].split(",")).contains(user));
    } catch (IOException e) {
      return false;
    }
  }

  String permissionDeniedMessage(ControlRequest request) {
    String others = isAllowedForHaclient(request) ? " and members of group " + group : "";
    return "only root" + others + " may do this; run it as root (sudo)";
  }
}
