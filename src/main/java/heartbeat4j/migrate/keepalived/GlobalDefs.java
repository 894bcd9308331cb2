package heartbeat4j.migrate.keepalived;

import heartbeat4j.diagnostics.SourcePosition;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The global_defs block of one host; filled during parsing. */
public final class GlobalDefs {
    public final List<String> mailTo = new ArrayList<>();
    public Optional<SourcePosition> mailPlace = Optional.empty();

    /** Whether smtp_server is set; keepalived sends no mail without it. */
    public boolean hasSmtpServer;

    public Optional<Boolean> smtpAlert = Optional.empty();
    public Optional<Boolean> smtpAlertVrrp = Optional.empty();
    Optional<Boolean> smtpAlertChecker = Optional.empty();
    Optional<String> user = Optional.empty();
    String device = "eth0";
    int version = 2;
    int downAdverts = 3;

    /** keepalived numbers the routing rules without a priority downwards from this one. */
    int nextRulePriority = 16_384;

    /** Mail about real servers is on by default, unlike mail about VRRP instances. */
    public boolean isCheckerAlertEnabled() {
        return hasSmtpServer
                && !mailTo.isEmpty()
                && smtpAlertChecker.or(() -> smtpAlert).orElse(true);
    }
}
