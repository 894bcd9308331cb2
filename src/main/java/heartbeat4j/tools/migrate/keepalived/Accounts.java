package heartbeat4j.tools.migrate.keepalived;

import java.util.function.Predicate;

/** Tests whether a user or a group exists on the machine that runs the import. */
public record Accounts(Predicate<String> users, Predicate<String> groups) {
  public static final Accounts ONLY_ROOT = new Accounts("root"::equals, "root"::equals);
}
