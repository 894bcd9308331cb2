package heartbeat4j.director.probe;

import heartbeat4j.director.model.ServerCheck.Credentials;
import heartbeat4j.director.model.ServerCheck.Exchange;
import heartbeat4j.director.probe.ProbeRunner.ProbeOutcome;

import org.apache.commons.net.imap.IMAPClient;
import org.apache.commons.net.pop3.POP3Client;

import java.io.IOException;

/** The POP3 and IMAP health checks: log in to a mailbox. */
final class MailProbe {
    private MailProbe() {}

    static ProbeOutcome pop(Exchange check, ProbeSockets sockets) throws IOException {
        POP3Client client = sockets.connected(new POP3Client(), check.server());
        try {
            Credentials account = check.account();
            boolean in = client.login(account.login(), account.password());
            ProbeOutcome found = found(in, account, client.getReplyString());
            client.logout();
            return found;
        } finally {
            client.disconnect();
        }
    }

    static ProbeOutcome imap(Exchange check, ProbeSockets sockets) throws IOException {
        IMAPClient client = sockets.connected(new IMAPClient(), check.server());
        try {
            Credentials account = check.account();
            boolean in = client.login(quoted(account.login()), quoted(account.password()));
            ProbeOutcome found = found(in, account, client.getReplyString());
            client.logout();
            return found;
        } finally {
            client.disconnect();
        }
    }

    /** The library does not quote IMAP arguments. */
    private static String quoted(String word) {
        return '"' + word.replaceAll("([\\\\\"])", "\\\\$1") + '"';
    }

    private static ProbeOutcome found(boolean in, Credentials account, String reply) {
        return in
                ? ProbeOutcome.good("logged in as " + account.login())
                : ProbeOutcome.bad(
                        "login as %s failed: %s"
                                .formatted(
                                        account.login(),
                                        reply.replaceFirst("^[A-Z]{4} ", "").strip()));
    }
}
