package heartbeat4j.tools.report;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/** The service that supplies one node's part of a report. Nothing leaves the node unmasked. */
public interface NodeReports {
  /** The members that the node's ha.cf names, even if it is invalid. */
  List<String> members();

  /**
   * Begins a report and returns the names of its files.
   *
   * @param seconds how far history and logs go back, by the node's own clock
   */
  List<String> begin(long seconds);

  /** Collects one file. Separate calls bound the memory, and the loss if the node fails. */
  Part collect(String name);

  /**
   * One file of a report.
   *
   * @param compressed the content, with gzip and Base64; empty if there is no such data
   * @param notes what was omitted, and why
   */
  record Part(Optional<String> compressed, List<String> notes) {
    static String compress(String text) {
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      try (OutputStream gzip = new GZIPOutputStream(Base64.getEncoder().wrap(bytes))) {
        gzip.write(text.getBytes(ISO_8859_1));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      return bytes.toString(ISO_8859_1);
    }

    byte[] content() throws IOException {
      byte[] bytes = Base64.getDecoder().decode(compressed.orElseThrow());
      try (InputStream gzip = new GZIPInputStream(new ByteArrayInputStream(bytes))) {
        return gzip.readAllBytes();
      }
    }
  }
}
