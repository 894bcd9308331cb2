package heartbeat4j.balancer.probe;

import heartbeat4j.balancer.model.CheckFailure.Cause;
import heartbeat4j.balancer.model.ServerCheck.Credentials;
import heartbeat4j.balancer.model.ServerCheck.Exchange;
import heartbeat4j.balancer.probe.ProbeRunner.ProbeOutcome;
import heartbeat4j.protocol.model.Utf8Text;
import java.io.IOException;
import java.io.InputStream;
import org.apache.commons.net.ftp.FTPClient;

/** The FTP health check: logs in and fetches a file. */
final class FtpProbe {
  private FtpProbe() {}

  static ProbeOutcome run(Exchange check, ProbeSockets sockets) throws IOException {
    FTPClient client = sockets.connect(new FTPClient(), check.server());
    try {
      Credentials credentials = check.credentials();
      if (!client.login(credentials.login(), credentials.password())) {
        return ProbeOutcome.failure(
            Cause.LOGIN,
            "login as %s failed: %s"
                .formatted(credentials.login(), client.getReplyString().strip()));
      }
      return check.request().isEmpty()
          ? ProbeOutcome.success("logged in as " + credentials.login())
          : fetchFile(check, client, sockets);
    } finally {
      client.disconnect();
    }
  }

  private static ProbeOutcome fetchFile(Exchange check, FTPClient client, ProbeSockets sockets)
      throws IOException {
    client.enterLocalPassiveMode();
    try (InputStream file = client.retrieveFileStream(check.request())) {
      if (file == null) {
        return ProbeOutcome.failure(check.request() + ": " + client.getReplyString().strip());
      }
      String wanted = check.receive().orElse("");
      return ReceiveSearch.containsMatch(wanted, file, sockets)
          ? ProbeOutcome.success(
              check.request() + " exists" + (wanted.isEmpty() ? "" : " and matches"))
          : ProbeOutcome.failure(
              Cause.MISMATCH,
              "%s does not match \"%s\"".formatted(check.request(), Utf8Text.decode(wanted)));
    }
  }
}
