package heartbeat4j.balancer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.balancer.health.ServerHealthTracker;
import heartbeat4j.balancer.health.ServerHealthTrackerTest;
import heartbeat4j.balancer.model.AlertSettings;
import heartbeat4j.balancer.model.AlertSettings.State;
import heartbeat4j.balancer.model.CheckResult;
import heartbeat4j.balancer.model.DirectorFile;
import heartbeat4j.balancer.model.ServerCheck;
import heartbeat4j.protocol.model.Moment;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.subethamail.smtp.helper.SimpleMessageListener;
import org.subethamail.smtp.helper.SimpleMessageListenerAdapter;
import org.subethamail.smtp.server.SMTPServer;

/** Mails reach a mail server that the test starts. */
class EmailAlertsTest {
  private static final Moment START = new Moment(0);
  private static final CheckResult GOOD = new CheckResult(true, "HTTP 200", Duration.ofMillis(3));
  private static final CheckResult BAD = new CheckResult(false, "HTTP 500", Duration.ofMillis(12));

  private static final String SERVICES =
      """
      emailalert = "ops@example.org, Admin <admin@example.org>"
      emailalertfreq = 60
      emailalertfrom = "Balancer" <lb@example.org>
      emailalertstatus = running
      smtp = localhost
      virtual = 192.0.2.100:80
          real = 198.51.100.11:80 masq
          real = 198.51.100.12:80 masq
      """;

  /** A message as the SMTP server received it. */
  private record Mail(String from, String to, String text) {}

  private final BlockingQueue<Mail> mails = new LinkedBlockingQueue<>();
  private final BlockingQueue<String> log = new LinkedBlockingQueue<>();
  private final SMTPServer server =
      SMTPServer.port(0)
          .bindAddress(InetAddress.getLoopbackAddress())
          .messageHandlerFactory(new SimpleMessageListenerAdapter(new RecordingMailListener()))
          .build();

  private final class RecordingMailListener implements SimpleMessageListener {
    @Override
    public boolean accept(String from, String recipient) {
      return !recipient.startsWith("nobody");
    }

    @Override
    public void deliver(String from, String recipient, InputStream data) throws IOException {
      String text = new String(data.readAllBytes(), StandardCharsets.UTF_8);
      mails.add(new Mail(from, recipient, text));
    }
  }

  @BeforeEach
  void start() {
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop();
  }

  private Mail nextMail() throws InterruptedException {
    Mail mail = mails.poll(60, TimeUnit.SECONDS);
    assertTrue(mail != null, log::toString);
    return mail;
  }

  @Test
  void serverFailureIsMailedAndRepeatedWhileItIsDown() throws InterruptedException {
    DirectorFile file = ServerHealthTrackerTest.file(SERVICES);
    ServerHealthTracker tracker = new ServerHealthTracker(file);
    EmailAlerts sender =
        new EmailAlerts(
            new Mailer(server.getPortAllocated(), AlertSettings.SENDMAIL),
            _ -> true,
            (_, l) -> log.add(l));
    ServerCheck first = file.services().getFirst().servers().getFirst().healthCheck();
    sender.queueServerAlerts(State.STARTING, tracker.onCheckResult(START, first, GOOD));
    sender.sendDueAlerts(START, tracker);

    sender.queueServerAlerts(State.RUNNING, tracker.onCheckResult(START, first, BAD));
    sender.sendDueAlerts(START, tracker);

    Mail one = nextMail();
    Mail other = nextMail();
    assertEquals("lb@example.org", one.from());
    assertEquals(List.of("admin@example.org", "ops@example.org"), sortedRecipients(one, other));
    String line =
        "real server 198.51.100.11:80 of 192.0.2.100:80 tcp is down: HTTP 500 after 12 ms";
    assertTrue(one.text().contains("Subject: " + line + "\r\n"), one.text());
    assertTrue(one.text().contains("From: \"Balancer\" <lb@example.org>\r\n"), one.text());
    assertTrue(one.text().contains("\r\n\r\n" + line + "\r\n"), one.text());

    sender.sendDueAlerts(START.plus(Duration.ofSeconds(59)), tracker);
    sender.sendDueAlerts(START.plus(Duration.ofSeconds(60)), tracker);

    assertTrue(nextMail().text().contains("198.51.100.11:80 of 192.0.2.100:80 tcp is still down"));
    nextMail();
    assertEquals(List.of(), List.copyOf(mails));
    assertEquals(List.of(), List.copyOf(log));
  }

