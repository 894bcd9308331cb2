package heartbeat4j.migrate.keepalived;

import heartbeat4j.migrate.syntax.SourcePosition;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The global_defs block of one host; filled during parsing. */
public final class GlobalDefs {
    public final List<String> mailTo = new ArrayList<>();
    public Optional<SourcePosition> mailPlace = Optional.empty();

    /** keepalived sends none without a server for it. */
    public boolean mailServer;

    public Optional<Boolean> mail = Optional.empty();
    public Optional<Boolean> mailOfGroups = Optional.empty();
    Optional<Boolean> mailOfServers = Optional.empty();
    Optional<String> user = Optional.empty();
    String device = "eth0";
    int version = 2;
    int downAdverts = 3;

    /** Unlike one about an address, a mail about a server needs no word that asks for it. */
    public boolean mailsAboutServers() {
        return mailServer && !mailTo.isEmpty() && mailOfServers.or(() -> mail).orElse(true);
    }
}
