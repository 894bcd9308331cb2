package heartbeat4j.daemon.control.clientapi;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Authorizes client API users by the apiauth directives and Heartbeat's built-in defaults. */
public final class ApiPermissions {
  /** The entry for anonymous clients. */
  private static final String ANONYMOUS = "anon";

  /** The entry for client names without an apiauth directive. */
  private static final String DEFAULT_ENTRY = "default";

  /**
   * Heartbeat's cl_status gets this group from its setgid bit, which a shell script cannot have. A
   * query-only client therefore counts as a member.
   */
  private static final String QUERY_GROUP = "haclient";

  private final Map<String, Permission> permissions;

  /** Names or numbers; either list may be empty. */
  public record Permission(List<String> users, List<String> groups) {
    public Permission {
      users = List.copyOf(users);
      groups = List.copyOf(groups);
    }

    private boolean includes(ClientCredentials client) {
      return users.contains(client.user())
          || users.contains(Integer.toString(client.uid()))
          || (client.uid() == 0 && users.contains("root"))
          || groups.contains(client.group())
          || groups.contains(Integer.toString(client.gid()));
    }
  }

  public ApiPermissions(Map<String, Permission> permissions) {
    this.permissions = new LinkedHashMap<>(permissions);
  }

  /** Heartbeat's refusal text for an anonymous client; empty if it is authorized. */
  Optional<String> refusalForAnonymous(ClientCredentials client, boolean queryOnly) {
    Permission permission = permissions.get(ANONYMOUS);
    if (permission == null) {
      return Optional.of("apiauth anon missing");
    }
    boolean allowedAsQueryClient = queryOnly && permission.groups().contains(QUERY_GROUP);
    return allowedAsQueryClient ? Optional.empty() : refusalUnlessPermitted(permission, client);
  }

  /** Heartbeat's refusal text for a named client; empty if it is authorized. */
  Optional<String> refusalForNamed(String name, ClientCredentials client) {
    Permission permission = permissions.getOrDefault(name, permissions.get(DEFAULT_ENTRY));
    return permission == null
        ? Optional.of("no default client auth")
        : refusalUnlessPermitted(permission, client);
  }

  private static Optional<String> refusalUnlessPermitted(
      Permission permission, ClientCredentials client) {
    return permission.includes(client)
        ? Optional.empty()
        : Optional.of("client failed authorization");
  }
}
