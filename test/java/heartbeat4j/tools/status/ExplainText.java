package heartbeat4j.tools.status;

import heartbeat4j.protocol.model.status.StatusDocument;
import java.util.List;

/** The output of {@code ha explain} without an argument, for tests without a daemon. */
public final class ExplainText {
  private ExplainText() {}

  public static String of(StatusDocument document) {
    return new ExplainView(document, List.of()).explainAll().orElseThrow();
  }
}
