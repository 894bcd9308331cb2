package heartbeat4j.tools.config;

import heartbeat4j.tools.migrate.keepalived.Accounts;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.attribute.UserPrincipalLookupService;

/** Looks up this machine's users and groups by name. */
public final class LocalAccounts {
  private LocalAccounts() {}

  private interface Lookup {
    void find(String name) throws IOException;
  }

  public static Accounts get() {
    UserPrincipalLookupService service = FileSystems.getDefault().getUserPrincipalLookupService();
    return new Accounts(
        name -> exists(name, service::lookupPrincipalByName),
        name -> exists(name, service::lookupPrincipalByGroupName));
  }

  /** The lookup would also accept any number, as an ID. */
  private static boolean exists(String name, Lookup lookup) {
    try {
      lookup.find(name);
      return !name.matches("[+-]?\\d+");
    } catch (IOException _) {
      return false;
    }
  }
}