  @Test
  void stopAlertIsSentBeforeShutdown() throws InterruptedException {
    DirectorFile file =
        ServerHealthTrackerTest.file(
            SERVICES.replace("= running", "= stopping").replace("ops@example.org, ", ""));
    Mailer mailer = new Mailer(server.getPortAllocated(), AlertSettings.SENDMAIL);
    try (EmailAlerts sender = new EmailAlerts(mailer, _ -> true, (_, l) -> log.add(l))) {
      sender.queueStopAlerts("alice", file.services());
    }

    assertTrue(nextMail().text().contains("Subject: alice no longer balances 192.0.2.100:80 tcp"));
  }

  private static List<String> sortedRecipients(Mail... mails) {
    return java.util.Arrays.stream(mails).map(Mail::to).sorted().toList();
  }

  private static AlertSettings alerts(String to, Optional<String> smtp) {
    return new AlertSettings(List.of(to), 0, List.of(State.RUNNING), "lb@example.org", smtp);
  }

  @Test
  void smtpRejectionIsReported() {
    Mailer mailer = new Mailer(server.getPortAllocated(), AlertSettings.SENDMAIL);

    IOException refused =
        assertThrows(
            IOException.class,
            () -> mailer.send(alerts("nobody@example.org", Optional.of("localhost")), "x", "x"));

    assertTrue(refused.getMessage().startsWith("the mail server replied: 5"), refused::toString);
  }

  @Test
  void localSendmailIsTheDefault(@TempDir Path directory) throws IOException {
    Path program = directory.resolve("sendmail");
    Files.writeString(program, "#!/bin/sh\n{ echo \"$@\"; cat; } >" + directory + "/mail\n");
    Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwxr-xr-x"));

    new Mailer(1, program).send(alerts("a@example.org", Optional.empty()), "Gone", "All\r\n");

    String mail = Files.readString(directory.resolve("mail"));
    assertTrue(mail.startsWith("-t -i\n"), mail);
    assertTrue(mail.contains("\nTo: a@example.org\n"), mail);
    assertTrue(mail.contains("\nSubject: Gone\n"), mail);
    assertTrue(mail.endsWith("\n\nAll\n"), mail);
    IOException missing =
        assertThrows(
            IOException.class,
            () ->
                new Mailer(1, directory.resolve("none"))
                    .send(alerts("a@example.org", Optional.empty()), "x", "x"));
    assertTrue(missing.getMessage().endsWith(" is missing or not executable"), missing::toString);
  }

  @Test
  void sendmailThatDoesNotReadItsInputTimesOut(@TempDir Path directory) throws IOException {
    Mailer mailer = new Mailer(1, stalledSendmail(directory), Duration.ofSeconds(1));
    AlertSettings alerts = alerts("a@example.org", Optional.empty());
    String largerThanAPipe = "x".repeat(2 << 20);

    IOException failure =
        assertThrows(IOException.class, () -> mailer.send(alerts, "x", largerThanAPipe));

    assertTrue(failure.getMessage().endsWith(" timed out after 1 s"), failure::toString);
  }

  @Test
  void interruptedWaitForSendmailIsAnIoError(@TempDir Path directory) throws IOException {
    Mailer mailer = new Mailer(1, stalledSendmail(directory));
    AlertSettings alerts = alerts("a@example.org", Optional.empty());

    Thread.currentThread().interrupt();
    try {
      assertThrows(InterruptedIOException.class, () -> mailer.send(alerts, "x", "x"));
    } finally {
      assertTrue(Thread.interrupted());
    }
  }

  private static Path stalledSendmail(Path directory) throws IOException {
    Path program = Files.writeString(directory.resolve("sendmail"), "#!/bin/sh\nexec sleep 20\n");
    Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwxr-xr-x"));
    return program;
  }
}
