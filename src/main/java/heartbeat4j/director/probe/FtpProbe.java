package heartbeat4j.director.probe;

import heartbeat4j.director.model.FileText;
import heartbeat4j.director.model.ServerCheck.Account;
import heartbeat4j.director.model.ServerCheck.Talk;
import heartbeat4j.director.probe.ProbeRunner.Found;

import org.apache.commons.net.ftp.FTPClient;

import java.io.IOException;
import java.io.InputStream;

/** The FTP health check: logs in and fetches a file. */
final class FtpProbe {
    private FtpProbe() {}

    static Found look(Talk talk, ProbeSockets sockets) throws IOException {
        FTPClient client = sockets.connected(new FTPClient(), talk.server());
        try {
            Account account = talk.account();
            if (!client.login(account.login(), account.password())) {
                return Found.bad(
                        "login as %s failed: %s"
                                .formatted(account.login(), client.getReplyString().strip()));
            }
            return talk.request().isEmpty()
                    ? Found.good("logged in as " + account.login())
                    : file(talk, client, sockets);
        } finally {
            client.disconnect();
        }
    }

    private static Found file(Talk talk, FTPClient client, ProbeSockets sockets)
            throws IOException {
        client.enterLocalPassiveMode();
        try (InputStream file = client.retrieveFileStream(talk.request())) {
            if (file == null) {
                return Found.bad(talk.request() + ": " + client.getReplyString().strip());
            }
            String wanted = talk.receive().orElse("");
            return ReceiveSearch.find(wanted, file, sockets)
                    ? Found.good(
                            talk.request() + " exists" + (wanted.isEmpty() ? "" : " and matches"))
                    : Found.bad(
                            "%s does not match \"%s\""
                                    .formatted(talk.request(), FileText.decoded(wanted)));
        }
    }
}
