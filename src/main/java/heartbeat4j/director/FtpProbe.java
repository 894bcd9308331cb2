package heartbeat4j.director;

import heartbeat4j.director.Probes.Found;
import heartbeat4j.director.ServerCheck.Account;
import heartbeat4j.director.ServerCheck.Talk;

import org.apache.commons.net.ftp.FTPClient;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;

/** Logs in at a server for files, and fetches one. */
final class FtpProbe {
    /** What stands further back in a file is not looked at. */
    private static final int FILE_BYTES_MAX = 1 << 20;

    private FtpProbe() {}

    static Found look(Talk talk, Sockets sockets) throws IOException {
        FTPClient client = sockets.connected(new FTPClient(), talk.server());
        try {
            Account account = talk.account();
            if (!client.login(account.login(), account.password())) {
                return Found.bad(
                        "login of %s: %s"
                                .formatted(account.login(), client.getReplyString().strip()));
            }
            return talk.request().isEmpty()
                    ? Found.good(account.login() + " is logged in")
                    : file(talk, client);
        } finally {
            client.disconnect();
        }
    }

    private static Found file(Talk talk, FTPClient client) throws IOException {
        client.enterLocalPassiveMode();
        try (InputStream file = client.retrieveFileStream(talk.request())) {
            if (file == null) {
                return Found.bad(talk.request() + ": " + client.getReplyString().strip());
            }
            String text = new String(file.readNBytes(FILE_BYTES_MAX), StandardCharsets.UTF_8);
            String wanted = talk.receive().orElse("");
            return ReceivePattern.find(wanted, text)
                    ? Found.good(
                            talk.request() + " is there" + (wanted.isEmpty() ? "" : " and matches"))
                    : Found.bad("%s does not match \"%s\"".formatted(talk.request(), wanted));
        }
    }
}
