package heartbeat4j.balancer.probe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Serves the files of a directory as complete HTTPS responses, with a self-signed certificate. */
public final class OpensslServer implements AutoCloseable {
  /** OpenSSL accepts a certificate with this subject and issuer, and the JDK cannot parse it. */
  public static final String EMPTY_NAME = "/";

  private static final String OPENSSL = "/usr/bin/openssl";

  private final Process process;
  private final int port;

  /** Listens on a free port of 127.0.0.1, and writes its certificate to the file {@code cert}. */
  public OpensslServer(Path directory, String subject, String... options)
      throws IOException, InterruptedException {
    assumeTrue(Files.isExecutable(Path.of(OPENSSL)), "needs openssl");
    String request = "req -x509 -newkey rsa:2048 -nodes -keyout key -out cert -subj " + subject;
    assertEquals(
        0, openssl(directory, request + " -addext subjectAltName=DNS:other.test").waitFor());
    process =
        openssl(
            directory,
            "s_server -accept 127.0.0.1:0 -key key -cert cert -HTTP " + String.join(" ", options));
    String line =
        process
            .inputReader()
            .lines()
            .filter(it -> it.startsWith("ACCEPT"))
            .findFirst()
            .orElseThrow();
    port = Integer.parseInt(line.substring(line.lastIndexOf(':') + 1));
  }

  private static Process openssl(Path directory, String arguments) throws IOException {
    return new ProcessBuilder((OPENSSL + " " + arguments).split(" ", 0))
        .directory(directory.toFile())
        .redirectError(ProcessBuilder.Redirect.DISCARD)
        .start();
  }

  public int port() {
    return port;
  }

  /** Returns when the port is closed. */
  public void stop() {
    process.destroyForcibly().onExit().join();
  }

  @Override
  public void close() {
    stop();
  }
}
