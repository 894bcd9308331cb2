package heartbeat4j.balancer.probe;

import heartbeat4j.balancer.model.CheckFailure.Cause;
import heartbeat4j.balancer.model.ServerCheck.Credentials;
import heartbeat4j.balancer.model.ServerCheck.Exchange;
import heartbeat4j.balancer.probe.ProbeRunner.ProbeOutcome;
import java.io.IOException;
import org.apache.commons.net.imap.IMAPClient;
import org.apache.commons.net.pop3.POP3Client;

/** The POP3 and IMAP health checks: log in to a mailbox. */
final class MailProbe {
  private MailProbe() {}

  static ProbeOutcome checkPop(Exchange check, ProbeSockets sockets) throws IOException {
    POP3Client client = sockets.connect(new POP3Client(), check.server());
    try {
      Credentials credentials = check.credentials();
      boolean loggedIn = client.login(credentials.login(), credentials.password());
      ProbeOutcome outcome = loginOutcome(loggedIn, credentials, client.getReplyString());
      client.logout();
      return outcome;
    } finally {
      client.disconnect();
    }
  }

  static ProbeOutcome checkImap(Exchange check, ProbeSockets sockets) throws IOException {
    IMAPClient client = sockets.connect(new IMAPClient(), check.server());
    try {
      Credentials credentials = check.credentials();
      boolean loggedIn = client.login(quote(credentials.login()), quote(credentials.password()));
      ProbeOutcome outcome = loginOutcome(loggedIn, credentials, client.getReplyString());
      client.logout();
      return outcome;
    } finally {
      client.disconnect();
    }
  }

  /** The library does not quote IMAP arguments. */
  private static String quote(String argument) {
    return '"' + argument.replaceAll("([\\\\\"])", "\\\\$1") + '"';
  }

  private static ProbeOutcome loginOutcome(
      boolean loggedIn, Credentials credentials, String reply) {
    return loggedIn
        ? ProbeOutcome.success("logged in as " + credentials.login())
        : ProbeOutcome.failure(
            Cause.LOGIN,
            "login as %s failed: %s"
                .formatted(credentials.login(), reply.replaceFirst("^[A-Z]{4} ", "").strip()));
  }
}
