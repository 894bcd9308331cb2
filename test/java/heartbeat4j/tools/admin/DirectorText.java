package heartbeat4j.tools.admin;

import com.google.gson.JsonParser;
import heartbeat4j.daemon.control.ControlClient;
import heartbeat4j.daemon.control.ControlRequest;
import heartbeat4j.daemon.control.ControlResult;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;

/** The output of {@code ha director} without the cost of a JVM, for tests that poll it. */
public final class DirectorText {
  private DirectorText() {}

  /** Queries the daemon at this control socket; describes the failure if it does not answer. */
  public static String of(Path socket) {
    ControlResult result = ControlClient.send(socket, new ControlRequest.Balancer());
    if (!(result instanceof ControlResult.Answered answer)) {
      return result.toString();
    }
    StringWriter text = new StringWriter();
    DirectorCommand.printStatus(
        JsonParser.parseString(String.join("", answer.lines())).getAsJsonObject(),
        new PrintWriter(text));
    return text.toString();
  }
}
