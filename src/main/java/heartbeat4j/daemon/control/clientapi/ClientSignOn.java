package heartbeat4j.daemon.control.clientapi;

import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;

/** Authorises a sign-on, with Heartbeat's order of checks and its refusal texts. */
final class ClientSignOn {
  /** A heartbeat4j extension: marks a client that only sends queries and receives no events. */
  static final String QUERY_ONLY = "h4j_asks";

  /** A longer name would overflow a buffer in Heartbeat 3. */
  private static final int NAME_CHARACTERS_MAX = 31;

  private ClientSignOn() {}

  /**
   * Records the client's identity, and returns the refusal text if it may not sign on.
   *
   * @param isNameTaken whether a name is already in use
   */
  static Optional<String> authorize(
      ClientProgram client,
      ClientMessage request,
      Predicate<String> isNameTaken,
      ApiPermissions permissions) {
    OptionalLong pid = parseNumber(request.text("pid"));
    if (pid.isEmpty() || pid.getAsLong() <= 0) {
      return Optional.of("bad pid");
    }
    String id = request.text("from_id").orElse(Long.toString(pid.getAsLong()));
    if (isNameTaken.test(id)) {
      return Optional.of("duplicate add request");
    }
    if (id.isEmpty() || id.length() > NAME_CHARACTERS_MAX) {
      return Optional.of("invalid id info");
    }
    boolean named = !id.equals(Long.toString(pid.getAsLong()));
    boolean queryOnly = !named && request.text(QUERY_ONLY).isPresent();
    client.setIdentity(id, named, queryOnly);
    ClientCredentials credentials = client.channel().credentials();
    OptionalLong uid = parseNumber(request.text("uid"));
    OptionalLong gid = parseNumber(request.text("gid"));
    if (uid.isEmpty() || gid.isEmpty()) {
      return Optional.of("invalid id info");
    }
    if (uid.getAsLong() != credentials.uid() || gid.getAsLong() != credentials.gid()) {
      return Optional.of("incorrect/false credentials");
    }
    Optional<String> refusal =
        named
            ? permissions.refusalForNamed(id, credentials)
            : permissions.refusalForAnonymous(credentials, queryOnly);
    if (refusal.isEmpty() && pid.getAsLong() != credentials.pid()) {
      return Optional.of("pid mismatch");
    }
    return refusal;
  }

  private static OptionalLong parseNumber(Optional<String> text) {
    return text.filter(t -> t.matches("[0-9]{1,10}"))
        .map(t -> OptionalLong.of(Long.parseLong(t)))
        .orElseGet(OptionalLong::empty);
  }
}
