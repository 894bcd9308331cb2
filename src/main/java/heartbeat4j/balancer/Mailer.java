package heartbeat4j.balancer;

import heartbeat4j.balancer.model.AlertSettings;
import heartbeat4j.balancer.model.CheckResult;
import heartbeat4j.linux.HelperProcess;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.Writer;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.commons.net.DefaultSocketFactory;
import org.apache.commons.net.smtp.SMTPClient;
import org.apache.commons.net.smtp.SMTPReply;
import org.apache.commons.net.smtp.SimpleSMTPHeader;

/** Sends email over SMTP or through the local sendmail program. */
final class Mailer {
  private static final int PORT = 25;

  /** The timeout for each SMTP reply, and for sendmail. */
  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(30);

  /** A longer subject loses its middle: a header line has at most 998 bytes. */
  private static final int SUBJECT_CHARS_MAX = 300;

  /** The total size of a server's replies; the library would buffer an endless reply. */
  private static final int REPLY_BYTES_MAX = 32 << 10;

  private final int port;
  private final Path sendmail;
  private final Duration timeout;

  Mailer() {
    this(PORT, AlertSettings.SENDMAIL);
  }

  Mailer(int port, Path sendmail) {
    this(port, sendmail, REPLY_TIMEOUT);
  }

  Mailer(int port, Path sendmail, Duration timeout) {
    this.port = port;
    this.timeout = timeout;
    this.sendmail = sendmail;
  }

  /** Blocks until the SMTP server or sendmail has accepted the message. */
  void send(AlertSettings alerts, String subject, String text) throws IOException {
    SimpleSMTPHeader header =
        new SimpleSMTPHeader(
            alerts.from(), String.join(", ", alerts.to()), sanitizeSubject(subject));
    header.addHeaderField("Content-Type", "text/plain; charset=utf-8");
    String mail = header + text;
    if (alerts.smtp().isPresent()) {
      sendViaSmtp(alerts.smtp().get(), alerts, mail);
    } else {
      sendViaSendmail(mail);
    }
  }

  /** The subject quotes server output, where a MIME encoded-word could hide control characters. */
  private static String sanitizeSubject(String subject) {
    String line = CheckResult.invisiblesToSpaces(subject).replace("=?", "= ?");
    int halfLength = SUBJECT_CHARS_MAX / 2;
    return line.length() <= SUBJECT_CHARS_MAX
        ? line
        : line.substring(0, halfLength) + "..." + line.substring(line.length() - halfLength);
  }

  private void sendViaSmtp(String server, AlertSettings alerts, String mail) throws IOException {
    SMTPClient client = new SMTPClient(StandardCharsets.UTF_8.name());
    client.setSocketFactory(new BoundedSockets());
    client.setConnectTimeout((int) timeout.toMillis());
    client.setDefaultTimeout((int) timeout.toMillis());
    client.connect(server, port);
    try {
      String from = bareAddress(alerts.from());
      requireAccepted(client, SMTPReply.isPositiveCompletion(client.getReplyCode()));
      requireAccepted(client, client.login(from.replaceFirst(".*@", "")));
      requireAccepted(client, client.setSender(from));
      for (String to : alerts.to()) {
        requireAccepted(client, client.addRecipient(bareAddress(to)));
      }
      try (Writer writer = client.sendMessageData()) {
        requireAccepted(client, writer != null);
        writer.write(mail);
      }
      requireAccepted(client, client.completePendingCommand());
      client.logout();
    } finally {
      client.disconnect();
    }
  }

  /** Makes sockets whose input fails after {@link #REPLY_BYTES_MAX}. */
  private static final class BoundedSockets extends DefaultSocketFactory {
    @Override
    public Socket createSocket() {
      return new Socket() {
        @Override
        public InputStream getInputStream() throws IOException {
          return new Replies(super.getInputStream());
        }
      };
    }
  }

  private static final class Replies extends FilterInputStream {
    private int total;

    Replies(InputStream in) {
      super(in);
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
      if (total > REPLY_BYTES_MAX) {
        throw new IOException("the mail server's reply is too long");
      }
      int count = in.read(bytes, offset, length);
      total += Math.max(0, count);
      return count;
    }
  }

  private static void requireAccepted(SMTPClient client, boolean accepted) throws IOException {
    if (!accepted) {
      throw new IOException("the mail server replied: " + client.getReplyString().strip());
    }
  }

  /** Extracts the address from {@code "Name" <address>}. */
  private static String bareAddress(String address) {
    return address.replaceFirst(".*<([^>]*)>.*", "$1").strip();
  }

  private void sendViaSendmail(String mail) throws IOException {
    if (!Files.isExecutable(sendmail)) {
      throw new IOException(sendmail + " is missing or not executable");
    }
    HelperProcess.Result result =
        HelperProcess.of(sendmail.toString(), "-t", "-i")
            .withInput(mail.replace("\r\n", "\n").getBytes(StandardCharsets.UTF_8))
            .withoutOutput()
            .run(timeout);
    if (!result.succeeded()) {
      throw new IOException(sendmail + " failed with exit code " + result.exitCode());
    }
  }
}
