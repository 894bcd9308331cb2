package heartbeat4j.balancer.probe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.balancer.health.ServerHealthTrackerTest;
import heartbeat4j.balancer.model.CheckFailure.Cause;
import heartbeat4j.balancer.model.CheckResult;
import heartbeat4j.balancer.runtime.ProgramRunner;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The TLS health checks against a server whose certificate the JDK cannot parse. */
class UnreadableCertificateTest {
  private static final String REASON =
      "the server's certificate cannot be parsed (Empty issuer DN not allowed in X509Certificates);"
          + " replace the certificate";

  @TempDir Path directory;
  private final ProbeRunner probes =
      new ProbeRunner((_, _, _) -> new ProgramRunner.ProgramResult(true, ""));

  @AfterEach
  void close() {
    probes.close();
  }

  @ParameterizedTest
  @CsvSource({
    "service = https, -tls1_2",
    "service = https, -tls1_3",
    "service = tls, -tls1_3",
    "service = imaps, -tls1_3",
    "service = imaps;login = \"a\";passwd = \"secret\", -tls1_3",
    "service = pops, -tls1_3",
    "service = pops;login = \"a\";passwd = \"secret\", -tls1_2",
    "service = ldaps;request = \"dc=test\", -tls1_3"
  })
  void checkIsInconclusiveWhileTheServerAnswersAndFailsAfterwards(String lines, String version)
      throws Exception {
    try (var server = new OpensslServer(directory, OpensslServer.EMPTY_NAME, version)) {
      CheckResult answered = check(server, lines);
      server.stop();
      CheckResult stopped = check(server, lines);

      assertEquals(REASON, answered.text());
      assertTrue(answered.isInconclusive());
      assertTrue(answered.healthy(), "a daemon of 4.5.0 decides by this flag alone");
      assertEquals(Cause.REFUSED, stopped.failure().cause(), stopped.text());
      assertEquals(false, stopped.healthy());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"https", "tls", "ldaps"})
  void checkWithACaFileIsUnknownAndDoesNotPass(String service) throws Exception {
    Path other = Files.createDirectory(directory.resolve("other"));
    try (var readable = new OpensslServer(other, "/CN=other.test");
        var unreadable = new OpensslServer(directory, OpensslServer.EMPTY_NAME)) {
      String lines = "service = %s;cafile = \"%s\"".formatted(service, other.resolve("cert"));
      readable.stop();

      CheckResult result = check(unreadable, lines);

      assertEquals(REASON, result.text());
      assertTrue(result.isUnknown());
    }
  }

  private CheckResult check(OpensslServer server, String lines) {
    String text =
        "virtual = 192.0.2.100:80\n"
            + "real = 127.0.0.1:%d masq;checktimeout = 600;%s"
                .formatted(server.port(), lines)
                .replace(';', '\n')
                .indent(4);
    CompletableFuture<CheckResult> result = new CompletableFuture<>();
    probes.run(
        ServerHealthTrackerTest.file(text).services().getFirst().servers().getFirst().healthCheck(),
        result::complete);
    return result.join();
  }
}
