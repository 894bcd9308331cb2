package heartbeat4j.director.probe;

import heartbeat4j.director.model.ServerCheck.Account;
import heartbeat4j.director.model.ServerCheck.Talk;
import heartbeat4j.director.probe.ProbeRunner.Found;

import org.apache.commons.net.imap.IMAPClient;
import org.apache.commons.net.pop3.POP3Client;

import java.io.IOException;

/** The POP3 and IMAP health checks: log in to a mailbox. */
final class MailProbe {
    private MailProbe() {}

    static Found pop(Talk talk, ProbeSockets sockets) throws IOException {
        POP3Client client = sockets.connected(new POP3Client(), talk.server());
        try {
            Account account = talk.account();
            boolean in = client.login(account.login(), account.password());
            Found found = found(in, account, client.getReplyString());
            client.logout();
            return found;
        } finally {
            client.disconnect();
        }
    }

    static Found imap(Talk talk, ProbeSockets sockets) throws IOException {
        IMAPClient client = sockets.connected(new IMAPClient(), talk.server());
        try {
            Account account = talk.account();
            boolean in = client.login(quoted(account.login()), quoted(account.password()));
            Found found = found(in, account, client.getReplyString());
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

    private static Found found(boolean in, Account account, String reply) {
        return in
                ? Found.good("logged in as " + account.login())
                : Found.bad(
                        "login as %s failed: %s"
                                .formatted(
                                        account.login(),
                                        reply.replaceFirst("^[A-Z]{4} ", "").strip()));
    }
}
