package heartbeat4j.tools.migrate.keepalived;

import heartbeat4j.config.diagnostics.SourcePosition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The global_defs block of one host; filled during parsing. */
public final class GlobalDefs {
  /** The user of commands that name none, if it exists and script_user is not set. */
  static final String SCRIPT_USER = "keepalived_script";

  static final int DOWN_ADVERTS_DEFAULT = 3;

  private final Accounts accounts;

  public final List<String> mailTo = new ArrayList<>();
  public Optional<SourcePosition> mailPlace = Optional.empty();

  /** Whether smtp_server is set; keepalived sends no mail without it. */
  public boolean hasSmtpServer;

  public Optional<Boolean> smtpAlert = Optional.empty();
  public Optional<Boolean> smtpAlertVrrp = Optional.empty();
  Optional<Boolean> smtpAlertChecker = Optional.empty();
  Optional<String> user = Optional.empty();

  /** Set by a script_user with an unknown group; no later line clears it. */
  boolean hasInvalidUser;

  String device = "eth0";
  int version = 2;
  int downAdverts = DOWN_ADVERTS_DEFAULT;
  boolean strict;

  /** The position of enable_script_security. */
  Optional<SourcePosition> securityPlace = Optional.empty();

  /** keepalived numbers the routing rules without a priority downwards from this one. */
  int nextRulePriority = 16_384;

  GlobalDefs(Accounts accounts) {
    this.accounts = accounts;
  }

  /** Whether the user is known to exist: on this machine, or as the script_user. */
  boolean isUser(String name) {
    return user.equals(Optional.of(name)) || accounts.users().test(name);
  }

  /** Whether a known user's group exists; this machine can tell only if it has that user. */
  boolean isGroup(String name, String knownUser) {
    return accounts.groups().test(name) || !accounts.users().test(knownUser);
  }

  /** Mail about real servers is on by default, unlike mail about VRRP instances. */
  public boolean isCheckerAlertEnabled() {
    return hasSmtpServer && !mailTo.isEmpty() && smtpAlertChecker.or(() -> smtpAlert).orElse(true);
  }
}
